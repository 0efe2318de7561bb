<script lang="ts">
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import Icon from '../../components/Icon.svelte';
import { useT } from '../../lib/context.ts';
import { clusterTone, kindText, monograms, statusDetails } from '../../lib/health.ts';
import type { AppState } from '../app-state.svelte.ts';
import { railGroups } from './rail-groups.ts';

const { app }: { app: AppState } = $props();
const t = useT();

const currentId = $derived(app.cluster?.id ?? null);
const groups = $derived(railGroups(app.clusters.list));
const letters = $derived.by(() => {
  const all = monograms(app.clusters.list.map(({ name }) => name));
  return new Map(app.clusters.list.map(({ id }, i) => [id, all[i]]));
});
const isAdding = $derived(app.router.route.kind === 'add');

function describe(cluster: ClusterSummary): string {
  const kind = kindText(cluster, t);
  const mark = cluster.readOnly ? [t('cluster.readOnly')] : [];
  const group = cluster.group === null ? [] : [cluster.group];
  return [
    `${cluster.name} (${kind})`,
    ...(cluster.skipsTlsVerification ? [t('cluster.unverified')] : []),
    ...group,
    ...statusDetails(cluster, app.i18n),
    ...mark,
  ].join(', ');
}
</script>

{#snippet entry(cluster: ClusterSummary)}
  {@const tone = clusterTone(cluster)}
  <li>
    <button
      type="button"
      class="item"
      class:on={cluster.id === currentId}
      class:off={cluster.health === 'stopped'}
      aria-current={cluster.id === currentId ? 'page' : undefined}
      aria-label={describe(cluster)}
      title={describe(cluster)}
      data-testid="rail-{cluster.name}"
      onclick={() => app.switchTo(cluster.id)}
    >
      <span class="monogram" data-letters={letters.get(cluster.id)}></span>
      {#if cluster.color !== null}
        <span class="mark" style:background="var(--mark-{cluster.color})"></span>
      {/if}
      {#if tone === 'danger' || tone === 'warn'}
        <span class={['flag', tone]}><Icon name="alert" size={11} /></span>
      {/if}
      {#if cluster.skipsTlsVerification}
        <span class="unverified"><Icon name="shieldOff" size={12} /></span>
      {/if}
      {#if can(cluster, 'snapshot')}
        <span class="lock file"><Icon name="file" size={11} /></span>
      {:else if cluster.readOnly}
        <span class="lock"><Icon name="lock" size={11} /></span>
      {/if}
    </button>
  </li>
{/snippet}

<nav class="rail" aria-label={t('app.clusters')}>
  <ul>
    {#each groups as group, index (group.name ?? index)}
      {#if group.name !== null}
        <li class="group" title={group.name}>{group.name}</li>
      {:else if index > 0}
        <li class="rule" aria-hidden="true"></li>
      {/if}
      {#each group.clusters as cluster (cluster.id)}{@render entry(cluster)}{/each}
    {/each}
    <li>
      <button
        type="button"
        class="item"
        class:on={isAdding}
        aria-current={isAdding ? 'page' : undefined}
        aria-label={t('app.addCluster')}
        title={t('app.addCluster')}
        data-testid="add-cluster"
        onclick={() => app.router.go({ kind: 'add' })}
      ><Icon name="plus" size={16} /></button>
    </li>
  </ul>
  <button
    type="button"
    class="item end"
    aria-label={t('app.settings')}
    title={t('app.settings')}
    aria-haspopup="dialog"
    aria-expanded={app.dialog === 'settings'}
    data-testid="open-settings"
    onclick={() => {
      app.dialog = app.dialog === 'settings' ? null : 'settings';
    }}
  ><Icon name="settings" size={16} /></button>
</nav>

<style>
  .rail {
    grid-area: rail;
    display: flex;
    flex-direction: column;
    align-items: center;
    padding: var(--s-2) 0;
    min-height: 0;
    background: var(--bg-1);
    border-right: 1px solid var(--line-1);
  }
  ul {
    display: flex;
    flex-direction: column;
    align-items: center;
    gap: var(--s-1);
    flex: 1;
    min-height: 0;
    width: 100%;
    overflow: hidden auto;
    scrollbar-width: none;
  }
  .item {
    position: relative;
    display: grid;
    place-items: center;
    width: 34px;
    height: 34px;
    padding: 0;
    border: 0;
    border-radius: var(--r-2);
    background: none;
    color: var(--fg-2);
    font-size: var(--text-sm);
    font-weight: var(--weight-medium);
    cursor: default;
  }
  /* The monogram is generated content, so that the button's name is only the cluster's name. */
  .monogram::before {
    content: attr(data-letters);
  }
  .item:hover {
    background: var(--bg-2);
  }
  .item:focus-visible {
    outline-offset: -2px;
  }
  .item.off {
    color: var(--fg-3);
    font-weight: var(--weight-regular);
  }
  .item.on {
    background: var(--bg-3);
    color: var(--fg-1);
    font-weight: var(--weight-strong);
  }
  li:has(> .on) {
    position: relative;
  }
  li:has(> .on)::before {
    content: '';
    position: absolute;
    left: -7px;
    top: 7px;
    bottom: 7px;
    width: 2px;
    background: var(--accent);
  }
  .mark {
    position: absolute;
    left: 8px;
    right: 8px;
    bottom: 4px;
    height: 2px;
  }
  .group {
    flex: none;
    max-width: 100%;
    margin-top: var(--s-2);
    padding: var(--s-1) 3px 0;
    border-top: 1px solid var(--line-2);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
  .flag {
    position: absolute;
    right: 0;
    bottom: 0;
    display: grid;
    place-items: center;
    width: 13px;
    height: 13px;
    border-radius: 50%;
    background: var(--bg-1);
  }
  .lock {
    right: 0;
  }
  .unverified {
    left: 0;
  }
  .lock,
  .unverified {
    position: absolute;
    top: 0;
    display: grid;
    place-items: center;
    width: 13px;
    height: 13px;
    border-radius: 50%;
    background: var(--bg-1);
    color: var(--warn);
  }
  .lock.file {
    color: var(--fg-2);
  }
  .flag.danger {
    color: var(--danger);
  }
  .flag.warn {
    color: var(--warn);
  }
  .rule {
    width: 20px;
    height: 1px;
    flex: none;
    margin: var(--s-1) 0;
    background: var(--line-2);
  }
  .end {
    flex: none;
  }
</style>
