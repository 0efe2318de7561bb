<script lang="ts">
import { type Snippet, tick, untrack } from 'svelte';
import FolderRow from '#components/lists/FolderRow.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { type FolderGroup, groupAt } from '#lib/text/key-folders.ts';
import type { Span } from '#lib/text/key-parts.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { matchSpans } from '../search/query.ts';
import FolderStar from './FolderStar.svelte';
import KeyRowCells from './KeyRowCells.svelte';
import type { Columns } from './list-mode.svelte.ts';
import type { Viewport } from './live/shown-spans.ts';
import { useMarkLimit } from './mark-limit.ts';
import { keysListMessages } from './messages.ts';
import { textOf } from './nearby-rows.ts';
import { onRowKey, type RowCommands, targetOf } from './row-commands.ts';
import { useReadAhead } from './use-read-ahead.svelte.ts';

interface Props {
  heads: Snippet;
  model: KeysModel;
  columns: Columns;
  groups: readonly FolderGroup[];
  commands: RowCommands;
  onviewport: (viewport: Viewport) => void;
}

const { heads, model, columns, groups, commands, onviewport }: Props = $props();
const notifyLimit = useMarkLimit();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const { browser } = $derived(model);
const { results, opened, selection } = $derived(browser);

let list: VirtualList | undefined = $state();

let visible = $state.raw({ from: 0, to: 0 });

const selected = $derived.by(() => {
  const row = results.row(browser.cursor);
  return row !== undefined && opened.isChosen(row.key) ? browser.cursor : -1;
});
const onpoint = useReadAhead(
  untrack(() => model),
  { selected: () => selected, rowAt: (index) => results.row(index) },
);

// Open a row when it arrives, if the cursor reached it while it was loading.
$effect(() => {
  if (results.row(browser.cursor) !== undefined) untrack(() => browser.rowsArrived());
});

// The list scrolls automatically only for its own key presses.
$effect(() => {
  const { jumpedTo } = browser;
  if (jumpedTo === null) return;
  browser.jumpedTo = null;
  // Scrolling inside an effect would take the rows away from cells whose own effects have yet to run.
  void tick().then(() => list?.reveal(jumpedTo));
});

/** No key in display form has a line break. As one string, the keys compare equal when another page arrives. */
const visibleText = $derived(
  Array.from({ length: visible.to - visible.from }, (_, i) => results.row(visible.from + i) ?? [])
    .flat()
    .map(textOf)
    .join('\n'),
);
const visibleKeys = $derived(visibleText.split('\n'));

function marksAt(index: number, shown: string): Span[] {
  const { plan } = results.scan;
  if (plan === null || results.scan.hits.length === 0) return [];
  if (plan.isRegex) return matchSpans(shown, results.hit(index)?.inKey ?? null);
  return wordSpans(shown, plan.terms, results.folder.length);
}

/** Returns the matches in a folder that all its rows have. A pattern can match differently in each. */
function folderMarks({ from, folder }: FolderGroup): Span[] {
  const first = results.row(from);
  if (first === undefined || results.query.isRegex) return [];
  return marksAt(from, textOf(first)).filter(([start]) => start < folder.length);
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
export function focusCursorRow(): void {
  focus();
  browser.moveTo(Math.max(0, browser.cursor), true);
}

function mark(index: number): void {
  const row = results.row(index);
  if (row !== undefined && !selection.toggleRow(row)) notifyLimit(selection.limitOf);
}

function markRange(from: number, to: number, isNew: boolean): void {
  browser.cursor = to;
  const [first, last] = [Math.min(from, to), Math.max(from, to)];
  const rows = function* () {
    for (let index = first; index <= last; index++) yield results.row(index);
  };
  if (!selection.selectRange(rows(), isNew)) notifyLimit('keys');
}

function onconfirm(index: number): void {
  const row = results.row(index);
  if (row !== undefined) model.tabs.keep(row.key);
}

function onkey(event: KeyboardEvent, index: number): void {
  // A newly created key may not be in the list. On a row that is still loading, the open key is the previous one.
  const row = index < 0 ? (opened.detail ?? undefined) : results.row(index);
  onRowKey(event, targetOf(row), browser, commands);
}
</script>

<VirtualList
  bind:this={list}
  {heads}
  {groups}
  lined={false}
  active={browser.cursor}
  count={results.count}
  label={viewMessages('listLabel')}
  {selected}
  isMarked={(index) => {
    const item = results.row(index);
    return item !== undefined && selection.has(item);
  }}
  recycle
  keyOf={(index) => {
    const item = results.row(index);
    return item === undefined ? index : textOf(item);
  }}
  scroll={browser.flatScroll}
  testid="keys-list"
  onactive={(index) => browser.moveTo(index)}
  onopen={(index) => browser.moveTo(index, true)}
  {onconfirm}
  {onpoint}
  onmark={mark}
  onmarkrange={markRange}
  onmarkall={() => selection.selectAll()}
  onmenu={(index, at) => {
    const row = results.row(index);
    if (row !== undefined) commands.menu({ kind: 'key', row }, at);
  }}
  {onkey}
  {onrange}
>
  {#snippet heading(group)}
    <FolderRow folder={group.folder} count={group.count === null ? null : w('keys', { n: group.count })} marks={folderMarks(group)} onmenu={(at) => commands.menu({ kind: 'folder', prefix: typedBytes(group.folder) }, at)}>
      <FolderStar {model} folder={group.folder} />
    </FolderRow>
  {/snippet}
  {#snippet row(index)}
    {@const item = results.row(index)}
    {#if item}
      {@const shown = textOf(item)}
      {@const group = groupAt(groups, index)}
      <KeyRowCells
        {model}
        row={item}
        name={{ shown, prefix: group?.folder, visible: visibleKeys, marks: marksAt(index, shown) }}
        {columns}
        inValue={results.hit(index)?.inValue ?? null}
        startsSection={group === undefined && index > 0 && (index === results.listedCount || groupAt(groups, index - 1) !== undefined)}
        onmark={() => mark(index)}
      />
    {:else}
      <div class="missing key-columns"><i></i></div>
    {/if}
  {/snippet}
</VirtualList>

<style>
  .missing i {
    width: 55%;
    height: 8px;
    border-radius: 2px;
    background: var(--bg-2);
  }
</style>
