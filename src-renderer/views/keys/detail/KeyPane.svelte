<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Select from '#components/controls/Select.svelte';
import Tabs from '#components/controls/Tabs.svelte';
import EmptyState from '#components/EmptyState.svelte';
import KubernetesWriteWarning from '#components/kubernetes/KubernetesWriteWarning.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { valueMessages } from '#components/values/messages.ts';
import RevealButton from '#components/values/RevealButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { displayBytes, displayShort } from '#lib/bytes.ts';
import { type PaletteAction, registerAll, useApp, useMessages } from '#lib/context.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import { reveal } from '#lib/reveal.ts';
import { undoAction } from '#lib/undo-edit.ts';
import { unowned } from '#lib/unowned.svelte.ts';
import { keyChangesMessages } from '../changes/messages.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysPastMessages } from '../past/messages.ts';
import { keysStoreMessages } from '../store-messages.ts';
import ChangeHighlight from './ChangeHighlight.svelte';
import ConflictPanel from './conflicts/ConflictPanel.svelte';
import MergePane from './conflicts/MergePane.svelte';
import { isDecodedKind, type ViewKind } from './content.ts';
import DecodedPane from './DecodedPane.svelte';
import { DetailModel } from './detail-model.svelte.ts';
import DraftPane from './drafts/DraftPane.svelte';
import DraftTools from './drafts/DraftTools.svelte';
import type { Draft } from './drafts/draft.svelte.ts';
import { MAX_DRAFTS, type SaveOutcome } from './drafts/editor.svelte.ts';
import HistoryPane from './HistoryPane.svelte';
import KeyClients from './KeyClients.svelte';
import KeyHeader from './KeyHeader.svelte';
import { kindLabel } from './kind-label.ts';
import { LiveKey } from './live-key.svelte.ts';
import { keyDetailMessages } from './messages.ts';
import DecoderDialogs from './schemas/DecoderDialogs.svelte';
import { decoderMessages } from './schemas/messages.ts';
import { folderOf } from './viewer-memory.ts';

interface Props {
  browser: KeyBrowser;
  client: ContractClient;
  cluster: ClusterSummary;
  /** False hides Edit, Delete and Restore: on a snapshot, or without permission. */
  isWritable?: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** The reason that restoring a past value is disabled, or null. */
  restoreRefusal: string | null;
  /** Called when the user starts to edit a key. */
  onedit: (key: Uint8Array) => void;
  ondelete: (detail: KeyDetail) => void;
  /** Returns the focus to the list. */
  onback: () => void;
  /** Opens the dialog that restores a past value, with the diff formatted as `view`. */
  onrestore: (detail: KeyDetail, view: ViewKind) => void;
}

const {
  browser,
  client,
  cluster,
  isWritable = true,
  refusal,
  restoreRefusal,
  onedit,
  ondelete,
  onback,
  onrestore,
}: Props = $props();
const app = useApp();
const w = useMessages(keyDetailMessages);
const viewMessages = useMessages(keysMessages);
const pastMessages = useMessages(keysPastMessages);
const decoderText = useMessages(decoderMessages);
const valueText = useMessages(valueMessages);
const storeMessages = useMessages(keysStoreMessages);
const changesMessages = useMessages(keyChangesMessages);

// A save can outlive this component, and the prop then names another cluster.
const ownCluster = untrack(() => cluster);
const { id: clusterId, name: clusterName } = ownCluster;
const hasHistory = $derived(app.cluster === null || can(app.cluster, 'history'));
const model = untrack(
  () => new DetailModel(browser, clusterId, app.workspace.of(cluster), app.workspace.shared),
);
const { preferences, decoding } = model;
const { opened, editor } = $derived(browser);
const { tab, key, detail, draft, text, content, kind, isGone, merge } = $derived(model);
let draftPane: DraftPane | undefined = $state();
let mergePane: MergePane | undefined = $state();
/** The draft that the user started most recently. */
let begun = $state.raw<Draft | null>(null);
let dialog = $state<'schemas' | 'encryption' | null>(null);
const editRefusal = $derived(model.editObstacle && decoderText(model.editObstacle));
const hasOtherChanges = $derived(editor.changed.some((other) => other !== draft));
const isBinary = $derived(content?.text === null && kind !== 'kubernetes');

const live = untrack(() => new LiveKey(client, clusterId));
const isFollowed = $derived(
  browser.past === null && app.cluster !== null && can(app.cluster, 'watch'),
);
$effect(() => {
  const followed = isFollowed && !opened.isDenied ? key : null;
  if (followed === null) return undefined;
  return untrack(() => live.follow(followed, () => opened.update()));
});

const modRevision = $derived(detail?.modRevision ?? 0);
/** The mod revision at which the History tab starts. It ignores live changes, each of which would reset the tab. */
const historyRevision = $derived.by(() => {
  void [tab, opened.loads];
  return untrack(() => modRevision);
});

$effect(() => void decoding.load());
$effect(() => {
  if (detail !== null && !decoding.isPending && model.isAwaited(detail)) unowned(edit);
});
// An editor without changes must not keep a Secret visible after the user has opened another key.
$effect(() => {
  if (draft !== null && decoding.hidesBytes && !draft.isChanged) editor.discard(draft);
});
// A newly opened key starts on the Value tab, and masked.
$effect(() => {
  void key;
  model.tab = 'value';
  model.revealedDraft = null;
  begun = null;
});

onMount(() => void decoding.decoder.refresh());

const editing = { id: 'keys.edit', label: () => viewMessages('edit'), icon: 'edit', run: edit };
const history = {
  label: () => w('openHistory'),
  run: () => model.toggleHistory(),
};
$effect(() =>
  registerAll(
    app.shortcuts,
    hasHistory ? [{ keys: 'h', group: () => viewMessages('title'), ...history }] : [],
  ),
);
$effect(() =>
  app.offer(() =>
    key === null
      ? []
      : [
          ...(isWritable ? [editing] : []),
          ...(hasHistory ? [{ id: 'keys.history', icon: 'history', ...history }] : []),
          ...(detail === null || refusal !== null ? [] : [deleting(detail)]),
          ...(draft === null ? [] : [discarding(draft)]),
        ],
  ),
);

// A save that fails while its draft is not visible becomes a toast.
$effect(() => {
  if (draft === null || tab !== 'value' || model.isDraftMasked) return;
  return editor.callOf(draft).shown();
});

function discarding(of: Draft): PaletteAction {
  const run = () => editor.discard(of);
  return {
    id: 'keys.discard',
    label: () => viewMessages('discard'),
    icon: 'close',
    danger: true,
    run,
  };
}

function deleting(of: KeyDetail): PaletteAction {
  return {
    id: 'keys.delete',
    label: () => viewMessages('delete'),
    detail: () => text,
    icon: 'trash',
    danger: true,
    run: () => ondelete(of),
  };
}

export function edit(): void {
  if (refusal !== null || !isWritable) return;
  const outcome = model.edit();
  if (outcome === 'full') app.toasts.failed(viewMessages('tooManyDrafts', { max: MAX_DRAFTS }));
  else if (outcome === 'refused') app.toasts.failed(editRefusal ?? '');
  else if (outcome === 'open') draftPane?.focus();
  else if (outcome === 'begun') begun = model.draft;
  if (model.draft !== null) onedit(model.draft.key);
}

/** Returns to the list, and discards the draft if it has no changes. */
function leaveDraft(of: Draft): void {
  begun = null;
  if (!of.isChanged) editor.discard(of);
  onback();
}

export async function save(): Promise<void> {
  if (refusal !== null || tab !== 'value') return;
  if (mergePane && merge !== null) await mergePane.save();
  else await afterSave(await model.save());
}

async function afterSave(outcome: SaveOutcome): Promise<void> {
  const edit = editor.lastSave;
  if (outcome !== 'saved' || edit === null) return;
  const undo = undoAction(app, client, ownCluster, edit, () => void browser.refresh());
  const place = { key: displayShort(edit.key, 80), cluster: clusterName };
  app.toasts.done(viewMessages('saved', { ...place, revision: edit.revision }), undo);
  await tick();
  // The focused element may have been removed with the editor.
  if (isFocusLost()) onback();
}

/** Scrolls the entire editor into view in a short window, including its warning and buttons. */
function showEdit(panel: HTMLElement): void {
  if (draft !== null && draft === begun) reveal(panel);
}

function choose(next: ViewKind | 'auto'): void {
  model.choose(next === 'auto' ? null : next);
  if (next === 'auto' || key === null) return;
  const prefix = displayBytes(folderOf(key)) || '""';
  app.toasts.done(w('viewRemembered', { kind: kindLabel(w, next), prefix }));
}
</script>

<!-- Another tab may have changed the key while this tab was hidden. -->
<svelte:document
  onvisibilitychange={() => {
    if (document.hidden) return;
    void decoding.decoder.refresh();
    if (detail !== null) void opened.reload();
  }}
/>

{#snippet viewer()}
  {#if content !== null && detail !== null && draft === null && tab === 'value'}
    {#if content.text !== null && !isDecodedKind(kind) && !decoding.hidesBytes}
      <CopyButton text={content.text} label={viewMessages('copyValue')} />
    {/if}
    <Button
      variant="quiet"
      size="sm"
      pressed={preferences.wrap}
      testid="value-wrap"
      onclick={() => preferences.setWrap(!preferences.wrap)}
    >{w('wrap')}</Button>
  {/if}
  {#if draft !== null && !model.isDraftMasked && tab === 'value' && draft.stage === 'edit' && draft.save.kind !== 'conflict'}
    <DraftTools {draft} />
  {/if}
  {#if content !== null && (draft === null || tab === 'history')}
    <Select
      value={model.chosen ?? ('auto' as const)}
      label={w('viewAs')}
      hideLabel
      size="sm"
      options={[
        {
          value: 'auto' as ViewKind | 'auto',
          label: w('viewAuto', { kind: kindLabel(w, content.best) }),
        },
        ...content.kinds.map((one) => ({ value: one, label: kindLabel(w, one) })),
      ]}
      testid="value-mode"
      onchange={choose}
    />
  {/if}
{/snippet}

<section class="pane" aria-label={text === '' ? viewMessages('detailLabel') : text} data-testid="key-pane">
  {#if key !== null}
    <KeyHeader
      {text}
      {key}
      {detail}
      isEditing={draft !== null || model.isToBeDeleted}
      isPast={browser.past !== null}
      {restoreRefusal}
      onrestore={() => {
        if (detail !== null) onrestore(detail, kind);
      }}
      reach={cluster}
      {refusal}
      {editRefusal}
      {isWritable}
      {client}
      {clusterId}
      onedit={edit}
      ondelete={() => {
        if (detail !== null) ondelete(detail);
      }}
      onexpired={() => void opened.reload()}
    />
    {#if model.isToBeDeleted}
      <Notice tone="warn" testid="key-to-delete">
        {changesMessages('willDelete')}
        {#snippet action()}
          <Button size="sm" onclick={() => editor.cancelDeletion(key)}>{changesMessages('cancelDeletion')}</Button>
        {/snippet}
      </Notice>
    {/if}
    {#if live.isOutdated && (detail !== null || isGone)}
      <Notice tone="warn" testid="key-outdated">{w('outdated')}</Notice>
    {/if}
    {#if detail !== null && browser.past === null && app.cluster !== null && can(app.cluster, 'clients')}
      <KeyClients {client} {clusterId} {text} modRevision={detail.modRevision} />
    {/if}
    {#if detail !== null || isGone}
      <Tabs
        bind:value={model.tab}
        label={w('tabs')}
        panelId="key-tabpanel"
        tabs={[
          { value: 'value' as const, label: w('tabValue') },
          {
            value: 'history' as const,
            label: w('tabHistory'),
            ...(detail?.version ? { count: String(detail.version) } : {}),
          },
        ].filter(({ value }) => hasHistory || value === 'value')}
        end={viewer}
      />
    {/if}
    <div class="panel" id="key-tabpanel" role={detail === null ? undefined : 'tabpanel'} {@attach showEdit}>
      <ChangeHighlight changes={opened.changes} testid="key-changed" />
      {#if tab === 'history'}
        {#key `${text} ${historyRevision}`}
          <HistoryPane
            {key}
            {client}
            {cluster}
            modRevision={historyRevision}
            isOutdated={(detail !== null || isGone) && modRevision !== historyRevision}
            isPast={browser.past !== null}
            view={kind}
            isRaw={model.chosen !== null && !isDecodedKind(kind)}
            {isWritable}
            {refusal}
            onrefresh={() => void browser.refresh()}
            {onback}
          />
        {/key}
      {:else if model.isDraftMasked}
        <EmptyState title={valueText('masked')} text={w('draftMasked')} testid="draft-masked">
          <RevealButton isRevealed={false} onchange={() => (model.revealedDraft = draft)} />
        </EmptyState>
      {:else if draft !== null}
        {#if isGone && draft.change !== 'create' && draft.save.kind !== 'conflict'}
          <p class="note sm t-warn" role="status">{viewMessages('detailGone')}</p>
        {/if}
        {#if draft.save.kind === 'conflict'}
          <KubernetesWriteWarning places={[{ key, isPrefix: false }]} />
        {/if}
        {#if merge !== null}
          {#key merge.model}
            <MergePane
              bind:this={mergePane}
              {draft}
              theirs={merge.theirs}
              model={merge.model}
              {hasOtherChanges}
              {refusal}
              onsave={async (merged) => afterSave(await editor.saveMerged(draft, merged))}
              ondiscard={() => editor.discard(draft)}
              onkeep={() => editor.keepEditing(draft)}
            />
          {/key}
        {:else if draft.save.kind === 'conflict'}
          <ConflictPanel
            {draft}
            theirs={draft.save.theirs}
            onoverwrite={async () => afterSave(await editor.overwrite(draft))}
            ondiscard={() => editor.discard(draft)}
            onkeep={() => editor.keepEditing(draft)}
          />
        {:else}
          {#key draft}
            <DraftPane
              bind:this={draftPane}
              {draft}
              {hasOtherChanges}
              isBegun={draft === begun}
              reach={cluster}
              {refusal}
              newerRevision={model.newerRevision}
              wrap={preferences.wrap}
              reviewFirst={preferences.reviewFirst}
              onreviewfirst={(value) => preferences.setReviewFirst(value)}
              oncompare={() => model.compare()}
              onsave={() => void save()}
              ondiscard={() => editor.discard(draft)}
              onback={() => leaveDraft(draft)}
            />
          {/key}
        {/if}
      {:else if detail !== null}
        <DecodedPane
          {decoding}
          {isBinary}
          ondialog={(name) => (dialog = name)}
          value={detail.value}
          {kind}
          wrap={preferences.wrap}
          onhex={() => choose('hex')}
        />
      {:else if isGone && !hasHistory}
        <EmptyState title={viewMessages('detailGone')} text={storeMessages('gone')} testid="key-gone">
          <Button onclick={() => void browser.refresh()}>{viewMessages('refresh')}</Button>
        </EmptyState>
      {:else if isGone}
        <EmptyState
          title={browser.past === null ? viewMessages('detailGone') : pastMessages('title')}
          text={browser.past === null
            ? viewMessages('detailGoneText')
            : pastMessages('gone', { revision: browser.past })}
          testid="key-gone"
        >
          <Button testid="gone-history" onclick={() => (model.tab = 'history')}>{w('openHistory')}</Button>
          <Button onclick={() => void browser.refresh()}>{viewMessages('refresh')}</Button>
        </EmptyState>
      {:else if opened.state.kind === 'failed'}
        <EmptyState
          title={viewMessages('detailFailed')}
          text={errorText(opened.state.error)}
          testid="key-failed"
        >
          <Button onclick={() => void opened.reload()}>{viewMessages('retry')}</Button>
        </EmptyState>
      {:else}
        <Skeleton rows={6} columns={['60%']} />
      {/if}
    </div>
  {/if}
</section>
<DecoderDialogs
  bind:dialog
  decoder={decoding.decoder}
  key={isBinary ? key : null}
  onsaved={() => isBinary && model.choose(null)}
/>

<style>
  .pane,
  .panel {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  .pane {
    container: key / inline-size;
  }
  .panel {
    position: relative;
    flex: 1;
  }
  .note {
    flex: none;
    padding: var(--s-1) var(--gutter);
  }
</style>
