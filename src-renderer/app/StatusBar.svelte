<script lang="ts">
import RoleMark from '#components/RoleMark.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isServed } from '#contract/overview/served.ts';
import { useT } from '#lib/context.ts';
import { formatBytes, formatInteger, formatLatency } from '#lib/format.ts';
import { findingsTone, findingTexts, outOfReachKey, startingKey } from '#lib/health.ts';
import { formatRoute } from '#stores/router.svelte.ts';
import type { AppState } from './app-state.svelte.ts';
import NewVersion from './settings/NewVersion.svelte';

const { app, cluster }: { app: AppState; cluster: ClusterSummary | null } = $props();
const t = useT();

const overview = $derived(app.overview.current);
const isLost = $derived(app.lostSinceMs !== null);
const isOnDatabase = $derived(
  cluster !== null && (can(cluster, 'database') || cluster.server === 'kine'),
);
const hasService = $derived(overview !== null && isServed(overview));
const isStopped = $derived(cluster?.health === 'stopped');
/** An unreachable cluster may or may not have a leader. */
const isUnreachable = $derived(cluster?.health === 'unreachable');
/** No member has responded yet, so a missing leader is not an error. */
const isStarting = $derived(cluster?.health === 'starting' && !hasService);
/** The user has no permission to see the leader, or the cluster is not responding. */
const isLeaderUnknown = $derived.by((): boolean => {
  if (cluster === null || hasService) return false;
  if (cluster.health === 'healthy' || cluster.isLeaderUnknown === true) return true;
  // A degraded cluster either serves requests or is electing a leader.
  return cluster.health === 'degraded' && overview?.noLeaderSinceMs === null;
});
const findings = $derived(cluster === null || isLost ? [] : findingTexts(cluster, app.i18n));
const role = $derived.by(() => {
  if (isLost || isLeaderUnknown || isStopped || isStarting || cluster?.needsLogin) return 'unknown';
  if (isUnreachable) return 'down';
  if (isOnDatabase) return hasService ? 'serving' : 'waiting';
  return hasService ? 'leader' : 'candidate';
});
const sizeBytes = $derived(
  Math.max(-1, ...(overview?.nodes ?? []).map((node) => node.dbSizeBytes ?? -1)),
);
const latencies = $derived(
  (overview?.nodes ?? []).flatMap((node) => (node.latencyMs === null ? [] : [node.latencyMs])),
);
const leader = $derived.by(() => {
  if (overview === null) return '';
  if (isLost) return t('status.lost');
  if (isStopped) return t('status.stopped');
  if (cluster?.needsLogin) return t('login.required');
  if (cluster !== null && isUnreachable) return t(outOfReachKey(cluster));
  if (cluster !== null && isStarting) return t(startingKey(cluster));
  if (isOnDatabase)
    return t(hasService || isLeaderUnknown ? 'status.database' : 'status.noDatabase');
  if (isLeaderUnknown) return t('status.untold');
  const { leader, term } = overview;
  if (leader !== null) return t('status.leads', { node: leader, term: String(term ?? '?') });
  return term === null ? t('status.noLeader') : t('status.noLeaderTerm', { term: String(term) });
});
</script>

<footer class="status" aria-label={t('app.status')} data-testid="status-bar">
  {#if cluster?.snapshot !== undefined}
    <span><i>{t('status.revision')}</i>{formatInteger(cluster.snapshot.revision)}</span>
    <span><i>{t('status.size')}</i>{formatBytes(cluster.snapshot.databaseBytes)}</span>
  {:else if cluster?.product !== undefined}
    <span class="mono ell">{cluster.endpoints[0]}</span>
  {:else if cluster !== null && overview !== null}
    <span class:t-danger={!hasService && !isLost && !isStopped && !isStarting && !isLeaderUnknown} data-testid="status-leader">
      <RoleMark {role} size={11} label="" />
      {leader}
    </span>
    {#if overview.revision !== null}
      <span><i>{t('status.revision')}</i>{formatInteger(overview.revision)}</span>
    {/if}
    {#if sizeBytes >= 0}<span><i>{t('status.size')}</i>{formatBytes(sizeBytes)}</span>{/if}
    {#if findings.length > 0}
      <a
        class="ell t-{findingsTone(cluster.findings)}"
        href={formatRoute({ kind: 'cluster', clusterId: cluster.id, view: 'overview', params: {} })}
        title={findings.join('\n')}
        data-testid="status-findings">{findings.join(' · ')}</a>
    {/if}
    {#if latencies.length > 0 && !isLost}
      <span class="right">
        <i>{t('status.latency')}</i>{formatLatency(Math.max(...latencies))}
      </span>
    {/if}
  {:else if app.info !== null}
    <span>{t('app.name')} {app.info.version}</span>
  {/if}
  <NewVersion {app} />
</footer>

<style>
  .status {
    grid-area: status;
    display: flex;
    align-items: center;
    gap: var(--s-4);
    padding: 0 var(--s-3);
    background: var(--bg-1);
    border-top: 1px solid var(--line-1);
    font-size: var(--text-xs);
    color: var(--fg-2);
    white-space: nowrap;
    overflow: hidden;
  }
  span {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  i {
    font-style: normal;
    color: var(--fg-3);
  }
  .right {
    margin-left: auto;
  }
</style>
