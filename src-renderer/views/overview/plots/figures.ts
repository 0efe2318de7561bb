/** The four figures of the overview. An unknown or outdated value is null, and a partial one says so. */

import { quotaUse } from '#common/storage/quota-warning.ts';
import type { Figure } from '#components/Figures.svelte';
import { splitUnit } from '#components/figure-unit.ts';
import type { PlotPoint } from '#components/plots/plot.ts';
import { formatRate, type Metric, points, revisionsPerSecond } from '#components/plots/samples.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ClusterSample } from '#contract/storage/view.ts';
import { formatBytes, formatLatency } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { MemberMetrics } from './member-metrics.svelte.ts';
import type { plotsMessages } from './messages.ts';
import { CURRENT_MS, latestOf, type PlottedMetric } from './metrics.ts';
import type { Round } from './rounds.ts';

type Lookup = MessageLookup<(typeof plotsMessages)['en']>;
type Spark = Omit<NonNullable<Figure['spark']>, 'formatY'>;
type FigureId =
  'requests' | 'logSync' | 'errors' | 'watchers' | 'writes' | 'latency' | 'inUse' | 'database';
type Combine = (values: number[]) => number;

const total: Combine = (values) => values.reduce((a, b) => a + b, 0);
const highest: Combine = (values) => Math.max(...values);

/** Returns the figures of a cluster whose members report metrics. */
export function metricFigures(
  overview: ClusterOverview,
  { series, rounds, range }: Pick<MemberMetrics, 'series' | 'rounds' | 'range'>,
  w: Lookup,
): Figure[] {
  const members = Math.max(overview.nodes.length, series.length);
  const coverage = (n: number): string | undefined =>
    n < members ? w('someMembers', { n, total: members }) : undefined;
  const byTime = new Map(rounds.map((round) => [round.atMs, round]));
  const sparkOf = (id: PlottedMetric['id'], combine: Combine): Spark => {
    const valuesOf = (round: Round | undefined): number[] =>
      round?.points.flatMap((point) => point[id] ?? []) ?? [];
    const line = points(rounds, (round) =>
      valuesOf(round).length === 0 ? null : combine(valuesOf(round)),
    );
    const noted = line.map((point) => ({
      ...point,
      note: coverage(valuesOf(byTime.get(point.x)).length),
    }));
    return { points: noted, ...range };
  };
  // The last values of a member that has just stopped responding are no longer current.
  const silent = overview.nodes.filter(({ reach }) => reach === 'silent').map(({ name }) => name);
  const live = series.filter(({ member }) => !silent.includes(member));
  const measured = (id: PlottedMetric['id'], combine: Combine) => {
    const latest = live.flatMap((one) => latestOf(one, id, overview.atMs) ?? []);
    const spark = sparkOf(id, combine);
    if (latest.length > 0) return { spark, value: combine(latest), aside: coverage(latest.length) };
    return { spark, value: null, aside: rounds.length === 0 ? w('measuring') : undefined };
  };
  const requests = measured('requestsPerSecond', total);
  const watchers = measured('watchers', total);
  const errors = (): Figure => {
    const { spark, value, aside } = measured('errorsPerSecond', total);
    return { ...named('errors', w), aside, ...perSecond(value, spark, w) };
  };
  const logSync = (): Figure => {
    const { spark, value, aside } = measured('walSyncMs', highest);
    // A hung disk completes no sync either, so this does not show that the cluster is idle.
    const hasNoSyncs = value === null && requests.value !== null;
    return {
      ...named('logSync', w),
      aside: hasNoSyncs ? w('noSyncs') : aside,
      ...quantity(value, spark, formatLatency),
    };
  };
  return [
    {
      ...named('requests', w),
      aside: requests.aside,
      ...perSecond(requests.value, requests.spark, w),
    },
    can(overview.cluster, 'raft') ? logSync() : errors(),
    {
      ...named('watchers', w),
      aside: watchers.aside,
      ...quantity(watchers.value, watchers.spark, formatRate),
    },
    databaseFigure(overview, sparkOf('dbSizeBytes', highest), w),
  ];
}

/** Returns the figures that need only the members' status, for a cluster without metrics. */
export function statusFigures(
  overview: ClusterOverview,
  samples: readonly ClusterSample[],
  w: Lookup,
): Figure[] {
  const sparkOf = (metric: Metric): Spark => ({ points: points(samples, metric) });
  const current = (spark: Spark): number | null =>
    currentOf(spark.points, overview.atMs)?.y ?? null;
  const writes = sparkOf(revisionsPerSecond);
  const latency = sparkOf(({ latencyMs }) => latencyMs);
  // A server that does not report this size sends zero.
  const inUse = sparkOf(({ inUseBytes }) => inUseBytes || null);
  const size = sparkOf(({ dbSizeBytes }) => dbSizeBytes || null);
  return [
    { ...named('writes', w), ...perSecond(current(writes), writes, w) },
    { ...named('latency', w), ...quantity(current(latency), latency, formatLatency) },
    { ...named('inUse', w), ...quantity(current(inUse), inUse, formatBytes) },
    databaseFigure(overview, size, w),
  ];
}

/** Prefers the members' status, which is newer than the line. A restricted user may have only the line. */
function databaseFigure(overview: ClusterOverview, spark: Spark, w: Lookup): Figure {
  const { nodes, revision, atMs } = overview;
  const [largest] = nodes.toSorted((a, b) => (b.dbSizeBytes ?? -1) - (a.dbSizeBytes ?? -1));
  const bytes = largest?.dbSizeBytes ?? currentOf(spark.points, atMs)?.y ?? null;
  const size = quantity(bytes, spark, formatBytes);
  const quota = largest?.quotaBytes ?? null;
  const level = quotaUse(nodes)?.level ?? 'normal';
  return {
    ...size,
    ...named('database', w),
    aside: revision === null ? undefined : w('revision', { n: revision }),
    unit: quota ? w('ofQuota', { unit: size.unit, quota: formatBytes(quota) }) : size.unit,
    tone: level === 'normal' ? 'plain' : level,
  };
}

function named(id: FigureId, w: Lookup): Pick<Figure, 'id' | 'label' | 'title'> {
  return { id, label: w(id), title: w(`${id}Title`) };
}

/** Returns the last point of a line, unless it is too old to describe the present. */
function currentOf(line: readonly PlotPoint[], nowMs: number): PlotPoint | undefined {
  const last = line.at(-1);
  return last !== undefined && last.y !== null && nowMs - last.x <= CURRENT_MS ? last : undefined;
}

interface Quantity extends Pick<Figure, 'value' | 'spark'> {
  unit: string;
}

function quantity(
  value: number | null,
  spark: Spark,
  formatY: (value: number) => string,
): Quantity {
  const parts = value === null ? { value, unit: '' } : splitUnit(formatY(value));
  return { ...parts, spark: { ...spark, formatY } };
}

function perSecond(value: number | null, spark: Spark, w: Lookup): Quantity {
  return {
    value: value === null ? null : formatRate(value),
    unit: w('perSecond'),
    spark: { ...spark, formatY: (rate) => w('rate', { rate: formatRate(rate) }) },
  };
}
