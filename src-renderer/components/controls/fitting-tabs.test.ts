import { expect, test } from 'vitest';
import { fittingTabs } from './fitting-tabs.ts';

/** Every tab is 100 px wide, except W. */
function shown(tabs: string, active: string, availablePx: number, previous = ''): string {
  const widthOf = (tab: string) => (tab === 'W' ? 400 : 100);
  return fittingTabs([...tabs], active, widthOf, availablePx, [...previous]).join('');
}

test('selecting a visible tab moves nothing, and a hidden one replaces the farthest', () => {
  expect(shown('abcde', 'c', 320, 'abc')).toBe('abc');
  expect(shown('abcde', 'e', 320, 'abc')).toBe('bce');
});

test('a wide tab does not keep narrower ones out', () => {
  expect(shown('abWc', 'c', 320)).toBe('abc');
});

test('the active tab is shown even if it does not fit', () => {
  expect(shown('aWb', 'W', 320, 'ab')).toBe('W');
});
