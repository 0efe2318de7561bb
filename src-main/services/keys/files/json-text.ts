/** A streaming JSON reader that keeps only the current value in memory. The libraries for this report no line numbers. */

import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { MAX_DEPTH, MAX_PIECE_CHARS } from './limits.ts';
import { countBreaks } from './lines.ts';
import { manifestTooLarge, ParseError, pieceTooLarge, tooDeep } from './parse-error.ts';

export interface JsonPiece {
  /** The property names and array indexes that lead to the value. */
  path: readonly string[];
  line: number;
  text: string;
  /** An object or array that was entered and has no content. */
  isEmpty?: true;
}

/** Decides whether to descend into an object or array, instead of yielding it as one value. */
export type Enters = (path: readonly string[], isList: boolean) => boolean;

/** Yields the values of one document, or of several concatenated documents. Throws ParseError. */
export function* jsonPieces(text: Iterable<string>, enters: Enters): Generator<JsonPiece> {
  const source = new JsonSource(text);
  while (source.peek() !== '') yield* piecesOf(source, [], enters);
}

/** Yields the values of the first document, and returns whether it is the only one. Throws ParseError. */
export function* firstDocument(
  text: Iterable<string>,
  enters: Enters,
): Generator<JsonPiece, boolean> {
  const source = new JsonSource(text);
  yield* piecesOf(source, [], enters);
  return source.peek() === '';
}

function* piecesOf(
  source: JsonSource,
  path: readonly string[],
  enters: Enters,
): Generator<JsonPiece> {
  const opening = source.peek();
  const isList = opening === '[';
  if (!(isList || opening === '{') || !enters(path, isList)) {
    const { line } = source;
    yield { path, line, text: source.value(path.length) };
    return;
  }
  const closing = isList ? ']' : '}';
  const { line } = source;
  if (path.length === MAX_DEPTH) throw tooDeep(line);
  source.take(opening);
  if (source.peek() === closing) yield { path, line, text: opening + closing, isEmpty: true };
  for (let i = 0; source.peek() !== closing; i++) {
    let name = String(i);
    if (!isList) {
      if (source.peek() !== '"') source.take('"');
      name = parseJson(source.value(path.length), source.line) as string;
      source.take(':');
    }
    yield* piecesOf(source, [...path, name], enters);
    if (source.peek() !== closing) source.take(',');
  }
  source.take(closing);
}

/** Accepts comments and trailing commas. Throws ParseError. */
export function parseJson(text: string, line: number): unknown {
  // JSON.parse builds any nesting, at a hundred bytes for each bracket.
  if (text.length > MAX_DEPTH) endOfValue(text.trimStart(), 0, { line, depth: 0 });
  try {
    return JSON.parse(text);
  } catch (error) {
    const plain = plainJson(text);
    if (plain !== text) return parseJson(plain, line);
    // Remove the quoted input from the message, because it may be long or secret.
    const [what = ''] = (error as Error).message.split(/, "|, \.\.\./);
    throw new ParseError(line, keysMessage('invalidJson', { cause: what }).text);
  }
}

class JsonSource {
  readonly #parts: Iterator<string>;
  #text = '';
  #at = 0;
  #isWhole = false;
  /** The line of the next character. */
  line = 1;

  constructor(text: Iterable<string>) {
    this.#parts = text[Symbol.iterator]();
  }

  /** Skips whitespace and returns the next character, or '' at the end of the file. */
  peek(): string {
    for (;;) {
      const from = this.#at;
      while (' \t\r\n'.includes(this.#text[this.#at] ?? '_')) this.#at++;
      this.line += countBreaks(this.#text.slice(from, this.#at));
      const char = this.#text[this.#at];
      if (char === '/' && this.#skipComment()) continue;
      if (char !== undefined) return char;
      if (!this.#more()) return '';
    }
  }

  /** Returns false if the next slash does not start a comment. */
  #skipComment(): boolean {
    for (;;) {
      const end = endOfComment(this.#text, this.#at);
      const pending = this.#text.length - this.#at;
      if (end === this.#at && (pending > 1 || this.#isWhole)) return false;
      if (end > this.#at && (end < this.#text.length || this.#isWhole))
        return this.#cut(end) !== '';
      if (pending > MAX_PIECE_CHARS) throw pieceTooLarge(this.line);
      if (this.#isWhole) throw new ParseError(this.line, importsMessage('unclosedComment').text);
      this.#more(Math.min(pending, MAX_PIECE_CHARS - pending));
    }
  }

  take(wanted: string): void {
    const found = this.peek();
    if (found === '')
      throw new ParseError(this.line, keysMessage('endInsteadOfToken', { expected: wanted }).text);
    if (found !== wanted) {
      const message =
        wanted === '"'
          ? importsMessage('nameExpected', { found })
          : keysMessage('unexpectedToken', { expected: wanted, found });
      throw new ParseError(this.line, message.text);
    }
    this.#at++;
  }

  /** Consumes the next value, which lies within `depth` objects and arrays, and returns its text. */
  value(depth: number): string {
    this.peek();
    for (;;) {
      const end = endOfValue(this.#text, this.#at, { line: this.line, depth });
      if (end !== -1 && (end < this.#text.length || this.#isWhole)) return this.#cut(end);
      const pending = this.#text.length - this.#at;
      if (pending > MAX_PIECE_CHARS) throw pieceTooLarge(this.line);
      // The value is scanned from its start again, so the text is doubled to keep the cost linear.
      if (!this.#more(Math.min(pending, MAX_PIECE_CHARS - pending))) {
        if (end !== -1) return this.#cut(this.#text.length);
        throw new ParseError(this.line, keysMessage('unterminatedValue').text);
      }
    }
  }

  #cut(end: number): string {
    const text = this.#text.slice(this.#at, end);
    this.#at = end;
    this.line += countBreaks(text);
    if (text !== '') return text;
    const found = this.peek();
    throw new ParseError(
      this.line,
      found === ''
        ? keysMessage('endInsteadOfValue').text
        : keysMessage('tokenInsteadOfValue', { found }).text,
    );
  }

  /** Reads more than `chars` characters, or the rest. Returns false at the end of the file. */
  #more(chars = 0): boolean {
    let added = '';
    while (added.length <= chars && !this.#isWhole) {
      const next = this.#parts.next();
      if (next.done) this.#isWhole = true;
      else added += next.value;
    }
    this.#text = this.#text.slice(this.#at) + added;
    this.#at = 0;
    return added !== '';
  }
}

/** Returns the index after a value, or -1 if the value continues past the end of the text. Throws if it is too deep. */
function endOfValue(text: string, from: number, start: { line: number; depth: number }): number {
  const first = text[from];
  if (first === '"') return endOfString(text, from);
  if (first !== '{' && first !== '[') {
    const ends = /[\s,:[\]{}"]|\/[/*]/g;
    ends.lastIndex = from;
    return ends.exec(text)?.index ?? text.length;
  }
  const marks = /["[\]{}]|\/[/*]/g;
  marks.lastIndex = from;
  for (let { depth } = start, mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    if (mark[0] === '"' || mark[0].length > 1) {
      const end = (mark[0] === '"' ? endOfString : endOfComment)(text, mark.index);
      if (end === -1) return -1;
      marks.lastIndex = end;
    } else if (mark[0] === '{' || mark[0] === '[') {
      if (++depth > MAX_DEPTH) throw tooDeep(start.line);
    } else if (--depth === start.depth) return mark.index + 1;
  }
  return -1;
}

/** Returns the index after the comment at `from`, `from` if there is none, or -1 if it is not closed. */
function endOfComment(text: string, from: number): number {
  if (text.startsWith('//', from)) {
    const end = text.indexOf('\n', from);
    return end === -1 ? text.length : end;
  }
  if (!text.startsWith('/*', from)) return from;
  const end = text.indexOf('*/', from + 2);
  return end === -1 ? -1 : end + 2;
}

/** Removes comments and trailing commas, and keeps the line breaks. */
export function plainJson(text: string): string {
  const parts: string[] = [];
  const marks = /"|\/[/*]|,(?=\s*[\]}])/g;
  let from = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    const { 0: token, index } = mark;
    const end =
      token === ',' ? index + 1 : (token === '"' ? endOfString : endOfComment)(text, index);
    if (end === -1) break;
    marks.lastIndex = end;
    if (token === '"') continue;
    parts.push(text.slice(from, index), text.slice(index, end).replace(/[^\n]+/g, ' '));
    from = end;
  }
  return parts.join('') + text.slice(from);
}

/** Returns the bracket that opens a JSON file after any comments, or null if the text starts otherwise. */
export function jsonOpening(head: string): string | null {
  return /^\s*([[{])/.exec(plainJson(head))?.[1] ?? null;
}

/** Prepares JSON for the YAML parser, which would read a comment as part of the next name. */
export function* plainDocument(text: Iterable<string>): Generator<string> {
  let whole = '';
  for (const part of text) {
    whole += part;
    if (whole.length > MAX_PIECE_CHARS) throw manifestTooLarge(1);
  }
  yield plainJson(whole);
}

/** Returns the index after the closing quote, or -1 if there is none. */
export function endOfString(text: string, from: number): number {
  for (let end = text.indexOf('"', from + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let slashes = 0;
    while (text[end - 1 - slashes] === '\\') slashes++;
    if (slashes % 2 === 0) return end + 1;
  }
  return -1;
}
