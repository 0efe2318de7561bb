<script lang="ts">
import { untrack } from 'svelte';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import Sign from '#components/changes/Sign.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import type { DiffEntry, DiffFolder } from '#contract/diff/diff.ts';
import { folderOf } from '#contract/diff/kinds.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import type { DiffResult, DiffRow } from './diff-result.svelte.ts';
import { Marks } from './marks.ts';
import { diffMessages } from './messages.ts';
import type { Direction, Wording } from './wording.ts';

interface Props {
  result: DiffResult;
  wording: Wording;
  onapply: (direction: Direction, entry: DiffEntry) => void;
}

const { result, wording, onapply }: Props = $props();
const app = useApp();
const w = useMessages(diffMessages);

let active = $state(-1);
/** The marks from before the range that is being extended. */
let anchored = new Marks();
const restore = $derived(wording.verb === 'restore' ? wording.directions[0] : undefined);

function keyText(row: DiffRow | undefined): string | undefined {
  return row === undefined || row.kind === 'folder' ? undefined : textOf(row.name);
}

function textOf(name: Uint8Array): string {
  return displayBytes(result.keyOf('left', name));
}

/** A prefix that ends inside a name, or is a full key, is not a folder. */
function folderText(name: Uint8Array): string {
  const { prefix } = result.sides.left;
  const isFolder = name.length > 0 || (!result.sides.isKey && prefix.at(-1) === 0x2f);
  return isFolder ? textOf(name) : displayBytes(folderOf(prefix));
}

function stateOf(row: DiffRow | undefined): 'all' | 'some' | 'none' {
  if (row?.kind === 'folder') return result.marks.folderState(row.name, row.keys);
  return row !== undefined && result.marks.has(row) ? 'all' : 'none';
}

function setMarks(marks: Marks | null): void {
  if (marks === null) app.toasts.failed(w('tooManyMarks'));
  else result.setMarks(marks);
}

function toggle(index: number): void {
  const row = result.rowAt(index);
  const isOn = stateOf(row) !== 'all';
  if (row?.kind === 'folder') setMarks(result.marks.withFolder(row.name, isOn));
  else if (row !== undefined) setMarks(result.marks.withKeys([row], isOn));
}

function markRange(from: number, to: number, isNew: boolean): void {
  if (isNew) anchored = result.marks;
  const entries: DiffEntry[] = [];
  for (let index = Math.min(from, to); index <= Math.max(from, to); index++) {
    const row = result.rowAt(index);
    if (row === undefined) {
      setMarks(null);
      return;
    }
    if (row.kind !== 'folder') entries.push(row);
  }
  setMarks(anchored.withKeys(entries, true));
}

function open(index: number): void {
  const row = result.rowAt(index);
  if (row === undefined || row.kind === 'folder') return;
  result.opened = row;
  result.openedAt = index;
}

function onkey(event: KeyboardEvent): void {
  if (event.key !== 'Escape') return;
  if (result.marks.isEmpty) result.opened = null;
  else result.setMarks(new Marks());
}

function sizesOf({ left, right }: DiffEntry): string {
  return [left, right]
    .flatMap((side) => (side === null ? [] : formatBytes(side.sizeBytes)))
    .join(' → ');
}
</script>

{#snippet mark(index: number, name: string)}
  {@const state = stateOf(result.rowAt(index))}
  <Checkbox
    checked={state === 'all'}
    indeterminate={state === 'some'}
    label={w('select', { name })}
    tabindex={-1}
    onchange={() => toggle(index)}
  />
{/snippet}

{#snippet folderCells(index: number, folder: DiffFolder)}
  {@const shown = folderText(folder.name) || w('topLevel')}
  <div class="cells folder" data-testid="diff-folder">
    <span role="gridcell" class="name" title={shown}>
      {@render mark(index, shown)}
      <span class="grow mono med"><KeyName {shown} /></span>
    </span>
    <span role="gridcell" class="end faint">{w('keys', { n: folder.keys })}</span>
  </div>
{/snippet}

{#snippet keyCells(index: number, entry: DiffEntry)}
  {@const shown = textOf(entry.name)}
  <div class="cells" data-testid="diff-row" data-kind={entry.kind}>
    <span role="gridcell" class="name" title={shown}>
      {@render mark(index, shown)}
      <Sign kind={entry.kind} label={wording.kinds[entry.kind]} />
      <span class="grow mono">
        <KeyName
          {shown}
          prefix={folderText(folderOf(entry.name))}
          above={keyText(result.rowAt(index - 1))}
          below={keyText(result.rowAt(index + 1))}
        />
      </span>
      {#if entry.left?.isLeased || entry.right?.isLeased}<span class="faint xs">{w(wording.product === undefined ? 'lease' : 'transient')}</span>{/if}
    </span>
    <span role="gridcell" class="what"><ChangeSummary summary={entry.summary} isChanged={entry.kind === 'changed'} fallback={sizesOf(entry)} /></span>
    <span role="gridcell" class="end faint">
      {#if restore !== undefined && entry.left !== null}
        <Button
          size="sm"
          variant="quiet"
          disabled={restore.refusal !== null}
          title={restore.refusal ?? undefined}
          testid="diff-row-restore"
          onclick={() => onapply(restore, entry)}>{restore.label}</Button
        >
      {/if}
    </span>
  </div>
{/snippet}

<div class="place">
  <VirtualList
    count={result.rowCount ?? 0}
    label={w('list')}
    bind:active
    selected={result.opened === null ? -1 : result.openedAt}
    scroll={result.scroll}
    isMarked={(index) => stateOf(result.rowAt(index)) === 'all'}
    onopen={open}
    onactive={(index) => result.opened !== null && open(index)}
    onmark={toggle}
    onmarkrange={markRange}
    {onkey}
    onrange={(from, to) => untrack(() => result.show(from, to))}
    testid="diff-list"
  >
    {#snippet heads()}
      <div class="cells heads xs faint" role="row">
        <span role="columnheader" class="name">
          <Checkbox
            checked={result.marks.isAll && !result.marks.hasExceptions}
            indeterminate={result.marks.hasExceptions}
            label={w('selectAll')}
            testid="diff-select-all"
            onchange={(isOn) => result.setMarks(new Marks(isOn))}
          />
          {w('key')}
        </span>
        <span role="columnheader" class="what">{w('what')}</span>
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const shown = result.rowAt(index)}
      {#if shown === undefined}
        <span role="gridcell"></span>
      {:else if shown.kind === 'folder'}
        {@render folderCells(index, shown)}
      {:else}
        {@render keyCells(index, shown)}
      {/if}
    {/snippet}
  </VirtualList>
</div>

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
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) 96px;
    align-items: center;
    gap: var(--s-4);
    height: 100%;
    padding: 0 var(--gutter);
    white-space: nowrap;
  }
  .cells.folder {
    grid-template-columns: minmax(0, 1fr) auto;
    background: color-mix(in srgb, var(--fg-1) 3%, transparent);
  }
  .heads {
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .name,
  .what,
  .end {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-width: 0;
  }
  .end {
    justify-content: flex-end;
  }
  @container (max-width: 520px) {
    .cells {
      grid-template-columns: minmax(0, 1fr) auto;
    }
    .what {
      display: none;
    }
  }
</style>
