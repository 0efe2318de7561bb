<script lang="ts">
import IconButton from '#components/controls/IconButton.svelte';
import ExactText from '#components/ExactText.svelte';
import type { RaftView } from '#contract/raft/raft.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatClock, joinSentences } from '#lib/format.ts';
import { actionText, holdersText, type SelectedEntry, selectionOf } from './entry-text.ts';
import LogEntryMark from './LogEntryMark.svelte';
import LogRows from './LogRows.svelte';
import type { CellPosition } from './log-grid.ts';
import { logMessages } from './log-messages.ts';
import { raftMessages } from './messages.ts';
import { listOf } from './status-text.ts';

const { view: live }: { view: RaftView } = $props();
const w = useMessages(logMessages);
const raftText = useMessages(raftMessages);

const LEGEND = ['committed', 'uncommitted', 'conflicting'] as const;

/** The reasons for which the log holds still. */
const holds = $state({ button: false, pointer: false, keyboard: false });
let held = $state.raw<RaftView | null>(null);
let chosen = $state.raw<SelectedEntry | null>(null);

const view = $derived(held ?? live);
/** Until the user selects an entry, the first conflict is explained. */
const selected = $derived.by(() => {
  const { logs } = view;
  if (chosen !== null || logs === undefined) return chosen;
  for (const { node, conflictIndex: index } of logs.nodes) {
    if (index !== null) return selectionOf(logs, { node, index });
  }
  return null;
});
const note = $derived.by(() => {
  if (held === null) return w('note');
  return holds.button ? w('paused', { time: formatClock(held.atMs) }) : w('held');
});

function hold(reason: keyof typeof holds, isOn: boolean): void {
  holds[reason] = isOn;
  held = Object.values(holds).includes(true) ? view : null;
}

function select(position: CellPosition): void {
  if (view.logs !== undefined) chosen = selectionOf(view.logs, position);
}

function onkeydown({ key }: KeyboardEvent): void {
  hold('keyboard', key !== 'Escape');
  if (key === 'Escape') chosen = null;
}
</script>

<section aria-labelledby="raft-log-title" data-testid="raft-log">
  <div class="section-head mb-1">
    <h2 id="raft-log-title">{w('title')}</h2>
    <span class="note ell" data-testid="log-note">{note}</span>
    <div class="acts">
      {#each LEGEND as state (state)}
        <span class="legend" title={w(`${state}Hint`)}><LogEntryMark {state} />{w(state)}</span>
      {/each}
      <IconButton
        size="sm"
        icon={holds.button ? 'play' : 'pause'}
        label={w(holds.button ? 'resume' : 'pause')}
        testid="log-pause"
        onclick={() => hold('button', !holds.button)}
      />
    </div>
  </div>
  <!-- A click also focuses the grid, but must not hold it after the pointer has left. -->
  <div
    role="presentation"
    onpointerenter={() => hold('pointer', true)}
    onpointerleave={() => hold('pointer', false)}
    onfocusin={({ target }) => hold('keyboard', (target as Element).matches(':focus-visible'))}
    onfocusout={() => hold('keyboard', false)}
    {onkeydown}
  >
    <LogRows {view} {selected} onselect={select} />
  </div>
  <p class="detail sm" aria-live={chosen === null ? 'off' : 'polite'} data-testid="log-entry">
    {#if selected === null}
      <span class="faint">{w('select')}</span>
    {:else}
      {@const { node, index, entry } = selected}
      {@const [before, after] = actionText(selected, w)}
      <b class="strong">{w('entry', { index: String(index), node })}</b>
      {before}{#if entry?.key}<span class="key mono text-break"><ExactText isKey shown={displayBytes(entry.key)} />{entry.isKeyCut ? '…' : ''}</span>{/if}{after}
      <span class="dim">{joinSentences(...holdersText(view, selected, w, (names) => listOf(names, raftText)))}</span>
    {/if}
  </p>
</section>

<style>
  section {
    flex: none;
    padding: var(--s-3) var(--gutter) var(--s-2);
    border-bottom: 1px solid var(--line-1);
  }
  .legend {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    margin-right: var(--s-1);
    color: var(--fg-2);
    font-size: var(--text-xs);
    white-space: nowrap;
  }
  /* Two lines are reserved, so that a selection does not move the timeline. */
  .detail {
    min-height: 36px;
    margin: var(--s-2) 0 0 52px;
    line-height: 18px;
  }
</style>
