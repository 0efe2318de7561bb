import { expect, test } from 'vitest';
import { SyncPolicy } from './sync-policy.ts';

/** Returns how many syncs ran inline on the main thread, given the duration of each sync. */
function syncsHere(place: SyncPolicy, syncs: number, msOf: (i: number) => number): number {
  let here = 0;
  for (let i = 0; i < syncs; i++) {
    place.wrote(300);
    if (place.isInline) here++;
    place.synced(msOf(i));
  }
  return here;
}

test('small writes to a fast disk are synced inline, large ones on a thread', () => {
  const place = new SyncPolicy();
  place.wrote(300);
  expect(place.isInline).toBe(true);
  place.wrote(3000);
  expect(place.isInline).toBe(false);
  place.synced(0.5);
  place.wrote(300);
  expect(place.isInline).toBe(true);
});

test('a slow disk blocks the event loop less and less often', () => {
  const place = new SyncPolicy();
  expect(syncsHere(place, 10_000, () => 8)).toBeLessThan(20);
  expect(syncsHere(place, 10_000, () => 8)).toBeLessThan(12);
});

test('an occasionally slow disk is mostly synced inline', () => {
  const place = new SyncPolicy();
  expect(syncsHere(place, 10_000, (i) => (i % 20 === 0 ? 5 : 0.2))).toBeGreaterThan(7_500);
});

test('inline syncs resume when a slow disk becomes fast again', () => {
  const place = new SyncPolicy();
  syncsHere(place, 10_000, () => 8);
  syncsHere(place, 1_025, () => 0.2);
  expect(syncsHere(place, 100, () => 0.2)).toBe(100);
  expect(syncsHere(place, 10, () => 8)).toBe(2);
});

test('the duration of a sync on a thread is ignored', () => {
  const place = new SyncPolicy();
  place.wrote(300);
  place.synced(8);
  for (let i = 0; i < 4; i++) {
    expect(place.isInline).toBe(false);
    place.synced(8);
  }
  expect(place.isInline).toBe(true);
});
