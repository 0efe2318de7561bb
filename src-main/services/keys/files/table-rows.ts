/** Splits CSV into rows, accepting the variants that tools and spreadsheets write. */

import { keysMessage } from '../../../messages/keys.ts';
import { linesOf, ParseError } from './text.ts';

/** Keeps an unclosed quote from pulling the rest of the file into one cell. */
const MAX_ROW_CHARS = 64 * 1024 * 1024;

export interface Row {
  /** The first line of the row. */
  line: number;
  cells: string[];
}

/**
 * Yields the non-empty rows. A space after the delimiter is dropped if `delimiter` includes it, and line breaks inside
 * cells become LF. Throws ParseError.
 */
export function* rowsOf(text: Iterable<string>, delimiter: string): Generator<Row> {
  let partial: string[] = [];
  let first = 0;
  let chars = 0;
  let marks = 0;
  for (const { line, text: one } of linesOf(text)) {
    if (partial.length === 0) first = line;
    partial.push(one);
    chars += one.length;
    marks += one.split('"').length - 1;
    // A multi-line cell stays open while the number of quotes is odd.
    const cells =
      partial.length > 1 && marks % 2 === 1 ? null : cellsOf(partial.join('\n'), delimiter);
    if (chars > MAX_ROW_CHARS) break;
    if (cells === null) continue;
    if (cells.some((cell) => cell.trim() !== '')) yield { line: first, cells };
    [partial, chars, marks] = [[], 0, 0];
  }
  if (partial.length > 0) throw new ParseError(first, keysMessage('unclosedQuote').text);
}

/** Returns the cells of a row, or null if a quote is not closed. */
function cellsOf(row: string, delimiter: string): string[] | null {
  const cells: string[] = [];
  for (let at = 0; ; ) {
    const opening = /^ *"/.exec(row.slice(at, at + 16))?.[0].length ?? 0;
    let cell = '';
    let end = at;
    if (opening > 0) {
      const closing = closingMark(row, at + opening);
      if (closing === -1) return null;
      cell = row.slice(at + opening, closing).replaceAll('""', '"');
      end = closing + 1;
    }
    const next = row.indexOf(delimiter.charAt(0), end);
    const rest = row.slice(end, next === -1 ? row.length : next);
    cells.push(cell + (opening > 0 ? rest.trimEnd() : rest));
    if (next === -1) return cells;
    at = next + 1;
    if (delimiter.length > 1 && row[at] === ' ') at++;
  }
}

function closingMark(row: string, from: number): number {
  let at = row.indexOf('"', from);
  // A doubled quote is an escaped quote.
  while (at !== -1 && row[at + 1] === '"') at = row.indexOf('"', at + 2);
  return at;
}
