<script lang="ts">
import { tick, untrack } from 'svelte';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { displayShort, equalBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { undoAction } from '#lib/undo-edit.ts';
import { undoMessages } from '#lib/undo-messages.ts';
import type { ViewProps } from '#lib/view.ts';
import BulkDialog from './bulk/BulkDialog.svelte';
import OneKeyDialog from './bulk/OneKeyDialog.svelte';
import { oneKeyMessages } from './bulk/one-key-messages.ts';
import { reportOneKey } from './bulk/report-one-key.ts';
import CreateDialog from './CreateDialog.svelte';
import ReviewDialog from './changes/ReviewDialog.svelte';
import UnsavedWarning from './changes/UnsavedWarning.svelte';
import type { CreateForm } from './create-form.svelte.ts';
import DeleteDialog from './DeleteDialog.svelte';
import type { DeletePlan } from './delete-plan.svelte.ts';
import { MAX_DRAFTS } from './detail/drafts/editor.svelte.ts';
import type { Preferences } from './detail/preferences.svelte.ts';
import type { KeysDialog, KeysModel } from './keys-model.svelte.ts';
import { keysMessages } from './messages.ts';
import { keysPastMessages } from './past/messages.ts';
import RestoreDialog from './past/RestoreDialog.svelte';
import type { RestorePlan } from './past/restore-plan.svelte.ts';
import ExportDialog from './transfer/ExportDialog.svelte';
import ImportDialog from './transfer/ImportDialog.svelte';

interface Props {
  model: KeysModel;
  dialog: KeysDialog;
  cluster: ViewProps['cluster'];
  preferences: Preferences;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Moves the focus when the element that had it before the dialog no longer exists. */
  onfocus: () => void;
}

const props: Props = $props();
const { cluster, preferences, refusal } = $derived(props);
// A write can outlive this component, so these props are read only once.
const { model, dialog, cluster: ownCluster, onfocus } = untrack(() => ({ ...props }));
const { browser } = model;
const app = useApp();
const w = useMessages(keysMessages);
const pastMessages = useMessages(keysPastMessages);
const oneKeyText = useMessages(oneKeyMessages);
const undoText = useMessages(undoMessages);
const named = (key: Uint8Array) => ({ key: displayShort(key, 80), cluster: ownCluster.name });
const commandTarget = $derived({
  cluster,
  dataDir: app.info?.isDefaultDataDir === false ? app.info.dataDir : null,
});

// The browser does not restore the focus when an open dialog is removed from the DOM.
$effect.pre(() => {
  const before = document.activeElement;
  return () => {
    void tick().then(() => {
      if (before instanceof HTMLElement && before.isConnected) before.focus();
      else onfocus();
    });
  };
});

/** Closes this dialog, but not one that the user has opened while a write was running. */
function onclose(): void {
  if (model.dialog === dialog) model.dialog = null;
}

async function open(key: Uint8Array): Promise<void> {
  onclose();
  await browser.refresh();
  browser.openKey(key);
}

/** If another client writes the key before the undo, the `replaced` version can still be restored. */
function undoOf(
  key: Uint8Array,
  undoId: string | undefined,
  replaced: KeyDetail | null = null,
): ReturnType<typeof undoAction> {
  const { client } = model.operations;
  const ifChanged =
    replaced === null
      ? undefined
      : {
          label: undoText('restoreReplaced'),
          run: () => {
            app.goTo(ownCluster.id, 'keys');
            model.restore(replaced, replaced.modRevision);
          },
        };
  return undoAction(app, client, ownCluster, { key, undoId, ifChanged }, () => void model.reload());
}

async function created({ written }: CreateForm, key: Uint8Array): Promise<void> {
  const undo = undoOf(key, written?.undoId);
  await open(key);
  app.toasts.done(w('created', { ...named(key), revision: written?.revision ?? 0 }), undo);
}

async function deleted({ row, undoId, replaced }: DeletePlan, revision: number): Promise<void> {
  onclose();
  const isIt = (key: Uint8Array) => equalBytes(row.key, key);
  app.toasts.done(w('deleted', { ...named(row.key), revision }), undoOf(row.key, undoId, replaced));
  await browser.deleted(isIt);
}

function collected(key: Uint8Array): void {
  onclose();
  model.tabs.keep(key);
}

function deleteLater({ row }: DeletePlan): void {
  if (!model.deleteLater([row]))
    app.toasts.failed(refusal ?? w('tooManyDrafts', { max: MAX_DRAFTS }));
  onclose();
}

function restored({ old, revision, undoId, replaced }: RestorePlan): void {
  onclose();
  app.toasts.done(
    pastMessages('restored', { key: displayShort(old.key, 40), revision }),
    undoOf(old.key, undoId, replaced),
  );
  if (browser.past === null) void browser.refresh();
}

async function changed(hasWritten: boolean): Promise<void> {
  onclose();
  if (!hasWritten) return;
  browser.selection.clear();
  await model.reload();
}

if (dialog.kind === 'oneKey') {
  dialog.change.onend = (skipped) => {
    if (skipped === null) {
      onclose();
      void reportOneKey(app, model, ownCluster, dialog.change);
    } else if (model.dialog !== dialog) {
      const origin = { clusterId: ownCluster.id, key: dialog.change.key };
      app.toasts.failed(oneKeyText(skipped), undefined, origin);
    }
  };
}
</script>

{#if dialog.kind === 'create'}
  <CreateDialog
    form={dialog.form}
    clientSettings={cluster}
    {commandTarget}
    editor={browser.editor}
    oncollected={collected}
    oncreated={(key) => void created(dialog.form, key)}
    onopen={(key) => void open(key)}
    {onclose}
  />
{:else if dialog.kind === 'review'}
  <ReviewDialog {model} review={dialog.review} {cluster} {preferences} {refusal} />
{:else if dialog.kind === 'delete'}
  <DeleteDialog
    plan={dialog.plan}
    clientSettings={cluster}
    ondone={(revision) => void deleted(dialog.plan, revision)}
    onlater={() => deleteLater(dialog.plan)}
    {onclose}
  >
    <UnsavedWarning {model} scope={{ kind: 'keys', keys: [dialog.plan.row.key] }} kind="delete" />
  </DeleteDialog>
{:else if dialog.kind === 'restore'}
  <RestoreDialog
    plan={dialog.plan}
    clientSettings={cluster}
    ondone={() => restored(dialog.plan)}
    {onclose}
  />
{:else if dialog.kind === 'export'}
  <ExportDialog
    run={dialog.run}
    scope={dialog.scope}
    hasMore={dialog.hasMore}
    isAllReadable={dialog.isAllReadable}
    past={browser.past}
    {commandTarget}
    {onclose}
  />
{:else if dialog.kind === 'import'}
  {@const { run } = dialog}
  <ImportDialog {run} {commandTarget} onclose={() => void changed(run.hasWritten)} />
{:else if dialog.kind === 'oneKey'}
  {@const { change } = dialog}
  {@const lease = browser.rowOf(change.key)?.lease}
  <OneKeyDialog
    {change}
    {lease}
    separator={model.mode.separator}
    {commandTarget}
    onclose={() => void changed(change.hasWritten)}
  >
    {#snippet warning()}<UnsavedWarning {model} scope={change.scope} kind={change.kind} />{/snippet}
  </OneKeyDialog>
{:else}
  {@const run = dialog.model}
  <BulkDialog model={run} {commandTarget} onclose={() => void changed(run.hasWritten)}>
    {#snippet warning()}<UnsavedWarning {model} scope={run.scope} kind={run.kind} />{/snippet}
  </BulkDialog>
{/if}
