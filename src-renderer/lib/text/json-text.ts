/**
 * Validates and formats JSON as text. Formatting changes only whitespace, because a round trip through JSON.parse would
 * round 64-bit IDs and drop duplicate names, and a viewer must show what is stored.
 */
import { closingQuoteAt } from '#common/values/json-strings.ts';

export type JsonCheck = { ok: true } | { ok: false; message: string; line: number | null };

const INDENT = '  ';
/** Indentation grows with the square of the nesting depth, so a small value could fill the memory. */
const MAX_ADDED_CHARS = 8 * 1024 * 1024;

/** Validates JSON. A failure has the parser's message and, if known, the line. */
export function checkJson(text: string): JsonCheck {
  try {
    JSON.parse(text);
    return { ok: true };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { ok: false, message, line: errorLine(message, text) };
  }
}

function errorLine(message: string, text: string): number | null {
  const named = /line (\d+)/.exec(message)?.[1];
  if (named !== undefined) return Number(named);
  const position = /position (\d+)/.exec(message)?.[1];
  if (position === undefined) return null;
  return text.slice(0, Number(position)).split('\n').length;
}

/** Returns the tokens of valid JSON. A string is one token, however long it is. */
export function* tokensOf(text: string): Generator<string> {
  const token = /[^\s"{}[\],:]+|\S/g;
  for (let found = token.exec(text); found !== null; found = token.exec(text)) {
    if (found[0] === '"') token.lastIndex = closingQuoteAt(text, found.index) + 1;
    yield text.slice(found.index, token.lastIndex);
  }
}

/** Indents JSON by two spaces. Returns null if it is invalid, or if the indentation would be excessive. */
export function indentJson(text: string): string | null {
  if (!checkJson(text).ok) return null;
  const out: string[] = [];
  let [depth, addedChars, last] = [0, 0, ''];
  for (const token of tokensOf(text)) {
    const follows = last === '{' || last === '[';
    const closes = token === '}' || token === ']';
    if (follows) depth++;
    if (closes) depth--;
    // An empty object or array stays on its line.
    if (follows !== closes || last === ',') {
      addedChars += 1 + depth * INDENT.length;
      if (addedChars > MAX_ADDED_CHARS) return null;
      out.push('\n', INDENT.repeat(depth));
    }
    out.push(token === ':' ? ': ' : token);
    last = token;
  }
  return out.join('');
}

/** Like `indentJson`, but returns the text unchanged if it cannot be indented. */
export function formatJson(text: string): string {
  return indentJson(text) ?? text;
}
