import { describe, expect, it } from 'vitest';
import type { Figure } from '#components/Figures.svelte';
import type { MemberSeries, MetricsPoint } from '#contract/diagnosis/diagnosis.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { downNode, node, overview, summary } from '#testing/fake-client.ts';
import { metricFigures, statusFigures } from './figures.ts';
import { plotsMessages } from './messages.ts';
import { roundsOf } from './rounds.ts';

const w = new I18n('en').messages(plotsMessages);
const MIB = 1_024 ** 2;
const nodes = ['n1', 'n2'].map((name, i) =>
  node(name, { dbSizeBytes: (i + 1) * MIB, quotaBytes: 64 * MIB }),
);

function member(name: string, times: number[], change: Partial<MetricsPoint> = {}): MemberSeries {
  const point = { requestsPerSecond: 20, errorsPerSecond: 0, walSyncMs: 1, watchers: 3, ...change };
  return { member: name, points: times.map((atMs) => ({ ...point, atMs }) as MetricsPoint) };
}

function figuresOf(series: MemberSeries[], change: Partial<ClusterOverview> = {}): Figure[] {
  const metrics = { series, rounds: roundsOf(series), range: { fromX: 0, toX: 0 } };
  return metricFigures(overview(nodes, { atMs: 30_000, ...change }), metrics, w);
}

function textOf({ label, value, unit, aside }: Figure): string {
  const amount = value === null ? 'unknown' : `${value} ${unit}`.trim();
  return `${label}: ${amount}${aside ? ` (${aside})` : ''}`;
}

describe('the figures from metrics', () => {
  const times = [5_000, 10_000, 15_000, 20_000, 25_000];

  it('add up the load, and take the slowest log and the largest database', () => {
    const later = times.map((atMs) => atMs + 40);
    const figures = figuresOf([member('n1', times), member('n2', later, { walSyncMs: 12 })]);
    expect(figures.map(textOf)).toEqual([
      'Requests: 40 per second',
      'Log sync: 12 ms',
      'Watchers: 6',
      'Database: 2.0 MiB of 64 MiB (Revision 48)',
    ]);
    expect(figures[0]?.spark?.points.map(({ y }) => y)).toEqual([40, 40, 40, 40, 40]);
  });

  it('drop a member as soon as it stops responding, and mark the partial total', () => {
    const series = [member('n1', times), member('n2', times)];
    expect(figuresOf(series, { nodes: [node('n1'), downNode('n2')] }).map(textOf)[0]).toBe(
      'Requests: 20 per second (1 of 2 members)',
    );
  });

  it('mark the past totals that lack a member', () => {
    const line = figuresOf([member('n1', times), member('n2', [5_000])])[0]?.spark?.points ?? [];
    expect([line[0], line[2]]).toEqual([
      { x: 5_000, y: 40 },
      { x: 15_000, y: 20, note: '1 of 2 members' },
    ]);
  });

  it('are unknown, not zero, before the first measurement and after the last', () => {
    expect(
      figuresOf([member('n1', [])])
        .slice(0, 3)
        .map(textOf),
    ).toEqual([
      'Requests: unknown (Measuring)',
      'Log sync: unknown (Measuring)',
      'Watchers: unknown (Measuring)',
    ]);
    const outdated = figuresOf([member('n1', times)], { atMs: 90_000 });
    expect(outdated.slice(0, 3).map(({ value }) => value)).toEqual([null, null, null]);
  });

  it('explain a missing sync time of an idle cluster', () => {
    const figures = figuresOf([member('n1', times, { walSyncMs: null })]);
    expect(figures.map(textOf)[1]).toBe('Log sync: unknown (No recent syncs)');
  });

  it('show errors instead of the log for nodes on a database', () => {
    const cluster = summary({ store: 'database' });
    expect(figuresOf([], { cluster })[1]?.label).toBe('Errors');
  });

  it('warn about a database from 80% of its quota', () => {
    const toneAt = (mib: number) =>
      figuresOf([], { nodes: [node('n1', { dbSizeBytes: mib, quotaBytes: 100 })] })[3]?.tone;
    expect([79, 80, 95].map(toneAt)).toEqual(['plain', 'warn', 'danger']);
  });
});

describe('the figures from the status', () => {
  const sample = (atMs: number, revision: number) => ({
    atMs,
    revision,
    latencyMs: 24,
    dbSizeBytes: 2 * MIB,
    inUseBytes: MIB,
  });

  it('show the latest sample', () => {
    const samples = [sample(1_000, 40), sample(3_000, 48)];
    expect(statusFigures(overview(nodes, { atMs: 3_000 }), samples, w).map(textOf)).toEqual([
      'Writes: 4 per second',
      'Response time: 24 ms',
      'Data and history: 1.0 MiB',
      'Database: 2.0 MiB of 64 MiB (Revision 48)',
    ]);
  });

  it('are unknown if the user may not read the status', () => {
    const hidden = overview([node('m1', { reach: 'refuses', dbSizeBytes: null })]);
    expect(statusFigures(hidden, [], w).map(({ value }) => value)).toEqual([
      null,
      null,
      null,
      null,
    ]);
  });
});
