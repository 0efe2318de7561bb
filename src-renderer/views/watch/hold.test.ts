import { expect, test } from 'vitest';
import { Hold, MAX_HELD_EVENTS } from './hold.svelte.ts';
import { batchOf, event } from './testing/bench.ts';

test('a hold returns its batches when it ends, and is full at its limit', () => {
  const hold = new Hold();
  hold.begin('reading', 5);
  const first = { batch: batchOf(event(1), event(2), event(3)), from: 1 };
  hold.addArrival(first);
  expect([hold.reason, hold.sinceMs, hold.count, hold.isFull]).toEqual(['reading', 5, 2, false]);
  const many = Array.from({ length: MAX_HELD_EVENTS - 2 }, (_, i) => event(i + 4));
  const rest = { batch: batchOf(...many), from: 0 };
  hold.addArrival(rest);
  expect(hold.isFull).toBe(true);
  expect(hold.end()).toEqual([first, rest]);
  expect([hold.reason, hold.count, hold.isFull]).toEqual([null, 0, false]);
  hold.addArrival(first);
  hold.clear();
  expect(hold.end()).toEqual([]);
});
