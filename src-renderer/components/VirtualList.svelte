<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import { useApp } from '../lib/context.ts';
import {
  MAX_HEIGHT_PX,
  OVERSCAN_ROWS,
  STREAM_OVERSCAN_ROWS,
  VirtualWindow,
} from '../lib/virtual-window.ts';

export interface RowState {
  /** It has the list's cursor. */
  active: boolean;
  selected: boolean;
}

interface Props {
  count: number;
  /** Accessible name of the list. */
  label: string;
  /** Draws a row; give each cell role="gridcell" (kind grid) or none (kind listbox). */
  row: Snippet<[number, RowState]>;
  /** The heads of the columns, a row of the grid: they stay in place as the rows move. */
  heads?: Snippet | undefined;
  /** Absent: the density's row height. */
  rowPx?: number | undefined;
  kind?: 'grid' | 'treegrid' | 'listbox' | undefined;
  /** Of a treegrid: how deep a row is, from 1, and whether it is open; undefined: it has no rows. */
  levelOf?: ((index: number) => number) | undefined;
  isExpanded?: ((index: number) => boolean | undefined) | undefined;
  /** Row with the cursor; -1 is none. */
  active?: number | undefined;
  /** Row that is open in the detail; -1 is none. */
  selected?: number | undefined;
  isMarked?: ((index: number) => boolean) | undefined;
  /** Stable keys keep a row's element when rows arrive above it. */
  keyOf?: ((index: number) => string | number) | undefined;
  /**
   * Rows change in place as the list moves on, instead of being taken down and put up: for streams,
   * where all of them change at once.
   */
  recycle?: boolean | undefined;
  /** The cursor moved, by key or click. */
  onactive?: ((index: number) => void) | undefined;
  /** Enter, or a click. */
  onopen?: ((index: number) => void) | undefined;
  /** Space: marks a row. */
  onmark?: ((index: number) => void) | undefined;
  /** Shift with a click or a move: marks everything between two rows, instead of the last range. */
  onmarkrange?: ((from: number, to: number, isNew: boolean) => void) | undefined;
  /** A right click, or the menu key. */
  onmenu?: ((index: number, at: DOMRect) => void) | undefined;
  /** Other keys while the list has the focus. */
  onkey?: ((event: KeyboardEvent, index: number) => void) | undefined;
  /** Rows that are drawn: for loading what is missing. */
  onrange?: ((from: number, to: number) => void) | undefined;
  /** Keep showing the end as rows arrive. */
  follow?: boolean | undefined;
  /** The user scrolled or moved the cursor away from the end, or back to it. Only streams have it. */
  onatend?: ((atEnd: boolean) => void) | undefined;
  testid?: string | undefined;
}

let {
  count,
  label,
  row,
  heads,
  rowPx,
  kind = 'grid',
  levelOf,
  isExpanded,
  active = $bindable(-1),
  selected = -1,
  isMarked,
  keyOf,
  recycle = false,
  onactive,
  onopen,
  onmark,
  onmarkrange,
  onmenu,
  onkey,
  onrange,
  follow = false,
  onatend,
  testid,
}: Props = $props();

/** Rows grow with the text that the browser was told to use; it tells nobody of a change. */
const TEXT_SCALE = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 16;

const app = useApp();
const id = $props.id();
// Whether rows are recycled does not change while the list lives.
const model = untrack(
  () => new VirtualWindow(MAX_HEIGHT_PX, recycle ? STREAM_OVERSCAN_ROWS : OVERSCAN_ROWS),
);
/** The row where a range of marks began, while it is drawn out. */
let rangeFrom: number | null = null;
/** Where the scroll bar was put or seen last: asking the element would force a layout. */
let scrolledTo = 0;
const isGrid = $derived(kind !== 'listbox');
const height = $derived((rowPx ?? app.rowPx) * TEXT_SCALE);

// Null again once it is gone, when the scrolling of its last moments may still be told.
let scroller: HTMLDivElement | null | undefined = $state();
let clientPx = $state(0);
let headsPx = $state(0);
const viewportPx = $derived(Math.max(0, clientPx - headsPx));
const headRows = $derived(heads === undefined ? 0 : 1);
/** Goes up whenever the model changed: it is a plain object, and drawing depends on it. */
let version = $state(0);

const layout = $derived.by(() => {
  void version;
  model.resize(count, height, viewportPx);
  const { from, to } = model.range;
  const rows: { index: number; top: number }[] = [];
  for (let index = from; index < to; index++) rows.push({ index, top: model.rowTop(index) });
  return { rows, from, to, heightPx: model.heightPx };
});
const activeShown = $derived(active >= layout.from && active < layout.to);

function rowKey(index: number): string | number {
  // As many keys as there are rows, whichever they are: each element gets another row to show.
  if (recycle) return index % layout.rows.length;
  return keyOf ? keyOf(index) : index;
}

// The scroll bar is outside of Svelte's sight: it has to be set after the rows or the size changed.
$effect(() => {
  void layout;
  if (!scroller || viewportPx === 0) return;
  if (untrack(() => follow) && count > 0) toIndex(count - 1);
  else scrollTo(model.scrollTop);
});

// Loading of missing rows is a side effect of what is drawn.
$effect(() => {
  const { from, to } = layout;
  untrack(() => onrange?.(from, to));
});

function scrollTo(top: number): void {
  if (!scroller || Math.abs(scrolledTo - top) < 1) return;
  scroller.scrollTop = top;
  scrolledTo = top;
}

function onscroll(): void {
  if (!scroller) return;
  scrolledTo = scroller.scrollTop;
  if (Math.abs(scrolledTo - model.scrollTop) < 1) return;
  model.onScroll(scroller.scrollTop);
  version++;
  onatend?.(model.isAtEnd);
}

function toIndex(index: number): void {
  if (!scroller) return;
  const before = model.virtualTop;
  const top = model.reveal(index);
  scrollTo(top);
  if (model.virtualTop !== before) version++;
}

/** Scrolls no further than is needed. */
export function reveal(index: number): void {
  model.resize(count, height, viewportPx);
  toIndex(index);
}

export function focus(): void {
  scroller?.focus();
}

function move(to: number, isRange = false): void {
  if (count === 0) return;
  const next = Math.max(0, Math.min(count - 1, to));
  if (isRange && onmarkrange !== undefined) markTo(next);
  else {
    rangeFrom = null;
    active = next;
    onactive?.(next);
  }
  onatend?.(next === count - 1);
  void tick().then(() => reveal(next));
}

function markTo(index: number): void {
  const isNew = rangeFrom === null;
  rangeFrom ??= Math.max(0, active);
  active = index;
  onmarkrange?.(rangeFrom, index, isNew);
}

function openMenu(event: MouseEvent | KeyboardEvent, index: number): void {
  if (onmenu === undefined || index < 0) return;
  event.preventDefault();
  // The menu key makes a contextmenu event as well, whose place is not that of the row.
  const row = document.getElementById(`${id}-${index}`)?.getBoundingClientRect();
  const isPointed = event instanceof MouseEvent && (event.button === 2 || event.ctrlKey);
  const x = isPointed ? event.clientX : (row?.left ?? 0) + 40;
  const y = isPointed ? event.clientY : (row?.bottom ?? 0);
  if (index !== active) {
    active = index;
    onactive?.(index);
  }
  onmenu(index, new DOMRect(x, y, 0, 0));
}

function onkeydown(event: KeyboardEvent): void {
  // Controls inside of a row keep their keys.
  if (event.target !== scroller || event.altKey) return;
  if ((event.ctrlKey || event.metaKey) && event.key === 'a' && onmarkrange !== undefined) {
    event.preventDefault();
    onmarkrange(0, count - 1, true);
  }
  if (event.ctrlKey || event.metaKey) return;
  const page = model.pageRows;
  // A stream has left its cursor behind, or never had one: the keys begin at the newest row in sight.
  const isAdrift = onatend !== undefined && !activeShown;
  const at = isAdrift
    ? Math.min(count, Math.round((model.virtualTop + viewportPx) / height))
    : active;
  const moves: Record<string, number> = {
    ArrowDown: at + 1,
    ArrowUp: at - 1,
    PageDown: Math.max(0, at) + page,
    PageUp: at - page,
    Home: 0,
    End: count - 1,
  };
  const to = moves[event.key];
  if (to !== undefined) {
    event.preventDefault();
    move(to, event.shiftKey);
  } else if (event.key === 'Enter' && active >= 0) {
    event.preventDefault();
    onopen?.(active);
  } else if (event.key === ' ' && active >= 0 && onmark !== undefined) {
    event.preventDefault();
    onmark(active);
  } else {
    onkey?.(event, active);
  }
}

function onrowclick(event: MouseEvent, index: number): void {
  // A button or checkbox in the row acts for itself.
  const target = event.target instanceof Element ? event.target : null;
  if (target?.closest('button, input, a, label') !== null) return;
  // The list takes the keys for its rows, so the row that was clicked must not keep the focus.
  scroller?.focus({ preventScroll: true });
  const isRange = event.shiftKey && onmarkrange !== undefined;
  if (isRange) markTo(index);
  else rangeFrom = null;
  if (isRange) return;
  if ((event.ctrlKey || event.metaKey) && onmark !== undefined) {
    onmark(index);
    return;
  }
  active = index;
  onactive?.(index);
  onopen?.(index);
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex (a grid or listbox takes the focus for its rows) -->
<div
  bind:this={scroller}
  bind:clientHeight={clientPx}
  class="list"
  class:pointed={activeShown}
  role={kind}
  tabindex="0"
  aria-label={label}
  aria-rowcount={isGrid ? count + headRows : undefined}
  aria-multiselectable={isMarked === undefined ? undefined : 'true'}
  aria-activedescendant={activeShown ? `${id}-${active}` : undefined}
  data-testid={testid}
  {onscroll}
  {onkeydown}
  oncontextmenu={(event) => {
    if (event.target === scroller) openMenu(event, active);
  }}
>
  {#if heads}
    <div class="heads-place" role="rowgroup" bind:offsetHeight={headsPx}>{@render heads()}</div>
  {/if}
  <div class="sizer" style:height="{layout.heightPx}px" role="presentation">
    {#each layout.rows as { index, top } (rowKey(index))}
      <!-- svelte-ignore a11y_click_events_have_key_events (the list takes the keys for its rows) -->
      <div
        id="{id}-{index}"
        class="row"
        class:active={index === active}
        class:selected={index === selected}
        class:marked={isMarked?.(index) ?? false}
        style:height="{height}px"
        style:transform="translateY({top}px)"
        role={isGrid ? 'row' : 'option'}
        tabindex="-1"
        aria-level={levelOf?.(index)}
        aria-expanded={isExpanded?.(index)}
        aria-rowindex={isGrid ? index + 1 + headRows : undefined}
        aria-posinset={kind === 'listbox' ? index + 1 : undefined}
        aria-setsize={kind === 'listbox' ? count : undefined}
        aria-selected={isMarked === undefined ? index === selected : isMarked(index)}
        aria-current={index === selected ? 'true' : undefined}
        onclick={(event) => onrowclick(event, index)}
        oncontextmenu={(event) => openMenu(event, index)}
      >
        {@render row(index, { active: index === active, selected: index === selected })}
      </div>
    {/each}
  </div>
</div>

<style>
  .list {
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: auto;
    overflow-anchor: none;
    contain: strict;
    font-size: var(--text-sm);
    line-height: var(--lh-sm);
  }
  .list:focus-visible {
    outline-offset: -2px;
  }
  /* The row with the cursor shows it then. */
  .list.pointed:focus-visible {
    outline-color: transparent;
  }
  .heads-place {
    position: sticky;
    top: 0;
    z-index: 1;
    background: var(--bg-0);
  }
  .sizer {
    position: relative;
    min-width: 100%;
  }
  .row {
    position: absolute;
    top: 0;
    left: 0;
    right: 0;
    overflow: hidden;
    /* What changes in one row is nobody else's business. */
    contain: strict;
    outline: none;
    border-bottom: 1px solid var(--line-1);
  }
  .row:hover {
    background: var(--row-hover);
  }
  .row.marked {
    background: var(--bg-2);
  }
  .row.selected {
    background: var(--accent-soft);
  }
  .list:focus-visible .row.active {
    outline: var(--focus-width) solid var(--accent);
    outline-offset: -2px;
  }
</style>
