<script lang="ts">
import Checkbox from '#components/controls/Checkbox.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import LeaseRowCells from './LeaseRowCells.svelte';
import { MAX_MARKED, type SortColumn } from './lease-table.svelte.ts';
import type { LeasesModel } from './leases-model.svelte.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  model: LeasesModel;
  roles: ReadonlyMap<string, LockRole>;
  onrevoke: (ids: readonly string[]) => void;
}

const { model, roles, onrevoke }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const scroll = useScroll('leases');

let active = $state(-1);
let list: VirtualList | undefined = $state();

const table = $derived(model.table);
const rows = $derived(table.visible);
const selected = $derived(rows.findIndex((item) => item.row.id === table.openId));
const allMarked = $derived(rows.length > 0 && rows.every((item) => table.marked.has(item.row.id)));

export function focus(): void {
  list?.focus();
}

function mark(index: number): void {
  const id = rows[index]?.row.id;
  if (id !== undefined && !table.toggle(id)) app.toasts.failed(w('markLimit', { max: MAX_MARKED }));
}

function onkey(event: KeyboardEvent, index: number): void {
  const id = rows[index]?.row.id;
  if (event.key === 'Delete') onrevoke(table.marked.size > 0 ? [...table.marked] : id ? [id] : []);
  else if (event.key === 'Escape' && table.openId !== null) model.close();
  else if (event.key === 'Escape') table.clearMarks();
  else return;
  event.preventDefault();
}

function keyAt(index: number): string | undefined {
  const key = rows[index]?.row.firstKey;
  return key ? displayBytes(key) : undefined;
}

function sortedBy(column: SortColumn): 'ascending' | 'descending' | null {
  if (table.sort !== column) return null;
  return table.descending ? 'descending' : 'ascending';
}
</script>

<VirtualList
  {scroll}
  bind:this={list}
  bind:active
  count={rows.length}
  label={w('tableLabel')}
  {selected}
  isMarked={(index) => table.marked.has(rows[index]?.row.id ?? '')}
  recycle
  testid="leases-list"
  onactive={(index) => {
    const id = rows[index]?.row.id;
    if (table.openId !== null && id !== undefined) model.open(id);
  }}
  onopen={(index) => {
    const id = rows[index]?.row.id;
    if (id !== undefined) model.open(id);
  }}
  onrange={(from, to) => model.show(from, to)}
  onmark={mark}
  {onkey}
>
  {#snippet heads()}
    <div class="heads lease-columns" role="row">
      <span role="columnheader">
        <Checkbox
          checked={allMarked}
          indeterminate={!allMarked && table.marked.size > 0}
          label={w('selectAll')}
          onchange={() => table.toggleAll()}
        />
      </span>
      <ColumnHead
        label={w('colKeys')}
        sorted={sortedBy('keys')}
        onsort={() => table.sortBy('keys')}
      />
      <ColumnHead
        label={w('colLeft')}
        sorted={sortedBy('ttl')}
        onsort={() => table.sortBy('ttl')}
      />
      <ColumnHead
        label={w('colTtl')}
        numeric
        sorted={sortedBy('granted')}
        onsort={() => table.sortBy('granted')}
      />
      <ColumnHead label={w('colId')} sorted={sortedBy('id')} onsort={() => table.sortBy('id')} />
      <span class="wide"><ColumnHead label={w('colKeepAlive')} /></span>
    </div>
  {/snippet}
  {#snippet row(index)}
    {@const item = rows[index]}
    {#if item}
      <LeaseRowCells
        {item}
        found={model.lookup.found.get(item.row.id)}
        above={keyAt(index - 1)}
        below={keyAt(index + 1)}
        role={roles.get(item.row.id)}
        leftMs={table.leftMs(item)}
        overdueSeconds={table.overdueSeconds(item)}
        marked={table.marked.has(item.row.id)}
        onmark={() => mark(index)}
      />
    {/if}
  {/snippet}
</VirtualList>

<style>
  :global(.lease-columns) {
    grid-template-columns: 14px minmax(0, 1.8fr) minmax(150px, 1fr) 76px 134px 96px;
    column-gap: var(--s-3);
    padding: 0 var(--gutter);
  }
  .heads {
    display: grid;
    align-items: center;
    flex: none;
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  @media (max-width: 1360px) {
    :global(.lease-columns) {
      grid-template-columns: 14px minmax(0, 1.8fr) minmax(130px, 1fr) 76px 134px;
    }
  }
  /* Hide columns next to the open drawer, which shows the lease's ID and granted TTL. */
  @container leases (max-width: 600px) {
    :global(.lease-columns) {
      grid-template-columns: 14px minmax(0, 1fr) 124px;
    }
    :global(.lease-columns > :nth-child(n + 4)) {
      display: none;
    }
  }
</style>
