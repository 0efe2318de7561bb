/** Reads the tables that psql, mysql and similar clients print: cells padded with spaces, between vertical bars. */

import { linesOf } from './lines.ts';
import type { Row } from './table-rows.ts';

/** The delimiter that stands for this layout. */
export const ALIGNED = ' | ';

const RULE = /^\s*\+?-[-+]*\+[-+]*\s*$/;
const ROW_COUNT = /^(?:\(\d+ \S+\)|\d+ rows? in set\b.*)\s*$/;
const BAR = /(?<= )\|(?= |$)/;

function isContent(text: string): boolean {
  return text.trim() !== '' && !RULE.test(text) && !ROW_COUNT.test(text);
}

/** Returns null for another layout. A rule below the first row makes it a header. */
export function alignedLayout(head: string): { hasHeader: boolean } | null {
  const lines = head.split(/\r?\n/, 10);
  const rows = lines.filter(isContent);
  const [first] = rows;
  const isAligned = (text: string) => BAR.test(text) && !/[,;\t]/.test(text.split(BAR, 1)[0] ?? '');
  if (first === undefined || !isAligned(first)) return null;
  if (rows.filter(isAligned).length * 2 <= rows.length) return null;
  return { hasHeader: rows.length > 1 && RULE.test(lines[lines.indexOf(first) + 1] ?? '') };
}

/** Yields the rows without their padding. These clients do not quote cells. */
export function* alignedRows(text: Iterable<string>): Generator<Row> {
  for (const { line, text: one } of linesOf(text)) {
    if (!isContent(one)) continue;
    const inner = one.startsWith('|') ? one.slice(1).trimEnd().replace(/\|$/, '') : one;
    yield { line, cells: inner.split(BAR).map((cell) => cell.trim()) };
  }
}
