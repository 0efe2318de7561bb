<!-- The totals of each kind or namespace. A row opens its breakdown, and a row of the breakdown opens its keys. -->
<script lang="ts">
import Badge from '#components/Badge.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Meter from '#components/Meter.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatPercent } from '#lib/format.ts';
import {
  formatWrites,
  type Group,
  groupBy,
  MAX_ROWS,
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

function lacksDefinition(resource: string | undefined): boolean {
  return resource !== undefined && inventory.withoutDefinition.includes(resource);
}

/** The objects of a deleted namespace or definition are exported from the revision before its deletion. */
function canExport({ slice: { resource, namespace }, count }: Group): boolean {
  if (resource === '' || namespace === null || (resource === undefined && !namespace)) return false;
  return (
    count > 0 ||
    lacksDefinition(resource) ||
    (namespace !== undefined && !liveNamespaces.has(namespace))
  );
}

function sortable(column: SortColumn) {
  const order: 'ascending' | 'descending' = column === 'name' ? 'ascending' : 'descending';
  return { sorted: model.sortBy === column ? order : null, onsort: () => (model.sortBy = column) };
}

const columns: Columns<Group> = $derived([
  {
    label: w(by === 'resource' ? 'kind' : 'namespace'),
    kind: 'inline',
    width: grow(140),
    cell: nameCell,
    ...sortable('name'),
  },
  numeric(w('count'), (group) => group.count, sortable('count')),
  numeric(w('currentBytes'), (group) => formatBytes(group.currentBytes), sortable('currentBytes')),
  numeric(w('historyBytes'), (group) => formatBytes(group.historyBytes), {
    class: (group) => ({ faint: group.historyBytes === 0 }),
    ...sortable('historyBytes'),
  }),
  numeric(
    w(inventory.historyMs === null ? 'writes' : 'rate'),
    (group) => formatWrites(group.writes, inventory.historyMs),
    { class: (group) => ({ faint: group.writes === 0 }), ...sortable('writes') },
  ),
  { label: w('share'), width: 'minmax(104px, 14%)', cell: shareCell, ...sortable('bytes') },
  { label: w('actions'), kind: 'actions', cell: actions },
]);
</script>

{#snippet nameCell(group: Group)}
  <button
    type="button"
    class="link ell"
    title={label(group)}
    translate={group.id ? 'no' : undefined}
    onclick={() => (model.within === null ? model.open(group.slice) : showKeys(group.slice))}
  ><span class:dim={!group.id}>{label(group)}</span></button>
  {#if by === 'resource' && group.id !== group.name && group.id?.includes('.')}
    <span class="faint ell grow">{displayText(group.id.replace(/\/.*/, ''))}</span>
  {/if}
  {#if by === 'namespace' && inventory.terminating.includes(group.id ?? '')}
    <Badge tone="warn" title={w('terminatingHint')}>{w('terminating')}</Badge>
  {:else if group.count === 0}<Badge>{w('deleted')}</Badge>
  {:else if lacksDefinition(group.slice.resource)}<Badge tone="warn" title={w('noDefinitionHint')}>{w('noDefinition')}</Badge>{/if}
{/snippet}

{#snippet shareCell({ bytes }: Group)}
  {@const share = totalBytes === 0 ? 0 : bytes / totalBytes}
  <div title={formatPercent(share)}>
    <Meter value={share} label={w('share')} valueText={formatPercent(share)} tone="plot" />
  </div>
{/snippet}

{#snippet actions(group: Group)}
  {@const name = label(group)}
  {#if canExport(group)}
    <IconButton icon="download" size="sm" label={w('exportRow', { name })} testid="kubernetes-export-row" onclick={() => onexport(group.slice)} />
  {/if}
  {#if group.slice.resource !== undefined}
    <IconButton icon="key" size="sm" label={w('openRow', { name })} onclick={() => showKeys(group.slice)} />
  {/if}
{/snippet}

{#if rows.length === 0}
  <EmptyState title={groups.length === 0 ? w('none_kinds') : w('noMatch')} />
{:else}
  <Table
    label={w(by === 'resource' ? 'kinds' : 'namespaces')}
    {columns}
    rows={rows.slice(0, MAX_ROWS)}
    key={({ id }) => id}
    rowAttributes={({ id }) => ({ 'data-testid': 'kubernetes-group', 'data-id': id })}
    head="sticky"
  />
  {#if rows.length > MAX_ROWS}<p class="sm dim inset-2">{w('more', { n: rows.length - MAX_ROWS })}</p>{/if}
{/if}
