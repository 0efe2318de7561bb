import { expect, it } from 'vitest';
import type { Forecast } from '#contract/storage/view.ts';
import { quotaUse, quotaWarning } from './quota-warning.ts';

const member = (dbSizeBytes: number | null, quotaBytes: number | null = 1_000) => ({
  dbSizeBytes,
  quotaBytes,
});

it.each([
  [799, 79, 'normal'],
  [800, 80, 'warn'],
  [949, 94, 'warn'],
  [950, 95, 'danger'],
  [999, 99, 'danger'],
  [1_020, 102, 'danger'],
])('shows %i of 1,000 bytes as %i percent, at the level %s', (bytes, percent, level) => {
  expect(quotaUse([member(bytes)])).toEqual({ percent, level });
});

it('measures each member against its own quota, and ignores unknown ones', () => {
  const members = [member(500, 10_000), member(90, 100), member(9_000, null), member(null)];
  expect(quotaUse(members)?.percent).toBe(90);
  expect(quotaUse([member(5, null), member(5, -1), member(null)])).toBeNull();
});

it('warns from 80% of a known quota, or within an hour of reaching it', () => {
  const basis = { bytesPerHour: 1, overMs: 60_000, observedMs: 60_000, isNet: false };
  const fullIn = (minutes: number): Forecast => ({
    kind: 'hits',
    inMs: minutes * 60_000,
    ...basis,
  });
  expect(quotaWarning(7_999, 10_000, fullIn(61))).toBeNull();
  expect(quotaWarning(8_000, 10_000, fullIn(61))).toMatchObject({
    percent: 80,
    fullInMinutes: null,
  });
  expect(quotaWarning(2_200, 10_000, fullIn(13))).toMatchObject({ percent: 22, fullInMinutes: 13 });
  expect(quotaWarning(2 ** 31, null, { kind: 'noQuota' })).toBeNull();
  expect(quotaWarning(2 ** 31, -1, { kind: 'noQuota' })).toBeNull();
});
