import { describe, expect, test } from 'vitest';
import { forecastLimitBytes } from '#common/storage/forecast.ts';
import { readableRevisions } from '#common/storage/reclaim.ts';
import { points, revisionsPerSecond } from '#components/plots/samples.ts';
import { CompactForm, type StoreRange } from './compaction/compact-form.svelte.ts';
import { planCompaction } from './compaction/compact-plan.ts';
import { fullest, gauges, suggestedQuotaBytes } from './quota.ts';
import { isQuotaVisible } from './size/growth.ts';
import { member, view } from './testing/states.ts';

const MIB = 1024 * 1024;

describe('a compaction', () => {
  test('to a revision discards the revisions since the last compaction', () => {
    expect(planCompaction({ by: 'revision', revision: 80 }, 100, 30)).toEqual({
      ok: true,
      revision: 80,
      lostRevisions: 50,
      lostFrom: 30,
      lostTo: 79,
    });
  });

  test('that keeps N revisions counts the current one among them', () => {
    expect(planCompaction({ by: 'keep', count: 1 }, 100, null)).toMatchObject({
      revision: 100,
      lostRevisions: 99,
      lostFrom: 1,
      lostTo: 99,
    });
    expect(planCompaction({ by: 'keep', count: 10 }, 100, 30)).toMatchObject({ revision: 91 });
  });

  test('reports why a target revision is invalid', () => {
    const problem = (choice: Parameters<typeof planCompaction>[0]) => {
      const plan = planCompaction(choice, 100, 30);
      return plan.ok ? null : plan.problem;
    };
    expect(problem({ by: 'revision', revision: 101 })).toBe('inTheFuture');
    expect(problem({ by: 'revision', revision: 30 })).toBe('alreadyCompacted');
    expect(problem({ by: 'keep', count: 71 })).toBe('alreadyCompacted');
    expect(problem({ by: 'keep', count: 0 })).toBe('nothingToKeep');
    expect(problem({ by: 'revision', revision: Number.NaN })).toBe('notANumber');
    expect(problem({ by: 'revision', revision: 100 })).toBeNull();
  });

  test('leaves the number of readable revisions unknown if the compact revision is unknown', () => {
    const readable = (compactRevision: number | null) =>
      readableRevisions({ revision: 100, compactRevision });
    expect([null, 0, 30].map(readable)).toEqual([null, 100, 71]);
  });
});

describe('the gauges', () => {
  test('show in use and free pages against the quota', () => {
    const [a, b] = gauges(
      view({ quotaBytes: 100, members: [member('a', 96, 40), member('b', 40, 50)] }),
    );
    expect(a).toMatchObject({ inUseShare: 0.4, freeBytes: 56, freeShare: 0.56, level: 'danger' });
    // The in-use size may be sampled after the total size, so it is capped at the total.
    expect(b).toMatchObject({ inUseBytes: 40, freeBytes: 0, level: 'normal' });
  });

  test('scale to the largest member if the quota is unknown', () => {
    const list = gauges(
      view({ quotaBytes: null, members: [member('a', 50, 50, null), member('b', 100, 50, null)] }),
    );
    expect(list.map((gauge) => gauge.inUseShare)).toEqual([0.5, 0.5]);
    expect(fullest(list)?.name).toBe('b');
    expect(fullest([])).toBeNull();
  });

  test('measure each member against its own quota', () => {
    const members = [member('a', 200, 200, 2_000), member('b', 90, 90), member('c', 300, 0, null)];
    const mixed = view({ quotaBytes: 100, members });
    expect(gauges(mixed)).toMatchObject([
      { inUseShare: 0.1, level: 'normal', limitShare: 1 },
      { inUseShare: 0.9, level: 'warn', limitShare: 1 },
      { fullness: null, level: 'normal', limitShare: null },
    ]);
    expect(fullest(gauges(mixed))?.name).toBe('b');
    // b has 10 bytes left, although the largest member is above the smallest quota.
    expect(forecastLimitBytes(members)).toBe(310);
  });
});

test('the suggested quota is above both the quota and the size of the database', () => {
  expect(suggestedQuotaBytes(16 * MIB, 15 * MIB)).toBe(32 * MIB);
  expect(suggestedQuotaBytes(16 * MIB, 100.2 * MIB)).toBe(201 * MIB);
});

describe('the growth plot', () => {
  const sample = (atMs: number, dbSizeBytes = MIB, revision = 10) => ({
    atMs,
    dbSizeBytes,
    inUseBytes: dbSizeBytes / 2,
    revision,
    latencyMs: 1,
  });

  test('has a gap where samples are missing', () => {
    const times = [0, 2_000, 4_000, 6_000, 60_000, 62_000];
    const list = points(
      times.map((atMs) => sample(atMs)),
      (s) => s.dbSizeBytes,
    );
    expect(list.map((point) => point.y === null)).toEqual([
      ...[false, false, false, false, true, false, false],
    ]);
  });

  test('computes revisions per second, but not across a gap', () => {
    const list = points(
      [sample(0, MIB, 10), sample(2_000, MIB, 30), sample(4_000, MIB, 30), sample(90_000, MIB, 99)],
      revisionsPerSecond,
    );
    expect(list.map((point) => point.y)).toEqual([null, 10, 0, null, null]);
  });

  test('shows the quota only when the size approaches it', () => {
    const showsQuota = (bytes: number, quota: number | null = 100 * MIB) =>
      isQuotaVisible([sample(0, bytes)], quota);
    expect([showsQuota(MIB), showsQuota(30 * MIB), showsQuota(90 * MIB, null)]).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe('the compaction form', () => {
  test('defaults to keeping recent revisions, and follows the current revision', async () => {
    let range: StoreRange = { revision: 5_000, compactRevision: null };
    const form = new CompactForm(() => range);
    expect([form.by, form.plan]).toMatchObject(['keep', { ok: true, revision: 4_001 }]);
    range = { revision: 5_010, compactRevision: 4_000 };
    expect(form.plan).toMatchObject({ revision: 4_011, lostRevisions: 11 });
    form.everything();
    expect(form.plan).toMatchObject({ revision: 5_010 });
    expect(new CompactForm(() => ({ revision: 100, compactRevision: 10 })).by).toBe('revision');
  });
});
