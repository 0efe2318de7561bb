import { describe, expect, test } from 'vitest';
import type { UsageScan } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { figureMessages } from './figure-messages.ts';
import { figuresOf, sentenceOf } from './figures.ts';
import { member, NOSPACE, scanOf, view } from './testing/states.ts';
import { reclaimableOf } from './usage/reclaim-estimate.ts';

const w = new I18n().messages(figureMessages);
const BASIS = { bytesPerHour: 3_600 * 2_048, overMs: 120_000 };

/** Returns a figure as it is read: its value, and then its note. */
function read(index: number, change: Partial<StorageView>, scan: UsageScan | null = null): string {
  const shown = view(change);
  const { prefix, value, unit, note } =
    figuresOf(shown, reclaimableOf(shown, scan), w)[index] ?? {};
  return `${[prefix, value ?? 'unknown', unit].filter(Boolean).join(' ')}; ${note ?? ''}`;
}

/** Returns a cluster that has grown steadily for two minutes, and will be full after `leftMs`. */
function growing(leftMs: number, isNet = false): Partial<StorageView> {
  return {
    members: [member('a', 8)],
    forecast: { kind: 'hits', inMs: leftMs, observedMs: 120_000, isNet, ...BASIS },
  };
}

test.each<[Partial<StorageView>, string, string]>([
  [{ members: [member('a', 79)] }, 'plain', 'The database is within its quota.'],
  [growing(3_600_000), 'warn', 'The database is filling up quickly.'],
  [
    { members: [member('a', 8)], forecast: { kind: 'tooEarly' } },
    'plain',
    'The growth of the database is being measured.',
  ],
  [
    { members: [member('a', 8)], forecast: { kind: 'compacted', hasRepeated: false, ...BASIS } },
    'plain',
    'The space lasts if the compaction is repeated.',
  ],
  [{ members: [member('a', 80)] }, 'warn', 'The database is nearly full.'],
  [{ members: [member('a', 95)] }, 'danger', 'The database is almost out of space.'],
  [{ alarms: [NOSPACE] }, 'danger', 'The database is full.'],
  [{ alarms: [NOSPACE], members: [member('a', 8)] }, 'danger', 'Writes are still rejected.'],
  [{ members: [] }, 'plain', 'No member is reporting its size.'],
  [
    { members: [member('a', 8, 8, null)] },
    'plain',
    'The database takes 8 B, and the quota is unknown.',
  ],
  [
    { members: [member('a', 8)], unreachable: [{ name: 'b', error: 'refused' }] },
    'plain',
    'The members that could be checked are within their quota.',
  ],
])('the sentence names the state in words: %#', (change, tone, lead) => {
  expect(sentenceOf(view(change), w)).toMatchObject({ tone, lead });
});

test('no figure shows a number while no member responds', () => {
  const figures = [0, 1, 2, 3].map((index) => read(index, { ...growing(60_000), members: [] }));
  expect(new Set(figures)).toEqual(new Set(['unknown; ']));
});

test('the used figure follows the member that is closest to its own quota', () => {
  const members = [member('a', 500, 500, 10_000), member('b', 89)];
  expect(read(0, { members })).toBe('89% 89 of 100 B; On b, the fullest member');
  expect(read(0, { members: [member('a', 5, 5, 10_000)] })).toMatch(/^<1%/);
  expect(read(0, { members: [member('a', 5, 5, null)] })).toBe('5 B; The quota is unknown');
});

describe('the reclaimable figure', () => {
  const members = [member('a', 100, 90)];
  const scan = scanOf(30, 60, 10);

  test('adds the scanned history to the free pages', () => {
    expect(read(1, { members }, scan)).toBe('about 70 B; 60 B of history, 10 B of free pages');
  });

  test('is a lower bound without a complete and current scan', () => {
    expect(read(1, { members })).toBe('at least 10 B; Free pages; scan to measure the history');
    expect(read(1, { members, compactRevision: 40 }, scan)).toMatch(/^at least 10 B/);
    expect(read(1, { members: [member('a', 200, 190)] }, scan)).toBe(
      'at least 70 B; At least 60 B of history, 10 B free',
    );
    expect(read(1, { members }, { ...scan, prefix: Uint8Array.of(47) })).toMatch(/^at least 70 B/);
    expect(read(1, { members, isInUseStale: true }, scan)).toMatch(/^at least 60 B/);
  });

  test('is zero only if both parts are known', () => {
    expect(read(1, {})).toBe('unknown; Scan to measure the history');
    expect(read(1, { compactRevision: 50, isInUseStale: true })).toMatch(/^unknown; etcd reports/);
    expect(read(1, { compactRevision: 50 })).toMatch(/^0 B/);
  });
});

test.each([
  [20_000, 'under 1 minute;'],
  [294_000, 'about 5 minutes; +2.0 KiB/s over 2 minutes'],
  [37 * 60_000, 'about 35 minutes;'],
  [110 * 60_000, 'about 2 hours;'],
  [320 * 86_400_000, 'at least 2 hours; +2.0 KiB/s over 2 minutes'],
])('two minutes of growth that would fill the quota in %i ms read "%s"', (leftMs, text) => {
  expect(read(2, growing(leftMs))).toContain(text);
});

test('the time until full names the effect of periodic compaction', () => {
  expect(read(2, growing(294_000, true))).toMatch(/over 2 minutes, despite compaction$/);
  expect(read(2, { forecast: { kind: 'compacted', hasRepeated: true, ...BASIS } })).toBe(
    'Stable; +2.0 KiB/s over 2 minutes, freed by compaction',
  );
});

test('the size reads as stable only after repeated compactions were observed', () => {
  const once = { kind: 'compacted', hasRepeated: false, ...BASIS } as const;
  const inferred = { members: [member('a', 8)], forecast: { ...once, isInferred: true } };
  expect(read(2, { forecast: once })).toMatch(/^Unconfirmed; .*if compacted again$/);
  expect(read(2, inferred)).toMatch(/^Unconfirmed; .*if it drops again$/);
  expect(sentenceOf(view(inferred), w).lead).toMatch(/if the size keeps dropping/);
});

test('a time that causes a warning is shown after half a minute of measurements', () => {
  const after = (inMs: number) =>
    read(2, { forecast: { kind: 'hits', inMs, observedMs: 30_000, isNet: false, ...BASIS } });
  expect(after(3_600_000)).toMatch(/^about 1 hour/);
  expect(after(3_600_001)).toMatch(/^at least 1 hour/);
});

test('the time until full is unknown without a quota or enough measurements', () => {
  expect(read(2, { forecast: { kind: 'tooEarly' } })).toBe(
    'unknown; Needs up to a minute of measurements',
  );
  expect(read(2, { forecast: { kind: 'noQuota' } })).toMatch(/^unknown; The quota/);
});

test('the last compaction has a time only if it was observed', () => {
  expect(read(3, {})).toBe('Never; 50 revisions are kept');
  expect(read(3, { compactRevision: 50 })).toBe('to revision 50; 1 revision is kept');
  expect(read(3, { compactRevision: 41, compactedAtMs: 0, atMs: 330_000 })).toBe(
    '5 minutes ago; 10 revisions are kept',
  );
  expect(read(3, { compactRevision: null })).toMatch(/^unknown/);
});
