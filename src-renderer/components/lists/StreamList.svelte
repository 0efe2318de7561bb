<!-- A list that follows a stream, with the detail of one row beside it. Its pane must be the container `stream-pane`. -->
<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import { scrollIntent } from './scroll-intent.ts';
import VirtualList from './VirtualList.svelte';

interface Props {
  count: number;
  label: string;
  /** The row that is open, or -1. */
  selected: number;
  isOpen: boolean;
  /** False while the list is frozen. */
  isLive: boolean;
  /** When this changes, the list shows its end again, with no active row. */
  filter: unknown;
  /** Where a frozen list starts. */
  scroll: { topPx: number };
  testid: string;
  onselect: (index: number) => void;
  /** Called when the user scrolls away from the end, and when the list is at its end again. */
  onscrolled: (atEnd: boolean) => void;
  /** Called for Escape while the list is frozen. */
  onescape: () => void;
  heads: Snippet;
  row: Snippet<[number]>;
  empty: Snippet;
  detail: Snippet;
}

const {
  count,
  label,
  selected,
  isOpen,
  isLive,
  filter,
  scroll,
  testid,
  onselect,
  onscrolled,
  onescape,
  heads,
  row,
  empty,
  detail,
}: Props = $props();

let list: VirtualList | undefined = $state();
let active = $state(-1);
const intent = scrollIntent();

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

<div class="split" class:open={isOpen}>
  <div class="rows" {@attach intent.attach}>
    {#if count === 0}
      {@render empty()}
    {:else}
      <VirtualList
        bind:this={list}
        bind:active
        {count}
        {label}
        {selected}
        follow={isLive}
        recycle
        {scroll}
        {testid}
        onactive={(index) => {
          if (isOpen) onselect(index);
        }}
        onopen={onselect}
        {onatend}
        {onkey}
        {heads}
        {row}
      />
    {/if}
  </div>
  {@render detail()}
</div>

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .split.open {
    grid-template-columns: minmax(0, 1fr) minmax(360px, 46%);
  }
  .rows {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    container: stream-list / inline-size;
  }
  @container stream-pane (max-width: 760px) {
    .split.open {
      grid-template-columns: minmax(0, 1fr);
      grid-template-rows: minmax(0, 2fr) minmax(0, 3fr);
    }
    .split.open > :global(.drawer) {
      border-left: 0;
      border-top: 1px solid var(--line-2);
    }
  }
  @container stream-pane (max-height: 420px) {
    .split.open > :global(.drawer) {
      display: block;
      overflow: auto;
    }
  }
</style>
