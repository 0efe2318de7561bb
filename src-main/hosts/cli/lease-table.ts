import { table, widthOf } from './output/table.ts';
import { cutMiddle } from './output/terminal.ts';
import { wrapWords } from './output/wrap.ts';

const NUMBERS = ['LEASE', 'TTL', 'GRANTED', 'KEYS'];
const MERGED = 'LOCKS OR FIRST KEY';
const GAP_COLUMNS = 2;

export interface LeaseRow {
  /** The cells below NUMBERS. */
  numbers: string[];
  firstKey: string;
  /** Empty if the lease has none. */
  locks: string;
}

/** If the table is too wide, a lease's locks take the place of its first key, which is usually the lock's own. */
export function leaseTable(rows: readonly LeaseRow[], columns: number): string {
  const cells = rows.map(({ numbers, firstKey, locks }) => [...numbers, firstKey, locks]);
  const whole = table([[...NUMBERS, 'FIRST KEY', 'LOCKS'], ...cells]);
  if (widestLine(whole) <= columns) return whole;
  const used = widestLine(table([NUMBERS, ...rows.map(({ numbers }) => numbers)])) + GAP_COLUMNS;
  const width = Math.max(columns - used, MERGED.length);
  const merged = rows.flatMap(({ numbers, firstKey, locks }) => {
    const lines = locks === '' ? [firstKey] : wrapWords(locks, width);
    return lines.map((line, i) => [
      ...numbers.map((cell) => (i === 0 ? cell : '')),
      cutMiddle(line, width),
    ]);
  });
  return table([[...NUMBERS, MERGED], ...merged]);
}

function widestLine(text: string): number {
  return text.split('\n').reduce((widest, line) => Math.max(widest, widthOf(line)), 0);
}
