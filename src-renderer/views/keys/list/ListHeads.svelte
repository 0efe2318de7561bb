<script lang="ts">
import ColumnHead from '#components/lists/ColumnHead.svelte';
import type { KeyOrder } from '#contract/keys/search.ts';
import { useMessages } from '#lib/context.ts';
import { keysMessages } from '../messages.ts';
import { keysStoreMessages } from '../store-messages.ts';
import type { Columns, ListMode } from './list-mode.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  mode: ListMode;
  isTree: boolean;
  /** The number next to a folder counts only the level below it. */
  countsChildren: boolean;
  columns: Columns;
  order: KeyOrder | null;
  onsort: (order: KeyOrder | null) => void;
}

const { mode, isTree, countsChildren, columns, order, onsort }: Props = $props();
const id = $props.id();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const storeMessages = useMessages(keysStoreMessages);

/** The first click puts the newest or largest keys first, the second reverses that, and the third ends the sort. */
function sortBy(by: KeyOrder['by']): void {
  if (order?.by !== by) onsort({ by, isDescending: true });
  else onsort(order.isDescending ? { by, isDescending: false } : null);
}
</script>

{#snippet sortable(by: KeyOrder['by'], label: string)}
  <ColumnHead
    {label}
    numeric
    sorted={order?.by !== by ? null : order.isDescending ? 'descending' : 'ascending'}
    onsort={() => sortBy(by)}
  />
{/snippet}

<div class="heads key-columns" role="row">
  <span></span>
  <span class="key">
    <ColumnHead label={viewMessages('colKey')} onsort={order === null ? undefined : () => onsort(null)} />
    {#if isTree}
      <span class="apart">
        <label for="{id}-separator">{w('separator')}</label>
        <input
          id="{id}-separator"
          class="mono"
          maxlength="8"
          value={mode.separator}
          data-testid="keys-separator"
          onchange={(event) => {
            mode.setSeparator(event.currentTarget.value);
            event.currentTarget.value = mode.separator;
          }}
        />
      </span>
    {/if}
  </span>
  {#if columns.value}<ColumnHead label={viewMessages('valueLabel')} />{/if}
  {#if isTree}<ColumnHead label={countsChildren ? storeMessages('children') : w('colKeys')} numeric />{/if}
  {#if columns.size}{@render sortable('size', viewMessages('colSize'))}{/if}
  {#if columns.modRevision}{@render sortable('modRevision', viewMessages('colMod'))}{/if}
  {#if columns.version}<ColumnHead label={viewMessages('colVersion')} numeric />{/if}
</div>

<style>
  .heads {
    display: grid;
    align-items: center;
    flex: none;
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .key,
  .apart {
    display: flex;
    align-items: center;
    min-width: 0;
  }
  .key {
    justify-content: space-between;
    gap: var(--s-3);
  }
  .apart {
    gap: 6px;
    color: var(--fg-3);
    font-size: var(--text-xs);
    white-space: nowrap;
  }
  input {
    width: 36px;
    height: 18px;
    padding: 0 4px;
    border: 1px solid var(--line-3);
    border-radius: var(--r-1);
    background: var(--bg-0);
    color: inherit;
    font-size: var(--text-xs);
    text-align: center;
  }
</style>
