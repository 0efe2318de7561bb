<!-- The list of entries. It holds back new ones while the user has selected, scrolled or is pointing. -->
<script lang="ts">
import { onMount, untrack } from 'svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import HideMenu from '#components/lists/HideMenu.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import type { Anchor } from '#components/overlays/Popover.svelte';
import type { RevisionSpan } from '#contract/history/history.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { type Hidden, offerToHide } from '#lib/hidden.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import { cellsOf, fitMost, namePx } from '#lib/text/key-width.ts';
import { isUpperBound } from '#lib/time-range.ts';
import { historyMessages } from '../messages.ts';
import type { FoldedRow, FoldedRows } from '../runs/folded-rows.svelte.ts';
import { isSelectable, type Selection } from '../selection/selection.svelte.ts';
import EntryCells from './EntryCells.svelte';
import { labelOf, type RowLabel } from './row-label.ts';
import { kindOf, revisionOf, timeRangeOf } from './rows.ts';

interface Props {
  folded: FoldedRows;
  selection: Selection;
  words: readonly string[];
  scroll: { topPx: number };
  selectedId: string;
  /** Reports the listed revisions while the list is held, and otherwise null. */
  onhold: (span: RevisionSpan | null) => void;
  onhide: (one: Hidden) => void;
}

let {
  folded,
  selection,
  words,
  scroll,
  selectedId = $bindable(),
  onhold,
  onhide,
}: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);
const operationText = useMessages(keysOperationsMessages);

const POINTER_HOLD_MS = 2_000;
/** The next page is read when the user scrolls this close to the end. */
const READ_AHEAD_ROWS = 20;
/** A list with few rows reads further pages only until it covers this many revisions, because older ones cost more. */
const AUTOMATIC_REVISIONS = 50_000;
/** It also stops at this many writes, even if they are folded into one row, because a page downloads their values. */
const AUTOMATIC_WRITES = 100;
/** The least widths of the columns that follow their content, and the width of an operation's icon, in characters. */
const MIN_KEY_CELLS = 48;
const MIN_REVISION_CELLS = 7;
const ICON_CELLS = 4;

const { model, rows } = $derived(folded);
const { log } = $derived(model);
const labels = $derived(
  rows.map((row) => labelOf(operationText, row, model.operations.all ?? [], words)),
);
const keyPx = $derived(namePx(Math.max(MIN_KEY_CELLS, fitMost(labels.map(labelCells)))));
const revisionCells = $derived(
  Math.max(MIN_REVISION_CELLS, formatInteger(log?.shown?.upTo ?? 0).length),
);
const selected = $derived(rows.findIndex(({ id }) => id === selectedId));
let list: VirtualList | undefined = $state();
let active = $derived(selected);
let isScrolled = $state(untrack(() => scroll.topPx > 0));
let isNearEnd = $state(false);
let range = $state.raw({ from: 0, to: 0 });
let menu = $state.raw<{ offers: readonly Hidden[]; anchor: Anchor } | null>(null);
let pointedAtMs = $state(0);
/** The number of rows at the last automatic read. A page that adds none is not followed by another. */
let readAtRows = 0;
/** The row whose checkbox was clicked last, and whether Shift was held. */
let ticked = { id: '', isRange: false };
/** A list that starts in the past stays there until the user asks for newer entries. */
const isHeld = $derived(selected >= 0 || isScrolled || model.isPast || !selection.isEmpty);
/** Times of other days need a wider column. */
const hasDates = $derived.by(() => {
  const atMs = rows.reduce((min, row) => Math.min(min, timeRangeOf(row)?.atMs ?? min), app.nowMs);
  return new Date(atMs).toDateString() !== new Date(app.nowMs).toDateString();
});
const hasBounds = $derived(rows.some((row) => isUpperBound(timeRangeOf(row))));
/** A deletion needs space for its lease beside its value. */
const hasDeletions = $derived(rows.some((row) => kindOf(row) === 'deleted'));

$effect(() => {
  if (!log?.shown || model.isStarting) return;
  const isPointing = app.nowMs - pointedAtMs < POINTER_HOLD_MS;
  // An empty page after unread revisions would replace the rows that were found.
  const wouldEmpty = log.hasGap && log.held?.entries.length === 0 && rows.length > 0;
  if (!model.hasNewer || !(isHeld || isPointing || wouldEmpty)) log.release();
  onhold(isHeld ? { after: log.shown.after, upTo: log.shown.upTo } : null);
});
$effect(() => {
  if (model.isStarting) return;
  const wanted = rows
    .slice(range.from, range.to)
    .flatMap((row) => (row.run?.key ? row.members?.[0] : !row.run && row) || []);
  untrack(() => model.summarise(wanted));
});
$effect(() => {
  if (model.isStarting || log === null || log.error !== null) return;
  if (!isNearEnd || log.isReadingOlder || model.rows.length === readAtRows) return;
  const isFarBack = log.shown !== null && log.shown.upTo - log.shown.after > AUTOMATIC_REVISIONS;
  const writes = model.rows.filter((row) => kindOf(row) !== 'deleted').length;
  if (!isScrolled && (isFarBack || log.net !== null || writes >= AUTOMATIC_WRITES)) return;
  readAtRows = model.rows.length;
  untrack(() => void model.readOlder());
});
// The focused button may have been removed with the detail pane.
$effect(() => {
  void rows[selected]?.operation?.isRunning;
  if (isFocusLost()) list?.focus();
});
onMount(() => {
  if (model.query.only === 'own' && words.length === 0)
    selectedId ||= model.operations.announced?.id ?? rows[0]?.id ?? '';
});

export function focus(): void {
  list?.focus();
}

export function revealSelected(): void {
  if (selected >= 0) list?.reveal(selected);
}

function labelCells({ title, key }: RowLabel): number {
  return cellsOf(title + key) + (title === '' ? 0 : ICON_CELLS);
}

function select(index: number): void {
  // A run that is open only for the sake of the selection must not collapse under the cursor.
  if (rows[selected]?.isNested && !rows[index]?.run)
    expand(
      rows.findLastIndex(({ run }, i) => run && i < selected),
      true,
    );
  selectedId = rows[index]?.id ?? '';
}

function mark(index: number): void {
  const row = rows[index];
  if (row === undefined) return;
  const from = rows.findIndex(({ id }) => id === (ticked.id || selectedId));
  const marked = ticked.isRange && from >= 0 ? rowsBetween(from, index) : [];
  selection.set(folded, [...marked, row], selection.stateOf(row) !== 'all');
  ticked = { id: row.id, isRange: false };
  active = index;
}

/** A range that passes through an expanded run has only the changes that it covers. */
function rowsBetween(from: number, to: number): FoldedRow[] {
  const covered = rows.slice(Math.min(from, to), Math.max(from, to) + 1);
  return covered.filter(({ isExpanded }) => !isExpanded);
}

function onkey({ key }: KeyboardEvent, index: number): void {
  if (key === 'Escape' && !selection.isEmpty) selection.clear();
  else if (key === 'Escape') select(-1);
  else if (key === 'ArrowRight' || key === 'ArrowLeft') expand(index, key === 'ArrowRight');
}

function expand(index: number, isExpanded: boolean): void {
  const row = rows[index];
  if (row?.run) folded.setExpanded(row.id, isExpanded);
}

function onmenu(index: number, at: DOMRect): void {
  const row = rows[index];
  const key = row?.operation === null ? row.entry?.changes[0]?.key : undefined;
  if (key) menu = { offers: offerToHide(key), anchor: { focus, getBoundingClientRect: () => at } };
}

function onrange(from: number, to: number): void {
  if (from !== range.from || to !== range.to) range = { from, to };
  isScrolled = scroll.topPx > 0;
  isNearEnd = to + READ_AHEAD_ROWS >= rows.length;
}
</script>

{#if rows.length > 0}
  <div
    class="place flex-column fill-height"
    class:selecting={!selection.isEmpty}
    style:--time-width="{(hasDates ? 8.5 : 3.5) + (hasBounds ? 1.125 : 0)}rem"
    style:--key-width="{keyPx}px"
    style:--change-width={hasDeletions ? 'max(28%, min(32.5%, 17rem))' : '28%'}
    style:--revision-width="{revisionCells}ch"
    role="presentation"
    onpointermove={() => (pointedAtMs = app.nowMs)}
    onclickcapture={({ shiftKey }) => (ticked.isRange = shiftKey)}
    onkeydowncapture={() => (ticked.isRange = false)}
  >
    <VirtualList
      bind:this={list}
      bind:active
      count={rows.length}
      label={w('title')}
      {selected}
      {scroll}
      lined={false}
      keyOf={(index) => rows[index]?.id ?? index}
      isMarked={(index) => rows[index] !== undefined && selection.stateOf(rows[index]) === 'all'}
      onmark={mark}
      onmarkrange={(from, to, isNew) => selection.setRange(folded, rowsBetween(from, to), isNew)}
      onmarkall={() => void selection.setAll(folded)}
      onopen={select}
      onactive={(index) => selected >= 0 && select(index)}
      {onkey}
      {onrange}
      {onmenu}
      testid="history-entries"
    >
      {#snippet heads()}
        <div class="cells heads list-cells list-heads" role="row">
          <div class="select" role="columnheader"><span class="sr-only">{w('select')}</span></div>
          <div class="time"><ColumnHead label={w('time')} /></div>
          <div class="kind"><ColumnHead label={w('event')} /></div>
          <ColumnHead label={w('key')} />
          <ColumnHead label={w('change')} />
          <div class="revision"><ColumnHead label={w('revision')} numeric /></div>
        </div>
      {/snippet}
      {#snippet row(index)}
        {@const shown = rows[index]}
        {@const label = labels[index]}
        {#if shown !== undefined && label !== undefined}
          <div class="cells list-cells" data-testid="history-entry" data-state={shown.operation?.state}>
            <span role="gridcell" class="select">
              {#if isSelectable(shown, folded)}
                {@const state = selection.stateOf(shown)}
                <Checkbox checked={state === 'all'} indeterminate={state === 'some'} tabindex={-1} label={w('selectRow', { revision: revisionOf(shown) })} testid="history-tick" onchange={() => mark(index)} />
              {/if}
            </span>
            <EntryCells row={shown} {label} {words} operations={model.operations} client={model.client} clusterId={model.clusterId} ontoggle={() => expand(index, !shown.isExpanded)} />
          </div>
        {/if}
      {/snippet}
    </VirtualList>
  </div>
{/if}
<HideMenu offers={menu?.offers ?? null} anchor={menu?.anchor} {onhide} onclose={() => (menu = null)} />

<style>
  .cells {
    grid-template-columns: var(--time-width) 3.25rem minmax(0, var(--key-width)) minmax(var(--change-width), 1fr) var(--revision-width);
    white-space: nowrap;
  }
  .cells > .select {
    position: absolute;
    inset-block: 0;
    left: 0;
    display: flex;
    opacity: 0;
  }
  .select :global(label) {
    justify-content: center;
    width: var(--gutter);
  }
  .selecting .select,
  .cells:hover > .select,
  .place :global(:focus-visible .active .select) {
    opacity: 1;
  }
  .heads > div {
    display: grid;
  }
  /* A narrow list omits the revision and then the time, which the detail includes. */
  @container stream-list (max-width: 940px) {
    .cells {
      grid-template-columns: var(--time-width) 3.25rem minmax(0, var(--key-width)) minmax(var(--change-width), 1fr);
    }
    .place .cells > :global(.revision) {
      display: none;
    }
  }
  @container stream-list (max-width: 600px) {
    .cells {
      grid-template-columns: 3.25rem minmax(0, var(--key-width)) minmax(var(--change-width), 1fr);
    }
    .place .cells > :global(.time) {
      display: none;
    }
  }
</style>
