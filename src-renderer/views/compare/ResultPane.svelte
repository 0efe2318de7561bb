<script lang="ts">
import type { ComponentProps } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import SearchField from '#components/controls/SearchField.svelte';
import Tabs from '#components/controls/Tabs.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ListWithDetail from '#components/lists/ListWithDetail.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { COMPARE_KINDS, type CompareKind } from '#contract/compare/kinds.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import CompareDetail from './CompareDetail.svelte';
import CompareList from './CompareList.svelte';
import { compareMessages } from './messages.ts';

interface Props extends ComponentProps<typeof CompareList> {
  client: ContractClient;
}

const { client, result, wording, onapply, onignore }: Props = $props();
const w = useMessages(compareMessages);

let list: CompareList | undefined = $state();

const tabs = $derived<{ value: CompareKind | 'all'; label: string; count: string }[]>([
  { value: 'all', label: w('all'), count: formatInteger(result.total) },
  ...(wording.verb === 'revert' ? COMPARE_KINDS : COMPARE_KINDS.toReversed()).map((kind) => ({
    value: kind,
    label: wording.kinds[kind],
    count: formatInteger(result.progress?.counts[kind] ?? 0),
  })),
]);

function closeDetail(): void {
  result.opened = null;
  list?.focus();
}
</script>

{#if result.total === 0}
  {@const isChanges = wording.verb === 'revert'}
  {@const isPartial = Object.values(wording.clusters).some((one) => one?.unreadable || isUnreliable(one?.snapshot))}
  <EmptyState
    title={w(isPartial ? 'noReadableDifferences' : isChanges ? 'noChanges' : 'noDifferences')}
    text={isChanges ? w('noChangesText') : undefined}
    testid="compare-none"
  />
{:else}
  <Tabs value={result.only} label={w('kind')} {tabs} onchange={(only) => result.setFilter({ only })}>
    {#snippet end()}
      <SearchField
        value={result.text}
        label={w('filter')}
        placeholder={w('filter')}
        maxlength={1000}
        width="220px"
        testid="compare-filter"
        oninput={(text) => result.setFilter({ text })}
      />
    {/snippet}
  </Tabs>
  {#if result.rowCount === null}
    <Skeleton label={w('comparing')} />
  {:else if result.rowCount === 0}
    <EmptyState title={w('noMatch')}>
      <Button onclick={() => result.setFilter({ only: 'all', text: '' })}>{w('showAll')}</Button>
    </EmptyState>
  {:else}
    <ListWithDetail isOpen={result.opened !== null} listShare={0.5} onshrunk={() => list?.revealOpened()}>
      <CompareList bind:this={list} {result} {wording} {onapply} {onignore} />
      {#snippet detail()}
        {#if result.opened !== null}
          {#key result.opened}<CompareDetail {client} {result} entry={result.opened} {wording} {onapply} onclose={closeDetail} />{/key}
        {/if}
      {/snippet}
    </ListWithDetail>
  {/if}
{/if}
