<script lang="ts">
import type { Snippet } from 'svelte';
import { MediaQuery } from 'svelte/reactivity';
import { quotaUse } from '#common/storage/quota-warning.ts';
import Icon from '#components/Icon.svelte';
import UnsavedDot from '#components/UnsavedDot.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { FindingSummary } from '#contract/diagnosis/findings.ts';
import { useT } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { findingsTone, findingTexts } from '#lib/health.ts';
import { formatRoute } from '#stores/router.svelte.ts';
import type { AppState } from './app-state.svelte.ts';
import { groupSections, viewOf } from './sections.ts';
import { viewEntry, viewLabel } from './view-registry.ts';

const { app, cluster, temporary }: { app: AppState; cluster: ClusterSummary; temporary: Snippet } =
  $props();
const t = useT();
const id = $props.id();

/** At 200% zoom there is space for the icons but not for the labels. */
const isNarrow = new MediaQuery('max-width: 800px');
const current = $derived(
  app.router.route.kind === 'cluster' ? viewOf(cluster, app.router.route.view) : null,
);
const clusterSections = $derived(groupSections(cluster, 'cluster'));
const usedPercent = $derived(
  (cluster.quotaWarning ?? quotaUse(app.overview.current?.nodes ?? []))?.percent,
);

/** An unlisted view has a link only while it is open, below Keys. */
const isUnlisted = (section: string) => viewEntry(section).group === 'unlisted';

/** Returns the findings that a view helps to resolve. The overview lists all of them. */
function findingsOf(section: string): FindingSummary[] {
  const { findings = [] } = cluster;
  return findings.filter(
    ({ id }) => section === 'overview' || viewEntry(section).resolves?.includes(id),
  );
}

function count(section: string): string {
  // The counts of a stopped or unreachable cluster are out of date.
  if (cluster.health === 'stopped' || cluster.health === 'unreachable') return '';
  switch (section) {
    case 'overview':
      return cluster.findings?.length ? formatInteger(cluster.findings.length) : '';
    case 'keys':
      return app.overview.keyCount === null ? '' : formatInteger(app.overview.keyCount);
    case 'leases':
      return app.overview.leaseCount === null ? '' : formatInteger(app.overview.leaseCount);
    case 'storage':
      if (cluster.alarms.includes('NOSPACE')) return t('nav.full');
      return usedPercent ? `${usedPercent}%` : '';
    default:
      return app.keptOf(cluster.id, section)?.navCount ?? '';
  }
}
</script>

{#snippet link(section: string)}
  {@const name = viewLabel(app.i18n, section)}
  {@const n = isNarrow.current ? '' : count(section)}
  {@const findings = findingsOf(section)}
  <li class:nested={isUnlisted(section)}>
    <a
      href={formatRoute(app.router.routeTo(cluster.id, section))}
      class="sidebar-item"
      aria-current={section === current ? 'page' : undefined}
      title={isNarrow.current ? name : undefined}
      aria-label={isNarrow.current ? name : undefined}
      data-testid="nav-{section}"
    >
      <Icon name={viewEntry(section).icon} size={16} />
      {#if !isNarrow.current}<span class="ell">{name}</span>{/if}
      {#if section === 'keys' && !isNarrow.current && app.unsaved.has(cluster)}
        <UnsavedDot label={t('cluster.unsaved')} testid="sidebar-unsaved" />
      {/if}
      {#if n !== ''}
        <span class={['n', 'num', findingsTone(findings)]} title={findingTexts({ findings }, app.i18n).join('\n') || undefined}>{n}</span>
      {/if}
    </a>
  </li>
{/snippet}

<ul class="views">
  {#each groupSections(cluster, 'data') as section (section)}
    {@render link(section)}
    {#if section === 'keys' && current !== null && isUnlisted(current)}{@render link(current)}{/if}
  {/each}
</ul>
{#if clusterSections.length > 0}
  <p class="group wide-only xs" id="{id}-cluster">{t('nav.clusterGroup')}</p>
  <ul class="views" aria-labelledby="{id}-cluster">
    {#each clusterSections as section (section)}{@render link(section)}{/each}
  </ul>
{/if}
{@render temporary()}
<ul>
  {#each groupSections(cluster, 'bottom') as section (section)}{@render link(section)}{/each}
</ul>

<style>
  .group {
    padding: var(--s-3) var(--s-2) var(--s-1);
    color: var(--fg-3);
  }
  @media (min-width: 801px) {
    .nested {
      margin-left: var(--s-6);
    }
  }
  @media (max-width: 800px) {
    .views {
      display: grid;
      grid-template-columns: repeat(3, 1fr);
    }
  }
  a[aria-current] :global(svg) {
    color: var(--accent);
  }
  .n {
    margin-left: auto;
    font-size: var(--text-xs);
    font-weight: var(--weight-regular);
    color: var(--fg-3);
  }
  .warn {
    color: var(--warn);
    font-weight: var(--weight-medium);
  }
  .danger {
    color: var(--danger);
    font-weight: var(--weight-medium);
  }
</style>
