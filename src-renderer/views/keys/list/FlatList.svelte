<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { Span } from '#lib/text/key-parts.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { matchSpans, wordSpans } from '../search/query.ts';
import KeyRowCells from './KeyRowCells.svelte';
import type { Columns } from './list-mode.svelte.ts';
import type { Viewport } from './live/shown-spans.ts';
import { useMarkLimit } from './mark-limit.ts';
import { onRowKey, type RowCommands, targetOf } from './row-commands.ts';

interface Props {
  heads: Snippet;
  model: KeysModel;
  columns: Columns;
  commands: RowCommands;
  onviewport: (viewport: Viewport) => void;
}

const { heads, model, columns, commands, onviewport }: Props = $props();
const notifyLimit = useMarkLimit();
const viewMessages = useMessages(keysMessages);
const { browser } = $derived(model);
const { results, opened } = $derived(browser);

let list: VirtualList | undefined = $state();

let visible = $state.raw({ from: 0, to: 0 });

/** The text that the rows need not repeat. The typed prefix stays if other matches follow its keys. */
const omitted = $derived.by(() => {
  const { folder, query, scan } = results;
  if (folder !== '') return folder;
  const hasOthers = scan.hits.length > 0 && scan.plan?.terms.length !== 0;
  return hasOthers || query.listed.rangeEnd !== undefined ? '' : displayBytes(query.listed.prefix);
});

const selected = $derived.by(() => {
  const { key } = opened;
  if (key === null) return -1;
  const row = results.row(browser.cursor);
  return row !== undefined && equalBytes(row.key, key) ? browser.cursor : -1;
});

// Open a row when it arrives, if the cursor reached it while it was loading.
$effect(() => {
  if (results.row(browser.cursor) !== undefined) untrack(() => browser.rowsArrived());
});

// The list scrolls automatically only for its own key presses.
$effect(() => {
  const { jumpedTo } = browser;
  if (jumpedTo !== null) untrack(() => list?.reveal(jumpedTo));
});

function textAt(index: number): string | undefined {
  const row = results.row(index);
  return row === undefined ? undefined : displayBytes(row.key);
}

const visibleKeys = $derived(
  Array.from(
    { length: visible.to - visible.from },
    (_, i) => textAt(visible.from + i) ?? [],
  ).flat(),
);

function marksAt(index: number, shown: string): Span[] {
  const { plan } = results.scan;
  if (plan === null || results.scan.hits.length === 0) return [];
  if (plan.isRegex) return matchSpans(shown, results.hit(index)?.inKey ?? null);
  return wordSpans(shown, plan.terms, results.folder.length);
}

function onrange(from: number, to: number): void {
  if (from !== visible.from || to !== visible.to) visible = { from, to };
  onviewport(visible);
  if (from < results.listedCount) browser.pages.show(from, Math.min(to, results.listedCount) - 1);
}

export function shift(rows: number): void {
  list?.shift(rows);
}

export function focus(): void {
  list?.focus();
}

/** Moves the focus from the search box to the cursor row, or to the first row. */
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
    for (let index = first; index <= last; index++) yield results.row(index);
  };
  if (!browser.markRange(rows(), isNew)) notifyLimit('keys');
}

function onconfirm(index: number): void {
  const row = results.row(index);
  if (row !== undefined) model.tabs.keep(row.key);
}

function onkey(event: KeyboardEvent, index: number): void {
  // A newly created key may not be in the list.
  onRowKey(event, targetOf(results.row(index) ?? opened.detail ?? undefined), browser, commands);
}
</script>

<VirtualList
  bind:this={list}
  {heads}
  active={browser.cursor}
  count={results.count}
  label={viewMessages('listLabel')}
  {selected}
  isMarked={(index) => {
    const item = results.row(index);
    return item !== undefined && browser.isMarked(item);
  }}
  recycle
  scroll={browser.scroll.flat}
  testid="keys-list"
  onactive={(index) => browser.moveTo(index)}
  onopen={(index) => browser.moveTo(index, true)}
  {onconfirm}
  onmark={mark}
  onmarkrange={markRange}
  onmenu={(index, at) => {
    const row = results.row(index);
    if (row !== undefined) commands.menu({ kind: 'key', row }, at);
  }}
  {onkey}
  {onrange}
>
  {#snippet row(index)}
    {@const item = results.row(index)}
    {#if item}
      {@const shown = displayBytes(item.key)}
      <KeyRowCells
        {model}
        row={item}
        name={{
          shown,
          prefix: omitted,
          above: textAt(index - 1),
          below: textAt(index + 1),
          visible: visibleKeys,
          marks: marksAt(index, shown),
        }}
        {columns}
        inValue={results.hit(index)?.inValue ?? null}
        startsMatches={index > 0 && index === results.listedCount}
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
