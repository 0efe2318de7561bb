import type { ClusterHealth, ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import type { I18n } from './i18n/i18n.svelte.ts';

export type Tone = 'ok' | 'warn' | 'danger' | 'plain';

/** The state of a cluster, as the rail and the title bar show it. Only trouble has a colour. */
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
  return cluster.alarms.length > 0 ? 'danger' : healthTone(cluster.health);
}

/** What an alarm of etcd means, for those who do not know its name. */
export function alarmText(alarm: string, t: I18n['t']): string {
  if (alarm === 'NOSPACE') return t('alarm.full');
  return alarm === 'CORRUPT' ? t('alarm.differs') : alarm;
}

/** How many of its members are up, or how many of them the app sees it through. */
export function upText(cluster: ClusterSummary, t: I18n['t']): string {
  const figures = { up: cluster.upCount, n: cluster.nodeCount };
  if (!cluster.isMemberListKnown && cluster.upCount > 0) return t('cluster.served');
  if (cluster.unseenCount === 0) return t('cluster.up', figures);
  return cluster.upCount === 0 ? t('cluster.served') : t('cluster.seen', figures);
}

/**
 * What is said of a cluster that elects nobody: of a remote one it is known only that those who
 * answer have no leader.
 */
export function leaderlessKey({
  kind,
  isLeaderUnknown,
}: ClusterSummary): 'cluster.noQuorum' | 'cluster.noLeader' | 'cluster.notResponding' {
  if (isLeaderUnknown) return 'cluster.notResponding';
  return kind === 'local' ? 'cluster.noQuorum' : 'cluster.noLeader';
}

/** "local, 3 nodes"; how many members there are is not known of every remote one. */
export function kindText(cluster: ClusterSummary, t: I18n['t']): string {
  const { kind, nodeCount: n, isMemberListKnown, store } = cluster;
  if (!isMemberListKnown) return t('cluster.remote');
  if (kind === 'local') return t('cluster.kindLocal', { n });
  return t(store === 'database' ? 'cluster.kindRemoteNodes' : 'cluster.kindRemote', { n });
}

/** What is said of a cluster that cannot be used from here: its members refuse the user, or are learners. */
export function outOfReachKey({ upCount }: ClusterSummary) {
  return upCount > 0 ? ('cluster.refused' as const) : ('cluster.unreachable' as const);
}

/** What is said of a cluster whose members have yet to answer. */
export function startingKey({ kind }: ClusterSummary): 'cluster.starting' | 'cluster.connecting' {
  return kind === 'local' ? 'cluster.starting' : 'cluster.connecting';
}

/**
 * Two letters for each cluster in the rail: "dev" is De, "prod-eu" is Pe, "raft lab" is Rl. Addresses and ports differ at
 * their ends: "10.0.0.12" is 12, "localhost-2391" is 91. Who comes later and would look like one before has others.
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

/** How many nodes may fail before there is no quorum: 3 nodes need 2. */
export function quorumOf(nodes: number): number {
  return Math.floor(nodes / 2) + 1;
}
