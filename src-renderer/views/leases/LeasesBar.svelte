<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { warnOfUntold } from '#lib/untold-clients.ts';
import { filterCounts, SteadyLabels } from './filter-labels.ts';
import ListSearch from './ListSearch.svelte';
import type { SortColumn } from './lease-item.ts';
import type { Filter } from './lease-table.svelte.ts';
import type { LeasesModel } from './leases-model.svelte.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  model: LeasesModel;
  cluster: ClusterSummary;
  search?: HTMLInputElement | undefined;
  /** Moves the focus to the list. */
  onenter: () => void;
}

let { model, cluster, search = $bindable(), onenter }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(leasesMessages);
const call = new Call();
const labels = new SteadyLabels();

const SORTS: readonly SortColumn[] = ['key', 'ttl', 'granted', 'keyCount', 'id'];

const { table } = $derived(model);
const isPaused = $derived(cluster.isLeaseExpiryPaused === true);
const filters = $derived.by((): { value: Filter; label: string }[] => {
  const counts = filterCounts(table, model.ended.leases?.length ?? null);
  const option = (value: Filter, name: string) => ({
    value,
    label: labels.label(value, name, counts[value]),
  });
  return [
    option('all', w('filterAll')),
    option('expiring', w('filterExpiring')),
    option('noKeys', w('filterNoKeys')),
    ...(table.clock.isFrozen ? [] : [option('ended', w('filterEnded'))]),
  ];
});
const items = $derived(
  SORTS.map(
    (column): MenuItem => ({
      id: `sort-${column}`,
      label: w(`sort_${column}`),
      ...(column === table.sort && { icon: table.descending ? 'down' : 'up' }),
      run: () => table.sortBy(column),
    }),
  ),
);

usePalette(() =>
  SORTS.map((column) => ({
    id: `leases.sort.${column}`,
    label: () => w(`sort_${column}`),
    run: () => table.sortBy(column),
  })),
);

function togglePause(): void {
  const write = { action: 'clusters.pauseLeaseExpiry', clusterId: cluster.id } as const;
  void call.write(write, async () =>
    warnOfUntold(app, write.clusterId, await model.pauseExpiry(!isPaused)),
  );
}
</script>

<div class="bar">
  <ListSearch bind:value={table.query} bind:element={search} label={w('searchLabel')} testid="leases-search" {onenter} />
  <Segments
    value={table.filter}
    label={w('filterLabel')}
    options={filters}
    onchange={(filter) => (table.filter = filter)}
  />
  <span class="grow"></span>
  {#if table.filter !== 'ended' && table.layout.isBehind && (table.openId !== null || table.isFocused)}
    <Button
      variant="quiet"
      icon="refresh"
      title={w('sortAgainWhy')}
      testid="leases-sort-again"
      onclick={() => {
        table.sortAgain();
        onenter();
      }}
    >{w('sortAgain')}</Button>
  {/if}
  {#if can(cluster, 'leasePause') && !cluster.readOnly}
    <Button
      variant="quiet"
      icon={isPaused ? 'play' : 'pause'}
      title={t(isPaused ? 'leaseExpiry.pausedWhat' : 'leaseExpiry.pauseWhat')}
      testid="leases-pause"
      onclick={togglePause}
    >{t(isPaused ? 'leaseExpiry.resume' : 'leaseExpiry.pause')}</Button>
  {/if}
  <MoreButton label={w('sortLabel')} items={() => items} testid="leases-more" />
</div>

<style>
  .bar :global([role='radio']) {
    font-variant-numeric: tabular-nums;
  }
</style>
