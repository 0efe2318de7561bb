<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysSearchMessages } from '../search/messages.ts';
import { keysTxnMessages } from '../txn/messages.ts';
import BookmarksButton from './BookmarksButton.svelte';
import type { ListKind, OptionalColumn } from './list-mode.svelte.ts';
import { isEveryKey, listedText } from './listed.ts';
import MoreButton from './MoreButton.svelte';
import { MAX_MARKED } from './marked-folders.svelte.ts';
import { keysListMessages } from './messages.ts';
import { useScopeItems } from './scope-items.ts';

interface Props {
  model: KeysModel;
  hasTransactions: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Moves the focus from the search box to the list. `maySearch` is true for Enter. */
  onenter: (maySearch: boolean) => void;
  /** Moves the focus to the list without opening a key. */
  onleave: () => void;
}

const { model, hasTransactions, refusal, onenter, onleave }: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const searchMessages = useMessages(keysSearchMessages);
const txnMessages = useMessages(keysTxnMessages);
const scopeItems = useScopeItems();
const { browser, mode } = $derived(model);
const { results, options } = $derived(browser);

let search: HTMLInputElement | undefined = $state();

/** Names the keys that the menu's actions apply to. */
const scopeNote = $derived.by(() => {
  const { scope } = results;
  if (scope === null) return w('scopeUnknown', { max: MAX_MARKED });
  if (scope.kind !== 'prefix') return w('scopeMatches', { n: scope.keys.length });
  if (isEveryKey(scope)) return w('scopeAll');
  const prefix = listedText(scope, 200);
  if (scope.rangeEnd !== undefined) return w('scopeRange', { range: prefix });
  return w(results.count > results.prefixCount ? 'scopePrefixOnly' : 'scopePrefix', { prefix });
});

export function focus(): void {
  search?.focus();
  search?.select();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape') {
    // Leaving the field enables single-letter shortcuts again. The event still reaches the view's own Esc handler.
    if (browser.text === '') onleave();
    else {
      event.preventDefault();
      if (results.scan.state === 'running') results.scan.cancel();
      else browser.type('');
    }
  } else if (event.key === 'ArrowDown' || event.key === 'Enter') {
    event.preventDefault();
    onenter(event.key === 'Enter');
  }
}

function columnItem(column: OptionalColumn): MenuItem {
  return {
    id: `column-${column}`,
    label: w(mode.columns[column] ? `hide_${column}` : `show_${column}`),
    icon: 'columns',
    run: () => {
      mode.toggleColumn(column);
      // The tree has no sizes.
      if (column === 'size' && mode.columns.size) mode.setKind('flat');
      else if (results.order?.by === column) void browser.sort(null);
    },
  };
}

function items(): MenuItem[] {
  const actions = scopeItems(model, results.scope, {
    id: 'bulk',
    refusal,
    isSeparated: true,
    hasImport: true,
  });
  const refresh: MenuItem = {
    id: 'refresh',
    label: `${viewMessages('refresh')} (R)`,
    icon: 'refresh',
    run: () => void model.reload(),
  };
  const txn: MenuItem = {
    id: 'txn',
    label: `${txnMessages('open')} (X)`,
    icon: 'terminal',
    run: () => model.openTxn(),
  };
  return [
    refresh,
    columnItem('value'),
    columnItem('size'),
    ...(hasTransactions ? [txn] : []),
    ...actions,
  ];
}
</script>

<div class="bar">
  <div class="search" title={searchMessages('hint')}>
    <TextField
      value={browser.text}
      bind:element={search}
      label={viewMessages('searchLabel')}
      hideLabel
      placeholder={options.isRegex ? searchMessages('placeholderRegex') : viewMessages('searchPlaceholder')}
      icon="search"
      kbd="/"
      mono
      testid="keys-search"
      oninput={(text) => browser.type(text)}
      {onkeydown}
    />
  </div>
  <span class="options">
    <Button
      variant="quiet"
      pressed={options.inValues}
      title={searchMessages('inValuesHint')}
      testid="find-values"
      onclick={() => browser.setOptions({ inValues: !options.inValues })}
    >{searchMessages('inValues')}</Button>
    <Button
      variant="quiet"
      pressed={options.isRegex}
      title={searchMessages('regexHint')}
      testid="find-regex"
      onclick={() => browser.setOptions({ isRegex: !options.isRegex })}
    >{searchMessages('regex')}</Button>
  </span>
  <Segments
    value={mode.kind}
    label={w('kindLabel')}
    options={[
      { value: 'flat' as ListKind, label: w('flat'), icon: 'list', iconOnly: true },
      { value: 'tree' as ListKind, label: w('tree'), icon: 'tree', iconOnly: true },
    ]}
    testid="keys-kind"
    onchange={(kind) => model.setKind(kind)}
  />
  <BookmarksButton
    bookmarks={model.bookmarks}
    onopen={(key) => {
      browser.openKey(key);
      onleave();
    }}
  />
  <MoreButton label={w('more')} {items} note={scopeNote} testid="keys-more" onopen={() => browser.flushSearch()} />
</div>

<style>
  .search {
    flex: 0 1 720px;
    min-width: 0;
  }
  .options {
    display: flex;
    gap: 2px;
    margin-right: auto;
  }
  @container pane (max-width: 760px) {
    .search {
      flex: 1 1 160px;
    }
  }
</style>
