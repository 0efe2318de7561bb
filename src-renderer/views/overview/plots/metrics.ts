/** The metrics that are plotted per member. */

import { formatRate } from '#components/plots/samples.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { MemberSeries, MetricsPoint } from '#contract/diagnosis/diagnosis.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { formatBytes, formatLatency } from '#lib/format.ts';

/** Covers two of etcd's measurements of the peer round trip. */
const RECENT_MS = 60_000;
/** Covers two scrapes in the background. A member whose last point is older has no current values. */
export const CURRENT_MS = 30_000;

export interface PlottedMetric {
  id: Exclude<keyof MetricsPoint, 'atMs'>;
  format: (value: number) => string;
  base: 1000 | 1024;
}

export function formatMs(ms: number): string {
  return ms === 0 ? '0' : formatLatency(ms);
}

const METRICS: readonly PlottedMetric[] = [
  { id: 'walSyncMs', format: formatMs, base: 1000 },
  { id: 'commitMs', format: formatMs, base: 1000 },
  { id: 'peerRoundTripMs', format: formatMs, base: 1000 },
  { id: 'requestsPerSecond', format: formatRate, base: 1000 },
  { id: 'errorsPerSecond', format: formatRate, base: 1000 },
  { id: 'watchers', format: formatRate, base: 1000 },
  { id: 'sentBytesPerSecond', format: (bytes) => formatBytes(Math.round(bytes)), base: 1024 },
  { id: 'receivedBytesPerSecond', format: (bytes) => formatBytes(Math.round(bytes)), base: 1024 },
  { id: 'dbSizeBytes', format: formatBytes, base: 1024 },
];

/** Omits the metrics that this cluster cannot have. Nodes on a database have no log, no database file and no peers. */
export function metricsOf({ cluster, nodes }: ClusterOverview): PlottedMetric[] {
  const hasRaft = can(cluster, 'raft');
  const hasPeers = nodes.length > 1 || !cluster.isMemberListKnown;
  return METRICS.filter(({ id }) => {
    if (id === 'peerRoundTripMs') return hasRaft && hasPeers;
    return hasRaft || (id !== 'walSyncMs' && id !== 'commitMs');
  });
}

/** Returns a member's latest measurement, or null if it has no recent one. */
export function latestOf(
  { points }: MemberSeries,
  id: PlottedMetric['id'],
  nowMs: number,
): number | null {
  if (nowMs - (points.at(-1)?.atMs ?? 0) > CURRENT_MS) return null;
  const point = points.findLast((one) => one[id] !== null);
  return point === undefined || nowMs - point.atMs > RECENT_MS ? null : point[id];
}

/** Returns the member whose lines explain most: that of the worst finding, or else the leader. */
export function memberToHighlight(overview: ClusterOverview, members: readonly string[]): string {
  const candidates = [...overview.diagnosis.findings.map(({ member }) => member), overview.leader];
  return candidates.find((name) => name !== null && members.includes(name)) ?? members[0] ?? '';
}

/** The number of `--member-N` tokens. etcd recommends at most seven members. */
const MEMBER_COLORS = 7;

/** Returns the CSS colour of the member at an index of the legend. */
export function memberColor(index: number): string {
  return `var(--member-${index % MEMBER_COLORS})`;
}
