import { expect, test } from 'vitest';
import { parseDurationMs } from './duration.ts';

test.each([
  ['0', 0],
  ['.5s', 500],
  ['5.s', 5_000],
  ['+5s', 5_000],
  ['1h30m', 5_400_000],
  ['1m1.5s', 61_500],
  ['2000us', 2],
])('parses %s as Go does', (text, ms) => {
  expect(parseDurationMs(text)).toBe(ms);
});

test.each(['', '+', '5', 's', '.s', '-5s', '5 s', '5s ', '1d', '1m+5s'])('rejects "%s"', (text) => {
  expect(parseDurationMs(text)).toBeNull();
});
