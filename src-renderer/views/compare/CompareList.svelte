<script lang="ts">
import { errorText } from '#api/client.ts';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import DeferredSummary from '#components/changes/DeferredSummary.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { Anchor } from '#components/overlays/Popover.svelte';
import type { CompareEntry, CompareFolder } from '#contract/compare/compare.ts';
import { folderOf } from '#contract/compare/kinds.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { omittedLength } from '#lib/text/key-parts.ts';
import { cellsOf, fitMost, namePx } from '#lib/text/key-width.ts';
import type { CompareResult, CompareRow } from './compare-result.svelte.ts';
import { Marks } from './marks.ts';
import { compareMessages } from './messages.ts';
import type { Direction, Wording } from './wording.ts';

interface Props {
  result: CompareResult;
  wording: Wording;
  onapply: (direction: Direction, entry: CompareEntry) => void;
  onignore: (field: string) => void;
}

const { result, wording, onapply, onignore }: Props = $props();
const app = useApp();
const w = useMessages(compareMessages);

const MIN_KEY_CELLS = 32;
/** The width of a row's checkbox and of its note about a lease, in characters. */
const CHECKBOX_CELLS = 4;
const LEASE_CELLS = 10;

let list: VirtualList | undefined = $state();
let active = $state(-1);
let range = $state.raw({ from: 0, to: 0 });
let menu = $state.raw<{ items: MenuItem[]; anchor: Anchor } | null>(null);
let widestCells = MIN_KEY_CELLS;
/** The marks from before the range that is being extended. */
let anchored = new Marks();
const restore = $derived(wording.verb === 'restore' ? wording.directions[0] : undefined);
/** Differences can be applied to either side, so no arrow or colour may suggest a direction. */
const sides = $derived(wording.verb === 'apply' ? wording.sides : undefined);
/** The key column never shrinks, so that the other columns hold still while the list scrolls. */
const keyPx = $derived.by(() => {
  const cells: number[] = [];
  for (let index = range.from; index < range.to; index++) {
    const row = result.rowAt(index);
    if (row !== undefined && row.kind !== 'folder') cells.push(nameCells(row));
  }
  widestCells = Math.max(widestCells, fitMost(cells));
  return namePx(widestCells + CHECKBOX_CELLS);
});
const summaryHead = $derived(sides ? `${sides.left} · ${sides.right}` : w('what'));
const statusCells = $derived(Math.max(...Object.values(wording.kinds).map(cellsOf)));

/** How many of the listed keys are selected. The marks decide until the keys have been counted. */
const listedState = $derived.by(() => {
  const { marks, marked, keyCount } = result;
  if (marked === null) return marks.listedState;
  const listed = marked.keys - marked.hidden;
  if (listed === 0) return 'none';
  return listed === keyCount ? 'all' : 'some';
});

export function focus(): void {
  list?.focus();
}

export function revealOpened(): void {
  if (result.openedAt >= 0) list?.reveal(result.openedAt);
}

function isLeased({ left, right }: CompareEntry): boolean {
  return Boolean(left?.isLeased || right?.isLeased);
}

/** Returns the start of the key that its heading shows. */
function headingOf({ name, isLone }: CompareEntry): string {
  return isLone ? '' : folderText(folderOf(name));
}

function nameCells(entry: CompareEntry): number {
  const shown = textOf(entry.name);
  const name = shown.slice(omittedLength(shown, headingOf(entry)));
  return cellsOf(name) + (isLeased(entry) ? LEASE_CELLS : 0);
}

function onrange(from: number, to: number): void {
  if (from !== range.from || to !== range.to) range = { from, to };
  result.show(from, to);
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

function stateOf(row: CompareRow | undefined): 'all' | 'some' | 'none' {
  if (row?.kind === 'folder') return result.marks.folderState(row);
  return row !== undefined && result.marks.has(row) ? 'all' : 'none';
}

function setMarks(marks: Marks | null): void {
  if (marks === null || marks.isTooLarge) app.toasts.failed(w('tooManyMarks'));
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
  const entries: CompareEntry[] = [];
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

function markAll(): void {
  setMarks(result.marks.withAll(true));
  anchored = result.marks;
}

function open(index: number): void {
  const row = result.rowAt(index);
  if (row === undefined || row.kind === 'folder') return;
  result.opened = row;
  result.openedAt = index;
}

async function onmenu(index: number, at: DOMRect): Promise<void> {
  const row = result.rowAt(index);
  if (row?.kind !== 'changed') return;
  try {
    const fields = await result.client.call('compare.fields', { id: result.id, index: row.index });
    menu = { items: ignoreItems(fields), anchor: { focus, getBoundingClientRect: () => at } };
  } catch (error) {
    app.toasts.failed(errorText(error));
  }
}

function ignoreItems(fields: readonly string[]): MenuItem[] {
  const items = fields
    .filter((field) => !result.sides.ignoredFields?.includes(field))
    .map((field) => ({
      id: `ignore-${field}`,
      label: w('ignoreField', { name: displayText(field) }),
      run: () => onignore(field),
    }));
  const none = { id: 'ignore', label: w('ignoreAnyField'), refusal: w('noField'), run: () => {} };
  return items.length > 0 ? items : [none];
}

function onkey(event: KeyboardEvent): void {
  if (event.key !== 'Escape') return;
  if (result.marks.isEmpty) result.opened = null;
  else result.setMarks(new Marks());
}

function sizesOf({ left, right }: CompareEntry): string {
  return [left, right]
    .flatMap((side) => (side === null ? [] : formatBytes(side.sizeBytes)))
    .join(sides ? ' · ' : ' → ');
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

{#snippet folderCells(index: number, folder: CompareFolder)}
  {@const shown = folderText(folder.name) || w('topLevel')}
  <div class="cells folder list-cells" data-testid="compare-folder">
    <span role="gridcell" class="name" title={shown}>
      {@render mark(index, shown)}
      <KeyName {shown} />
    </span>
    <span role="gridcell" class="end num faint">{w('keys', { n: folder.keys })}</span>
  </div>
{/snippet}

{#snippet keyCells(index: number, entry: CompareEntry)}
  {@const shown = textOf(entry.name)}
  <div class="cells list-cells" data-testid="compare-row" data-kind={entry.kind}>
    <span role="gridcell" class="name" title={shown}>
      {@render mark(index, shown)}
      <KeyName {shown} prefix={headingOf(entry)} />
      {#if isLeased(entry)}<span class="faint xs">{w(wording.product === undefined ? 'lease' : 'transient')}</span>{/if}
    </span>
    <span role="gridcell" class="ell {sides ? 'changed' : entry.kind}" title={wording.kinds[entry.kind]}>{wording.kinds[entry.kind]}</span>
    <span role="gridcell" class="what">
      {#if entry.isDeferred}
        <DeferredSummary requests={result.summaries} item={entry.index} {sides} fallback={sizesOf(entry)} />
      {:else}
        <ChangeSummary summary={entry.summary} isChanged={entry.kind === 'changed'} {sides} fallback={sizesOf(entry)} />
      {/if}
    </span>
    <span role="gridcell" class="end faint">
      {#if restore !== undefined && entry.left !== null}
        <Button
          size="sm"
          variant="quiet"
          disabled={restore.refusal !== null}
          title={restore.refusal ?? undefined}
          testid="compare-row-restore"
          onclick={() => onapply(restore, entry)}>{restore.label}</Button
        >
      {/if}
    </span>
  </div>
{/snippet}

<div class="flex-column fill-height" class:named={sides !== undefined} style:--key-width="{keyPx}px" style:--status-width="{statusCells}ch">
  <VirtualList
    bind:this={list}
    lined={false}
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
    onmarkall={markAll}
    {onkey}
    {onmenu}
    {onrange}
    testid="compare-list"
  >
    {#snippet heads()}
      <div class="cells list-cells list-heads" role="row">
        <span role="columnheader" class="name xs faint">
          <Checkbox
            checked={listedState === 'all'}
            indeterminate={listedState === 'some'}
            label={w('selectAll')}
            testid="compare-select-all"
            onchange={(isOn) => setMarks(result.marks.withAll(isOn))}
          />
          {w('key')}
        </span>
        <ColumnHead label={w('status')} />
        <div class="what"><ColumnHead label={summaryHead} hint={summaryHead} /></div>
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
<Menu open={menu !== null} anchor={menu?.anchor} label={w('ignoreAnyField')} items={menu?.items ?? []} onclose={() => (menu = null)} />

<style>
  /* The heading names both sides. */
  .named {
    --summary-width: 40%;
  }
  .cells {
    grid-template-columns: minmax(0, var(--key-width)) minmax(0, var(--status-width)) minmax(var(--summary-width, 20%), 1fr) auto;
    gap: var(--s-4);
    white-space: nowrap;
  }
  .cells.folder {
    --key-folder: var(--fg-2);
    grid-template-columns: minmax(0, 1fr) auto;
    box-shadow: inset 0 -1px var(--line-1);
    background: color-mix(in srgb, var(--fg-1) 3%, transparent);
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
  .left {
    color: var(--delete);
  }
  .right {
    color: var(--put);
  }
  .changed {
    color: var(--fg-2);
  }
  @container stream-list (max-width: 520px) {
    .cells {
      grid-template-columns: minmax(0, 1fr) fit-content(35%) auto;
    }
    .what {
      display: none;
    }
  }
</style>
