<!-- Folds a group of the cluster list, and sums up the clusters that this hides. -->
<script lang="ts">
import Icon from '#components/Icon.svelte';
import UnsavedDot from '#components/UnsavedDot.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayText } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import { clusterTone } from '#lib/health.ts';
import type { AppState } from '../app-state.svelte.ts';

interface Props {
  app: AppState;
  name: string;
  clusters: readonly ClusterSummary[];
  isFolded: boolean;
  ontoggle: () => void;
}

const { app, name, clusters, isFolded, ontoggle }: Props = $props();
const t = useT();

const hidden = $derived(isFolded ? clusters : []);
/** The states are unknown while the main process is disconnected. */
const tones = $derived(app.lostSinceMs === null ? hidden.map(clusterTone) : []);
const problems = $derived(tones.filter((tone) => tone === 'danger' || tone === 'warn').length);
const hasUnsaved = $derived(hidden.some((cluster) => app.unsaved.has(cluster)));
const description = $derived(
  [
    displayText(name),
    t('app.groupSize', { n: clusters.length }),
    problems > 0 && t('app.groupProblems', { n: problems }),
    hasUnsaved && t('cluster.unsaved'),
  ]
    .filter(Boolean)
    .join(', '),
);

function onkeydown(event: KeyboardEvent): void {
  const hasModifier = event.altKey || event.ctrlKey || event.metaKey;
  if (hasModifier || event.key !== (isFolded ? 'ArrowRight' : 'ArrowLeft')) return;
  event.preventDefault();
  ontoggle();
}
</script>

<button
  type="button"
  class="sidebar-item"
  aria-expanded={!isFolded}
  aria-label={description}
  title={description}
  data-testid="cluster-group-{name}"
  onclick={ontoggle}
  {onkeydown}
>
  <span class="fold"><Icon name={isFolded ? 'right' : 'down'} size={12} /></span>
  <span class="name ell">{displayText(name)}</span>
  {#if hasUnsaved}<UnsavedDot testid="cluster-group-unsaved" />{/if}
  {#if problems > 0}
    <span class={['flex', tones.includes('danger') ? 't-danger' : 't-warn']}>
      <Icon name="alert" size={14} />
    </span>
  {/if}
  {#if isFolded}<span class="count num">{clusters.length}</span>{/if}
</button>

<style>
  .fold {
    display: grid;
    flex: none;
    place-items: center;
    width: 16px;
  }
  .fold,
  .name,
  .count {
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  .name {
    flex: 1;
  }
</style>
