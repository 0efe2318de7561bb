<!-- A list that follows a stream, with the detail of one row below it. Its pane must be the container `stream-pane`. -->
<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import { closeWhenUnlisted } from '#lib/close-when-unlisted.svelte.ts';
import type { Hidden } from '#lib/hidden.ts';
import type { Anchor } from '../overlays/Popover.svelte';
import HideMenu from './HideMenu.svelte';
import ListWithDetail from './ListWithDetail.svelte';
import { scrollIntent } from './scroll-intent.ts';
import VirtualList from './VirtualList.svelte';

interface Props {
  count: number;
  label: string;
  /** Identifies a row, whose index changes once the oldest rows are dropped. */
  keyOf: (index: number) => number;
  /** The row that is open, or -1. */
  selected: number;
  isOpen: boolean;
  /** False while the list is frozen. */
  isLive: boolean;
  /** When this changes, the list shows its end again, with no active row. */
  filter: unknown;
  /** Where a frozen list starts. */
  scroll: { topPx: number };
  /** The list's share of the height while a row is open, until the user moves the divider. */
  listShare?: number;
  testid: string;
  onselect: (index: number) => void;
  /** Called with the range of the rendered rows. */
  onrange?: (from: number, to: number) => void;
  /** Called when the user scrolls away from the end, and when the list is at its end again. */
  onscrolled: (atEnd: boolean) => void;
  /** Called for Escape while the list is frozen, and when a filter hides the open row. */
  onescape: () => void;
  /** Returns what a row's menu offers to hide. */
  offerToHide: (index: number) => readonly Hidden[];
  onhide: (one: Hidden) => void;
  heads: Snippet;
  row: Snippet<[number]>;
  empty: Snippet;
  detail: Snippet;
}

const {
  count,
  label,
  keyOf,
  selected,
  isOpen,
  isLive,
  filter,
  scroll,
  listShare,
  testid,
  onselect,
  onrange,
  onscrolled,
  onescape,
  offerToHide,
  onhide,
  heads,
  row,
  empty,
  detail,
}: Props = $props();

let list: VirtualList | undefined = $state();
let active = $state(-1);
/** The scroll position at which a row was opened, until the list has shrunk. */
let openedAtPx: number | null = null;
let menu = $state.raw<{ offers: readonly Hidden[]; anchor: Anchor } | null>(null);
const intent = scrollIntent();

function open(index: number): void {
  if (!isOpen) openedAtPx = scroll.topPx;
  onselect(index);
}

function onmenu(index: number, at: DOMRect): void {
  const offers = offerToHide(index);
  if (offers.length > 0) menu = { offers, anchor: { focus, getBoundingClientRect: () => at } };
}

function revealOpened(): void {
  if (openedAtPx === scroll.topPx && selected >= 0) list?.reveal(selected);
  openedAtPx = null;
}

function revealEnd(): void {
  void tick().then(() => list?.reveal(untrack(() => count) - 1));
}

function onatend(atEnd: boolean): void {
  if (atEnd || intent.isFresh()) onscrolled(atEnd);
  else if (isLive) list?.reveal(count - 1);
}

function onkey(event: KeyboardEvent): void {
  if (event.key !== 'Escape' || isLive) return;
  event.preventDefault();
  onescape();
}

closeWhenUnlisted(
  () => ({ id: isOpen || null, isListed: selected >= 0 }),
  () => onescape(),
);

// Scrolls to the end when the list resumes, even if no rows were buffered.
$effect(() => {
  if (!isLive) return;
  // The scroll that follows must not count as the user scrolling back.
  intent.forget();
  revealEnd();
});
let shownFilter = untrack(() => filter);
$effect(() => {
  if (filter === shownFilter) return;
  shownFilter = filter;
  active = -1;
  revealEnd();
});

/** Returns false if there are no rows to take the focus. */
export function focus(): boolean {
  list?.focus();
  return Boolean(list);
}
</script>

<ListWithDetail {isOpen} {listShare} {detail} attach={intent.attach} onshrunk={revealOpened}>
  {#if count === 0}
    {@render empty()}
  {:else}
    <VirtualList
      bind:this={list}
      bind:active
      {count}
      {label}
      {keyOf}
      {selected}
      follow={isLive}
      recycle
      lined={false}
      {scroll}
      {testid}
      onactive={(index) => {
        if (isOpen) onselect(index);
      }}
      onopen={open}
      {onrange}
      {onatend}
      {onkey}
      {onmenu}
      {heads}
      {row}
    />
  {/if}
</ListWithDetail>
<HideMenu offers={menu?.offers ?? null} anchor={menu?.anchor} {onhide} onclose={() => (menu = null)} />
