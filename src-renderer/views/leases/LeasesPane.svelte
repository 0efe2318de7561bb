<script lang="ts">
import { asCallError, errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock, formatInteger } from '#lib/format.ts';
import { afterLastRow } from '#lib/last-row.svelte.ts';
import { MAX_LOOKED_UP } from './key-lookup.svelte.ts';
import LeaseDrawer from './LeaseDrawer.svelte';
import LeaseList from './LeaseList.svelte';
import type { Filter } from './lease-table.svelte.ts';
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
const { table, lookup } = $derived(model);
let list: LeaseList | undefined = $state();

const isStopped = $derived(cluster.health === 'stopped');
const hasNoQuorum = $derived(cluster.health === 'noQuorum');
const hasNoDatabase = $derived(cluster.health === 'noDatabase');
const rows = $derived(table.visible);
const counted = (label: string, count: number, isKnown: boolean) =>
  table.loaded && isKnown ? `${label} ${formatInteger(count)}` : label;
const noKeysLabel = $derived.by(() => {
  const { noKeysCount: count, keysReadCount: read, livingCount } = table;
  const isPart = read < livingCount;
  if (isPart && !table.isPart) return w('filterNoKeysOf', { count, read });
  return counted(w('filterNoKeys'), count, !isPart);
});

afterLastRow(
  () => rows.length > 0,
  () => search?.focus(),
);

export function focus(): void {
  list?.focus();
}

function problemText(problem: unknown): string {
  return asCallError(problem).code === 'PermissionDenied' ? w('failedDenied') : errorText(problem);
}
</script>

{#if isStopped && table.loaded}
  <Notice testid="leases-stopped">{w('stoppedNotice')}</Notice>
{:else if model.problem !== null && table.loaded}
  <Notice tone="warn" testid="leases-stale">
    {w('staleNotice', { error: errorText(model.problem), time: formatClock(model.readAtMs) })}
    {#snippet action()}
      <Button size="sm" onclick={() => model.follow()}>{w('retry')}</Button>
    {/snippet}
  </Notice>
{/if}
<div class="split beside" class:open={table.loaded && table.openId !== null}>
  <div class="pane">
    <div class="bar">
      <TextField
        bind:value={table.query}
        bind:element={search}
        label={w('searchLabel')}
        hideLabel
        placeholder={w('searchPlaceholder')}
        icon="search"
        kbd="/"
        mono
        width="240px"
        testid="leases-search"
        onkeydown={(event) => {
          if (event.key === 'Escape') table.query = '';
          else if (event.key === 'ArrowDown' || event.key === 'Enter') list?.focus();
        }}
      />
      <Segments
        value={table.filter}
        label={w('filterLabel')}
        options={[
          { value: 'all' as Filter, label: counted(w('filterAll'), table.livingCount, true) },
          { value: 'expiring' as Filter, label: counted(w('filterExpiring'), table.expiringCount + table.overdueCount, !table.isPart) },
          { value: 'noKeys' as Filter, label: noKeysLabel },
        ]}
        onchange={(filter) => (table.filter = filter)}
      />
      {#if lookup.isCut}
        <span class="sm faint ell">{w('searchCut', { n: MAX_LOOKED_UP })}</span>
      {:else if table.unsearchedCount > 0}
        <span class="sm faint ell">{w('unsearched', { n: table.unsearchedCount })}</span>
      {:else if table.total > table.items.length && table.livingCount > 0}
        <span class="sm faint ell">
          {w('statusCut', { count: table.livingCount, total: table.total })}
        </span>
      {/if}
    </div>
    {#if table.filter === 'noKeys' && table.loaded}
      <OrphanBar
        search={model.check}
        unknown={table.livingCount - table.keysReadCount}
        disabled={isStopped}
      />
    {/if}
    {#if !table.loaded && isStopped}
      <EmptyState title={w('stoppedTitle')} text={w('stoppedText')} testid="leases-stopped">
        <Button onclick={() => app.navigate('overview')}>{w('openOverview')}</Button>
      </EmptyState>
    {:else if !table.loaded && (model.problem !== null || hasNoQuorum || hasNoDatabase)}
      <EmptyState
        title={w('failedTitle')}
        text={hasNoQuorum ? w('failedQuorum') : hasNoDatabase ? app.i18n.t('cluster.noDatabase') : problemText(model.problem)}
        testid="leases-failed"
      >
        {#if hasNoQuorum}
          <Button variant="primary" onclick={() => app.navigate('overview')}>
            {w('failedWayOut')}
          </Button>
        {/if}
        <Button onclick={() => model.follow()}>{w('retry')}</Button>
      </EmptyState>
    {:else if !table.loaded}
      <Skeleton rows={10} columns={['120px', '30%', '60px', '25%']} label={w('statusLoading')} />
    {:else if table.items.length === 0}
      <EmptyState title={w('emptyTitle')} text={w('emptyText')} testid="leases-empty">
        {#if isWritable}
          <CommandButton label={app.i18n.t('common.sameAsCode')} command={etcdctl(cluster, 'lease', 'grant', '60')} />
        {/if}
      </EmptyState>
    {:else if rows.length === 0 && lookup.isSearching}
      <Skeleton rows={1} columns={['120px', '30%', '60px', '25%']} label={w('statusLoading')} />
    {:else if rows.length === 0}
      <EmptyState
        title={w('noMatchTitle')}
        text={table.query.trim() === '' ? '' : w('noMatchText')}
        testid="leases-none"
      >
        <Button
          onclick={() => {
            table.query = '';
            table.filter = 'all';
          }}>{w('clearSearch')}</Button>
      </EmptyState>
    {:else}
      <LeaseList bind:this={list} {model} {roles} {onrevoke} />
    {/if}
    {#if table.loaded && table.marked.size > 0 && isWritable}<MarkedBar {model} {onrevoke} />{/if}
  </div>
  {#if table.loaded && table.openId !== null}
    {@const id = table.openId}
    <LeaseDrawer
      {model}
      {id}
      item={table.open}
      reach={cluster}
      {refusal}
      {isWritable}
      role={roles.get(id)}
      onlock={(lock) => app.navigate('leases', { lock })}
      onrevoke={() => onrevoke([id])}
      onclose={() => {
        model.close();
        list?.focus();
      }}
    />
  {/if}
</div>

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .split.open {
    grid-template-columns: minmax(0, 1fr) 372px;
  }
  .pane {
    container: leases / inline-size;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  @container pane (max-width: 1132px) {
    .split.open {
      grid-template-columns: minmax(0, 1fr) 332px;
    }
  }
</style>
