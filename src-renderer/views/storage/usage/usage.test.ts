import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { futileBytes } from '#common/storage/futile-reclaim.ts';
import type { UsagePlan } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { entry, member, NOSPACE, REPORT, scanOf, view } from '../testing/states.ts';
import { AUTO_SCAN_TIMEOUT_MS, isScanDue, type LastScan } from './auto-scan.ts';
import { layoutTiles } from './treemap.ts';
import { UsageModel } from './usage-model.svelte.ts';

const MIB = 1024 * 1024;

test('the treemap nests large folders, merges tiny entries, and keeps the proportions', () => {
  const tiles = layoutTiles(REPORT, 'bytes', 1_000, 200);
  expect(tiles.map((tile) => tile.entry && displayBytes(tile.entry.key))).toEqual(
    expect.arrayContaining(['/r/a/', '/r/a/x/', '/r/a/y/', '/r/b/', '/r/b/1', null]),
  );
  expect(tiles.filter((tile) => tile.entry !== null)).toHaveLength(5);
  expect(((tiles[0]?.width ?? 0) * (tiles[0]?.height ?? 0)) / 200_000).toBeCloseTo(0.7, 1);
  expect(layoutTiles(REPORT, 'writes', 1_000, 200)).toEqual([]);
});

test('the treemap writes the folder that all tiles of a group share in its title', () => {
  const parts = [entry('/r/a/pods/x/', 600), entry('/r/a/pods/y', 400)];
  const level = { ...REPORT, children: [entry('/r/a/', 1_000, 0, parts)] };
  const names = layoutTiles(level, 'bytes', 1_000, 200).map(({ name }) => displayBytes(name));
  expect(names).toEqual(['a/pods/', 'x/', 'y']);
});

describe('a reclaim', () => {
  test('is futile if current values fill the quota', () => {
    expect(futileBytes(view(), scanOf(30, 70), false)).toBeNull();
    expect(futileBytes(view(), scanOf(92, 8), false)).toBe(92);
    expect(futileBytes(view({ quotaBytes: null }), scanOf(92, 8), false)).toBeNull();
  });

  test('is not called futile because of an outdated scan', () => {
    const scan = scanOf(92, 8);
    expect(futileBytes(view({ compactRevision: 40 }), scan, true)).toBeNull();
    expect(futileBytes(view({ members: [member('a', 200)] }), scan, true)).toBeNull();
    expect(futileBytes(view({ revision: 51 }), scan, false)).toBeNull();
    expect(futileBytes(view({ revision: 51 }), scan, true)).toBe(92);
  });

  test('is not called futile once the deleted keys may have been a relevant part', () => {
    const scan = scanOf(92, 8);
    scan.totals.keys = 1_000;
    const afterDeleting = (keys: number, maxKeyBytes: number) =>
      futileBytes(view({ revision: 51, keyCount: 1_000 - keys }), { ...scan, maxKeyBytes }, true);
    expect([afterDeleting(1_000, 1), afterDeleting(1, 50), afterDeleting(2, 1)]).toEqual([
      null,
      null,
      92,
    ]);
  });

  test('is known to be futile without a scan if no history is left', () => {
    expect(futileBytes(view({ compactRevision: 50 }), null, false)).toBe(100);
    expect(futileBytes(view({ compactRevision: 50, isInUseStale: true }), null, false)).toBeNull();
  });
});

describe('an automatic scan', () => {
  const PLAN: UsagePlan = {
    keys: 100_000,
    revisions: 20_000,
    maxBytes: 64 * MIB,
    bytesPerSecond: null,
    isHeavy: false,
  };
  const isDue = (
    plan: Partial<UsagePlan>,
    state: Partial<StorageView>,
    last: Partial<LastScan> = {},
  ) =>
    isScanDue({ ...PLAN, ...plan }, view(state), {
      scan: null,
      isOwnScan: false,
      isInvalidated: false,
      ...last,
    });

  test('starts only within all three limits', () => {
    const plans = [{}, { keys: 100_001 }, { revisions: 20_001 }, { maxBytes: 65 * MIB }];
    expect(plans.map((plan) => isDue(plan, {}))).toEqual([true, false, false, false]);
    expect(isDue({ maxBytes: null }, { members: [member('a', 65 * MIB)] })).toBe(false);
  });

  test('is repeated only for a changed database, after a pause that grows with its size', () => {
    const scan = scanOf(14 * MIB, 50 * MIB);
    const members = [member('a', 64 * MIB)];
    const later = { members, revision: 51, atMs: 60_000 };
    expect(isDue({}, { members, atMs: 3_600_000 }, { scan })).toBe(false);
    expect(isDue({}, later, { scan: scanOf(MIB, MIB), isOwnScan: true })).toBe(true);
    expect(isDue({}, later, { scan })).toBe(false);
    expect(isDue({}, { ...later, atMs: 320_000 }, { scan })).toBe(true);
    expect(isDue({ maxBytes: MIB }, later, { scan })).toBe(true);
    const own = { scan, isOwnScan: true };
    expect(isDue({ maxBytes: MIB }, { ...later, quotaBytes: 64 * MIB }, own)).toBe(false);
    // A write may have refuted the verdict that reclaiming will not help.
    expect(isDue({ maxBytes: MIB }, { ...later, quotaBytes: 16 * MIB }, own)).toBe(true);
    expect(isDue({}, { ...later, alarms: [NOSPACE] }, { scan })).toBe(true);
    expect(isDue({}, {}, { scan, isInvalidated: true })).toBe(true);
  });

  test('stops on a slow link and is not repeated, whereas a requested scan continues', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const fake = new FakeClient();
    fake.answer('storage.usage', () => null);
    fake.answer('storage.usagePlan', () => PLAN);
    const model = new UsageModel(fake.client, 'c1');
    await Promise.all([model.load(), model.readPlan()]);
    model.scanIfDue(view());
    vi.advanceTimersByTime(AUTO_SCAN_TIMEOUT_MS);
    model.scanIfDue(view());
    expect([fake.streams.map(({ closed }) => closed), model.autoStop]).toEqual([[true], 'slow']);
    model.scan();
    vi.advanceTimersByTime(10 * AUTO_SCAN_TIMEOUT_MS);
    expect(model.state).toBe('running');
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
