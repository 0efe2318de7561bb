import { can } from '../../src-main/contract/clusters/capabilities.ts';
import { PRODUCT_NAMES } from '../../src-main/contract/clusters/store-address.ts';
import type { ClusterHealth, ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import { isUnreliable } from '../../src-main/contract/snapshots/info.ts';
import type { I18n } from './i18n/i18n.svelte.ts';

export type Tone = 'ok' | 'warn' | 'danger' | 'plain';

/** Returns the tone in which the rail and the title bar show a cluster's health. */
export function healthTone(health: ClusterHealth): Tone {
  switch (health) {
    case 'healthy':
      return 'ok';
    case 'degraded':
    case 'starting':
      return 'warn';
    case 'noQuorum':
    case 'noDatabase':
    case 'unreachable':
      return 'danger';
    case 'stopped':
      return 'plain';
  }
}

export function clusterTone(cluster: ClusterSummary): Tone {
  if (cluster.alarms.length > 0) return 'danger';
  if (isUnreliable(cluster.snapshot)) return 'warn';
  const tone = healthTone(cluster.health);
  return tone === 'ok' && cluster.quotaWarning !== undefined ? 'warn' : tone;
}

/** Returns the quota warning as a list of at most one text. A NOSPACE alarm replaces it. */
export function quotaTexts({ quotaWarning, alarms }: ClusterSummary, t: I18n['t']): string[] {
  if (quotaWarning === undefined || alarms.includes('NOSPACE')) return [];
  const { percent, fullInMinutes: minutes } = quotaWarning;
  return [minutes === null ? t('quota.used', { percent }) : t('quota.soon', { minutes })];
}

/** Returns a readable name for an etcd alarm. */
export function alarmText(alarm: string, t: I18n['t']): string {
  if (alarm === 'NOSPACE') return t('alarm.full');
  return alarm === 'CORRUPT' ? t('alarm.differs') : alarm;
}

/** Returns how many members are up, or how many are reachable if the state of the others is unknown. */
export function upText(cluster: ClusterSummary, t: I18n['t']): string {
  if (isUnreliable(cluster.snapshot)) return t('snapshot.damaged');
  if (can(cluster, 'snapshot')) return t('snapshot.frozen');
  const counts = { up: cluster.upCount, n: cluster.nodeCount };
  if (!cluster.isMemberListKnown && cluster.upCount > 0) return t('cluster.served');
  if (cluster.unseenCount === 0) return t('cluster.up', counts);
  return cluster.upCount === 0 ? t('cluster.served') : t('cluster.seen', counts);
}

/** Returns the status of a cluster without a leader. Lost quorum can only be confirmed for nodes that Raftdeck runs. */
export function leaderlessKey(
  cluster: ClusterSummary,
): 'cluster.noQuorum' | 'cluster.noLeader' | 'cluster.notResponding' {
  if (cluster.isLeaderUnknown) return 'cluster.notResponding';
  return can(cluster, 'processes') ? 'cluster.noQuorum' : 'cluster.noLeader';
}

/** Returns a label such as "local, 3 nodes". The count is omitted if the member list is unknown. */
export function kindText(cluster: ClusterSummary, t: I18n['t']): string {
  const { kind, nodeCount: n, isMemberListKnown } = cluster;
  if (can(cluster, 'snapshot')) return t('snapshot.kind');
  if (cluster.product !== undefined) return PRODUCT_NAMES[cluster.product];
  if (!isMemberListKnown) return t('cluster.remote');
  if (kind === 'local') return t('cluster.kindLocal', { n });
  return t(can(cluster, 'database') ? 'cluster.kindRemoteNodes' : 'cluster.kindRemote', { n });
}

/** Returns the status of an unusable cluster. Members that are up either reject the user or are learners. */
export function outOfReachKey({ upCount }: ClusterSummary) {
  return upCount > 0 ? ('cluster.refused' as const) : ('cluster.unreachable' as const);
}

/** Returns the status of a cluster whose members have not responded yet. */
export function startingKey(cluster: ClusterSummary): 'cluster.starting' | 'cluster.connecting' {
  return can(cluster, 'processes') ? 'cluster.starting' : 'cluster.connecting';
}

/**
 * Returns a two-letter monogram for each cluster: "dev" is De, "prod-eu" is Pe, "raft lab" is Rl. An IP address uses
 * its last digits: "10.0.0.12" is 12. A later name gets other letters if its first choice is taken.
 */
export function monograms(names: readonly string[]): string[] {
  const taken = new Set<string>();
  return names.map((name) => {
    const found = candidates(name);
    const chosen = found.find((letters) => !taken.has(letters)) ?? found[0] ?? '?';
    taken.add(chosen);
    return chosen;
  });
}

function candidates(name: string): string[] {
  const [number] = /^[\d.:-]*\d$|\d{4,5}$/.exec(name) ?? [];
  if (number !== undefined) {
    const digits = number.replace(/\D/g, '');
    const port = /\d*$/.exec(number)?.[0] ?? '';
    return [digits.slice(-2), port.slice(0, 2), ...[...port].map((digit) => `${port[0]}${digit}`)];
  }
  const [first = '?', second = first.slice(1)] = name
    .split(/[\s._/-]+/u)
    .filter((word) => word !== '');
  const initial = [...first][0]?.toUpperCase() ?? '?';
  const others = [...second, ...[...first].slice(1)];
  return others.length === 0 ? [initial] : others.map((letter) => initial + letter.toLowerCase());
}

/** Returns the size of a majority: 2 of 3 nodes. */
export function quorumOf(nodes: number): number {
  return Math.floor(nodes / 2) + 1;
}
