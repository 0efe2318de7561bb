import { eastAsianWidth } from 'get-east-asian-width';
import { shownName } from '#common/escapes.ts';

const ASCII = /^[ -~]*$/;
const ZERO_WIDTH = /[\p{Mn}\p{Me}\p{Cf}]/gu;

/** Formats a table with columns two spaces apart and no trailing spaces. */
export function table(cells: readonly (readonly string[])[], indent = ''): string {
  const rows = cells.map((row) => row.map(shownName));
  const widths: number[] = [];
  for (const row of rows) {
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  }
  const pad = (cell: string, i: number) => cell + ' '.repeat((widths[i] ?? 0) - widthOf(cell));
  const lines = rows.map((row) => row.map(pad).join('  '));
  return lines.map((line) => `${indent}${line}`.trimEnd().concat('\n')).join('');
}

/** Returns the terminal columns of a text. The package string-width does too, but adds 100 ms to a command's start. */
export function widthOf(text: string): number {
  if (ASCII.test(text)) return text.length;
  const characters = [...text.replace(ZERO_WIDTH, '')];
  return characters.reduce((sum, one) => sum + eastAsianWidth(one.codePointAt(0) ?? 0), 0);
}
