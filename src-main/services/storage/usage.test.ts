import { describe, expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { retainedBytes, type UsageEntry } from '#contract/storage/usage.ts';
import { CurrentRevisions } from './current-revisions.ts';
import { InUseLag } from './in-use-lag.ts';
import type { RetainedVersion } from './retained-version.ts';
import { observedSince, splitFile } from './usage.ts';
import { emptyTotals } from './usage-totals.ts';
import { UsageTree } from './usage-tree.ts';

const ALL = new Uint8Array();
const names = (entries: readonly UsageEntry[]) => entries.map(({ key }) => `${Buffer.from(key)}`);

function version(key: string, bytes: number, change: Partial<RetainedVersion> = {}) {
  const flags = { isDeletion: false, isCurrent: true, isKeyDeleted: false };
  return {
    key: Buffer.from(key),
    value: null,
    bytes: Math.max(bytes, key.length),
    revision: 5,
    ...flags,
    ...change,
  };
}

describe('the usage tree', () => {
  it('skips single-child folders, and ranks by size, writes and rate', () => {
    const tree = new UsageTree(ALL, { compactRevision: 5, observedRevision: 8 });
    tree.add(version('/registry/pods/a/big', 900));
    for (const revision of [6, 7, 8]) {
      tree.add(version('/registry/leases/x', 50, { revision, isCurrent: revision === 8 }));
    }
    tree.add(version('/registry/gone', 100, { revision: 9, isCurrent: false, isKeyDeleted: true }));
    const level = tree.level(ALL, 'bytes', 2);
    expect(`${Buffer.from(level.prefix)}`).toBe('/registry/');
    expect(names(level.children)).toEqual(['/registry/pods/', '/registry/leases/']);
    expect(names(level.children[0]?.parts ?? [])).toEqual(['/registry/pods/a/big']);
    expect(level.children[1]).toMatchObject({ keys: 1, currentBytes: 50, historyBytes: 100 });
    expect(level.others).toMatchObject({ versions: 1, historyBytes: 100 });
    expect(tree.level(ALL, 'writes', 1).topKeys).toMatchObject([{ writes: 3, isDeleted: false }]);
    expect(tree.level(ALL, 'rate', 1).topKeys).toMatchObject([{ writes: 1, isDeleted: true }]);
    const below = tree.level(Buffer.from('/registry/leases/missing/'), 'bytes', 9);
    expect(names(below.children)).toEqual(['/registry/leases/x']);
  });

  it('keeps keys that end in a slash, have no slash, or are very deep', () => {
    const keys = ['/', '/a', '/a/', '/a//', 'plain', 'x/'.repeat(500), '键/值'];
    const tree = new UsageTree(ALL, { compactRevision: 0 });
    for (const key of keys) tree.add(version(key, 0));
    expect(names(tree.level(ALL, 'bytes', 99).topKeys).sort()).toEqual([...keys].sort());
  });

  it('drops small entries to stay within its budget, and keeps the totals and the top keys', () => {
    expectToCross('storage: usage tree over its budget');
    const tree = new UsageTree(ALL, { compactRevision: 0 }, 100_000);
    tree.add(version('/config/tiny', 12));
    for (let i = 0; i < 20_000; i++) {
      tree.add(version(`/many/${i}/key`, 30));
      if (i % 1_000 === 0) tree.add(version('/many/big/key', 5_000));
      if (i % 20 === 0) tree.add(version('/many/busy/key', 20));
    }
    const level = tree.level(ALL, 'bytes', 1_000);
    expect(level.children.map(retainedBytes)).toEqual([720_000, 12]);
    expect(level.topKeys.length).toBeLessThan(250);
    expect(level.topKeys.slice(0, 2).map(retainedBytes)).toEqual([100_000, 20_000]);
    expect(names(tree.level(ALL, 'writes', 1).topKeys)).toEqual(['/many/busy/key']);
    expect(tree.maxErrorBytes).toBeGreaterThan(0);
  });
});

it('CurrentRevisions returns the revision of every stored key, and 0 for other keys', () => {
  const current = new CurrentRevisions();
  const key = (i: number) => Buffer.from(`/registry/pods/${i}`);
  for (let i = 1; i <= 20_000; i++) current.set(key(i), i);
  const wrong = [...Array(40_000).keys()].filter(
    (i) => current.get(key(i)) !== (i <= 20_000 ? i : 0),
  );
  expect(wrong).toEqual([]);
});

it('splits a file into parts that add up, even if the size in use lags', () => {
  const totals = { ...emptyTotals(), currentBytes: 30, historyBytes: 40 };
  const split = (dbSize: number, dbSizeInUse: number) => splitFile({ dbSize, dbSizeInUse }, totals);
  expect(split(100, 90)).toMatchObject({ overheadBytes: 20, freeBytes: 10 });
  expect(split(100, 50)).toMatchObject({ overheadBytes: 0, freeBytes: 30 });
  expect(split(100, 120)).toMatchObject({ overheadBytes: 30, freeBytes: 0 });
  expect(split(60, 60)).toBeNull();
});

it('measures a write rate only over a period whose writes are all retained', () => {
  const timeline = [10, 20, 30].map((revision, i) => ({ revision, atMs: i * 10_000 }));
  const since = (compactRevision: number, nowMs: number) =>
    observedSince(timeline, { compactRevision, revision: 40 }, nowMs)?.revision;
  expect([since(0, 30_000), since(15, 30_000), since(35, 30_000)]).toEqual([10, 20, undefined]);
  expect([since(30, 21_000), since(0, 615_000)]).toEqual([undefined, 30]);
});

it('treats the size in use as stale from a compaction until later writes', () => {
  const lag = new InUseLag();
  const isStale = (compactRevision: number, revision: number) =>
    lag.isStale({ compactRevision, revision });
  const states = [
    isStale(0, 50),
    isStale(40, 50),
    isStale(40, 51),
    isStale(40, 60),
    isStale(55, 60),
  ];
  expect(states).toEqual([false, true, true, false, true]);
});

it('the size in use is exact once every member is defragmented, until the next compaction', () => {
  const lag = new InUseLag();
  const isStale = (compactRevision: number) =>
    lag.isStale({ compactRevision, revision: 9 }, ['a', 'b']);
  lag.defragmented('a', 5);
  expect(isStale(5)).toBe(true);
  lag.defragmented('b', 5);
  expect(isStale(5)).toBe(false);
  expect(isStale(9)).toBe(true);
});
