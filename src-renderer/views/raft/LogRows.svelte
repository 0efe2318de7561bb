<script lang="ts">
import Icon from '#components/Icon.svelte';
import type { RaftView } from '#contract/raft/raft.ts';
import { useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import LogEntryMark from './LogEntryMark.svelte';
import { type CellPosition, gridOf, type LogCell, moved } from './log-grid.ts';
import { logMessages } from './log-messages.ts';

interface Props {
  view: RaftView;
  selected: CellPosition | null;
  onselect: (position: CellPosition) => void;
}

const { view, selected, onselect }: Props = $props();
const w = useMessages(logMessages);
const id = $props.id();

const MIN_COLUMN_PX = 48;
const DIGIT_PX = 8;
/** The service reports 64 entries of each node, which must cover the columns of a node that is a little behind. */
const MAX_COLUMNS = 32;
const MIN_COLUMNS = 4;

/** The width of all columns of entries. */
let widthPx = $state(0);
const columns = $derived.by(() => {
  const newest = Math.max(0, ...(view.logs?.nodes ?? []).map(({ lastIndex }) => lastIndex));
  const columnPx = Math.max(MIN_COLUMN_PX, DIGIT_PX * String(newest).length);
  return Math.max(MIN_COLUMNS, Math.min(MAX_COLUMNS, Math.floor(widthPx / columnPx)));
});
const grid = $derived(gridOf(view, columns));

const isSelected = (node: string, index: number) =>
  selected?.node === node && selected.index === index;
const isSelectionShown = $derived(
  grid.rows.some(({ node, cells }) => cells.some(({ index }) => isSelected(node, index))),
);
const labelOf = ({ index, term, state }: LogCell) =>
  w(`cell_${state}`, { index: String(index), term: String(term) });

function navigate(event: KeyboardEvent): void {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  const next = moved(grid, selected, event.key);
  if (next === null) return;
  event.preventDefault();
  onselect(next);
}
</script>

<!-- The grid keeps the focus, because its cells come and go. -->
<div
  class="grid"
  class:dense={grid.rows.length > 5}
  style:--columns={columns}
  role="grid"
  tabindex="0"
  aria-label={w('title')}
  aria-activedescendant={isSelectionShown ? id : undefined}
  data-testid="log-grid"
  onkeydown={navigate}
>
  <div class="ruler" bind:clientWidth={widthPx}></div>
  <div class="line subgrid-row items-center" role="row">
    <span role="columnheader"><span class="sr-only">{w('colNode')}</span></span>
    {#each grid.indexes as index}<span class="index" role="columnheader">{index}</span>{/each}
  </div>
  {#each grid.rows as { node, log, cells, gap, hasMore } (node)}
    {@const staleSinceMs = log?.staleSinceMs ?? null}
    <div class="line subgrid-row items-center" class:stale={staleSinceMs !== null} role="row" data-testid="log-{node}">
      <span class="name med ell" role="rowheader" title={node}>{node}</span>
      {#each cells as cell}
        {@const { index, term, state } = cell}
        <!-- svelte-ignore a11y_click_events_have_key_events, a11y_interactive_supports_focus (the grid handles the keys) -->
        <span
          class="cell"
          id={isSelected(node, index) ? id : undefined}
          role="gridcell"
          aria-label={labelOf(cell)}
          aria-selected={isSelected(node, index)}
          data-index={index}
          data-state={state}
          onclick={() => onselect({ node, index })}
        ><LogEntryMark {state} {term} /></span>
      {/each}
      {#if log === null}
        <span class="remark faint" role="gridcell">{w('unreported')}</span>
      {:else if gap !== null}
        <span class="remark gap faint" role="gridcell">
          <Icon name="left" size={12} />{w('gap', { index: String(log.lastIndex), n: gap })}
        </span>
      {:else if hasMore}
        {@const label = w('hasMore', { index: String(log.lastIndex) })}
        <span class="faint flex" role="gridcell" aria-label={label} title={label}><Icon name="right" size={12} /></span>
      {/if}
      {#if staleSinceMs !== null}
        <span class="remark t-warn xs" role="gridcell">{w('stale', { time: formatClock(staleSinceMs) })}</span>
      {/if}
    </div>
  {/each}
</div>

<style>
  .grid {
    --cell-height: 30px;
    position: relative;
    display: grid;
    grid-template-columns: minmax(48px, max-content) repeat(var(--columns), minmax(0, 1fr)) 0;
    gap: var(--s-1);
    border-radius: var(--r-1);
    font-size: var(--text-sm);
    outline-offset: var(--s-1);
  }
  .dense {
    --cell-height: 22px;
  }
  .ruler {
    position: absolute;
    grid-column: 2 / -2;
    inset-inline: 0;
  }
  .index {
    color: var(--fg-3);
    font-size: var(--text-xs);
    line-height: 14px;
    font-variant-numeric: tabular-nums;
    text-align: center;
  }
  .name {
    max-width: 140px;
    padding-right: var(--s-2);
    line-height: var(--cell-height);
  }
  .cell {
    height: var(--cell-height);
    border-radius: var(--r-1);
    cursor: default;
  }
  .cell:hover {
    outline: 1px solid var(--line-3);
  }
  .cell[aria-selected='true'] {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }
  .stale .cell {
    --follower-soft: transparent;
    --leader-soft: transparent;
    --line-3: var(--line-2);
    color: var(--fg-3);
  }
  .remark {
    display: flex;
    grid-column: 2 / -1;
    align-items: center;
    gap: var(--s-1);
  }
  .cell + .gap {
    grid-column-start: 3;
  }
</style>
