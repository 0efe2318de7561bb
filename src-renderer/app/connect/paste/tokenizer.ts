/** Splits a script into commands and words, as its shell would. Nothing is executed. */
import { type Action, type Dialect, type Lookup, type Rule, UNKNOWN } from './dialects.ts';

/** Yields each command before reading the next, so that `lookup` sees the assignments made so far. */
export function* commandsOf(text: string, dialect: Dialect, lookup: Lookup): Generator<string[]> {
  let words: string[] = [];
  let word: string | null = null;
  let isQuoted = false;
  const append = (part: string): void => {
    word = (word ?? '') + part;
  };
  const endWord = (): void => {
    if (word !== null) words.push(word);
    word = null;
  };
  const expand = (value: string): void => {
    const isSplit = dialect.splitsVariables && !isQuoted && !/^[A-Za-z_]\w*=/.test(word ?? '');
    for (const [index, part] of (isSplit ? value.split(/[ \t\n]+/) : [value]).entries()) {
      if (index > 0) endWord();
      if (part !== '') append(part);
    }
  };

  const atWord = [...dialect.word, ...dialect.unquoted];
  const atCommand = [...dialect.command, ...atWord];
  for (let at = 0; at < text.length;) {
    const atStart = words.length === 0 ? atCommand : atWord;
    const rules = isQuoted ? dialect.quoted : word === null ? atStart : dialect.unquoted;
    const [match, action] = firstMatch(rules, text, at);
    at += match[0].length;
    if (typeof action === 'function') append(action(match, lookup));
    else if (action === 'variable') expand(lookup(match[1] ?? ''));
    else if (action === 'quote') {
      append('');
      isQuoted = !isQuoted;
    } else if (action !== 'skip') endWord();
    // A line that starts with a flag belongs to the command above it, whose continuation was lost.
    if (action === 'end' && words.length > 0 && !matchAt(FLAG_LINE, text, at)) {
      yield words;
      words = [];
    }
  }
  if (isQuoted) append(UNKNOWN);
  endWord();
  if (words.length > 0) yield words;
}

const FLAG_LINE = /(?<=\n)[ \t]*--[a-z]/y;
const CHARACTER = /./sy;

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

function firstMatch(rules: readonly Rule[], text: string, at: number): [RegExpExecArray, Action] {
  for (const [pattern, action] of rules) {
    const match = matchAt(pattern, text, at);
    if (match !== null) return [match, action];
  }
  return [matchAt(CHARACTER, text, at) as RegExpExecArray, (match) => match[0]];
}
