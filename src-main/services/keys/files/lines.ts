/** Splits a text that arrives in chunks into lines. */
import { MAX_PIECE_CHARS } from './limits.ts';
import { pieceTooLarge } from './parse-error.ts';

export interface Line {
  /** Starts at 1. */
  line: number;
  text: string;
}

/** Yields the lines without their line endings. */
export function* linesOf(text: Iterable<string>): Generator<Line> {
  let line = 1;
  let partial = '';
  for (const part of text) {
    let from = 0;
    for (let end = part.indexOf('\n'); end !== -1; end = part.indexOf('\n', from)) {
      yield { line: line++, text: withoutReturn(partial + part.slice(from, end)) };
      partial = '';
      from = end + 1;
    }
    partial += part.slice(from);
    if (partial.length > MAX_PIECE_CHARS) throw pieceTooLarge(line);
  }
  if (partial !== '') yield { line, text: withoutReturn(partial) };
}

function withoutReturn(text: string): string {
  return text.endsWith('\r') ? text.slice(0, -1) : text;
}

export function countBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) count++;
  return count;
}
