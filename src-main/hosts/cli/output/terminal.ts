/** Fits lines to a terminal. */
import { widthOf } from './table.ts';

/** A pipe or a file has no width, and neither has a terminal that does not report one. */
export function columnsOf({ isTTY, columns }: NodeJS.WriteStream): number {
  return (isTTY && columns) || Number.POSITIVE_INFINITY;
}

/** Cuts a line without a line break to a width, and marks the cut. */
export function cutLine(line: string, columns: number): string {
  if (widthOf(line) <= columns) return line;
  let [kept, width] = ['', 0];
  for (const character of line) {
    width += widthOf(character);
    if (width >= columns) break;
    kept += character;
  }
  return `${kept}…`;
}

/** Cuts the items of lists, which are indented. Sentences wrap instead, because their end may be the next step. */
export function cutItems(text: string, stream: NodeJS.WriteStream): string {
  const columns = columnsOf(stream);
  if (!Number.isFinite(columns)) return text;
  const lines = text.split('\n');
  return lines.map((line) => (line.startsWith('  ') ? cutLine(line, columns) : line)).join('\n');
}

/** Returns the rows that complete lines fill when they wrap. */
export function countRows(text: string, columns: number): number {
  const lines = text.split('\n').slice(0, -1);
  return lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(widthOf(line) / columns)), 0);
}
