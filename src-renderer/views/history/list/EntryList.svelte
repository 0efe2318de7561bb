<!-- The list of entries. It holds back new ones while the user has selected, scrolled or is pointing. -->
<script lang="ts">
import { onMount, untrack } from 'svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import type { RevisionSpan } from '#contract/history/history.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import { historyMessages } from '../messages.ts';
import EntryCells from './EntryCells.svelte';

interface Props {
  model: HistoryModel;
  scroll: { topPx: number };
  selectedId: string;
  /** Reports the listed revisions while the list is held, and otherwise null. */
  onhold: (span: RevisionSpan | null) => void;
}

let { model, scroll, selectedId = $bindable(), onhold }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const POINTER_HOLD_MS = 2_000;
/** The next page is read when the user scrolls this close to the end. */
const READ_AHEAD_ROWS = 20;

const { rows, log } = $derived(model);
const selected = $derived(rows.findIndex(({ id }) => id === selectedId));
/** A list that starts in the past stays there until the user asks for newer entries. */
const isPast = untrack(() => Boolean(log?.shown && log.shown.upTo < log.shown.newest));
let list: VirtualList | undefined = $state();
let active = $derived(selected);
let isScrolled = $state(untrack(() => scroll.topPx > 0));
let isNearEnd = $state(false);
let pointedAtMs = $state(0);
/** The number of rows at the last automatic read. A page that adds none is not followed by another. */
let readAtRows = 0;
const isHeld = $derived(selected >= 0 || isScrolled || isPast);
/** Times of other days need a wider column. */
const hasDates = $derived.by(() => {
  const atMs = rows.reduce((min, { entry }) => Math.min(min, entry?.atMs ?? min), app.nowMs);
  return new Date(atMs).toDateString() !== new Date(app.nowMs).toDateString();
});

$effect(() => {
  if (!log?.shown) return;
  const isPointing = app.nowMs - pointedAtMs < POINTER_HOLD_MS;
  if (!model.hasNewer || !(isHeld || isPointing)) log.release();
  onhold(isHeld ? { after: log.shown.after, upTo: log.shown.upTo } : null);
});
$effect(() => {
  if (!isNearEnd || log?.reading !== null || rows.length === readAtRows) return;
  readAtRows = rows.length;
  untrack(() => void model.readOlder());
});
// The focused button may have been removed with the detail pane.
$effect(() => {
  void rows[selected]?.operation?.isRunning;
  if (isFocusLost()) list?.focus();
});
onMount(() => {
  if (model.query.only === 'own')
    selectedId ||= model.operations.announced?.id ?? rows[0]?.id ?? '';
});

function select(index: number): void {
  selectedId = rows[index]?.id ?? '';
}

function onrange(_from: number, to: number): void {
  isScrolled = scroll.topPx > 0;
  isNearEnd = to + READ_AHEAD_ROWS >= rows.length;
}
</script>

{#if rows.length > 0}
  <div class="place" class:dated={hasDates} role="presentation" onpointermove={() => (pointedAtMs = app.nowMs)}>
    <VirtualList
      bind:this={list}
      bind:active
      count={rows.length}
      label={w('title')}
      {selected}
      {scroll}
      keyOf={(index) => rows[index]?.id ?? index}
      onopen={select}
      onactive={(index) => selected >= 0 && select(index)}
      onkey={(event) => event.key === 'Escape' && select(-1)}
      {onrange}
      testid="history-entries"
    >
      {#snippet heads()}
        <div class="cells heads xs faint" role="row">
          <span role="columnheader">{w('keys')}</span>
          <span role="columnheader">{w('change')}</span>
          <span role="columnheader">{w('time')}</span>
          <span role="columnheader">{w('revision')}</span>
        </div>
      {/snippet}
      {#snippet row(index)}
        {@const shown = rows[index]}
        {#if shown !== undefined}
          <div class="cells" data-testid="history-entry" data-state={shown.operation && model.operations.stateOf(shown.operation)}>
            <EntryCells row={shown} above={rows[index - 1]} below={rows[index + 1]} operations={model.operations} />
          </div>
        {/if}
      {/snippet}
    </VirtualList>
  </div>
{/if}

<style>
  .place {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    container-type: inline-size;
  }
  .cells {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) 64px 76px;
    align-items: center;
    gap: var(--s-3);
    height: 100%;
    padding: 0 var(--gutter);
    white-space: nowrap;
  }
  .dated .cells {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) 148px 76px;
  }
  .heads {
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .cells > :global(*) {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-width: 0;
  }
  .cells > :global(:nth-child(n + 3)) {
    justify-content: flex-end;
    font-variant-numeric: tabular-nums;
  }
  @container (max-width: 680px) {
    .place .cells {
      grid-template-columns: minmax(0, 3fr) minmax(0, 2fr) 92px;
    }
    .cells > :global(:nth-child(4)) {
      display: none;
    }
  }
  @container (max-width: 480px) {
    .place .cells {
      grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
    }
    .cells > :global(:nth-child(n + 3)) {
      display: none;
    }
  }
</style>
