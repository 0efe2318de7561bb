<!-- The largest or most rewritten objects, or those that cannot be decoded. A row opens its key. -->
<script lang="ts">
import Badge from '#components/Badge.svelte';
import EmptyState from '#components/EmptyState.svelte';
import IconButton from '#components/IconButton.svelte';
import TruncatedKey from '#components/TruncatedKey.svelte';
import type {
  Inventory,
  InventoryObject,
  UndecodedObject,
} from '#contract/kubernetes/inventory.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { formatWrites } from './groups.ts';
import type { InventoryModel } from './inventory-model.svelte.ts';
import { inventoryMessages } from './messages.ts';

interface Props {
  model: InventoryModel;
  inventory: Inventory;
  store: string;
  onexport: (object: InventoryObject) => void;
}

const { model, inventory, store, onexport }: Props = $props();
const app = useApp();
const w = useMessages(inventoryMessages);

const isUndecoded = $derived(model.tab === 'undecoded');
const objects = $derived.by((): (InventoryObject | UndecodedObject)[] => {
  if (isUndecoded) return inventory.undecoded;
  return model.tab === 'largest' ? inventory.largest : inventory.mostRewritten;
});
const rows = $derived(
  objects
    .map((object) => ({ object, shown: displayBytes(object.key) }))
    .filter(({ shown }) => model.matches(shown)),
);
const unlisted = $derived(isUndecoded ? inventory.undecodedCount - objects.length : 0);

function open(key: string): void {
  app.navigate('keys', { prefix: key.slice(0, key.lastIndexOf('/') + 1), key });
}
</script>

{#if rows.length === 0}
  <EmptyState title={objects.length === 0 ? w(`none_${model.tab}`) : w('noMatch')} />
{:else}
  <div class="tbl" class:problems={isUndecoded} role="table" aria-label={w(model.tab)}>
    <div class="tr th" role="row">
      <span role="columnheader">{w('object')}</span>
      {#if isUndecoded}
        <span role="columnheader">{w('problem')}</span>
      {:else}
        <span role="columnheader" class="num">{w('currentBytes')}</span>
        <span role="columnheader" class="num">{w('historyBytes')}</span>
        <span role="columnheader" class="num">{w(inventory.historyMs === null ? 'writes' : 'rate')}</span>
        <span role="columnheader" class="acts"><span class="sr-only">{w('actions')}</span></span>
      {/if}
    </div>
    {#each rows as { object, shown }, i (shown)}
      <div class="tr" role="row" data-testid="kubernetes-object" data-key={shown}>
        <span role="cell" class="name">
          <button type="button" class="mono" title={shown} onclick={() => open(shown)}>
            <TruncatedKey {shown} prefix={displayText(store)} above={rows[i - 1]?.shown} below={rows[i + 1]?.shown} />
          </button>
          {#if 'count' in object && object.count === 0}<Badge>{w('deleted')}</Badge>{/if}
        </span>
        {#if 'reason' in object}
          {@const problem = w(object.reason, { detail: displayText(object.detail) })}
          <span role="cell" class="dim" title={problem}>{problem}</span>
        {:else}
          <span role="cell" class="num">{formatBytes(object.currentBytes)}</span>
          <span role="cell" class={['num', { faint: object.historyBytes === 0 }]}>{formatBytes(object.historyBytes)}</span>
          <span role="cell" class={['num', { faint: object.writes === 0 }]}>{formatWrites(object.writes, inventory.historyMs)}</span>
          <span role="cell" class="acts">
            <IconButton icon="download" size="sm" label={w('exportRow', { name: shown })} testid="kubernetes-export-row" onclick={() => onexport(object)} />
          </span>
        {/if}
      </div>
    {/each}
  </div>
  {#if unlisted > 0}<p class="more sm dim">{w('moreUndecoded', { n: unlisted })}</p>{/if}
{/if}

<style>
  .tbl {
    grid-template-columns: minmax(140px, 1fr) 76px 76px 84px auto;
    column-gap: var(--s-3);
  }
  .problems {
    grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
  }
  .th {
    position: sticky;
    top: 0;
    z-index: 1;
    background: var(--bg-0);
  }
  .name {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .name button {
    flex: 1;
    min-width: 0;
    padding: 0;
    border: 0;
    background: none;
    text-align: left;
    cursor: pointer;
    outline-offset: -2px;
  }
  .name button:hover {
    color: var(--accent);
  }
  .acts {
    position: relative;
    display: flex;
    overflow: visible;
  }
  .more {
    padding: var(--s-2) var(--gutter);
  }
</style>
