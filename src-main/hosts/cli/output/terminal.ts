/** Fits lines to a terminal. */
import { widthOf } from './table.ts';

/** A pipe or a file has no width, and neither has a terminal that does not report one. */
export function columnsOf({ isTTY, columns }: NodeJS.WriteStream): number {
  return (isTTY && columns) || Number.POSITIVE_INFINITY;
}

/** Cuts a line without a line break to a width, and marks the cut. */
export function cutLine(line: string, columns: number): string {
  if (widthOf(line) <= columns) return line;
  return `${leading([...line], columns - 1).join('')}…`;
}

/** Cuts a name in its middle, because names with a long common prefix differ at their end. */
export function cutMiddle(name: string, columns: number): string {
  if (widthOf(name) <= columns) return name;
  const start = leading([...name], Math.floor(columns / 3)).join('');
  const end = leading([...name].reverse(), columns - 1 - widthOf(start));
  return `${start}…${end.reverse().join('')}`;
}

function leading(characters: readonly string[], columns: number): string[] {
  let width = 0;
  const end = characters.findIndex((character) => {
    width += widthOf(character);
    return width > columns;
  });
  return characters.slice(0, end === -1 ? undefined : end);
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
