import { expect, it } from 'vitest';
import { StallGrace } from './stall-grace.ts';

it('postpones only the deadlines around a stall', () => {
  const grace = new StallGrace();
  expect(grace.endOf(2_000)).toBe(2_000);
  grace.note(4_000, 3_000);
  expect(grace.endOf(2_000)).toBeGreaterThan(5_000);
  expect(grace.endOf(20_000)).toBe(20_000);
});

it('lets the lease of a dead client end although the stalls never stop', () => {
  const grace = new StallGrace();
  for (let nowMs = 0; nowMs < 60_000; nowMs += 200) grace.note(nowMs, 200);
  expect(grace.endOf(2_000)).toBeLessThan(4_000);
});
