import { can } from '#contract/clusters/capabilities.ts';
import { PRODUCT_NAMES } from '#contract/clusters/store-address.ts';
import type { ClusterHealth, ClusterSummary } from '#contract/clusters/summary.ts';
import { type FindingSummary, isProblem } from '#contract/diagnosis/findings.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import type { I18n } from './i18n/i18n.svelte.ts';
import { inLanguage } from './i18n/main-messages.ts';

export type Tone = 'ok' | 'warn' | 'danger' | 'plain';

/** Returns the tone of the worst finding; null if there is none. */
export function findingsTone(findings: readonly FindingSummary[] = []): 'warn' | 'danger' | null {
  if (findings.some(({ severity }) => severity === 'critical')) return 'danger';
  return findings.some(isProblem) ? 'warn' : null;
}

const HEALTH_TONES: Readonly<Record<ClusterHealth, Tone>> = {
  healthy: 'ok',
  degraded: 'warn',
  noQuorum: 'danger',
  noDatabase: 'danger',
  unreachable: 'danger',
  starting: 'plain',
  stopped: 'plain',
};

/** Returns the tone in which the shell shows a cluster. */
export function clusterTone(cluster: ClusterSummary): Tone {
  if (isUnreliable(cluster.snapshot)) return 'warn';
  const tone = cluster.needsLogin ? 'warn' : HEALTH_TONES[cluster.health];
  return tone === 'danger' ? tone : (findingsTone(cluster.findings) ?? tone);
}

/** Names each finding with its member, worst first. */
export function findingTexts(
  { findings = [] }: Pick<ClusterSummary, 'findings'>,
  i18n: I18n,
): string[] {
  return findings.map(({ member, title: message }) => {
    const title = inLanguage(message, i18n.language);
    return member === null ? title : i18n.t('finding.onMember', { member, title });
  });
}

/** Returns a cluster's state in a few words. For a degraded cluster, that is its worst finding. */
export function statusText(cluster: ClusterSummary, i18n: I18n): string {
  if (cluster.needsLogin) return i18n.t('login.required');
  switch (cluster.health) {
    case 'noQuorum':
      return i18n.t(leaderlessKey(cluster));
    case 'noDatabase':
      return i18n.t('cluster.noDatabase');
    case 'stopped':
      return i18n.t('cluster.stopped');
    case 'starting':
      return i18n.t(startingKey(cluster));
    case 'unreachable':
      return i18n.t(outOfReachKey(cluster));
    case 'degraded':
      return findingTexts(cluster, i18n)[0] ?? i18n.t('cluster.degraded');
    case 'healthy':
      return isFullyUp(cluster) && !cluster.areAlarmsHidden
        ? i18n.t('cluster.healthy')
        : upText(cluster, i18n);
  }
}

/** Returns whether every member is known and has responded. */
function isFullyUp(cluster: ClusterSummary): boolean {
  const { isMemberListKnown, upCount, nodeCount } = cluster;
  return !can(cluster, 'snapshot') && isMemberListKnown && upCount > 0 && upCount === nodeCount;
}

/** Returns the state and all findings, for a tooltip. The members are counted if all are up, or some are down. */
export function statusDetails(cluster: ClusterSummary, i18n: I18n): string[] {
  const { health, upCount, unseenCount, nodeCount } = cluster;
  const isReached = health === 'degraded' || health === 'noQuorum';
  const isCounted = health === 'healthy' || (isReached && upCount + unseenCount < nodeCount);
  const count = isCounted && !cluster.needsLogin ? [upText(cluster, i18n)] : [];
  return [...new Set([statusText(cluster, i18n), ...findingTexts(cluster, i18n), ...count])];
}

/** Returns how many members are up, or how many are reachable if the state of the others is unknown. */
function upText(cluster: ClusterSummary, i18n: I18n): string {
  if (isUnreliable(cluster.snapshot)) return i18n.t('snapshot.damaged');
  if (can(cluster, 'snapshot')) return i18n.t('snapshot.frozen');
  const counts = { up: cluster.upCount, n: cluster.nodeCount };
  if (!cluster.isMemberListKnown && cluster.upCount > 0) return i18n.t('cluster.served');
  if (cluster.unseenCount === 0) return i18n.t('cluster.up', counts);
  return cluster.upCount === 0 ? i18n.t('cluster.served') : i18n.t('cluster.seen', counts);
}

/** Returns the status of a cluster without a leader. Lost quorum can only be confirmed for nodes that Raftdeck runs. */
function leaderlessKey(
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
  if (cluster.server !== undefined) return cluster.server;
  if (kind === 'test') return t('cluster.kindTest', { n: cluster.endpoints.length });
  if (!isMemberListKnown) return t('cluster.remote');
  if (kind === 'local') return t('cluster.kindLocal', { n });
  return t(can(cluster, 'database') ? 'cluster.kindRemoteNodes' : 'cluster.kindRemote', { n });
}

/** Returns the status of an unusable cluster. Unless they require a login, members that are up are learners. */
function outOfReachKey({ upCount }: ClusterSummary) {
  return upCount > 0 ? ('cluster.refused' as const) : ('cluster.unreachable' as const);
}

/** Returns the status of a cluster whose members have not responded yet, or whose first checks are running. */
function startingKey(
  cluster: ClusterSummary,
): 'cluster.starting' | 'cluster.connecting' | 'cluster.checking' {
  if (can(cluster, 'processes')) return 'cluster.starting';
  return cluster.upCount > 0 ? 'cluster.checking' : 'cluster.connecting';
}

/** Returns the size of a majority: 2 of 3 nodes. */
export function quorumOf(nodes: number): number {
  return Math.floor(nodes / 2) + 1;
}
