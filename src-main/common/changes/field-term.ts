/**
 * A field term is a piece of JSON in a search, such as `"port": 80`, `"hosts": ["a", "b"]` or `{"id": 4}`. It matches
 * the same tokens with any spacing, so text that is copied from the viewer finds the stored value.
 */
import { closingQuoteAt, readableJson } from '../values/json-strings.ts';

const SPACE = /\s*/y;
const PUNCTUATION = /^[{}[\],:]$/;
const UNQUOTED_TOKEN =
  /[{}[\],:]|(?:-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|true|false|null)(?![^\s,}\]])/y;
/** What follows a complete value in JSON, or in YAML and commented JSON. */
const VALUE_END = String.raw`(?=\s*[,:}\]]|[ \t]*(?:[\r\n#\/]|$))`;

export interface FieldTerm {
  /** The first name without its quotes. A value that has no escapes must contain it. */
  name: string;
  /** The source of a regular expression. */
  source: string;
}

interface Token {
  text: string;
  end: number;
  /** A string whose closing quote has not been typed or copied. */
  isCut: boolean;
}

/** Returns the end of the field term that starts at an offset, or -1 if none starts there. */
export function fieldTermEnd(text: string, start: number): number {
  return readTerm(text, start).at(-1)?.end ?? -1;
}

/** Returns null for a plain word. The pattern has escapes as the viewer shows them, such as `<` for `\u003c`. */
export function parseFieldTerm(word: string): FieldTerm | null {
  if (fieldTermEnd(word, 0) !== word.length) return null;
  const tokens = readTerm(readableJson(word), 0);
  const { text: last, isCut } = tokens.at(-1) as Token;
  const texts = tokens.map(({ text }) => text);
  const start = word.startsWith('"') ? String.raw`(?<![\w\\])` : '';
  const end = isCut || PUNCTUATION.test(last) ? '' : VALUE_END;
  return {
    name: (texts[texts.indexOf(':') - 1] as string).slice(1, -1),
    source: start + texts.map((text) => RegExp.escape(text)).join(String.raw`\s*`) + end,
  };
}

export function isFieldTerm(word: string): boolean {
  return parseFieldTerm(word) !== null;
}

/**
 * Returns the pattern of a word, or of a field term. A field keeps its case unless `foldsFieldCase` is set, because IDs
 * can differ only in case.
 */
export function termPattern(word: string, foldsCase = true, foldsFieldCase = false): RegExp {
  const field = parseFieldTerm(word);
  const folds = field === null ? foldsCase : foldsFieldCase;
  return new RegExp(field?.source ?? RegExp.escape(word), folds ? 'iu' : 'u');
}

/** Reads opening brackets, a name, a colon and a value, and then on until the brackets are closed or the JSON ends. */
function readTerm(text: string, start: number): Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  const take = (isWanted: RegExp): boolean => {
    const token = tokenAt(text, tokens.at(-1)?.end ?? start);
    if (token === null || !isWanted.test(token.text)) return false;
    if (token.text === '{' || token.text === '[') depth++;
    if (token.text === '}' || token.text === ']') depth--;
    tokens.push(token);
    return true;
  };
  while (take(/^[{[]/));
  if (!take(/^"/) || !take(/^:/) || !take(/^[^,:}\]]/)) return [];
  // In `"host": "port":`, the second string is another name.
  if (depth === 0 && text[tokens.at(-1)?.end ?? 0] === ':') return [];
  while (depth > 0 && take(/^/));
  return tokens.at(-1)?.text === ',' ? tokens.slice(0, -1) : tokens;
}

function tokenAt(text: string, from: number): Token | null {
  SPACE.lastIndex = from;
  const start = from + (SPACE.exec(text)?.[0].length ?? 0);
  if (text[start] === '"') {
    const quote = closingQuoteAt(text, start);
    const string = text.slice(start, quote + 1);
    return { text: string, end: start + string.length, isCut: quote === text.length };
  }
  UNQUOTED_TOKEN.lastIndex = start;
  const found = UNQUOTED_TOKEN.exec(text)?.[0];
  return found === undefined ? null : { text: found, end: start + found.length, isCut: false };
}
