<script lang="ts">
import { untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import ChangeAuthor from '#components/clients/ChangeAuthor.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Select from '#components/controls/Select.svelte';
import Tabs from '#components/controls/Tabs.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { valueMessages } from '#components/values/messages.ts';
import RevealButton from '#components/values/RevealButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { reveal } from '#lib/reveal.ts';
import { useIsShown, whileShown } from '#lib/shown.svelte.ts';
import { unowned } from '#lib/unowned.svelte.ts';
import type { ClusterProps } from '#lib/view.ts';
import { discardMerge, discardWithUndo } from '../changes/discard.ts';
import { keyChangesMessages } from '../changes/messages.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysPastMessages } from '../past/messages.ts';
import { keysStoreMessages } from '../store-messages.ts';
import ChangeHighlight from './ChangeHighlight.svelte';
import type { EditorMemory } from './code-editor/code-editor.ts';
import type { TextInput } from './code-editor/text-edits.ts';
import { TypeAhead } from './code-editor/type-ahead.svelte.ts';
import ConflictPanel from './conflicts/ConflictPanel.svelte';
import MergePane from './conflicts/MergePane.svelte';
import { isDecodedKind, type ViewKind } from './content.ts';
import DecodedPane from './DecodedPane.svelte';
import { DetailModel } from './detail-model.svelte.ts';
import DraftPane from './drafts/DraftPane.svelte';
import DraftTools from './drafts/DraftTools.svelte';
import type { Draft } from './drafts/draft.svelte.ts';
import { MAX_DRAFTS } from './drafts/editor.svelte.ts';
import { type TypingRefusal, ViewerTyping } from './drafts/viewer-typing.svelte.ts';
import { fieldSearchOf } from './field-search.ts';
import GoneLease from './GoneLease.svelte';
import HistoryPane from './HistoryPane.svelte';
import KeyHeader from './KeyHeader.svelte';
import { kindLabel } from './kind-label.ts';
import { LiveKey } from './live-key.svelte.ts';
import { keyDetailMessages } from './messages.ts';
import type { Preferences } from './preferences.svelte.ts';
import DecoderDialogs from './schemas/DecoderDialogs.svelte';
import { decoderMessages } from './schemas/messages.ts';
import { searchMatchOf } from './search-matches.ts';
import { folderOf } from './viewer-memory.ts';

interface Props extends ClusterProps {
  browser: KeyBrowser;
  preferences: Preferences;
  /** The selection and scroll position of the open tab's viewer. */
  viewerMemory: EditorMemory | undefined;
  /** False hides Edit and Restore: on a snapshot, or without permission. */
  isWritable: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** The reason that restoring a past value is disabled, or null. */
  restoreRefusal: string | null;
  /** Whether the view already warns that all its data may be outdated. */
  isOutageShown: boolean;
  /** Called when the user starts to edit a key. */
  onedit: (key: Uint8Array) => void;
  /** Returns the items of a key's menu. */
  menuOf: (key: Uint8Array) => MenuItem[];
  /** Returns the focus to the list. */
  onback: () => void;
  /** Opens the dialog that restores a past value. */
  onrestore: (detail: KeyDetail) => void;
}

const {
  browser,
  client,
  cluster,
  preferences,
  viewerMemory,
  isWritable,
  refusal,
  restoreRefusal,
  isOutageShown,
  onedit,
  menuOf,
  onback,
  onrestore,
}: Props = $props();
const app = useApp();
const isShown = useIsShown();
const t = useT();
const w = useMessages(keyDetailMessages);
const viewMessages = useMessages(keysMessages);
const pastMessages = useMessages(keysPastMessages);
const decoderText = useMessages(decoderMessages);
const valueText = useMessages(valueMessages);
const storeMessages = useMessages(keysStoreMessages);
const changesMessages = useMessages(keyChangesMessages);

// A restore can outlive this component, so these props are read only once.
const [clusterId, ownBrowser] = untrack(() => [cluster.id, browser] as const);
const refresh = () => void ownBrowser.refresh();
const hasHistory = $derived(app.cluster === null || can(app.cluster, 'history'));
const model = untrack(
  () => new DetailModel(browser, clusterId, app.workspace.of(cluster), () => app.hidesValues),
);
const { decoding } = model;
const { opened, editor } = ownBrowser;
const { tab, key, detail, draft, text, content, kind, isGone, withheldBy } = $derived(model);
const absence = $derived(opened.isDeleted ? 'detailGone' : 'detailMissing');
const typeAhead = new TypeAhead();
/** The key whose editor `typeAhead` is waiting for. */
let typedKey: Uint8Array | null = null;
let mergePane: MergePane | undefined = $state();
/** The draft that the user started most recently. */
let begun = $state.raw<Draft | null>(null);
let dialog = $state<'schemas' | 'encryption' | null>(null);
const editRefusal = $derived(model.editRefusal && decoderText(model.editRefusal));
const typing = new ViewerTyping(model, {
  isWritable: () => refusal === null && isWritable,
  onbegin: (of) => onedit(of.key),
  onend: focusEditor,
});
const isBinary = $derived(content?.text === null && kind !== 'kubernetes');

const match = $derived(key && searchMatchOf(ownBrowser.results, key));
// The match must be taken from the search before the value arrives, which may be newer.
$effect.pre(() => void match);

const live = untrack(() => new LiveKey(client, clusterId));
const isFollowed = $derived(
  browser.past === null && app.cluster !== null && can(app.cluster, 'watch'),
);
whileShown(() => {
  const followed = isFollowed && !opened.isDenied && !opened.isSwitching ? key : null;
  if (followed === null) return undefined;
  return untrack(() => live.followKey(followed, () => opened.update(), opened.revisionOfRead));
});

/** The open key, if it was last shown with a lease. Only then is its deletion worth a search of the history. */
let leasedKey = $state.raw<Uint8Array | null>(null);
$effect(() => {
  if (detail !== null) leasedKey = detail.lease === null ? null : detail.key;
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
$effect.pre(() => {
  void key;
  model.tab = 'value';
  model.revealedDraft = null;
  begun = null;
});
// The reason for a refused input lasts as long as the viewer that it applies to.
$effect(() => {
  void [key, tab, kind, draft, refusal, editRefusal, model.isToBeDeleted];
  typing.refusal = null;
});
// Typed text must never reach the editor of another key, or wait for a value that cannot be read.
$effect(() => {
  const isOtherKey = key === null || typedKey === null || !equalBytes(key, typedKey);
  const isUnreadable = draft === null && (isGone || opened.state.kind === 'failed');
  if (isOtherKey || isUnreadable) untrack(() => typeAhead.cancel());
});
// A hidden pane has no dialog, nothing that the user has revealed, and no older version.
whileShown(() => () => {
  typeAhead.cancel();
  dialog = null;
  model.reveal(false);
  model.tab = 'value';
  begun = null;
});
// This also covers a draft without changes, which the save bar does not follow.
$effect(() => {
  if (draft === null || opened.reloading || (detail === null && !isGone)) return;
  const [of, current] = [draft, detail];
  untrack(() => void editor.observe(of, current));
});

whileShown(() => untrack(() => void decoding.decoder.refresh()));

const editing = { id: 'keys.edit', label: () => viewMessages('edit'), icon: 'edit', run: edit };
const history = {
  label: () => w('openHistory'),
  run: () => model.toggleHistory(),
};
const group = () => viewMessages('title');
useShortcuts(group, () => (hasHistory ? [{ keys: 'h', ...history }] : []));
usePalette(() =>
  key === null
    ? []
    : [
        ...(isWritable ? [editing] : []),
        ...(hasHistory ? [{ id: 'keys.history', icon: 'history', ...history }] : []),
      ],
);

export function edit(): void {
  const outcome = refusal === null && isWritable && key !== null ? model.edit() : null;
  if (outcome === 'full') app.toasts.failed(viewMessages('tooManyDrafts', { max: MAX_DRAFTS }));
  else if (outcome === 'refused')
    app.toasts.failed(editRefusal ?? '', undefined, { key: key ?? undefined });
  else if (outcome === 'begun') begun = draft;
  const isLoading = outcome === 'awaited' && !isGone && opened.state.kind !== 'failed';
  const hasEditor =
    outcome !== null && draft?.merge === null && !model.isDraftMasked && withheldBy === null;
  if (draft === null ? isLoading : hasEditor) focusEditor(draft && typing.selectionIn(draft));
  else typeAhead.cancel();
  if (outcome !== null && draft !== null) onedit(draft.key);
}

function focusEditor(input: TextInput | null = null): void {
  typedKey = key;
  typeAhead.start(w('editorLoading'), input);
}

function explain(why: TypingRefusal): string {
  if (why === 'readOnly') return refusal ?? t('cluster.readOnlyWhy');
  if (why === 'full') return viewMessages('tooManyDrafts', { max: MAX_DRAFTS });
  if (why === 'revealToEdit' || why === 'useKubectl') return decoderText(why);
  return why === 'typingDecoded' ? w(why, { kind: kindLabel(w, kind) }) : w(why);
}

/** Takes the result of the visible merge. Returns false, and goes to the next conflict, if one is unresolved. */
export function finishMerge(): boolean {
  const merged = mergePane ? draft?.merge?.model : null;
  if (merged?.open === 0) draft?.finishMerge();
  else if (merged) mergePane?.nextConflict();
  return !merged || merged.open === 0;
}

/** Returns from a merge to the editor, with or without its result. */
function leaveMerge(of: Draft, takesResult: boolean): void {
  if (takesResult) of.finishMerge();
  else discardMerge(app, of);
  focusEditor();
}

/** Returns to the list, and discards the draft if it has no changes. */
function leaveDraft(of: Draft): void {
  begun = null;
  if (!of.isChanged) editor.discard(of);
  onback();
}

/** Scrolls the entire editor into view in a short window, including its warnings. */
function showEdit(panel: HTMLElement): void {
  if (draft !== null && draft === begun) reveal(panel);
}

function findFieldItems(of: Uint8Array): MenuItem[] {
  const line = typing.readJsonLine();
  if (line === null) return [];
  const search = fieldSearchOf(of, line, model.canHide || decoding.isSensitive);
  const item = {
    id: 'key-find-field',
    label: w('findField'),
    icon: 'search',
    separated: true,
  } as const;
  if ('refusal' in search) return [{ ...item, refusal: w(search.refusal), run: () => {} }];
  const run = () => app.navigate('keys', { find: search.term, values: '1', key: text });
  return [{ ...item, run }];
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
    if (document.hidden || !isShown()) return;
    void decoding.decoder.refresh();
    if (detail !== null) void opened.reload();
  }}
/>

{#snippet viewer()}
  {#if model.canHide && !decoding.isSensitive}<RevealButton isRevealed onchange={() => model.reveal(false)} />{/if}
  {#if draft !== null && withheldBy === null && !model.isDraftMasked && tab === 'value' && draft.merge === null}
    {#if !draft.isChanged}
      <Button variant="quiet" size="sm" testid="draft-stop" onclick={() => leaveDraft(draft)}>{w('stopEditing')}</Button>
    {/if}
    <DraftTools {draft} />
  {/if}
  {#if content?.text != null && draft === null && tab === 'value' && !isDecodedKind(kind) && !decoding.hidesBytes}
    <CopyButton text={content.text} label={viewMessages('copyValue')} />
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
      isQuiet
      testid="value-mode"
      onchange={choose}
    />
  {/if}
  {#if detail !== null && isWritable && browser.past !== null}
    <Button
      size="sm"
      icon="history"
      disabled={restoreRefusal !== null}
      title={restoreRefusal ?? ''}
      testid="past-restore"
      onclick={() => onrestore(detail)}
    >{pastMessages('restore')}</Button>
  {:else if detail !== null && isWritable && draft === null && !model.isToBeDeleted}
    <Button
      size="sm"
      kbd="E"
      disabled={(refusal ?? editRefusal) !== null}
      title={refusal ?? editRefusal ?? ''}
      testid="key-edit"
      onclick={edit}
    >{viewMessages('edit')}</Button>
  {/if}
{/snippet}

<section class="pane fill-column" aria-label={text === '' ? viewMessages('detailLabel') : text} data-testid="key-pane">
  {#if key !== null}
    <KeyHeader
      {text}
      {key}
      {detail}
      isPast={browser.past !== null}
      {cluster}
      {client}
      {preferences}
      keyItems={() => [...menuOf(key), ...findFieldItems(key)]}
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
    {#if live.isOutdated && !isOutageShown && (detail !== null || isGone)}
      <Notice tone="warn" testid="key-outdated">{w('outdated')}</Notice>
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
    <div class="panel fill-column" id="key-tabpanel" role={detail === null ? undefined : 'tabpanel'} {@attach showEdit}>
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
            onrefresh={refresh}
            {onrestore}
            {onback}
          />
        {/key}
      {:else if withheldBy !== null}
        {@const isHidden = withheldBy === 'setting'}
        <EmptyState
          title={valueText(isHidden ? 'valuesHidden' : 'masked')}
          text={valueText(isHidden ? 'hiddenText' : 'maskedCredential')}
          testid="value-hidden"
        >
          <RevealButton isRevealed={false} onchange={() => model.reveal(true)} />
        </EmptyState>
      {:else if model.isDraftMasked}
        <EmptyState title={valueText('masked')} text={w('draftMasked')} testid="draft-masked">
          <RevealButton isRevealed={false} onchange={() => (model.revealedDraft = draft)} />
        </EmptyState>
      {:else if draft !== null && !isShown()}
        <!-- An editor shows credentials without a mask. -->
      {:else if draft?.merge}
        {@const { version: { theirs }, model: merged } = draft.merge}
        {@const exits = {
          onfinish: () => leaveMerge(draft, true),
          oncancel: () => leaveMerge(draft, false),
          ondiscard: () => discardWithUndo(app, editor, [draft]),
        }}
        {#key draft.merge}
          {#if theirs !== null && merged !== null}
            <MergePane bind:this={mergePane} {draft} {theirs} model={merged} {...exits} />
          {:else}
            <ConflictPanel {draft} {theirs} {...exits} />
          {/if}
        {/key}
      {:else if draft !== null && !(typing.isActive && detail !== null)}
        {#key draft}
          <DraftPane {draft} {typeAhead} {viewerMemory} wrap={preferences.wrap} onback={() => leaveDraft(draft)} />
        {/key}
      {:else if detail !== null}
        <DecodedPane
          subject={text}
          {decoding}
          {isBinary}
          memory={decoding.isSensitive ? undefined : viewerMemory}
          {match}
          ondialog={(name) => (dialog = name)}
          {kind}
          wrap={preferences.wrap}
          {typing}
          onescape={() => (draft === null ? onback() : leaveDraft(draft))}
          onhex={() => choose('hex')}
          onreveal={(isOn) => model.reveal(isOn)}
        />
      {:else if isGone && !hasHistory}
        <EmptyState title={viewMessages(absence)} text={opened.isDeleted ? storeMessages('gone') : undefined} testid="key-gone">
          <Button onclick={refresh}>{viewMessages('refresh')}</Button>
        </EmptyState>
      {:else if isGone}
        <EmptyState
          title={browser.past === null ? viewMessages(absence) : pastMessages('title')}
          text={browser.past === null
            ? viewMessages(`${absence}Text`)
            : pastMessages('gone', { revision: browser.past })}
          testid="key-gone"
        >
          {#if browser.past === null && can(cluster, 'clients')}
            <ChangeAuthor {client} {clusterId} change={text} isDeletion />
          {/if}
          {#if browser.past === null && leasedKey !== null && key !== null && equalBytes(key, leasedKey)}
            <GoneLease {client} {clusterId} key={leasedKey} />
          {/if}
          <Button testid="gone-history" onclick={() => (model.tab = 'history')}>{w('openHistory')}</Button>
          <Button onclick={refresh}>{viewMessages('refresh')}</Button>
        </EmptyState>
      {:else if opened.state.kind === 'failed'}
        <ReadFailure
          title={viewMessages('detailFailed')}
          text={errorText(opened.state.error)}
          testid="key-failed"
          onretry={() => void opened.reload()}
        />
      {:else}
        <Skeleton rows={6} columns={['60%']} />
      {/if}
      {#if typing.refusal !== null}
        <Notice tone="warn" testid="typing-refused">{explain(typing.refusal)}</Notice>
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
  .pane {
    container: key / inline-size;
  }
  .panel {
    position: relative;
    flex: 1;
  }
</style>
