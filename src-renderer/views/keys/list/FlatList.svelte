<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import VirtualList from '../../../components/VirtualList.svelte';
import { equalBytes } from '../../../lib/bytes.ts';
import { useMessages } from '../../../lib/context.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import KeyRowCells from './KeyRowCells.svelte';
import { useMarkLimit } from './mark-limit.ts';
import { onRowKey, type RowCommands, targetOf } from './row-commands.ts';
import { sameEventFlag } from './same-event-flag.ts';

interface Props {
  heads: Snippet;
  browser: KeyBrowser;
  withSize: boolean;
  commands: RowCommands;
}

const { heads, browser, withSize, commands }: Props = $props();
const notifyLimit = useMarkLimit();
const viewMessages = useMessages(keysMessages);
const { pages, opened, editor } = $derived(browser);

let list: VirtualList | undefined = $state();
/** A click fires both `onactive` and `onopen`, whereas Enter fires only `onopen`. */
const click = sameEventFlag();

const selected = $derived.by(() => {
  const { key } = opened;
  if (key === null) return -1;
  const row = pages.row(browser.cursor);
  return row !== undefined && equalBytes(row.key, key) ? browser.cursor : -1;
});

// Open a row when it arrives, if the cursor reached it while it was loading.
$effect(() => {
  if (pages.row(browser.cursor) !== undefined) untrack(() => browser.rowsArrived());
});

// The list scrolls automatically only for its own key presses.
$effect(() => {
  const { jumpedTo } = browser;
  if (jumpedTo !== null) untrack(() => list?.reveal(jumpedTo));
});

export function focus(): void {
  list?.focus();
}

/** Moves the focus from the prefix field to the cursor row, or to the first row. */
export function enter(): void {
  focus();
  browser.moveTo(Math.max(0, browser.cursor), true);
}

function mark(index: number): void {
  if (!browser.toggleMark(index)) notifyLimit(browser.limitOf);
}

function markRange(from: number, to: number, isNew: boolean): void {
  browser.cursor = to;
  const [first, last] = [Math.min(from, to), Math.max(from, to)];
  const rows = function* () {
    for (let index = first; index <= last; index++) yield pages.row(index);
  };
  if (!browser.markRange(rows(), isNew)) notifyLimit('keys');
}

function onopen(index: number): void {
  const isOpen = index === selected;
  browser.moveTo(index, true);
  if (!click.isNow() && isOpen) commands.edit();
}

function onkey(event: KeyboardEvent, index: number): void {
  // A newly created key may not be in the list.
  onRowKey(event, targetOf(pages.row(index) ?? opened.detail ?? undefined), browser, commands);
}
</script>

<VirtualList
  bind:this={list}
  {heads}
  active={browser.cursor}
  count={pages.count}
  label={viewMessages('listLabel')}
  {selected}
  isMarked={(index) => {
    const item = pages.row(index);
    return item !== undefined && browser.isMarked(item);
  }}
  testid="keys-list"
  onactive={(index) => {
    click.note();
    browser.moveTo(index);
  }}
  {onopen}
  onmark={mark}
  onmarkrange={markRange}
  onmenu={(index, at) => {
    const row = pages.row(index);
    if (row !== undefined) commands.menu({ kind: 'key', row }, at);
  }}
  {onkey}
  onrange={(from, to) => pages.show(from, to - 1)}
>
  {#snippet row(index)}
    {@const item = pages.row(index)}
    {#if item}
      <KeyRowCells
        {item}
        prefix={browser.prefixText}
        marked={browser.isMarked(item)}
        edited={editor.of(item.key)?.isChanged ?? false}
        {withSize}
        onmark={() => mark(index)}
      />
    {:else}
      <div class="missing key-columns"><span></span><i></i></div>
    {/if}
  {/snippet}
</VirtualList>

<style>
  .missing {
    display: grid;
    align-items: center;
    height: 100%;
  }
  .missing i {
    width: 55%;
    height: 8px;
    border-radius: 2px;
    background: var(--bg-2);
  }
</style>
