<script lang="ts">
import { onDestroy, tick, untrack } from 'svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import FolderRow from '#components/lists/FolderRow.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { isDeleteKey } from '#lib/keyboard.ts';
import { groupAt } from '#lib/text/key-folders.ts';
import { lastSegmentStart } from '#lib/text/key-parts.ts';
import { cellsOf, fitMost, namePx, ORDINARY_CELLS } from '#lib/text/key-width.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import LeaseRowCells from './LeaseRowCells.svelte';
import { type ContentWidths, leaseColumns } from './lease-columns.ts';
import type { SortColumn } from './lease-item.ts';
import { MAX_MARKED } from './lease-table.svelte.ts';
import type { LeasesModel } from './leases-model.svelte.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  model: LeasesModel;
  roles: ReadonlyMap<string, LockRole>;
  /** The list or its search does not cover every lease. */
  mayLackMatches: boolean;
  onrevoke: (ids: readonly string[]) => void;
}

const { model, roles, mayLackMatches, onrevoke }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const scroll = useScroll('leases');

/** The widths of "+1 key", of a lock's badge, and of times such as "59 s" and "59 min 59 s". */
const PX = { more: 60, role: 64, shortTime: 44, longTime: 84, scrollBar: 10 };
/** The length of the ID and the words that stand for a lease without keys. */
const NO_KEYS_CELLS = 24;

let list: VirtualList | undefined = $state();
let listPx = $state(0);
let range = $state.raw({ from: 0, to: 0 });
/** The cursor stays with its lease when the rows are sorted again. */
let activeId = $state<string | null>(null);

const table = $derived(model.table);
const { rows, groups } = $derived(table.layout);
const indexOf = (id: string | null) =>
  id === null ? -1 : rows.findIndex(({ row }) => row.id === id);
const selected = $derived(indexOf(table.openId));
const active = $derived(indexOf(activeId));
const allMarked = $derived(
  table.marked.size > 0 &&
    rows.every(({ row, goneAtMs }) => goneAtMs !== null || table.marked.has(row.id)),
);

/** The widest content that has been rendered for this order and search. It only grows, so the columns stay in place. */
const widest: ContentWidths = $derived.by(() => {
  void [table.sort, table.query, table.filter];
  return { namePx: 0, segmentPx: 0, timePx: PX.shortTime };
});
const columns = $derived.by(() => {
  const namesPx: number[] = [];
  const segmentsPx: number[] = [];
  for (const [offset, { row, name }] of rows.slice(range.from, range.to).entries()) {
    const folder = folderOf(range.from + offset);
    const extraPx = ((row.keyCount ?? 0) > 1 ? PX.more : 0) + (roles.has(row.id) ? PX.role : 0);
    const pxFrom = (start: number) => namePx(cellsOf(name.slice(start)) || NO_KEYS_CELLS) + extraPx;
    namesPx.push(pxFrom(folder?.length ?? 0));
    segmentsPx.push(pxFrom(lastSegmentStart(name)));
    if (row.grantedTtl > 60 || row.state === 'overdue') widest.timePx = PX.longTime;
  }
  const ordinaryPx = namePx(ORDINARY_CELLS) + PX.role;
  widest.namePx = Math.max(widest.namePx, fitMost(namesPx, ordinaryPx));
  widest.segmentPx = Math.max(widest.segmentPx, fitMost(segmentsPx, ordinaryPx));
  return leaseColumns(listPx - PX.scrollBar, widest);
});

// A lease that was opened by a link or has just been granted may be off screen.
const shownOpenId = $derived(
  selected >= 0 && table.open?.row.keyCount !== null ? table.openId : null,
);
let revealedId = untrack(() => (scroll.topPx > 0 ? table.openId : null));
$effect(() => {
  if (shownOpenId === null || shownOpenId === revealedId) return;
  revealedId = shownOpenId;
  activeId = shownOpenId;
  void tick().then(() => list?.reveal(selected));
});

onDestroy(() => model.hideList());

export function focus(): void {
  list?.focus();
}

/** Returns the folder in the heading above a row. A held row may have left it, if its key was replaced. */
function folderOf(index: number): string | undefined {
  const folder = groupAt(groups, index)?.folder;
  return folder !== undefined && rows[index]?.name.startsWith(folder) ? folder : undefined;
}

function open(index: number): void {
  const id = rows[index]?.row.id;
  if (id === undefined) return;
  revealedId = id;
  model.open(id);
}

function livingId(index: number): string | undefined {
  return rows[index]?.goneAtMs === null ? rows[index].row.id : undefined;
}

function mark(index: number): void {
  const id = livingId(index);
  if (id !== undefined && !table.toggle(id)) app.toasts.failed(w('markLimit', { max: MAX_MARKED }));
}

function onkey(event: KeyboardEvent, index: number): void {
  const id = livingId(index);
  if (isDeleteKey(event)) onrevoke(table.marked.size > 0 ? [...table.marked] : id ? [id] : []);
  else if (event.key === 'Escape' && table.openId !== null) model.close();
  else if (event.key === 'Escape') table.clearMarks();
  else return;
  event.preventDefault();
}

function sortable(column: SortColumn) {
  const direction = table.descending ? 'descending' : 'ascending';
  return {
    sorted: table.sort === column ? direction : null,
    onsort: () => table.sortBy(column),
  } as const;
}
</script>

<div
  class="leases flex-column fill-height"
  class:selecting={table.marked.size > 0}
  role="presentation"
  style:--lease-tracks={columns.tracks}
  bind:clientWidth={listPx}
  onpointerenter={() => (table.isPointed = true)}
  onpointerleave={() => (table.isPointed = false)}
  onkeydown={(event) => (table.isFocused = event.key !== 'Tab')}
  onfocusout={() => untrack(() => (table.isFocused = false))}
>
  <VirtualList
    {scroll}
    bind:this={list}
    bind:active={() => active, (index) => (activeId = rows[index ?? -1]?.row.id ?? null)}
    count={rows.length}
    label={w('title')}
    {groups}
    {selected}
    isMarked={(index) => table.marked.has(rows[index]?.row.id ?? '')}
    lined={groups.length === 0}
    recycle
    keyOf={(index) => rows[index]?.row.id ?? index}
    testid="leases-list"
    onactive={(index) => {
      if (table.openId !== null) open(index);
    }}
    onopen={open}
    onrange={(from, to) => {
      if (from !== range.from || to !== range.to) range = { from, to };
      model.show(from, to);
    }}
    onmark={mark}
    onmarkall={() => allMarked || table.toggleAll(mayLackMatches)}
    {onkey}
  >
    {#snippet heads()}
      <div class="heads lease-columns list-cells list-heads" role="row">
        <span role="columnheader" class="check flex">
          <Checkbox
            checked={allMarked}
            indeterminate={!allMarked && table.marked.size > 0}
            label={w('selectAll')}
            onchange={() => table.toggleAll(mayLackMatches)}
          />
        </span>
        <ColumnHead label={w('colKey')} {...sortable('key')} />
        {#if columns.hasStateText}
          <ColumnHead label={w('colState')} />
        {:else}
          <span role="columnheader"><span class="sr-only">{w('colState')}</span></span>
        {/if}
        <ColumnHead label={w('colLeft')} numeric={!columns.hasMeter} {...sortable('ttl')} />
        {#if columns.hasDetails}
          <ColumnHead label={w('colTtl')} numeric {...sortable('granted')} />
          <ColumnHead label={w('colId')} numeric {...sortable('id')} />
        {/if}
      </div>
    {/snippet}
    {#snippet heading({ folder, count })}
      <FolderRow {folder} {count} marks={wordSpans(folder, table.words, 0)} />
    {/snippet}
    {#snippet row(index)}
      {@const item = rows[index]}
      {#if item}
        <LeaseRowCells
          {item}
          {columns}
          previews={model.previews}
          folder={folderOf(index)}
          followsGroup={groupAt(groups, index) === undefined && groupAt(groups, index - 1) !== undefined}
          words={table.words}
          role={roles.get(item.row.id)}
          state={table.stateOf(item)}
          leftMs={table.leftMs(item)}
          marked={table.marked.has(item.row.id)}
          onmark={() => mark(index)}
        />
      {/if}
    {/snippet}
  </VirtualList>
</div>

<style>
  .leases :global(.lease-columns) {
    grid-template-columns: var(--lease-tracks);
  }
  .leases :global(.lease-columns > .select) {
    opacity: 0;
  }
  .selecting :global(.lease-columns > .select),
  .leases :global(.lease-columns:hover > .select),
  .leases :global(:focus-visible .active .select) {
    opacity: 1;
  }
  @media (hover: none) {
    .leases :global(.lease-columns > .select) {
      opacity: 1;
    }
  }
</style>
