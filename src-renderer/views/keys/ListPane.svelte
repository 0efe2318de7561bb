<script lang="ts">
import { tick, untrack } from 'svelte';
import type { Reach } from '../../../src-main/contract/clusters/summary.ts';
import type { BulkScope } from '../../../src-main/contract/keys/bulk.ts';
import { asCallError, errorText } from '../../api/client.ts';
import Button from '../../components/Button.svelte';
import CopyButton from '../../components/CopyButton.svelte';
import IconButton from '../../components/IconButton.svelte';
import Notice from '../../components/Notice.svelte';
import type { Anchor } from '../../components/Popover.svelte';
import { readsInShell } from '../../lib/code/reads.ts';
import { useApp, useMessages } from '../../lib/context.ts';
import { afterLastRow } from '../../lib/last-row.svelte.ts';
import { focusPart, isFocusLost } from '../../lib/lost-focus.ts';
import BulkMenuButton from './bulk/BulkMenuButton.svelte';
import type { BulkKind } from './bulk/bulk-model.svelte.ts';
import { keysBulkMessages } from './bulk/messages.ts';
import type { KeyBrowser } from './key-browser.svelte.ts';
import FlatList from './list/FlatList.svelte';
import type { KeyTree } from './list/key-tree.svelte.ts';
import ListEmpty from './list/ListEmpty.svelte';
import ListHeads from './list/ListHeads.svelte';
import ListToolbar from './list/ListToolbar.svelte';
import type { ListKind, ListMode } from './list/list-mode.svelte.ts';
import { keysListMessages } from './list/messages.ts';
import RowMenu from './list/RowMenu.svelte';
import type { RowCommands } from './list/row-commands.ts';
import { type RowTarget, scopeOf } from './list/row-target.ts';
import TreeList from './list/TreeList.svelte';
import { keysMessages } from './messages.ts';
import type { KeyFinder } from './search/key-finder.svelte.ts';
import SearchPane from './search/SearchPane.svelte';

interface Props {
  browser: KeyBrowser;
  tree: KeyTree;
  mode: ListMode;
  finder: KeyFinder;
  reach: Reach;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  isStopped: boolean;
  oncreate: () => void;
  onbulk: (kind: BulkKind, scope: BulkScope) => void;
  onexport: (scope: BulkScope) => void;
  onimport: () => void;
  /** Called when Enter is pressed on the open key. */
  onedit: () => void;
  /** Searches the names of all keys for a text. */
  onfindanywhere: (text: string) => void;
}

const {
  browser,
  tree,
  mode,
  finder,
  reach,
  refusal,
  isStopped,
  oncreate,
  onbulk,
  onexport,
  onimport,
  onedit,
  onfindanywhere,
}: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);
const bulkMessages = useMessages(keysBulkMessages);
const listMessages = useMessages(keysListMessages);
const pages = $derived(browser.pages);

let root: HTMLElement | undefined = $state();
let toolbar: ListToolbar | undefined = $state();
let list: FlatList | TreeList | undefined = $state();
let finding: SearchPane | undefined = $state();
/** True if the search was closed while the list was loading. The list gets the focus once it renders. */
let isListAwaited = $state(false);
/** Set when Enter is pressed in the prefix field. The focus moves to the list once the rows have loaded. */
let entering = $state.raw<{ text: string; field: Element | null } | null>(null);
let menu = $state.raw<{ target: RowTarget; anchor: Anchor } | null>(null);

/** A range has no folders, so it is always shown flat. */
const kind = $derived<ListKind>(pages.listed.rangeEnd === undefined ? mode.kind : 'flat');
const withSize = $derived((pages.row(0)?.valueBytes ?? null) !== null);
const isCompacted = $derived(
  pages.problem !== null && asCallError(pages.problem).code === 'Compacted',
);

export function focusSearch(): void {
  toolbar?.focus();
}

export function focus(): void {
  if (finding) finding.focusFound();
  else if (list) list.focus();
  else if (root) focusPart(root);
}

afterLastRow(() => pages.loaded && pages.count > 0, focusSearch, {
  isReading: () => !pages.loaded,
  back: focus,
});

/** Opens or focuses the search. Opening it clears the selection, which would otherwise be hidden. */
export function find(): void {
  if (finder.isOpen) finding?.focus();
  else {
    browser.clearMarks();
    finder.isOpen = true;
  }
}

function leaveFind(): void {
  browser.clearMarks();
  finder.close();
  isListAwaited = !pages.loaded;
  void tick().then(() => list?.focus());
}

$effect(() => {
  if (!isListAwaited || !list) return;
  isListAwaited = false;
  if (isFocusLost()) list.focus();
});

/** Whether the rows for the current prefix are still loading. */
const isReading = $derived.by(() => {
  if (finder.isOpen) return finder.isAwaited(pages.listed);
  if (!pages.loaded) return pages.problem === null;
  return kind === 'tree' && pages.count > 0 && !tree.shows(pages.prefix);
});

/** Moves the focus to the list after the new rows load, so that no key of the previous prefix is opened. */
function enter(): void {
  browser.flushSearch();
  entering = { text: browser.prefixText, field: document.activeElement };
}

$effect(() => {
  if (entering === null || isReading) return;
  const isWanted =
    entering.text === browser.prefixText && entering.field === document.activeElement;
  entering = null;
  if (isWanted) untrack(() => (finding ?? list)?.enter());
});

const selectionText = $derived.by(() => {
  const { folders, marked } = browser;
  if (folders.count === 0) return w('marked', { count: marked.size });
  const parts = [listMessages('folders', { n: folders.count })];
  if (folders.outCount > 0) parts.push(listMessages('leftOut', { n: folders.outCount }));
  if (marked.size > 0) parts.push(listMessages('keys', { n: marked.size }));
  return parts.reduce((some, next) => listMessages('markedSome', { some, next }));
});

function markedCommands(): string {
  return readsInShell(browser.markedScope, reach)(app.shell) ?? '';
}

/** Returns the keys that an action on a row applies to: the entire selection if the row is part of it. */
function scopeAt(target: RowTarget): BulkScope {
  const isMarked =
    target.kind === 'key' ? browser.isMarked(target.row) : browser.markOf(target.prefix) === 'all';
  return isMarked && browser.markedCount > 1 ? browser.markedScope : scopeOf(target);
}

/** Starts a bulk action. A shortcut has no tooltip, so a toast explains why the action is disabled. */
function change(action: BulkKind, scope: BulkScope): void {
  if (refusal === null) onbulk(action, scope);
  else app.toasts.failed(refusal);
}

const commands: RowCommands = {
  deleteMarked: () => change('delete', browser.markedScope),
  change: (target, action) => change(action, scopeAt(target)),
  edit: () => onedit(),
  menu: (target, at) => {
    menu = { target, anchor: { focus, getBoundingClientRect: () => at } };
  },
};
</script>

<section bind:this={root} class="pane" aria-label={w('listLabel')}>
  <ListToolbar
    bind:this={toolbar}
    {browser}
    {kind}
    isFinding={finder.isOpen}
    {refusal}
    onenter={enter}
    onleave={focus}
    onkind={(next) => mode.setKind(next)}
    onfind={() => (finder.isOpen ? leaveFind() : find())}
    onbulk={(action) => onbulk(action, browser.typedScope())}
    onfile={(action) => (action === 'export' ? onexport(browser.typedScope()) : onimport())}
  />
  {#if pages.problem !== null && pages.loaded && !(isCompacted && browser.past !== null)}
    <Notice tone="warn" testid="keys-stale">
      {isCompacted
        ? w('compacted', { revision: pages.revision })
        : w('staleFailed', { error: errorText(pages.problem), revision: pages.revision })}
      {#snippet action()}
        <Button size="sm" onclick={() => void (isCompacted ? browser.refresh() : pages.retry())}>
          {isCompacted ? w('refresh') : w('retry')}
        </Button>
      {/snippet}
    </Notice>
  {/if}
  {#if finder.isOpen}
    <SearchPane
      bind:this={finding}
      {finder}
      {browser}
      {commands}
      {onfindanywhere}
      onclose={leaveFind}
    />
  {:else if !pages.loaded || pages.count === 0}
    <ListEmpty {browser} {reach} {refusal} {isStopped} {oncreate} {onfindanywhere} />
  {:else}
    {#snippet heads()}<ListHeads {mode} isTree={kind === 'tree'} {withSize} />{/snippet}
    {#if kind === 'tree'}
      <TreeList bind:this={list} {heads} {browser} {tree} separator={mode.separator} {commands} />
    {:else}
      <FlatList bind:this={list} {heads} {browser} {withSize} {commands} />
    {/if}
  {/if}
  {#if browser.markedCount > 0}
    <div class="foot-bar" data-testid="keys-marked">
      <span class="med grow ell">
        {selectionText}
      </span>
      <CopyButton text={markedCommands} label={w('copyCommand')} withLabel />
      <Button
        size="sm"
        variant="danger"
        disabled={refusal !== null}
        title={refusal ?? ''}
        onclick={commands.deleteMarked}
      >{w('deleteMarked')}</Button>
      <BulkMenuButton
        label={bulkMessages('open')}
        size="sm"
        {refusal}
        testid="keys-marked-more"
        onbulk={(action) => onbulk(action, browser.markedScope)}
        onexport={() => onexport(browser.markedScope)}
      />
      <IconButton
        icon="close"
        size="sm"
        label={w('clearMarks')}
        onclick={() => browser.clearMarks()}
      />
    </div>
  {/if}
</section>
<RowMenu
  target={menu?.target ?? null}
  anchor={menu?.anchor}
  {reach}
  {refusal}
  onbulk={commands.change}
  onexport={(target) => onexport(scopeAt(target))}
  onclose={() => (menu = null)}
/>

<style>
  .pane {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
  }
  .pane :global(.key-columns) {
    grid-template-columns: 14px minmax(0, 1fr) 72px 56px;
    column-gap: var(--s-3);
    padding: 0 var(--s-4) 0 var(--gutter);
  }
  .pane :global(.key-columns.tree) {
    grid-template-columns: 14px minmax(0, 1fr) 72px 72px;
  }
  .pane :global(.key-columns.sized) {
    grid-template-columns: 14px minmax(0, 1fr) 72px 56px 60px;
  }
</style>
