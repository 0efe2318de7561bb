<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import SampleButton from '#components/sample/SampleButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { formatLeaseId, leaseIdReadings } from '#contract/leases/lease-id.ts';
import { closeWhenUnlisted } from '#lib/close-when-unlisted.svelte.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { afterLastRow } from '#lib/last-row.svelte.ts';
import { hasOutage } from '#lib/outage.svelte.ts';
import EndedList from './ended/EndedList.svelte';
import LeaseDrawer from './LeaseDrawer.svelte';
import LeaseList from './LeaseList.svelte';
import LeasesBar from './LeasesBar.svelte';
import type { LeasesModel } from './leases-model.svelte.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import MarkedBar from './MarkedBar.svelte';
import { leasesMessages } from './messages.ts';
import OrphanBar from './OrphanBar.svelte';

interface Props {
  model: LeasesModel;
  cluster: ClusterSummary;
  /** The reason that writes are disabled, or empty. */
  refusal: string;
  isWritable: boolean;
  roles: ReadonlyMap<string, LockRole>;
  search?: HTMLInputElement | undefined;
  onrevoke: (ids: readonly string[]) => void;
}

let {
  model,
  cluster,
  refusal,
  isWritable,
  roles,
  search = $bindable(),
  onrevoke,
}: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const { table, searching } = $derived(model);
let list: LeaseList | EndedList | undefined = $state();

const isStopped = $derived(cluster.health === 'stopped');
const rows = $derived(table.visible);
const isSearching = $derived.by(() => {
  if (table.words.length === 0 || searching.error !== null) return false;
  const { latest } = searching;
  return latest === null || latest.searched + latest.skipped < latest.total;
});
const isChecking = $derived(table.filter === 'expiring' && table.uncheckedCount > 0);
/** Describes what the list or the search does not cover. */
const limit = $derived.by(() => {
  if (table.filter === 'ended') return '';
  const { latest, error } = searching;
  if (error !== null) return w('searchFailed', { error: errorText(error) });
  if (latest !== null && isSearching)
    return w('searching', { count: latest.searched, total: latest.total });
  if (latest !== null && latest.skipped > 0) return w('searchSkipped', { n: latest.skipped });
  if (isChecking) return w('unchecked', { n: table.uncheckedCount });
  if (table.isCut) return w('statusCut', { count: table.counts.living, total: table.total });
  if (table.scope === undefined) return '';
  return w(table.filter === 'noKeys' ? 'scopeNoKeys' : `scope_${table.scope}`);
});
const { living, keysRead } = $derived(table.counts);
const mayLackMatches = $derived(limit !== '' || (table.filter === 'noKeys' && keysRead < living));
/** The typed ID of a lease that may exist although it is not listed. */
const [unlistedId] = $derived(
  table.scope !== undefined || table.isCut ? leaseIdReadings(table.query.trim()) : [],
);

const isOpenListed = $derived(
  table.filter === 'ended'
    ? model.ended.search(table.words).some(({ id }) => id === table.openId)
    : table.openId !== null && rows.some(({ row }) => row.id === table.openId),
);

closeWhenUnlisted(
  () => ({ id: table.openId, isListed: isOpenListed, filter: `${table.filter} ${table.query}` }),
  () => model.close(),
);
afterLastRow(
  () => rows.length > 0,
  () => search?.focus(),
);

/** Focuses the list, or the search field if there are no rows. */
export function focus(): void {
  (list ?? search)?.focus();
}

/** Opens the lease whose ID was typed. For other text, the focus moves to the results. */
function enter(): void {
  const listedId = leaseIdReadings(table.query).find((id) => table.has(id));
  const id = listedId ?? (rows.length === 0 ? unlistedId : undefined);
  if (id !== undefined) model.open(id);
  focus();
}
</script>

<LeasesBar bind:search {model} {cluster} onenter={enter} />
<div class="split beside fill-height" class:open={table.loaded && model.detail !== null}>
  <div class="fill-column">
    {#if table.filter === 'noKeys' && table.loaded && table.scope === undefined}
      <OrphanBar
        search={model.check}
        unknown={living - keysRead}
        disabled={isStopped}
      />
    {/if}
    {#if !table.loaded && isStopped}
      <EmptyState title={w('stoppedTitle')} text={w('stoppedText')} testid="leases-stopped">
        <Button onclick={() => app.navigate('overview')}>{w('openOverview')}</Button>
      </EmptyState>
    {:else if !table.loaded && (model.problem !== null || hasOutage(cluster))}
      <ReadFailure
        title={w('failedTitle')}
        text={model.problem === null ? '' : errorText(model.problem)}
        testid="leases-failed"
        onretry={() => model.followLeases()}
      />
    {:else if !table.loaded}
      <Skeleton rows={10} columns={['120px', '30%', '60px', '25%']} label={w('statusLoading')} />
    {:else if table.filter === 'ended'}
      <EndedList bind:this={list} {model} hasHistory={can(cluster, 'history')} />
    {:else if table.items.length === 0 && unlistedId === undefined}
      <EmptyState title={w(table.scope === undefined ? 'emptyTitle' : 'emptyInScope')} text={w('emptyText')} testid="leases-empty">
        <SampleButton {cluster} />
      </EmptyState>
    {:else if rows.length === 0 && isSearching}
      <Skeleton rows={1} columns={['120px', '30%', '60px', '25%']} label={w('statusLoading')} />
    {:else if rows.length === 0}
      <EmptyState
        title={w(isChecking ? 'noMatchYet' : 'noMatchTitle')}
        text={table.words.length === 0 || limit !== '' ? '' : w('noMatchText')}
        testid="leases-none"
      >
        {#if unlistedId !== undefined}
          <Button variant="primary" testid="leases-open-id" onclick={() => model.open(unlistedId)}>{w('openById', { id: formatLeaseId(unlistedId) })}</Button>
        {/if}
        <Button
          onclick={() => {
            table.query = '';
            table.filter = 'all';
          }}>{w('clearSearch')}</Button>
      </EmptyState>
    {:else}
      <LeaseList bind:this={list} {model} {roles} {mayLackMatches} {onrevoke} />
    {/if}
    {#if limit !== ''}<p class="sm dim mt-auto border-top inset-2" data-testid="leases-limit">{limit}</p>{/if}
    {#if table.loaded && table.marked.size > 0 && isWritable}<MarkedBar {model} {onrevoke} />{/if}
  </div>
  {#if table.loaded && model.detail !== null}
    {@const { id } = model.detail}
    <LeaseDrawer
      {model}
      detail={model.detail}
      clientSettings={cluster}
      {refusal}
      {isWritable}
      role={roles.get(id)}
      onrevoke={() => onrevoke([id])}
      onclose={() => {
        model.close();
        list?.focus();
      }}
    />
  {/if}
</div>
{#if model.problem !== null && table.loaded && !isStopped}
  <ReadFailure text={w('staleNotice', { error: errorText(model.problem) })} testid="leases-stale" onretry={() => model.followLeases()} />
{/if}

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }
  .split.open {
    grid-template-columns: minmax(0, 1fr) clamp(332px, 35%, 480px);
  }
</style>
