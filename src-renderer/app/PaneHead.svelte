<script lang="ts">
import type { ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import Icon from '../components/Icon.svelte';
import IconButton from '../components/IconButton.svelte';
import Select from '../components/Select.svelte';
import UnverifiedTls from '../components/UnverifiedTls.svelte';
import { clusterLabel } from '../lib/cluster-label.ts';
import { useApp, useMessages, useT } from '../lib/context.ts';
import { clusterTone, statusDetails } from '../lib/health.ts';
import type { ViewName } from '../stores/router.svelte.ts';
import { paneMessages } from './pane-messages.ts';
import { SECTION_ICONS, sectionName, sectionsOf, viewOf } from './sections.ts';

interface Props {
  clusters: readonly ClusterSummary[];
  cluster: ClusterSummary;
  view: ViewName;
  /** Called when the user selects another cluster or view. */
  onchoose: (clusterId: string, view: ViewName) => void;
  /** Absent for the main pane, which cannot be closed. */
  onclose?: (() => void) | undefined;
}

const { clusters, cluster, view, onchoose, onclose }: Props = $props();
const { i18n } = useApp();
const t = useT();
const w = useMessages(paneMessages);

const tone = $derived(clusterTone(cluster));
const options = $derived(
  clusters.map((one) => ({ value: one.id, label: clusterLabel(one, { t }) })),
);

function switchTo(clusterId: string): void {
  const next = clusters.find((other) => other.id === clusterId) ?? null;
  onchoose(clusterId, viewOf(next, view));
}
</script>

<header class="pane-head">
  {#if cluster.color !== null}
    <span class="mark" style:background="var(--mark-{cluster.color})"></span>
  {/if}
  <Select
    label={w('cluster')}
    hideLabel
    size="sm"
    width="128px"
    value={cluster.id}
    {options}
    testid="pane-cluster"
    onchange={switchTo}
  />
  {#if cluster.skipsTlsVerification}<UnverifiedTls iconOnly />{/if}
  <nav aria-label={t('app.sections')}>
    {#each sectionsOf(cluster) as section (section)}
      <button
        type="button"
        class:on={section === view}
        aria-current={section === view ? 'page' : undefined}
        aria-label={t(sectionName(cluster, section))}
        title={t(sectionName(cluster, section))}
        data-testid="pane-nav-{section}"
        onclick={() => onchoose(cluster.id, section)}
      >
        <Icon name={SECTION_ICONS[section]} size={16} />
        <span class="word">{t(sectionName(cluster, section))}</span>
      </button>
    {/each}
  </nav>
  {#if tone === 'warn' || tone === 'danger'}
    <span class={['flag', tone]} title={statusDetails(cluster, i18n).join('\n')}>
      <Icon name="alert" size={14} />
    </span>
  {/if}
  {#if onclose !== undefined}
    <IconButton icon="close" label={w('close')} testid="pane-close" onclick={onclose} />
  {/if}
</header>

<style>
  .pane-head {
    display: flex;
    flex: none;
    align-items: center;
    gap: var(--s-2);
    height: 36px;
    padding: 0 var(--s-2) 0 var(--gutter);
    background: var(--bg-1);
    border-bottom: 1px solid var(--line-1);
  }
  .mark {
    flex: none;
    width: 10px;
    height: 10px;
    border-radius: 2px;
  }
  nav {
    display: flex;
    flex: 1;
    min-width: 0;
    gap: 2px;
    /* The padding keeps the focus ring inside the scrolling area. */
    padding: 4px;
    margin: -4px;
    overflow-x: auto;
    scrollbar-width: none;
  }
  button {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    height: var(--h-control-sm);
    padding: 0 6px;
    border: 0;
    border-radius: var(--r-2);
    background: none;
    color: var(--fg-2);
    font-size: var(--text-sm);
    white-space: nowrap;
    cursor: default;
  }
  button:hover {
    background: var(--bg-2);
  }
  button.on {
    background: var(--accent-soft);
    color: var(--fg-1);
    font-weight: var(--weight-medium);
  }
  button.on :global(svg) {
    color: var(--accent);
  }
  .flag.warn {
    color: var(--warn);
  }
  .flag.danger {
    color: var(--danger);
  }
  /* A narrow pane labels only the current view. The other views keep their tooltips. */
  @container pane (max-width: 860px) {
    button:not(.on) .word {
      display: none;
    }
  }
</style>
