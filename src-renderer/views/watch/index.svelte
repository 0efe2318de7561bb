<script lang="ts">
import { tick, untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import { lookUpLeases } from '#components/leases/deleted-lease.ts';
import Notice from '#components/Notice.svelte';
import ReadableRanges from '#components/ReadableRanges.svelte';
import { decoderOf } from '#components/values/decoder-client.svelte.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { copyText } from '#lib/clipboard.ts';
import type { KeyAction } from '#lib/code/actions.ts';
import { SHELL_NAMES } from '#lib/code/command.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { closeTabChord, usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { useKept, useKeptState, useRouteParams } from '#lib/workspace/view-state.svelte.ts';
import { saveEvents } from './events/event-export.ts';
import { watchMessages } from './messages.ts';
import { MAX_RULES, type NoticeRule } from './notifications/notice-rules.svelte.ts';
import RulesDialog from './notifications/RulesDialog.svelte';
import { sentenceOf } from './status.ts';
import WatchFormBar from './WatchFormBar.svelte';
import WatchPane from './WatchPane.svelte';
import WatchTabs from './WatchTabs.svelte';
import { closeShortcut, menuItems, offeredActions, watchShortcuts } from './watch-actions.ts';
import { MAX_SESSIONS } from './watch-board.svelte.ts';
import { WatchForm } from './watch-form.svelte.ts';
import { keepWatchHost } from './watch-host.svelte.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { type Scope, targetEnd, targetText, type WatchTarget } from './watch-target.ts';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(watchMessages);
const access = useAccess();
// The view is remounted when the cluster changes.
const { board } = untrack(() => keepWatchHost(app, client, cluster));
const form = useKept('form', () => new WatchForm());

const formBar = useKeptState('form bar', { isOpen: false });
let areRulesOpen = $state(false);
let newButton: HTMLButtonElement | undefined = $state();
let field: HTMLInputElement | undefined = $state();
let pane: WatchPane | undefined = $state();

const isStopped = $derived(cluster.health === 'stopped');
const active = $derived(board.active);
const isEmpty = $derived(board.sessions.length === 0);
const isLimited = $derived(access.readable.length > 0);
const canWatchAll = $derived(isLimited || access.canReadPrefix(new Uint8Array()));
const refusal = $derived.by(() => {
  if (isStopped) return w('clusterStopped');
  return board.isFull ? w('tooMany', { max: MAX_SESSIONS }) : null;
});
const ruleCount = $derived(board.rules.enabled.length);
const unwatchedCount = $derived(board.rules.enabled.filter((rule) => !board.feeds(rule)).length);

$effect(() => {
  if (overview?.revision != null) board.seen.observe(Date.now(), overview.revision);
});

useRouteParams({
  read: () => ({
    watch: active && routeName(active),
    search: active?.events.searchText,
    type: active?.events.shownType === 'all' ? null : active?.events.shownType,
  }),
  apply: (params) => {
    if (params.key === undefined) showRoutedWatch(params);
    else if (params.notify === '1') notifyOfKey(typedBytes(params.key));
    else watchKey(typedBytes(params.key), params.prefix === '1' ? 'prefix' : 'key');
  },
  steps: ['watch'],
});

function routeName({ target }: WatchSession): string {
  return targetText(target, '*');
}

/** Shows an open watch. Back must not start a watch again that the user has closed. */
function showRoutedWatch({ watch, search = '', type }: ViewParams): void {
  const session = [active, ...board.sessions].find((one) => one && routeName(one) === watch);
  if (!session) return;
  board.activeId = session.id;
  const { events } = session;
  const shown = type === 'put' || type === 'delete' ? type : 'all';
  if (shown !== events.shownType || search !== events.searchText) events.narrow(shown, search);
}

/** Shows the watch on a key or prefix, without the form. */
function watchKey(key: Uint8Array, scope: Scope): void {
  form.show(key, scope);
  const target = { scope, key, rangeEnd: new Uint8Array(), startRevision: 0, only: null };
  if (!isStopped && board.show(target) === null) {
    app.toasts.failed(w('tooMany', { max: MAX_SESSIONS }));
  }
}

/** Starts the watch that a rule needs. Returns false if it cannot, for the reason in `refusal`. */
function watchFor(rule: NoticeRule): boolean {
  return !isStopped && board.watchFor(rule);
}

/** Adds a rule for every change of a key, if its watch can run. */
function notifyOfKey(prefix: Uint8Array): void {
  const rule = { prefix, isKey: true, type: 'any', threshold: 1, seconds: 1 } as const;
  const key = displayBytes(prefix);
  const refuse = (why: string) => app.toasts.failed(w('ruleRefused', { key, why }));
  if (!watchFor(rule)) refuse(refusal ?? '');
  else if (!board.rules.add(rule)) refuse(w('rulesFull', { max: MAX_RULES }));
  else {
    app.toasts.done(w('ruleAdded', { key }));
    if (board.rules.permission === 'default') void board.rules.request();
  }
}

const actions = {
  newWatch: openForm,
  search: () => (active === null ? openForm() : pane?.focusSearch()),
  togglePause: () => active !== null && togglePause(active),
  toggleAll: () => (board.isAnyRunning ? board.pauseAll() : board.resumeAll()),
  step: (by: 1 | -1) => {
    board.step(by);
    focusPane();
  },
  rules: () => {
    areRulesOpen = true;
  },
  exportEvents: () => active !== null && void exportEvents(active),
  stop: () => active !== null && (active.isOpen ? active.stop() : active.restart()),
  clear: () => active?.clear(),
  close: () => active !== null && board.close(active.id),
  copy: () => active !== null && hasCommand(active) && copyCommand(active),
  copyTypeScript: () => active !== null && hasCommand(active) && void copy(typeScriptCode(active)),
};

// The shortcuts and palette actions are registered while the view is open.
const group = () => w('title');
useShortcuts(group, () => [
  ...watchShortcuts(board, actions, w),
  closeTabChord(app, closeShortcut(board, actions, w)),
]);
usePalette(() => offeredActions(board, actions, w));

function watchAll(): void {
  watchKey(new Uint8Array(), 'prefix');
  closeForm();
}

function openForm(): void {
  formBar.isOpen = true;
  void tick().then(() => {
    field?.focus();
    field?.select();
  });
}

function focusPane(): void {
  void tick().then(() => (pane ?? newButton)?.focus());
}

function closeForm(): void {
  formBar.isOpen = false;
  focusPane();
}

function start(): void {
  const target = form.submit();
  if (target === null) return;
  board.start(target);
  // The focus goes to the new list, so that Space pauses it.
  closeForm();
}

function replace(session: WatchSession, target: WatchTarget): void {
  board.close(session.id);
  board.show(target);
  focusPane();
}

function togglePause(session: WatchSession): void {
  if (session.hold.reason === 'paused') session.resume();
  else if (session.isOpen) session.pause();
}

function actionOf({ target }: WatchSession): KeyAction {
  const { scope, key, startRevision } = target;
  const rangeEnd = scope === 'range' ? targetEnd(target) : undefined;
  return {
    kind: 'watch',
    key,
    prefix: scope === 'prefix',
    rangeEnd,
    startRevision,
    prevValue: true,
  };
}

const command = (session: WatchSession) => toEtcdctl(actionOf(session), cluster);
const typeScriptCode = (session: WatchSession) => toTypeScript(actionOf(session), cluster);

/** etcd would deny the command for all keys to a user who can read only some. */
function hasCommand({ readableRanges }: WatchSession): boolean {
  if (readableRanges) app.toasts.failed(w('noSingleCommand'));
  return !readableRanges;
}

function copyCommand(session: WatchSession): void {
  const text = command(session)(app.shell);
  if (text !== null) void copy(text);
  else app.toasts.failed(t('common.notInShell', { shell: SHELL_NAMES[app.shell] }));
}

async function copy(text: string): Promise<void> {
  if (await copyText(text)) app.toasts.done(t('common.copied'));
  else app.toasts.failed(t('common.copyFailed'));
}

async function exportEvents(session: WatchSession): Promise<void> {
  const target = targetText(session.target, '');
  const decoder = decoderOf(client, cluster.id);
  const call = new Call();
  const saved = await call.read(() =>
    saveEvents(
      session.events.rows(),
      decoder,
      lookUpLeases(client, cluster.id),
      target,
      Date.now(),
    ),
  );
  if (saved.ok) app.toasts.done(w('exported', { n: saved.value.count, name: saved.value.name }));
  else app.toasts.failed(errorText(saved.error));
}
</script>

{#snippet readable()}
  <ReadableRanges
    onchoose={(key, isPrefix) => app.navigate('watch', isPrefix ? { key, prefix: '1' } : { key })}
  />
{/snippet}

<div class="view" data-testid="watch-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="watch-say">
      {sentenceOf(board, w)}
      {#if ruleCount > 0}<button type="button" class="link" onclick={actions.rules}>{w('rulesOn', { n: ruleCount })}</button>{/if}
      {#if unwatchedCount > 0}<span class="t-warn" data-testid="rules-unwatched">{w('rulesUnwatched', { n: unwatchedCount })}</span>{/if}
    </p>
    <div class="acts">
      <Button
        bind:element={newButton}
        variant={(isEmpty && canWatchAll) || formBar.isOpen ? 'default' : 'primary'}
        icon="plus"
        kbd="W"
        disabled={refusal !== null}
        title={refusal ?? ''}
        expanded={formBar.isOpen}
        testid="watch-new"
        onclick={openForm}
      >{w('formLabel')}</Button>
      <MoreButton label={w('more')} items={() => menuItems(board, actions, w)} testid="watch-more" />
    </div>
  </header>
  {#if formBar.isOpen}
    <WatchFormBar {form} {refusal} bind:field onstart={start} onclose={closeForm} />
  {/if}
  {#if isStopped && !isEmpty}
    <Notice testid="watch-cluster-stopped">{w('clusterStopped')}</Notice>
  {/if}
  {#if !isEmpty}
    <WatchTabs {board} />
    <div class="shown fill-height">
      <!-- A keyed block, so that a pane that is being removed still refers to its own session. -->
      {#each active === null ? [] : [active] as session (session.id)}
        <WatchPane bind:this={pane} {session} {client} {cluster} {readable} onreplace={(target) => replace(session, target)} />
      {/each}
    </div>
  {:else if isStopped}
    <EmptyState title={w('stoppedTitle')} text={w('clusterStopped')} testid="watch-cluster-stopped">
      <Button onclick={() => app.navigate('overview')}>{t('outage.openOverview')}</Button>
    </EmptyState>
  {:else}
    <EmptyState title={w('emptyTitle')} text={w('emptyText')} testid="watch-empty">
      {#if canWatchAll}
        <Button variant={formBar.isOpen ? 'default' : 'primary'} icon="activity" testid="watch-all" onclick={watchAll}>
          {w(isLimited ? 'watchReadable' : 'watchAll')}
        </Button>
      {/if}
      {@render readable()}
    </EmptyState>
  {/if}
</div>
<RulesDialog
  open={areRulesOpen}
  rules={board.rules}
  isWatched={(rule) => board.feeds(rule)}
  refusalOf={(rule) => (board.isDenied(rule) ? w('denied') : refusal)}
  onwatch={watchFor}
  onclose={() => (areRulesOpen = false)}
/>

<style>
  .shown {
    display: grid;
    grid-auto-rows: minmax(auto, 1fr);
    overflow-y: auto;
  }
</style>
