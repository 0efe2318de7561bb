import { describe, expect, test } from 'vitest';
import type { UsageEntry, UsageReport, UsageScan } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { culpritsOf } from './culprits.ts';
import { outlookOf } from './outlook.ts';
import { layoutTiles } from './treemap.ts';
import { UsageModel } from './usage-model.svelte.ts';

function entry(key: string, currentBytes: number, historyBytes = 0, parts: UsageEntry[] = []) {
  const counts = { keys: 1, versions: 2, writes: 0, observedWrites: 0, currentBytes, historyBytes };
  return { ...counts, key: utf8Encode(key), isFolder: key.endsWith('/'), isDeleted: false, parts };
}

function scanOf(currentBytes: number, historyBytes: number): UsageScan {
  const sizes = { currentBytes, historyBytes, overheadBytes: 0, freeBytes: 0 };
  return {
    prefix: new Uint8Array(),
    revision: 50,
    compactRevision: 0,
    atMs: 1,
    observedMs: null,
    totals: entry('', currentBytes, historyBytes),
    file: { ...sizes, member: 'a', totalBytes: currentBytes + historyBytes, isStale: false },
    maxErrorBytes: 0,
  };
}

const hot = entry('/r/a/x/hot', 10, 590);
const REPORT: UsageReport = {
  scan: scanOf(410, 590),
  prefix: utf8Encode('/r/'),
  totals: entry('', 410, 590),
  children: [
    entry('/r/a/', 110, 590, [entry('/r/a/x/', 10, 590), entry('/r/a/y/', 100)]),
    entry('/r/b/', 299, 0, [entry('/r/b/1', 100)]),
    entry('/r/c', 1),
  ],
  others: entry('', 0),
  topKeys: [hot, entry('/r/b/1', 100)],
};

test('the culprit is a single key only if it explains its folder', () => {
  expect(culpritsOf(REPORT).map(({ key }) => displayBytes(key))).toEqual([
    '/r/a/x/hot',
    '/r/b/',
    '/r/c',
  ]);
});

test('a tiny entry is no culprit', () => {
  const large = entry('/large', 100_000);
  expect(culpritsOf({ ...REPORT, children: [large, entry('/lock', 10)] })).toEqual([large]);
});

test('the treemap nests large folders, merges tiny entries, and keeps the proportions', () => {
  const tiles = layoutTiles(REPORT, 'bytes', 1_000, 200);
  expect(tiles.map((tile) => tile.entry && displayBytes(tile.entry.key))).toEqual(
    expect.arrayContaining(['/r/a/', '/r/a/x/', '/r/a/y/', '/r/b/', '/r/b/1', null]),
  );
  expect(tiles.filter((tile) => tile.entry !== null)).toHaveLength(5);
  expect(((tiles[0]?.width ?? 0) * (tiles[0]?.height ?? 0)) / 200_000).toBeCloseTo(0.7, 1);
  expect(layoutTiles(REPORT, 'writes', 1_000, 200)).toEqual([]);
});

describe('the outlook of a compaction', () => {
  const view = (change: Partial<StorageView> = {}, dbSizeBytes = 100) =>
    ({
      members: [{ dbSizeBytes }],
      quotaBytes: 100,
      revision: 50,
      compactRevision: 0,
      ...change,
    }) as StorageView;

  test('is futile if current values fill the quota', () => {
    expect(outlookOf(scanOf(30, 70), view(), false)).toMatchObject({ isFutile: false });
    expect(outlookOf(scanOf(92, 8), view(), false)).toMatchObject({ isFutile: true });
    expect(outlookOf(scanOf(92, 8), view({ quotaBytes: null }), false)?.isFutile).toBe(false);
  });

  test('is not estimated from an outdated scan', () => {
    const scan = scanOf(30, 70);
    expect(outlookOf(scan, view({ compactRevision: 40 }), true)).toBeNull();
    expect(outlookOf(scan, view({}, 200), true)).toBeNull();
    expect(outlookOf(scan, view({ revision: 51 }), false)).toBeNull();
    expect(outlookOf(scan, view({ revision: 51 }), true)).not.toBeNull();
  });
});

test('the model drills down without scanning again, and keeps its result if a scan is cancelled', async () => {
  const fake = new FakeClient();
  const model = new UsageModel(fake.client, 'c1');
  const loading = model.load();
  fake.lastCall('storage.usage').resolve(REPORT);
  await loading;
  const showing = model.show(utf8Encode('/r/a/'));
  fake.lastCall('storage.usage').resolve({ ...REPORT, prefix: utf8Encode('/r/a/x/') });
  await showing;
  expect(model.trail.map(({ label }) => label)).toEqual(['/r/', 'a/', 'x/']);
  expect(fake.streams).toEqual([]);
  model.scan();
  model.cancel();
  expect(fake.lastStream('storage.scanUsage').closed).toBe(true);
  expect([model.state, model.summary]).toEqual(['cancelled', REPORT]);
});
