import { expect, test } from 'vitest';
import { fittingTabs } from './fitting-tabs.ts';

const widths = [100, 100, 100, 100, 100];

test('the range moves only as far as the active tab requires', () => {
  expect(fittingTabs(widths, 0, 320, 0)).toEqual({ from: 0, to: 3 });
  expect(fittingTabs(widths, 3, 320, 0)).toEqual({ from: 1, to: 4 });
  expect(fittingTabs(widths, 2, 320, 1)).toEqual({ from: 1, to: 4 });
  expect(fittingTabs(widths, 0, 320, 2)).toEqual({ from: 0, to: 3 });
});

test('earlier tabs return when there is space for them', () => {
  expect(fittingTabs(widths, 4, 500, 3)).toEqual({ from: 0, to: 5 });
});

test('the active tab is shown even if it does not fit', () => {
  expect(fittingTabs(widths, 2, 50, 0)).toEqual({ from: 2, to: 3 });
});
