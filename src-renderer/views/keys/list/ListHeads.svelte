<script lang="ts">
import ColumnHead from '#components/lists/ColumnHead.svelte';
import type { KeyOrder } from '#contract/keys/search.ts';
import { useMessages } from '#lib/context.ts';
import { keysMessages } from '../messages.ts';
import { keysStoreMessages } from '../store-messages.ts';
import type { Columns } from './list-mode.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  isTree: boolean;
  /** The number next to a folder counts only the level below it. */
  countsChildren: boolean;
  columns: Columns;
  order: KeyOrder | null;
  onsort: (order: KeyOrder | null) => void;
}

const { isTree, countsChildren, columns, order, onsort }: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const storeMessages = useMessages(keysStoreMessages);

/** The first click puts the newest or largest keys first, the second reverses that, and the third ends the sort. */
function sortBy(by: KeyOrder['by']): void {
  if (order?.by !== by) onsort({ by, isDescending: true });
  else onsort(order.isDescending ? { by, isDescending: false } : null);
}
</script>

{#snippet sortable(by: KeyOrder['by'], label: string, hint?: string)}
  <ColumnHead
    {label}
    {hint}
    numeric
    sorted={order?.by !== by ? null : order.isDescending ? 'descending' : 'ascending'}
    onsort={() => sortBy(by)}
  />
{/snippet}

<div class="heads list-heads" role="row">
  <ColumnHead label={viewMessages('colKey')} onsort={order === null ? undefined : () => onsort(null)} />
  {#if columns.value}<ColumnHead label={viewMessages('valueLabel')} />{/if}
  {#if isTree}<ColumnHead label={countsChildren ? storeMessages('children') : w('colKeys')} numeric />{/if}
  {#if columns.size}{@render sortable('size', viewMessages('colSize'))}{/if}
  {#if columns.modRevision}{@render sortable('modRevision', w('colRevision'), w('colRevisionHint'))}{/if}
  {#if columns.version}<ColumnHead label={viewMessages('colVersion')} numeric />{/if}
</div>

<style>
  .heads {
    display: grid;
    grid-template-columns: var(--key-columns);
    align-items: center;
    column-gap: var(--s-3);
    padding: 0 var(--s-5) 0 var(--gutter);
  }
</style>
