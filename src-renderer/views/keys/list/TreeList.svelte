<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { useOutage } from '#lib/outage.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import FolderStar from './FolderStar.svelte';
import type { TreeRow } from './key-tree.svelte.ts';
import type { Columns } from './list-mode.svelte.ts';
import type { Viewport } from './live/shown-spans.ts';
import { useMarkLimit } from './mark-limit.ts';
import { keysListMessages } from './messages.ts';
import { TREE_INDENT_PX, treeName } from './nearby-rows.ts';
import RowBadges from './RowBadges.svelte';
import { onRowKey, type RowCommands } from './row-commands.ts';
import type { RowTarget } from './row-target.ts';
import { useReadAhead } from './use-read-ahead.svelte.ts';
import ValueCell from './ValueCell.svelte';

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
const w = useMessages(keysListMessages);
const { browser, tree } = $derived(model);
const { live, selection } = $derived(browser);

let list: VirtualList | undefined = $state();

const selected = $derived.by(() => {
  const row = rowAt(tree.cursor);
  return row !== undefined && browser.opened.isChosen(row.key) ? tree.cursor : -1;
});
const onpoint = useReadAhead(
  untrack(() => model),
  { selected: () => selected, rowAt },
);

// The tree follows the prefix and revision of the flat listing. After rendering, that would take the rows away from cells
// whose own effects have yet to run.
$effect.pre(() => {
  const { loaded, prefix, revision } = browser.pages;
  const bytes = typedBytes(model.mode.separator);
  if (!loaded) return;
  untrack(() => void tree.show(prefix, bytes, revision, browser.pages.row(0)?.key));
});

export function shift(rows: number): void {
  list?.shift(rows);
}

export function focus(): void {
  list?.focus();
}

/** Moves the focus from the search box to the cursor row, or to the first row. */
export function focusCursorRow(): void {
  focus();
  tree.cursor = Math.max(0, tree.cursor);
  openAt(tree.cursor, true);
}

function rowAt(index: number): KeyRow | undefined {
  const row = tree.rows[index];
  return row?.kind === 'key' ? row.row : undefined;
}

function openAt(index: number, openNow = false): void {
  const row = rowAt(index);
  if (row !== undefined) browser.openRow(row, openNow);
}

function onactive(index: number): void {
  tree.cursor = index;
  openAt(index);
}

function onopen(index: number): void {
  const row = tree.rows[index];
  if (row?.kind === 'folder') void tree.toggle(index);
  if (row?.kind === 'more' && row.parent.problem !== null) void tree.retry(row.parent);
  openAt(index, true);
}

function onconfirm(index: number): void {
  const row = tree.rows[index];
  if (row?.kind === 'key') model.tabs.keep(row.row.key);
}

function onrange(from: number, to: number): void {
  onviewport({ from, to });
  void tree.inView(from, to - 1);
}

function isChanged(row: TreeRow): boolean {
  if (row.kind === 'more') return false;
  return live.isHighlighted(row.kind === 'key' ? row.row.key : row.folder.prefix);
}

function isDeleted(row: TreeRow): boolean {
  if (row.kind === 'key') return live.isDeleted(row.row);
  return row.kind === 'folder' && live.countOf(row.folder.prefix, tree.revision) === 0;
}

function mark(index: number): void {
  const row = tree.rows[index];
  if (row === undefined || row.kind === 'more') return;
  if (row.kind === 'folder') {
    if (!selection.toggleFolder(row.folder.prefix)) notifyLimit('folders');
  } else if (!selection.toggleRow(row.row)) notifyLimit(selection.limitOf);
}

function markRange(from: number, to: number, isNew: boolean): void {
  tree.cursor = to;
  const rows = tree.rows.slice(Math.min(from, to), Math.max(from, to) + 1);
  const keys = rows.flatMap((row) => (row.kind === 'key' ? [row.row] : []));
  if (!selection.selectRange(keys, isNew)) notifyLimit('keys');
}

function targetAt(index: number): RowTarget | null {
  const row = tree.rows[index];
  if (row?.kind === 'key') return { kind: 'key', row: row.row };
  return row?.kind === 'folder' ? { kind: 'folder', prefix: row.folder.prefix } : null;
}

function onrowmenu(index: number, at: DOMRect): void {
  const target = targetAt(index);
  if (target !== null) commands.menu(target, at);
}

function onkey(event: KeyboardEvent): void {
  if (onRowKey(event, targetAt(tree.cursor), browser, commands)) return;
  if (event.key === 'ArrowRight') void moved(tree.right());
  else if (event.key === 'ArrowLeft') void moved(tree.left());
  else return;
  event.preventDefault();
}

async function moved(moving: Promise<void>): Promise<void> {
  await moving;
  list?.reveal(tree.cursor);
  openAt(tree.cursor);
}

function depthOf(row: TreeRow): number {
  return row.parent.depth + 1;
}

const outage = useOutage();
</script>

{#snippet name(item: TreeRow)}
  <KeyName shown={treeName(item)} prefix={item.parent.depth === 0 ? displayBytes(item.parent.prefix) : ''} />
{/snippet}

<VirtualList
  bind:this={list}
  {heads}
  kind="treegrid"
  lined={false}
  scroll={browser.treeScroll}
  active={tree.cursor}
  count={tree.rows.length}
  label={viewMessages('listLabel')}
  {selected}
  levelOf={(index) => {
    const row = tree.rows[index];
    return row === undefined ? 1 : depthOf(row);
  }}
  isExpanded={(index) => {
    const row = tree.rows[index];
    return row?.kind === 'folder' ? row.folder.isOpen : undefined;
  }}
  isMarked={(index) => {
    const row = tree.rows[index];
    if (row?.kind === 'folder') return selection.extentOf(row.folder.prefix) === 'all';
    return row?.kind === 'key' && selection.has(row.row);
  }}
  testid="keys-tree"
  {onactive}
  {onopen}
  {onconfirm}
  {onpoint}
  onmark={mark}
  onmarkrange={markRange}
  onmarkall={() => selection.selectAll()}
  onmenu={onrowmenu}
  {onkey}
  {onrange}
>
  {#snippet row(index)}
    {@const item = tree.rows[index]}
    {#if item}
      <div
        class="key-columns"
        class:changed={isChanged(item)}
        class:deleted={isDeleted(item)}
        data-testid="tree-row"
        data-kind={item.kind}
      >
        <span role="gridcell" class="select">
          {#if item.kind === 'key'}
            <Checkbox
              checked={selection.has(item.row)}
              tabindex={-1}
              label={viewMessages('markKey', { key: displayBytes(item.row.key) })}
              onchange={() => mark(index)}
            />
          {:else if item.kind === 'folder'}
            {@const extent = selection.extentOf(item.folder.prefix)}
            <Checkbox
              checked={extent === 'all'}
              indeterminate={extent === 'some'}
              tabindex={-1}
              label={w('markFolder', { folder: displayBytes(item.folder.prefix) })}
              onchange={() => mark(index)}
            />
          {/if}
        </span>
        <span role="gridcell" class="name hstack" style:padding-left="{item.parent.depth * TREE_INDENT_PX}px">
          {#if item.kind === 'folder'}
            <span class="twist"
              ><Icon name={item.folder.isOpen ? 'down' : 'right'} size={14} /></span
            >
            <span class="mono med ell" title={displayBytes(item.folder.prefix)}
              >{@render name(item)}</span
            >
            <FolderStar {model} folder={displayBytes(item.folder.prefix)} />
            {#if isDeleted(item)}<span class="xs t-danger" data-testid="row-deleted">{w('deleted')}</span>{/if}
          {:else if item.kind === 'key'}
            <span class="twist"></span>
            <span class="mono ell" title={displayBytes(item.row.key)}>{@render name(item)}</span>
            <RowBadges {model} row={item.row} />
          {:else if item.parent.problem !== null && !outage.isActive}
            <span class="twist"></span>
            <span class="ell">{w('failed', { error: errorText(item.parent.problem) })}</span>
            <Button size="sm" onclick={() => void tree.retry(item.parent)}>{w('retry')}</Button>
          {:else}
            <span class="twist"></span>
            <span class="faint">{w('reading')}</span>
          {/if}
        </span>
        {#if item.kind === 'folder'}
          {@const count = live.countOf(item.folder.prefix, tree.revision) ?? item.folder.count}
          {#if columns.value}<span role="gridcell"></span>{/if}
          <span role="gridcell" class="num faint" data-testid="folder-count">
            {count === null ? '' : formatInteger(count)}
          </span>
        {:else if item.kind === 'key'}
          {@const current = live.current(item.row)}
          {#if columns.value}<ValueCell {model} row={current} />{/if}
          <span role="gridcell"></span>
          {#if columns.modRevision}
            <span role="gridcell" class="num faint">{formatInteger(current.modRevision)}</span>
          {/if}
        {/if}
      </div>
    {/if}
  {/snippet}
</VirtualList>

<style>
  .name {
    gap: 6px;
  }
  .twist {
    display: inline-flex;
    flex: none;
    width: 14px;
    color: var(--fg-3);
  }
</style>
