import { expect, test } from 'vitest';
import { type ColumnWishes, layoutColumns, listShare } from './list-layout.ts';

const wishes = (keyPx: number, change: Partial<ColumnWishes> = {}): ColumnWishes => ({
  keyPx,
  folderPx: 0,
  wanted: { value: true, size: false, modRevision: true, version: true },
  required: [],
  isTree: false,
  ...change,
});
const shown = (widthPx: number, given: ColumnWishes) =>
  Object.entries(layoutColumns(widthPx, given).columns).flatMap(([name, isOn]) =>
    isOn ? name : [],
  );

test('the numbers give way first, then the values, and the names last', () => {
  expect(shown(1_080, wishes(400))).toEqual(['value', 'modRevision', 'version']);
  expect(shown(600, wishes(400))).toEqual(['value']);
  expect(layoutColumns(500, wishes(400)).template).toBe('minmax(0, 1fr)');
});

test('a column that is searched or sorted stays in a narrow list', () => {
  expect(shown(400, wishes(400, { required: ['value', 'size'] }))).toEqual(['value', 'size']);
});

test('one very long key does not hide the values of a wide list', () => {
  expect(shown(1_080, wishes(7_000))).toContain('value');
});

test('beside an open key, the list takes the width of its names and headings, up to a limit', () => {
  const listPx = (given: ColumnWishes) => 1_080 * listShare(1_080, given);
  expect(listPx(wishes(100))).toBeLessThan(440);
  expect(shown(listPx(wishes(300)), wishes(300))).toEqual(['value']);
  expect(shown(listPx(wishes(500)), wishes(500))).toEqual([]);
  expect(listPx(wishes(500))).toBeGreaterThan(500);
  expect(listPx(wishes(100, { folderPx: 450 }))).toBeGreaterThan(450);
  expect(listPx(wishes(7_000))).toBeLessThan(600);
});
