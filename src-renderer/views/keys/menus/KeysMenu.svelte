<script lang="ts">
import MoreButton from '#components/controls/MoreButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import Popover from '#components/overlays/Popover.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import type { KeysActions } from '../keys-actions.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import BookmarkList from '../list/BookmarkList.svelte';
import { isEveryKey, listedText } from '../list/listed.ts';
import { keysMessages } from '../messages.ts';
import { keysPastMessages } from '../past/messages.ts';
import { keysTransferMessages } from '../transfer/messages.ts';
import { keysTxnMessages } from '../txn/messages.ts';
import { keysMenuMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  actions: KeysActions;
  hasTransactions: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

/** The ⋯ menu of the view, and the popovers that it opens. None of its items changes the listed keys. */
const { model, actions, hasTransactions, refusal }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(keysMenuMessages);
const viewMessages = useMessages(keysMessages);
const pastMessages = useMessages(keysPastMessages);
const txnMessages = useMessages(keysTxnMessages);
const transferMessages = useMessages(keysTransferMessages);
const { browser, mode } = $derived(model);
const { results, selection } = $derived(browser);

let button: HTMLButtonElement | undefined = $state();
let popover = $state<'bookmarks' | 'separator' | null>(null);

/** Names the keys that are exported or copied. */
const scopeNote = $derived.by(() => {
  if (selection.count > 0) return w('scopeSelection');
  const { scope } = results;
  if (scope === null) return w('scopeUnknown');
  if (scope.kind !== 'prefix') {
    return w(results.scan.isComplete ? 'scopeMatches' : 'scopeShown', { n: scope.keys.length });
  }
  if (isEveryKey(scope)) return w('scopeAll');
  const prefix = listedText(scope, 200);
  if (scope.rangeEnd !== undefined) return w('scopeRange', { range: prefix });
  return w(results.count > results.prefixCount ? 'scopePrefixOnly' : 'scopePrefix', { prefix });
});

const bookmarks: MenuItem = $derived({
  id: 'bookmarks',
  label: w('bookmarks'),
  icon: 'star',
  run: () => (popover = 'bookmarks'),
});
const compare: MenuItem = $derived({
  id: 'compare',
  label: w('compareKeys'),
  icon: 'diff',
  run: () => {
    const revision = browser.past === null ? {} : { rev: String(browser.past) };
    app.navigate('compare', {
      prefix: displayBytes(browser.search.typed().prefix),
      ...revision,
    });
  },
});
const settings: MenuItem[] = $derived([
  {
    id: 'column-size',
    label: w(mode.showsSizes ? 'hideSizes' : 'showSizes'),
    icon: 'columns',
    run: toggleSizes,
  },
  { id: 'separator', label: w('separatorMenu'), icon: 'tree', run: () => (popover = 'separator') },
]);

// The other items of the menu are offered in keys-actions.ts.
usePalette(() =>
  [bookmarks, compare, ...settings].map(({ id, label, icon = 'more', run }) => ({
    id: `keys.${id}`,
    label: () => label,
    icon,
    run,
  })),
);

function toggleSizes(): void {
  mode.toggleSizes();
  // The tree has no sizes.
  if (mode.showsSizes) mode.setKind('flat');
  else if (results.order?.by === 'size') void browser.sort(null);
}

function items(): MenuItem[] {
  const pastLabel = pastMessages(model.past === null ? 'open' : 'back');
  const past: MenuItem = {
    id: 'past',
    label: `${pastLabel} (P)`,
    icon: 'history',
    run: actions.past,
  };
  const txn: MenuItem = {
    id: 'txn',
    label: `${txnMessages('open')} (X)`,
    icon: 'terminal',
    run: actions.txn,
  };
  return [
    {
      id: 'refresh',
      label: `${viewMessages('refresh')} (R)`,
      icon: 'refresh',
      run: actions.refresh,
    },
    bookmarks,
    ...(model.hasRevisions ? [past] : []),
    compare,
    ...(hasTransactions ? [txn] : []),
    {
      id: 'hide-values',
      label: t(app.hidesValues ? 'settings.showValues' : 'settings.hideValues'),
      icon: 'shield',
      separated: true,
      run: () => (app.hidesValues = !app.hidesValues),
    },
    ...settings,
    ...listingItems(),
  ];
}

function listingItems(): MenuItem[] {
  const unknown = selection.count === 0 && results.scope === null ? w('scopeUnknown') : null;
  const importing: MenuItem = {
    id: 'import',
    label: transferMessages('importMenu'),
    icon: 'upload',
    refusal,
    run: actions.importKeys,
  };
  return [
    {
      id: 'select-all',
      label: `${w('selectAll')} (${app.shortcuts.display('mod+a')})`,
      icon: 'check',
      separated: true,
      run: actions.selectAll,
    },
    {
      id: 'copy-to',
      label: w('copyToCluster'),
      refusal: unknown,
      run: actions.copyTo,
    },
    {
      id: 'export',
      label: transferMessages('exportMenu'),
      icon: 'download',
      refusal: unknown,
      run: actions.exportKeys,
    },
    ...(model.isWritable ? [importing] : []),
  ];
}

function close(): void {
  popover = null;
}
</script>

<MoreButton
  bind:element={button}
  label={w('more')}
  {items}
  note={scopeNote}
  testid="keys-more"
  onopen={() => browser.search.flush()}
/>
{#if popover === 'bookmarks'}
  <Popover open anchor={button} label={w('bookmarks')} align="end" width="min(560px, 90vw)" testid="keys-bookmarks-list" onclose={close}>
    <BookmarkList
      bookmarks={model.bookmarks}
      onopen={(key) => {
        close();
        button?.focus();
        browser.openKey(key);
      }}
      onlist={(folder) => {
        close();
        button?.focus();
        void model.applyParams({ ...model.params, search: folder, regex: '', values: '' });
      }}
    />
  </Popover>
{:else if popover === 'separator'}
  <Popover open anchor={button} label={w('separator')} align="end" width="260px" onclose={close}>
    <div class="separator">
      <TextField
        value={mode.separator}
        label={w('separator')}
        hint={w('separatorHint')}
        maxlength={8}
        mono
        testid="keys-separator"
        oninput={(text) => mode.setSeparator(text)}
        onkeydown={(event) => {
          if (event.key !== 'Enter') return;
          // The key would otherwise press the button that gets the focus.
          event.preventDefault();
          close();
          button?.focus();
        }}
      />
    </div>
  </Popover>
{/if}

<style>
  .separator {
    padding: var(--s-2);
    white-space: normal;
  }
</style>
