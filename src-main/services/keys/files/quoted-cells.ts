/** Distinguishes the line breaks inside a table's quoted cells from line endings, before its delimiter is known. */
import { countBreaks } from './lines.ts';

/** A cell that is quoted from one delimiter or line ending to the next. The last may be cut off by the end of the head. */
const QUOTED_CELL = /(?<=^|[\r\n]|[,;\t|] ?)"[^"]*(?:""[^"]*)*(?:("(?=[\r\n,;\t|]|$))|$)/g;

/** Some spreadsheets still end lines with CR, as classic Mac OS did. They write LF only inside a quoted cell. */
export function hasCrLines(head: string): boolean {
  if (!head.includes('\r') || head.includes('\r\n')) return false;
  if (!head.includes('\n')) return true;
  const unquoted = head.replace(QUOTED_CELL, '');
  return unquoted.includes('\r') && !unquoted.includes('\n');
}

/**
 * Returns the numbers of the lines that continue a quoted cell, whatever the delimiter is. It stops at a quote outside
 * a cell, because a file that does not escape its quotes may have them anywhere.
 */
export function linesInsideCells(head: string): Set<number> {
  const lines = new Set<number>();
  let [line, at] = [1, 0];
  for (const { 0: cell, 1: closingQuote, index } of head.matchAll(QUOTED_CELL)) {
    const unquoted = head.slice(at, index);
    if (closingQuote === undefined || unquoted.includes('"')) break;
    line += countBreaks(unquoted);
    for (let breaks = countBreaks(cell); breaks > 0; breaks--) lines.add(++line);
    at = index + cell.length;
  }
  return lines;
}
