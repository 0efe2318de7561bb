<script lang="ts">
import { type ComponentProps, type Snippet, untrack } from 'svelte';
import { asCallError, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Divider from '#components/Divider.svelte';
import Notice from '#components/Notice.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { Anchor } from '#components/overlays/Popover.svelte';
import { writeMessages } from '#components/overlays/write-messages.ts';
import ReadFailure from '#components/ReadFailure.svelte';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { afterLastRow } from '#lib/last-row.svelte.ts';
import { focusPart, isFocusLost } from '#lib/lost-focus.ts';
import { useIsShown } from '#lib/shown.svelte.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import type { BulkKind } from './bulk/bulk-model.svelte.ts';
import FlatList from './list/FlatList.svelte';
import ListEmpty from './list/ListEmpty.svelte';
import ListHeads from './list/ListHeads.svelte';
import ListToolbar from './list/ListToolbar.svelte';
import { type ColumnWishes, layoutColumns, listShare } from './list/list-layout.ts';
import { sameListed } from './list/listed.ts';
import type { Viewport } from './list/live/shown-spans.ts';
import { useLiveList } from './list/live/use-live-list.svelte.ts';
import { keysListMessages } from './list/messages.ts';
import { BLOCK_ROWS, fitKeyColumn, nearbyFlatRows, nearbyTreeRows } from './list/nearby-rows.ts';
import ReadableBar from './list/ReadableBar.svelte';
import type { RowCommands } from './list/row-commands.ts';
import { type RowTarget, scopeOf } from './list/row-target.ts';
import SelectionBar from './list/SelectionBar.svelte';
import TreeList from './list/TreeList.svelte';
import { keysMenuMessages } from './menus/messages.ts';
import { keysMessages } from './messages.ts';
import type { Query } from './search/query.ts';
import ScanStatus from './search/ScanStatus.svelte';

interface Props extends ComponentProps<typeof SelectionBar> {
  /** The detail pane, which is shown beside the list while a key is open. */
  children: Snippet;
}

const { model, cluster, menus, refusal, children }: Props = $props();
const app = useApp();
const isShown = useIsShown();
const w = useMessages(keysMessages);
const listMessages = useMessages(keysListMessages);
const menuMessages = useMessages(keysMenuMessages);
const writeText = useMessages(writeMessages);
const { browser, tree, mode, isTree } = $derived(model);
const { pages, results, selection } = $derived(browser);
const { scan } = $derived(results);

let root: HTMLElement | undefined = $state();
/** Zero until the view is first displayed. A return starts with the last widths, so that it lays out the rows once. */
const widths = useKeptState('widths', { listPx: 0, splitPx: 0 });
let toolbar: ListToolbar | undefined = $state();
let list: FlatList | TreeList | undefined = $state();
/** Set when the focus is to move from the search box to the list, which it does once the rows have loaded. */
let entering = $state.raw<{ text: string; field: Element | null; maySearch: boolean } | null>(null);
let menu = $state.raw<{ target: RowTarget | 'selection'; anchor: Anchor } | null>(null);
let visibility = $state<DocumentVisibilityState>('visible');

const isOpen = $derived(browser.opened.key !== null);
/** Whether a folder can have keys that the list leaves out. */
const isFiltered = $derived(
  scan.hits.length > 0 || (browser.search.text !== '' && !results.query.isFolder),
);
const scroll = $derived(isTree ? browser.treeScroll : browser.flatScroll);
/** Each list reports its own. */
let viewport: Viewport = $derived.by(() => {
  void scroll;
  return { from: 0, to: 0 };
});
const block = $derived(Math.floor(viewport.from / BLOCK_ROWS));
const nearby = $derived(
  isTree ? nearbyTreeRows(tree.rows, block) : nearbyFlatRows(results, block, mode.separator),
);

const neededKeyPx = $derived(fitKeyColumn(nearby, viewport));

let widest = { keyPx: 0, folderPx: 0 };
let widestOf: { query: Query; isTree: boolean } | undefined;
/** The widths only grow until the next search, so that they do not change back and forth while the rows scroll. */
const needs = $derived.by(() => {
  const { query } = results;
  const [keyPx, { folderPx }] = [neededKeyPx, nearby];
  if (keyPx === 0) return widest;
  if (widestOf?.query !== query || widestOf.isTree !== isTree) widest = { keyPx, folderPx };
  widestOf = { query, isTree };
  widest = { keyPx: Math.max(keyPx, widest.keyPx), folderPx: Math.max(folderPx, widest.folderPx) };
  return widest;
});
const wishes = $derived<ColumnWishes>({
  ...needs,
  // The detail pane shows the numbers of the open key.
  wanted: {
    value: !app.hidesValues,
    size: mode.showsSizes && !isTree,
    modRevision: model.hasRevisions && !isOpen,
    version: model.hasRevisions && !isOpen && !isTree,
  },
  required: [
    ...(results.query.inValues && scan.plan?.inValues && !app.hidesValues
      ? (['value'] as const)
      : []),
    ...(results.order === null ? [] : [results.order.by]),
  ],
  isTree,
});
const { columns, template } = $derived(
  layoutColumns(widths.listPx || Number.POSITIVE_INFINITY, wishes),
);
const neededShare = $derived(listShare(widths.splitPx, wishes));
const share = $derived(mode.share ?? neededShare);
const isCompacted = $derived(
  pages.problem !== null && asCallError(pages.problem).code === 'Compacted',
);

useLiveList(
  untrack(() => model),
  {
    tree: () => (isTree && results.count > 0 ? tree : null),
    viewport: () => (results.count > 0 ? viewport : { from: 0, to: 0 }),
    isVisible: () => isShown() && model.panel === 'list' && visibility === 'visible',
    hidesValues: () => app.hidesValues,
    showsValues: () => isShown() && (columns.value || columns.size),
    isHeld: () =>
      menu !== null ||
      model.dialog !== null ||
      (results.count > 0 && root?.matches(':hover') === true),
    shift: (rows) => list?.shift(rows),
  },
);

function onviewport(shown: Viewport): void {
  viewport = shown;
}

export function focusSearch(): void {
  toolbar?.focus();
}

export function focus(): void {
  if (list) list.focus();
  else if (root) focusPart(root);
}

// A selected prefix must not outlast its keys, because it would include those that are created next.
$effect(() => {
  if (results.count === 0 && !results.isAwaited) untrack(() => selection.clear());
});

// In the search box, Ctrl+Z would undo the typing instead of the deletion.
afterLastRow(() => results.count > 0, focus, {
  isReading: () => results.isAwaited,
  back: focus,
});

// The focus rests on the pane while there is no list, and is lost when the tree and the flat list replace each other.
let hadList = false;
$effect(() => {
  if (list && (document.activeElement === root || (hadList && isFocusLost()))) list.focus();
  hadList = Boolean(list);
});

/** Whether the rows for the current text are still loading. */
const isReading = $derived(
  results.isAwaited || (isTree && results.count > 0 && !tree.shows(pages.prefix)),
);

/** Moves the focus to the list after the new rows load, so that no key of the previous text is opened. */
function moveToList(maySearch: boolean): void {
  browser.search.flush();
  const isStopped = scan.state === 'cancelled' || scan.state === 'failed';
  if (maySearch && isStopped && results.count === 0) void results.runScan();
  else entering = { text: browser.search.text, field: document.activeElement, maySearch };
}

$effect(() => {
  if (entering === null) return;
  const { text, field, maySearch } = entering;
  // Enter on a prefix that has keys opens the first one, and does not scan a large cluster.
  const isScanWanted =
    maySearch && (results.count === 0 || results.query.inValues || results.order !== null);
  if (isReading || (isScanWanted && results.isPlanning)) return;
  const isWanted = text === browser.search.text && field === document.activeElement;
  if (isWanted && isScanWanted && scan.state === 'waiting') {
    // The focus stays in the box, where Esc cancels the scan and typing refines it.
    untrack(() => void results.runScan());
  } else if (isWanted) untrack(() => list?.focusCursorRow());
  entering = null;
});

/** Returns whether an action on a row applies to the selection instead. A row that is the entire selection keeps its own. */
function yieldsToSelection(target: RowTarget): boolean {
  if (selection.count !== 1) return selection.count > 1;
  if (target.kind === 'key') return selection.folders.count > 0 || !selection.has(target.row);
  const { scope } = selection;
  return (
    selection.isAll || scope.kind !== 'prefix' || !sameListed(scope, { prefix: target.prefix })
  );
}

function openMenu(row: RowTarget, at: DOMRect): void {
  const target = yieldsToSelection(row) ? 'selection' : row;
  menu = { target, anchor: { focus, getBoundingClientRect: () => at } };
}

function noteOf(target: RowTarget | 'selection'): string | null {
  if (target === 'selection') return menuMessages('selectionNote');
  return target.kind === 'folder' && isFiltered ? menuMessages('folderNote') : null;
}

function itemsOf(target: RowTarget | 'selection'): MenuItem[] {
  if (target === 'selection') return menus.ofSelection();
  return target.kind === 'key'
    ? menus.ofKey(target.row.key, target.row)
    : menus.ofFolder(target.prefix);
}

/** Starts a bulk action. A shortcut has no tooltip, so a toast explains why the action is disabled. */
function change(action: BulkKind, scope: BulkScope): void {
  if (refusal === null && model.offers(action, scope)) {
    model.change(action, scope);
    return;
  }
  const text = refusal ?? writeText('notAllowed', { user: model.access.user?.name ?? '' });
  app.toasts.failed(text, undefined, { key: soleName(scope) });
}

/** Returns the key or the folder that a scope consists of, unless it has several. */
function soleName(scope: BulkScope): Uint8Array | undefined {
  if (scope.kind === 'prefix') return scope.prefix.length > 0 ? scope.prefix : undefined;
  return scope.kind === 'keys' && scope.keys.length === 1 ? scope.keys[0] : undefined;
}

let wasListClicked = false;

/** The first click on a row can open the detail pane under the pointer, where the second must not press a button. */
function finishDoubleClick(event: MouseEvent): void {
  const isInList = root !== undefined && event.composedPath().includes(root);
  const { key } = browser.opened;
  if (event.detail === 2 && wasListClicked && !isInList && key !== null) {
    event.stopPropagation();
    model.tabs.keep(key);
    focus();
  }
  wasListClicked = isInList;
}

const commands: RowCommands = {
  deleteMarked: () => change('delete', selection.scope),
  change: (target, action) =>
    change(action, yieldsToSelection(target) ? selection.scope : scopeOf(target)),
  menu: openMenu,
};
</script>

<svelte:document bind:visibilityState={visibility} />

{#snippet heads()}
  <ListHeads {isTree} countsChildren={model.readsLevels} {columns} order={results.order} onsort={(order) => void browser.sort(order)} />
{/snippet}

<div class="fill-column grow" hidden={model.panel !== 'list'}>
  <ListToolbar bind:this={toolbar} {model} onenter={moveToList} onleave={focus} />
  {#if model.access.readable.length > 0}
    <ReadableBar {model} />
  {/if}
  <div bind:clientWidth={widths.splitPx} class="split fill-height" role="presentation" class:beside={isOpen} style:--share="{share * 100}%" onclickcapture={finishDoubleClick}>
    <section bind:this={root} bind:clientWidth={widths.listPx} class="pane fill-column grow" class:selecting={selection.count > 0} style:--key-columns={template} aria-label={w('listLabel')}>
      {#if pages.problem !== null && pages.loaded && !isCompacted}
        {@const error = errorText(pages.problem)}
        <ReadFailure
          text={model.hasRevisions ? w('staleFailed', { error, revision: pages.revision }) : error}
          testid="keys-stale"
          onretry={() => void pages.retry()}
        />
      {:else if pages.loaded && isCompacted && browser.past === null}
        <Notice tone="warn" testid="keys-stale">
          {w('compacted', { revision: pages.revision })}
          {#snippet action()}
            <Button size="sm" onclick={() => void browser.refresh()}>{w('refresh')}</Button>
          {/snippet}
        </Notice>
      {/if}
      {#if results.count === 0}
        <ListEmpty {model} {cluster} {refusal} />
      {:else}
        {#key scroll}
          {#if isTree}
            <TreeList bind:this={list} {heads} {model} {columns} {commands} {onviewport} />
          {:else}
            <FlatList bind:this={list} {heads} {model} {columns} groups={nearby.groups} {commands} {onviewport} />
          {/if}
        {/key}
      {/if}
      {#if scan.plan !== null}<ScanStatus {results} plan={scan.plan} />{/if}
      {#if selection.count > 0}<SelectionBar {model} {cluster} {menus} {refusal} />{/if}
    </section>
    <!-- It stays mounted, because it restores unsaved edits. -->
    <div class="detail fill-height" hidden={!isOpen} aria-busy={browser.opened.next !== null}>{@render children()}</div>
    {#if isOpen}
      <Divider
        {share}
        usual={neededShare}
        label={listMessages('divider')}
        onchange={(chosen) => mode.setShare(chosen === neededShare ? null : chosen)}
      />
    {/if}
  </div>
</div>
<Menu
  open={menu !== null}
  anchor={menu?.anchor}
  items={menu === null ? [] : itemsOf(menu.target)}
  note={menu && noteOf(menu.target)}
  label={listMessages('rowMenu')}
  testid="keys-row-menu"
  onclose={() => (menu = null)}
/>

<style>
  .pane {
    /* The checkboxes are in the gutter. */
    --gutter: 24px;
    overflow: hidden;
  }
  .split,
  .detail {
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
  /* While the previous key is still shown, this keeps the pointer from its buttons. Unlike `inert`, it restyles nothing. */
  .detail::after {
    content: '';
    position: absolute;
    inset: 0;
    z-index: 1;
    pointer-events: none;
  }
  .detail[aria-busy='true']::after {
    pointer-events: auto;
  }
  .beside {
    grid-template-columns: var(--share) minmax(0, 1fr);
  }
  [hidden] {
    display: none;
  }
  .pane :global(.key-columns) {
    display: grid;
    grid-template-columns: var(--key-columns);
    align-items: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-5) 0 var(--gutter);
  }
  .pane :global(.key-columns > *) {
    min-width: 0;
  }
  .pane :global(.key-columns > .select) {
    position: absolute;
    inset-block: 0;
    left: 0;
    display: flex;
    opacity: 0;
  }
  .pane :global(.select label) {
    justify-content: center;
    width: var(--gutter);
  }
  .selecting :global(.key-columns > .select),
  .pane :global(.key-columns:hover > .select),
  .pane :global(:focus-visible .active .select) {
    opacity: 1;
  }
  @media (hover: none) {
    .pane :global(.key-columns > .select) {
      opacity: 1;
    }
  }
  .pane :global(.key-columns.changed:not(.deleted)) {
    background: var(--ok-soft);
    box-shadow: inset 2px 0 var(--ok);
  }
  .pane :global(.key-columns.deleted .mono) {
    color: var(--fg-3);
    text-decoration: line-through;
  }
</style>
