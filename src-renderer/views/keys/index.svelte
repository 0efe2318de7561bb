<script lang="ts">
import { tick, untrack } from 'svelte';
import Notice from '#components/Notice.svelte';
import OperationsNotice from '#components/operations/OperationsNotice.svelte';
import { writeMessages } from '#components/overlays/write-messages.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { afterFrame } from '#lib/after-frame.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { acceptFiles, isSnapshotFile } from '#lib/file-drop.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import { useIsShown, whileShown } from '#lib/shown.svelte.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { cacheKeys } from './cached-keys.svelte.ts';
import ChangesBar from './changes/ChangesBar.svelte';
import { revertLinkedEdit } from './changes/revert-edit.ts';
import { preloadEditor } from './detail/code-editor/load-editor.ts';
import KeyPane from './detail/KeyPane.svelte';
import { Preferences } from './detail/preferences.svelte.ts';
import { finishSwitchOnInput } from './finish-switch.ts';
import KeysDialogs from './KeysDialogs.svelte';
import KeysHead from './KeysHead.svelte';
import { type KeysActions, useKeysActions, WRITE_ACTIONS } from './keys-actions.ts';
import type { Refusal } from './keys-model.svelte.ts';
import ListPane from './ListPane.svelte';
import { copyToCluster } from './menus/copy-to-cluster.ts';
import { keysMenuMessages } from './menus/messages.ts';
import { useObjectMenus } from './menus/object-menus.ts';
import { objectActions } from './menus/palette-actions.ts';
import { keysMessages } from './messages.ts';
import { keysPastMessages } from './past/messages.ts';
import PastBar from './past/PastBar.svelte';
import { keysStoreMessages } from './store-messages.ts';
import TabbedPane from './tabs/TabbedPane.svelte';
import { keysTxnMessages } from './txn/messages.ts';
import TxnView from './txn/TxnView.svelte';

const { cluster, client, params }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(keysMessages);
const pastMessages = useMessages(keysPastMessages);
const txnMessages = useMessages(keysTxnMessages);
const menuMessages = useMessages(keysMenuMessages);
const storeMessages = useMessages(keysStoreMessages);
const writeText = useMessages(writeMessages);
const access = useAccess();
const isShown = useIsShown();

const clusterId = untrack(() => cluster.id);
const cached = untrack(() => cacheKeys(app, client, cluster));
const { model } = cached;
$effect.pre(() => {
  if (isShown() && cluster.id === clusterId) cached.update(cluster, access);
});
const { browser, mode } = model;
const { pages, opened } = browser;
const preferences = new Preferences(app.workspace.shared);
const { panel, outage } = $derived(model);
let list: ListPane | undefined = $state();
let pane: KeyPane | undefined = $state();

const refusal = $derived(textOf(model.refusal));
/** The shell reports every other outage. */
const isShownStopped = $derived(outage === 'stopped' && pages.loaded);
const isKeyDenied = $derived(opened.key !== null && !access.canWrite(opened.key));

function textOf(why: Refusal | null): string | null {
  if (why === 'stopped') return w('refuseStopped');
  if (why === 'readOnly') return t('cluster.readOnlyWhy');
  if (why === 'denied') return writeText('notAllowed', { user: access.user?.name ?? '' });
  if (why === 'noQuorum') return w('refuseNoQuorum');
  if (why === 'noDatabase') return t('cluster.noDatabase');
  if (why === 'login') return t('login.required');
  if (why === 'unreachable') return t('cluster.unreachableWhy');
  return why === 'past' ? pastMessages('readOnly') : null;
}

let applied: ViewParams;
// The keys are requested first, so that the cluster works while the view is being rendered.
$effect.pre(() => (isShown() ? untrack(activate) : undefined));
// The route can change while the view is shown.
whileShown(() => {
  if (params !== applied) untrack(() => void model.applyParams(params));
  applied = params;
});
whileShown(() => {
  if (opened.isSwitching) return;
  const now = model.params;
  untrack(() => app.setRouteParams(clusterId, 'keys', now, model.isStepFrom(params)));
});
$effect(() => {
  if (!opened.isSwitching || opened.next !== null) return undefined;
  return afterFrame(() => opened.finishSwitch());
});
whileShown(() => finishSwitchOnInput(browser));
$effect(() => {
  const operations = model.operations.all ?? [];
  untrack(() => {
    for (const { from, to } of model.bookmarks.followUndos(operations)) model.tabs.follow(from, to);
  });
});
whileShown(() => {
  const now = outage;
  untrack(() => model.reloadOnRecovery(now));
});
whileShown(() => {
  if (access.readable.length > 0) untrack(() => model.listReadableKeys());
});
$effect(() => {
  const { detail } = opened;
  if (detail !== null) untrack(() => browser.results.scan.renew(detail));
});
whileShown(() => {
  if (!model.readsLevels) untrack(() => model.listIfNeeded());
});
$effect(() => model.tabs.closeHiddenPreview());
whileShown(() => model.retryLater());
// The first key must not wait for the editor's code.
$effect(() => (pages.loaded ? preloadEditor() : undefined));

const menus = useObjectMenus(model, { cluster: () => cluster, refusal: () => refusal });
const actions: KeysActions = {
  focusSearch: () => {
    if (panel === 'list') return list?.focusSearch();
    model.returnToList();
    // The box can take the focus only after the list is shown again.
    void tick().then(() => list?.focusSearch());
  },
  create: () => model.create(),
  refresh: () => void model.reload(),
  star: () => {
    const folder = model.isCursorOnFolder ? model.cursorFolder : null;
    if (folder !== null) menus.toggleStar(folder, 'folders');
    else if (opened.key !== null) menus.toggleStar(opened.key, 'starred');
  },
  past: () => (model.past === null ? model.openPast() : returnToList()),
  showDeleted: () =>
    openHistory({ only: 'deletions', prefix: displayBytes(browser.results.prefix) }),
  operations: () => openHistory({ only: 'own' }),
  txn: () => (panel === 'txn' ? returnToList() : model.openTxn()),
  kind: () => {
    model.setKind(mode.kind === 'flat' ? 'tree' : 'flat');
    // Switching the mode replaces the list component, which loses the focus.
    void tick().then(() => {
      if (isFocusLost()) list?.focus();
    });
  },
  edit: () => pane?.edit(),
  selectAll: () => {
    browser.search.flush();
    browser.selection.selectAll();
    focusList();
  },
  exportKeys: () => withScope((scope) => model.export(scope)),
  importKeys: () => model.import(),
  copyTo: () => withScope((scope) => copyToCluster(app, model, scope)),
};
const { shortcuts, palette } = useKeysActions(actions);
const isAway = $derived(panel !== 'list' || model.past !== null);
/** Esc returns to the current key list from anywhere in the view. */
const back = {
  keys: 'escape',
  label: () => (panel === 'list' ? pastMessages('back') : txnMessages('close')),
  inFields: true,
  when: () => isAway,
  run: returnToList,
};
const group = () => w('title');
useShortcuts(group, () => [...shortcuts, back]);
const offered = $derived(
  palette.filter(({ id }) => {
    if (id === 'keys.txn') return can(cluster, 'transactions');
    if (id === 'keys.past' || id === 'keys.trash') return model.hasRevisions;
    if (id === 'keys.select-all') return panel === 'list';
    return model.isWritable || !WRITE_ACTIONS.includes(id);
  }),
);
usePalette(() => [...objectActions(app, model, menus), ...offered]);

/** Starts a visit of the view, and returns a function that ends it. */
function activate(): () => void {
  applied = params;
  void model.activateView(params);
  void revertLinkedEdit(app, model, params);
  return () => {
    const isRouteBehind = browser.isSwitching;
    model.deactivateView();
    if (isRouteBehind) app.setRouteParams(clusterId, 'keys', model.params, false);
  };
}

function withScope(run: (scope: BulkScope) => void): void {
  const scope = model.currentScope;
  if (scope !== null) run(scope);
  else app.toasts.failed(menuMessages('scopeUnknown'));
}

/** Opens a dropped snapshot, and imports any other file. */
function ondrop(event: DragEvent): void {
  const file = event.dataTransfer?.files[0];
  if (file === undefined) return;
  event.preventDefault();
  const take = (isSnapshot: boolean) =>
    isSnapshot || !can(cluster, 'write') ? app.openSnapshot(file) : model.import(file);
  void isSnapshotFile(file).then(take, () => take(false));
}

function openHistory(filter: ViewParams): void {
  if (model.hasRevisions) app.navigate('history', filter);
}

function focusList(): void {
  list?.focus();
}

function returnToList(): void {
  model.returnToList();
  void tick().then(() => list?.focus());
}
</script>

<div
  class="view"
  role="group"
  aria-label={w('title')}
  data-testid="keys-view"
  ondragover={acceptFiles}
  {ondrop}
>
  <KeysHead {model} {cluster} {actions} {refusal} />
  {#if isShownStopped}<Notice testid="keys-stopped">{w('stopped')}</Notice>{/if}
  {#if cluster.unreadable !== undefined}
    {@const { count, sample } = cluster.unreadable}
    {@const keys = [...sample.map((key) => displayText(key) || '""'), ...(count > sample.length ? ['…'] : [])]}
    <Notice testid="keys-unreadable">{storeMessages('unreadable', { n: count, keys: keys.join(', ') })}</Notice>
  {/if}
  <OperationsNotice model={model.operations} onshow={actions.operations} />
  {#if model.past !== null && panel === 'list'}
    <PastBar model={model.past} {browser} onback={actions.past} />
  {/if}
  {#if panel === 'txn' && isShown()}
    <TxnView
      {client}
      clusterId={cluster.id}
      recent={model.recentTxns}
      draft={model.txnDraft}
      clientSettings={cluster}
      {refusal}
      onclose={returnToList}
    />
  {/if}
  <ListPane bind:this={list} {model} {cluster} {menus} {refusal}>
    <TabbedPane {model} {client} {clusterId} onback={focusList}>
      <!-- Its shortcuts and palette actions must not act on a key that is hidden. -->
      {#if panel === 'list'}
        <KeyPane
          bind:this={pane}
          {browser}
          {client}
          {cluster}
          {preferences}
          viewerMemory={model.tabs.active?.viewerMemory}
          isWritable={model.isWritable && !isKeyDenied}
          refusal={isKeyDenied ? textOf('denied') : refusal}
          restoreRefusal={textOf(isKeyDenied ? 'denied' : model.presentRefusal)}
          isOutageShown={outage !== null}
          onedit={(key) => model.tabs.keep(key)}
          menuOf={(key) => menus.ofKey(key, opened.detail)}
          onback={focusList}
          onrestore={(detail) => model.restore(detail)}
        />
      {/if}
    </TabbedPane>
  </ListPane>
  <ChangesBar {model} {client} {cluster} {preferences} finishMerge={() => pane?.finishMerge() ?? true} onback={focusList} />
</div>

{#if model.dialog !== null && isShown()}
  {#key model.dialog}
    <KeysDialogs {model} dialog={model.dialog} {cluster} {preferences} {refusal} onfocus={focusList} />
  {/key}
{/if}
