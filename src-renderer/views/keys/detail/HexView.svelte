<script lang="ts">
import { untrack } from 'svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import type { TextMatch } from '#contract/keys/search.ts';
import { keystrokeOf } from '#lib/keystroke.ts';
import { HEX_ROW_BYTES, hexRow, hexRowCount } from '#lib/text/hex.ts';
import { locateBytes } from './code-editor/locate-match.ts';

interface Props {
  value: Uint8Array;
  label: string;
  /** A search's match, whose row is highlighted. */
  match?: TextMatch | null;
  testid?: string;
  /** Is called when the user tries to type or paste, which then runs no shortcut. */
  ontype?: (() => void) | undefined;
}

const { value, label, match = null, testid = 'key-value', ontype }: Props = $props();

const ROW_PX = 20;
const ROWS_ABOVE_MATCH = 3;

const sought = $derived(match);
/** It does not follow the value, so that a write never scrolls. */
const matchRow = $derived(
  sought === null ? -1 : Math.floor(untrack(() => locateBytes(value, sought)) / HEX_ROW_BYTES),
);
/** It keeps the position when the search ends. */
let scroll = { topPx: 0 };
const start = $derived.by(() => {
  if (matchRow >= 0) scroll = { topPx: Math.max(0, matchRow - ROWS_ABOVE_MATCH) * ROW_PX };
  return scroll;
});

function onkeydowncapture(event: KeyboardEvent): void {
  const isTyped = /^(\S|Backspace|Delete|Dead)$/u.test(event.key) && !keystrokeOf(event).mod;
  if (ontype === undefined || !isTyped || keystrokeOf(event).alt) return;
  event.stopPropagation();
  ontype();
}
</script>

<div class="value mono fill-column grow" role="presentation" data-mode="hex" {onkeydowncapture} onpaste={ontype}>
  {#key start}
    <VirtualList count={hexRowCount(value.length)} {label} rowPx={ROW_PX} kind="listbox" selected={matchRow} scroll={start} {testid}>
      {#snippet row(index)}
        {@const line = hexRow(value, index)}
        <div class="hex">
          <span class="n">{line.offset}</span><span>{line.hex}</span><span class="ascii dim">{line.ascii}</span>
        </div>
      {/snippet}
    </VirtualList>
  {/key}
</div>

<style>
  .value {
    padding: var(--s-2) 0;
  }
  .value :global(.list) {
    line-height: 20px;
  }
  .value :global(.row) {
    border-bottom: 0;
  }
  .hex {
    display: flex;
    gap: var(--s-4);
    padding-left: var(--gutter);
    white-space: pre;
    user-select: text;
  }
  .n {
    color: var(--fg-3);
    user-select: none;
  }
</style>
