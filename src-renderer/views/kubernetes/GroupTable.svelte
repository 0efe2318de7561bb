<!-- The totals of each kind or namespace. A row opens its breakdown, and a row of the breakdown opens its keys. -->
<script lang="ts">
import Badge from '#components/Badge.svelte';
import ColumnHead from '#components/ColumnHead.svelte';
import EmptyState from '#components/EmptyState.svelte';
import IconButton from '#components/IconButton.svelte';
import Meter from '#components/Meter.svelte';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatPercent } from '#lib/format.ts';
import {
  formatWrites,
  type Group,
  groupBy,
  prefixOf,
  type Slice,
  type SortColumn,
  sortGroups,
} from './groups.ts';
import type { InventoryModel } from './inventory-model.svelte.ts';
import { inventoryMessages } from './messages.ts';

interface Props {
  model: InventoryModel;
  inventory: Inventory;
  store: string;
  onexport: (slice: Slice) => void;
}

const { model, inventory, store, onexport }: Props = $props();
const app = useApp();
const w = useMessages(inventoryMessages);

const MAX_ROWS = 300;

const by = $derived((model.tab === 'kinds') === (model.within === null) ? 'resource' : 'namespace');
const groups = $derived(sortGroups(groupBy(inventory, by, model.within ?? {}), model.sortBy));
const rows = $derived(groups.filter((group) => model.matches(label(group), group.id ?? '')));
const totalBytes = $derived(groups.reduce((sum, { bytes }) => sum + bytes, 0));
const liveNamespaces = $derived(
  new Set(inventory.cells.filter(({ count }) => count > 0).map(({ namespace }) => namespace)),
);

function label({ id, name }: Group): string {
  if (id) return displayText(name);
  if (by === 'resource') return w('otherKeys');
  return w(id === null ? 'otherNamespaces' : 'clusterScoped');
}

function showKeys(slice: Slice): void {
  app.navigate('keys', { prefix: displayText(prefixOf(store, slice)) });
}

/** The objects of a deleted namespace are exported from the revision before its deletion. */
function canExport({ slice: { resource, namespace }, count }: Group): boolean {
  if (resource === '' || namespace === null || (resource === undefined && !namespace)) return false;
  return count > 0 || (namespace !== undefined && !liveNamespaces.has(namespace));
}
</script>

{#snippet head(column: SortColumn, text: string)}
  <ColumnHead
    label={text}
    numeric={column !== 'name' && column !== 'bytes'}
    sorted={model.sortBy !== column ? null : column === 'name' ? 'ascending' : 'descending'}
    onsort={() => (model.sortBy = column)}
  />
{/snippet}

{#if rows.length === 0}
  <EmptyState title={groups.length === 0 ? w('none_kinds') : w('noMatch')} />
{:else}
  <div class="tbl" role="table" aria-label={w(by === 'resource' ? 'kinds' : 'namespaces')}>
    <div class="tr th" role="row">
      {@render head('name', w(by === 'resource' ? 'kind' : 'namespace'))}
      {@render head('count', w('count'))}
      {@render head('currentBytes', w('currentBytes'))}
      {@render head('historyBytes', w('historyBytes'))}
      {@render head('writes', w(inventory.historyMs === null ? 'writes' : 'rate'))}
      {@render head('bytes', w('share'))}
      <span role="columnheader"><span class="sr-only">{w('actions')}</span></span>
    </div>
    {#each rows.slice(0, MAX_ROWS) as group (group.id)}
      {@const name = label(group)}
      {@const share = totalBytes === 0 ? 0 : group.bytes / totalBytes}
      <div class="tr" role="row" data-testid="kubernetes-group" data-id={group.id}>
        <span role="cell" class="name">
          <button
            type="button"
            class={['ell', { dim: !group.id }]}
            title={name}
            onclick={() => (model.within === null ? model.open(group.slice) : showKeys(group.slice))}
          >{name}</button>
          {#if by === 'resource' && group.id !== group.name && group.id?.includes('.')}
            <span class="faint ell">{displayText(group.id.replace(/\/.*/, ''))}</span>
          {/if}
          {#if group.count === 0}<Badge>{w('deleted')}</Badge>{/if}
        </span>
        <span role="cell" class="num">{formatInteger(group.count)}</span>
        <span role="cell" class="num">{formatBytes(group.currentBytes)}</span>
        <span role="cell" class={['num', { faint: group.historyBytes === 0 }]}>{formatBytes(group.historyBytes)}</span>
        <span role="cell" class={['num', { faint: group.writes === 0 }]}>{formatWrites(group.writes, inventory.historyMs)}</span>
        <span role="cell" title={formatPercent(share)}>
          <Meter value={share} label={w('share')} valueText={formatPercent(share)} tone="plot" />
        </span>
        <span role="cell" class="acts">
          {#if group.slice.resource !== undefined}
            <IconButton icon="key" size="sm" label={w('openRow', { name })} onclick={() => showKeys(group.slice)} />
          {/if}
          {#if canExport(group)}
            <span class="last">
              <IconButton icon="download" size="sm" label={w('exportRow', { name })} testid="kubernetes-export-row" onclick={() => onexport(group.slice)} />
            </span>
          {/if}
        </span>
      </div>
    {/each}
  </div>
  {#if rows.length > MAX_ROWS}<p class="more sm dim">{w('more', { n: rows.length - MAX_ROWS })}</p>{/if}
{/if}

<style>
  .tbl {
    grid-template-columns: minmax(140px, 1fr) 60px 64px 64px 76px minmax(104px, 14%) auto;
    column-gap: var(--s-3);
  }
  .th {
    position: sticky;
    top: 0;
    z-index: 1;
    background: var(--bg-0);
  }
  .tr > :global(:nth-child(6)) {
    padding-left: var(--s-3);
  }
  .name {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .name .faint {
    flex: 1 1 0;
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    cursor: pointer;
    outline-offset: -2px;
  }
  button:hover {
    color: var(--accent);
    text-decoration: underline;
  }
  .acts {
    position: relative;
    display: flex;
    overflow: visible;
  }
  .last {
    display: flex;
    margin-left: auto;
  }
  .tr:not(:hover, :focus-within) .acts :global(button) {
    color: var(--fg-3);
  }
  .more {
    padding: var(--s-2) var(--gutter);
  }
</style>
