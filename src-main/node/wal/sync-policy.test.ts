import { expect, test } from 'vitest';
import { SyncPolicy } from './sync-policy.ts';

/** Returns how many syncs ran inline on the main thread, given the duration of each sync. */
function syncsHere(policy: SyncPolicy, syncs: number, msOf: (i: number) => number): number {
  let here = 0;
  for (let i = 0; i < syncs; i++) {
    policy.wrote(300);
    if (policy.isInline) here++;
    policy.synced(msOf(i));
  }
  return here;
}

test('small writes to a fast disk are synced inline, large ones on a thread', () => {
  const policy = new SyncPolicy();
  policy.wrote(300);
  expect(policy.isInline).toBe(true);
  policy.wrote(3000);
  expect(policy.isInline).toBe(false);
  policy.synced(0.5);
  policy.wrote(300);
  expect(policy.isInline).toBe(true);
});

test('a slow disk blocks the event loop less and less often', () => {
  const policy = new SyncPolicy();
  expect(syncsHere(policy, 10_000, () => 8)).toBeLessThan(20);
  expect(syncsHere(policy, 10_000, () => 8)).toBeLessThan(12);
});

test('an occasionally slow disk is mostly synced inline', () => {
  const policy = new SyncPolicy();
  expect(syncsHere(policy, 10_000, (i) => (i % 20 === 0 ? 5 : 0.2))).toBeGreaterThan(7_500);
});

test('inline syncs resume when a slow disk becomes fast again', () => {
  const policy = new SyncPolicy();
  syncsHere(policy, 10_000, () => 8);
  syncsHere(policy, 1_025, () => 0.2);
  expect(syncsHere(policy, 100, () => 0.2)).toBe(100);
  expect(syncsHere(policy, 10, () => 8)).toBe(2);
});

test('the duration of a sync on a thread is ignored', () => {
  const policy = new SyncPolicy();
  policy.wrote(300);
  policy.synced(8);
  for (let i = 0; i < 4; i++) {
    expect(policy.isInline).toBe(false);
    policy.synced(8);
  }
  expect(policy.isInline).toBe(true);
});
