<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import { useApp } from '#lib/context.ts';
import { isDeleteKey, isPressed } from '#lib/keyboard.ts';
import { type RowIdentity, RowSlots } from '#lib/row-slots.ts';
import { type FolderGroup, groupAt } from '#lib/text/key-folders.ts';
import {
  type BarEffect,
  MAX_HEIGHT_PX,
  OVERSCAN_ROWS,
  STREAM_OVERSCAN_ROWS,
  VirtualWindow,
} from '#lib/virtual-window.ts';

export interface RowState {
  /** True for the row that has the cursor. */
  active: boolean;
  selected: boolean;
}

interface Props {
  count: number;
  /** Accessible name of the list. */
  label: string;
  /** Draws a row; give each cell role="gridcell" (kind grid) or none (kind listbox). */
  row: Snippet<[number, RowState]>;
  /** The column headers: a row of the grid that does not scroll. */
  heads?: Snippet | undefined;
  /** Gives these rows a heading, which sticks to the top while they scroll. Screen readers skip it, so a row must name its folder. */
  groups?: readonly FolderGroup[] | undefined;
  heading?: Snippet<[FolderGroup]> | undefined;
  /** Draws a hairline below each row. */
  lined?: boolean | undefined;
  /** Defaults to the row height of the density setting. */
  rowPx?: number | undefined;
  kind?: 'grid' | 'treegrid' | 'listbox' | undefined;
  /** For a treegrid: a row's depth, starting at 1, and whether it is expanded (undefined for a leaf). */
  levelOf?: ((index: number) => number) | undefined;
  isExpanded?: ((index: number) => boolean | undefined) | undefined;
  /** The row with the cursor, or -1. */
  active?: number | undefined;
  /** The row that is open in the detail pane, or -1. */
  selected?: number | undefined;
  isMarked?: ((index: number) => boolean) | undefined;
  /** Stable keys keep a row's element when rows arrive above it. */
  keyOf?: ((index: number) => RowIdentity) | undefined;
  /** Reuses row elements instead of recreating them. Use it where all rows can change in one frame, if rows have no state. */
  recycle?: boolean | undefined;
  /** Called when a key or click moves the cursor. */
  onactive?: ((index: number) => void) | undefined;
  /** Called when the pointer enters or presses a row, and with -1 when it leaves. */
  onpoint?: ((index: number, isPressed: boolean) => void) | undefined;
  /** Called for Enter or a click. */
  onopen?: ((index: number) => void) | undefined;
  /** Called after `onopen` for Enter or a double click. */
  onconfirm?: ((index: number) => void) | undefined;
  /** Called for Space, which marks a row. */
  onmark?: ((index: number) => void) | undefined;
  /** Called for Shift with a click or a move. The range replaces the previous range unless `isNew` is set. */
  onmarkrange?: ((from: number, to: number, isNew: boolean) => void) | undefined;
  /** Called for Ctrl+A. It must select the entire result, including the rows that are not loaded. */
  onmarkall?: (() => void) | undefined;
  /** Called for a right click or the menu key. */
  onmenu?: ((index: number, at: DOMRect) => void) | undefined;
  /** Called for other keys while the list has the focus. */
  onkey?: ((event: KeyboardEvent, index: number) => void) | undefined;
  /** Called with the rendered range, so that the owner can load missing rows. */
  onrange?: ((from: number, to: number) => void) | undefined;
  /** Keeps the last row in view as rows arrive. */
  follow?: boolean | undefined;
  /** Called when the user moves away from the end of the list, or back to it. Only streams use it. */
  onatend?: ((atEnd: boolean) => void) | undefined;
  /** The list starts at this position and records its position there, so that its owner can keep it. */
  scroll?: { topPx: number } | undefined;
  testid?: string | undefined;
}

let {
  count,
  label,
  row,
  heads,
  groups = [],
  heading,
  lined = true,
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
  onpoint,
  onopen,
  onconfirm,
  onmark,
  onmarkrange,
  onmarkall,
  onmenu,
  onkey,
  onrange,
  follow = false,
  onatend,
  scroll,
  testid,
}: Props = $props();

/** Rows scale with the browser's font size. It is read once, because no event reports a change. */
const TEXT_SCALE = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 16;
/** The value of `--h-toast`. */
const TOAST_PX = 34 * TEXT_SCALE;

const app = useApp();
const id = $props.id();
// `recycle` does not change during the life of the list.
const model = untrack(
  () => new VirtualWindow(MAX_HEIGHT_PX, recycle ? STREAM_OVERSCAN_ROWS : OVERSCAN_ROWS),
);
const slots = new RowSlots();
/** The anchor row of the range that is being marked. */
let rangeFrom: number | null = null;
/** The last known scroll position. Reading it from the element would force a layout. */
let scrolledTo = 0;
const isGrid = $derived(kind !== 'listbox');
const height = $derived((rowPx ?? app.rowPx) * TEXT_SCALE);

// Becomes null on unmount, after which a last scroll event may still fire.
let scroller: HTMLDivElement | null | undefined = $state();
let clientPx = $state(0);
let headsPx = $state(0);
const viewportPx = $derived(Math.max(0, clientPx - headsPx));
const headRows = $derived(heads === undefined ? 0 : 1);
/** Incremented when the model changes, because the model is not reactive. */
let version = $state(0);

const position = untrack(() => scroll);
/** The position to restore. Rows may load late, so it applies until it is reached or the list is moved. */
let restoredPx = untrack(() => position?.topPx) || null;

const headed = $derived(groups.map(({ from }) => from));

/** The list's last height, and whether the message bar was open then. */
let sized = { viewportPx: 0, hasToast: false };

/** A live list ends above the place of the message bar, so that a message neither moves nor hides its newest row. */
function readBarEffect(): BarEffect {
  const before = sized;
  if (viewportPx !== before.viewportPx)
    sized = { viewportPx, hasToast: untrack(() => app.toasts.current !== null) };
  const isBarSized = Math.abs(before.viewportPx - viewportPx) < 2 * TOAST_PX;
  return {
    hasToggled: sized.hasToast !== before.hasToast && isBarSized,
    reservedPx: untrack(() => follow) && !sized.hasToast ? TOAST_PX : 0,
  };
}

/** Passes the rows and headings to the model. New headings must not push the cursor out of view. */
function updateModel(): void {
  const cursor = untrack(() => active);
  const opened = untrack(() => selected);
  model.resize(count, height, viewportPx, opened, readBarEffect());
  const wasVisible = cursor >= 0 && model.isVisible(cursor);
  model.setHeadings(headed);
  if (wasVisible && !model.isVisible(cursor)) model.reveal(cursor);
}

/** Returns the heading that sticks to the top, and how far the end of its group has pushed it out. */
function stuckHeading(): { group: FolderGroup; top: number } | null {
  const group = groupAt(groups, model.firstRow);
  if (group === undefined || model.rowTop(group.from) - height >= model.scrollTop) return null;
  return { group, top: Math.min(0, model.rowTop(group.to - 1) - model.scrollTop) };
}

const layout = $derived.by(() => {
  void version;
  updateModel();
  if (restoredPx !== null) model.scrollTo(restoredPx);
  // Otherwise the rows of the former position would be rendered first.
  if (untrack(() => follow) && count > 0 && viewportPx > 0) model.reveal(count - 1);
  const { from, to } = model.range;
  const rows: { index: number; top: number }[] = [];
  for (let index = from; index < to; index++) rows.push({ index, top: model.rowTop(index) });
  const headings = groups
    .filter((group) => group.from >= from && group.from < to)
    .map((group) => ({ group, top: model.rowTop(group.from) - height }));
  return { rows, headings, stuck: stuckHeading(), from, to, heightPx: model.heightPx };
});
const activeShown = $derived(active >= layout.from && active < layout.to);
const keyedRows = $derived.by(() => {
  const identities = layout.rows.map(({ index }) => (keyOf ? keyOf(index) : index));
  const keys = recycle ? slots.assign(identities) : identities;
  return layout.rows.map((place, at) => ({ ...place, key: keys[at] }));
});

// The browser scrolls back if the viewport grows beyond the end.
$effect(() => {
  if (scroller && viewportPx > 0) scrolledTo = scroller.scrollTop;
});

// Svelte does not track the scroll position, so it must be set after the rows or the size change.
$effect(() => {
  void layout;
  if (!scroller || viewportPx === 0) return;
  if (untrack(() => follow) && count > 0) toIndex(count - 1);
  else scrollTo(model.scrollTop);
});

// Reports the rendered range, so that the owner can load missing rows.
$effect(() => {
  const { from, to } = layout;
  if (viewportPx > 0 && model.position === restoredPx) restoredPx = null;
  if (position !== undefined) position.topPx = restoredPx ?? model.position;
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
  const isResizing = scroller.clientHeight !== clientPx;
  if (isResizing || Math.abs(scrolledTo - model.scrollTop) < 1) return;
  restoredPx = null;
  model.onScroll(scroller.scrollTop);
  version++;
  onatend?.(model.isAtEnd);
}

function toIndex(index: number): void {
  if (!scroller) return;
  restoredPx = null;
  const before = model.virtualTop;
  const top = model.reveal(index);
  scrollTo(top);
  if (model.virtualTop !== before) version++;
}

/** Scrolls a row into view by the shortest distance. */
export function reveal(index: number): void {
  updateModel();
  toIndex(index);
}

/** Scrolls by a number of rows, to make up for rows that were added or removed above the viewport. */
export function shift(rows: number): void {
  model.shiftRows(rows, count, headed);
  version++;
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
  // The owner removes the cursor when it replaces the rows.
  if (active < 0) rangeFrom = null;
  const isNew = rangeFrom === null;
  rangeFrom ??= Math.max(0, active);
  active = index;
  onmarkrange?.(rangeFrom, index, isNew);
}

function openMenu(event: MouseEvent | KeyboardEvent, index: number): void {
  if (onmenu === undefined || index < 0) return;
  event.preventDefault();
  // The menu key also fires a contextmenu event, but its position is not the row's.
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
  const { target } = event;
  // A checkbox has no use for Ctrl+A, and keeps the focus after a click.
  const isOnCheckbox = target instanceof HTMLInputElement && target.type === 'checkbox';
  const marksAll = (target === scroller || isOnCheckbox) && isPressed(event, 'mod+a');
  if (marksAll && (onmarkall || onmarkrange)) {
    event.preventDefault();
    if (onmarkall) onmarkall();
    else onmarkrange?.(0, count - 1, true);
  }
  // Controls inside a row handle their own keys.
  if (target !== scroller || event.altKey) return;
  if ((event.ctrlKey || event.metaKey) && !isDeleteKey(event)) return;
  const page = model.pageRows;
  // If a stream's cursor is missing or out of view, movement starts from the last visible row.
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
    onconfirm?.(active);
  } else if (event.key === ' ' && active >= 0 && onmark !== undefined) {
    event.preventDefault();
    onmark(active);
  } else {
    onkey?.(event, active);
  }
}

function onrowclick(event: MouseEvent, index: number): void {
  // A button or checkbox in the row handles its own click.
  const target = event.target instanceof Element ? event.target : null;
  if (target?.closest('button, input, a, label') !== null) return;
  // The list handles the keyboard, so the clicked row must not keep the focus.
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
  if (event.detail === 2) onconfirm?.(index);
}
</script>

{#snippet headingAt({ group, top }: { group: FolderGroup; top: number })}
  <div class="heading" style:height="{height}px" style:transform="translateY({top}px)" aria-hidden="true">
    {@render heading?.(group)}
  </div>
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_tabindex (a grid or listbox takes the focus for its rows) -->
<div
  bind:this={scroller}
  bind:clientHeight={clientPx}
  class="list focus-inside fill-scroll sm"
  class:pointed={activeShown}
  class:lined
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
  {#if layout.stuck !== null}
    <div class="stuck" style:top="{headsPx}px" data-testid="stuck-heading">{@render headingAt(layout.stuck)}</div>
  {/if}
  <div class="sizer" style:height="{layout.heightPx}px" role="presentation">
    {#each layout.headings as place, slot (slot)}{@render headingAt(place)}{/each}
    {#each keyedRows as { index, top, key } (key)}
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
        onpointerover={() => onpoint?.(index, false)}
        onpointerout={() => onpoint?.(-1, false)}
        onpointerdown={() => onpoint?.(index, true)}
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
    overflow-anchor: none;
    contain: strict;
  }
  /* The row with the cursor shows the focus instead of the list. */
  .list.pointed:focus-visible {
    outline-color: transparent;
  }
  .heads-place {
    position: sticky;
    top: 0;
    z-index: 2;
    background: var(--bg-0);
  }
  .stuck {
    position: sticky;
    z-index: 1;
    height: 0;
  }
  .sizer {
    position: relative;
    min-width: 100%;
  }
  .row,
  .heading {
    position: absolute;
    top: 0;
    left: 0;
    right: 0;
    overflow: hidden;
    /* Containment stops a change in one row from laying out the others. */
    contain: strict;
    outline: none;
  }
  .lined .row {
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
