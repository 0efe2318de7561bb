<script lang="ts">
import type { ComponentProps } from 'svelte';
import { errorText } from '#api/client.ts';
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { closeWhenUnlisted } from '#lib/close-when-unlisted.svelte.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import ListSearch from '../ListSearch.svelte';
import LockDetail from './LockDetail.svelte';
import LockList from './LockList.svelte';
import type { LocksModel } from './locks-model.svelte.ts';
import { locksMessages } from './messages.ts';
import PossibleLocks from './PossibleLocks.svelte';

interface Props
  extends Pick<ComponentProps<typeof LockDetail>, 'onrevoke' | 'onlease' | 'holders'> {
  model: LocksModel;
  cluster: ClusterSummary;
  search?: HTMLInputElement | undefined;
}

let { model, cluster, search = $bindable(), onrevoke, onlease, holders }: Props = $props();
const app = useApp();
const w = useMessages(locksMessages);
let rows: LockList | undefined = $state();
const { list } = $derived(model);
/** The search field stays once it has had a text, so that it does not vanish while the user edits that. */
let hasSearched = $state(false);
$effect.pre(() => {
  if (model.query !== '') hasSearched = true;
});
const gap = $derived(list?.isPartial ? w('partial') : list?.scope && w('onlyReadable'));
const method = $derived(joinSentences(w('method'), ...(gap ? [gap] : [])));

// A released lock keeps the pane, which then reports that.
closeWhenUnlisted(
  () => ({ id: model.chosen?.id ?? null, isListed: model.isChosenVisible, filter: model.query }),
  () => model.chooseFirst(),
);
$effect.pre(() => {
  if (model.chosenId === null && model.visible.length > 0) model.chooseFirst();
});
</script>

{#if list === null && model.problem !== null}
  <ReadFailure title={w('failed')} text={errorText(model.problem)} testid="locks-failed" onretry={() => model.followLocks()} />
{:else if list !== null && !list.isLoading && model.items.length + model.possible.length === 0 && !hasSearched}
  {@const store = cluster.kubernetes?.prefixes[0]}
  {@const isExample = store === undefined && onrevoke !== null && !gap}
  <EmptyState
    title={w('emptyTitle')}
    text={isExample ? w('emptyText') : store === undefined ? method : joinSentences(w('inKubernetes'), gap || '')}
    testid="locks-empty"
  >
    {#if store !== undefined}
      <Button variant="primary" onclick={() => app.navigate('keys', { prefix: `${store}leases/` })}>{w('showLeaseObjects')}</Button>
    {/if}
    {#if isExample}<CommandLine command={etcdctl(cluster, 'lock', '/locks/demo')} testid="command" />{/if}
  </EmptyState>
{:else}
  <div class="bar">
    <ListSearch bind:value={model.query} bind:element={search} label={w('search')} testid="locks-search" onenter={() => rows?.focus()} />
  </div>
  <div class="split beside fill-height">
    <div class="pane fill-column">
      {#if model.visible.length === 0 && list === null && model.query === ''}
        <Skeleton rows={4} columns={['30%', '60px', '25%']} label={w('loading')} />
      {:else if model.visible.length === 0 && (list === null || list.isLoading)}
        <EmptyState title={w('noMatchYet')} text={w('typeName')} testid="locks-loading" />
      {:else if model.visible.length === 0}
        <EmptyState title={w(model.visiblePossible.length > 0 ? 'onlyPossible' : 'noMatch')} />
      {:else}
        <LockList bind:this={rows} {model} />
      {/if}
      <PossibleLocks {model} />
      <p class="xs faint mt-auto inset-2">{method}</p>
    </div>
    {#if model.chosen !== null}
      {@const lock = model.chosen}
      <LockDetail {lock} state={model.stateOf(lock)} leftMs={model.leftMs(lock)} {onrevoke} {onlease} {holders} />
    {:else if model.chosenId !== null && list !== null && !list.isLoading}
      <p class="gone dim" role="status">{w('released', { name: model.chosenId })}</p>
    {/if}
  </div>
{/if}
{#if list !== null && model.problem !== null}
  <ReadFailure text={w('stale', { error: errorText(model.problem) })} testid="locks-stale" onretry={() => model.followLocks()} />
{/if}

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr) clamp(332px, 35%, 480px);
  }
  .pane {
    border-right: 1px solid var(--line-1);
  }
  .gone {
    padding: var(--s-4) var(--gutter);
    overflow-wrap: anywhere;
  }
</style>
