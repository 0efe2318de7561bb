<!-- Exports Kubernetes objects as YAML for kubectl, and shows what the export changes. -->
<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import { errorText, isExpensive } from '#api/errors.ts';
import { isContainerKey } from '#common/kubernetes/store.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import type { ManifestNote } from '#contract/kubernetes/manifests.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';
import type { ClusterProps } from '#lib/view.ts';
import Button from '../controls/Button.svelte';
import Checkbox from '../controls/Checkbox.svelte';
import CopyButton from '../controls/CopyButton.svelte';
import ExactText from '../ExactText.svelte';
import Dialog from '../overlays/Dialog.svelte';
import ReplayPrompt from '../ReplayPrompt.svelte';
import { decoderOf } from '../values/decoder-client.svelte.ts';
import ValueGate from '../values/ValueGate.svelte';
import EncryptionDialog from './EncryptionDialog.svelte';
import HistoryDeadline from './HistoryDeadline.svelte';
import { kubernetesMessages } from './kubernetes-messages.ts';
import ManifestNotes from './ManifestNotes.svelte';
import { ManifestsRun } from './manifests-run.svelte.ts';
import RecoverySteps from './RecoverySteps.svelte';

interface Props extends ClusterProps {
  /** Null while the fields in `children` are invalid. */
  scope: ManifestScope | null;
  /** By default, objects are exported as they are now, or as they were before their deletion. */
  revision?: number | undefined;
  /** Fields that change the scope. */
  children?: Snippet | undefined;
  /** Called when the user chooses the revision before a deletion. */
  onrevision?: ((revision: number) => void) | undefined;
  onclose: () => void;
}

const { client, cluster, scope, revision: given, children, onrevision, onclose }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(kubernetesMessages);

const run = new ManifestsRun();
let secrets = $state(false);
let generated = $state(false);
let deleted = $state(false);
let definitions = $state(false);
let keepAssigned = $state(false);
let mayReplay = $state(false);
let withContents = $state(true);
let isLoadingKeys = $state(false);
let revision = $derived(given);
/** These outlast a report, so that the dialog keeps its layout while it exports again. */
let containers = $state.raw<readonly string[]>([]);
let wasDeleted = $state(false);
/** The file that the steps read, once the export has been saved or copied. */
let savedName = $state('');
const clusterId = $derived(cluster.id);
const notes = $derived(run.report?.notes ?? []);
const canSave = $derived((run.report?.objects ?? 0) > 0);
const has = (...ids: ManifestNote['id'][]): boolean => notes.some(({ id }) => ids.includes(id));
const decoder = untrack(() => decoderOf(client, cluster.id));
const needsKeys = $derived(has('skippedEncrypted') && decoder.settings.decryptionKeys.length === 0);
/** The primary button includes the Secrets first, because a recovery without them is incomplete. */
const offersSecrets = $derived(!needsKeys && has('skippedSecret'));
const isPast = $derived(
  wasDeleted ||
    deleted ||
    revision !== undefined ||
    (scope?.kind === 'keys' && scope.keys.some((key) => key.revision)),
);
/** Counts the times that keys were loaded. Other keys can have the same names, so the settings need not change. */
let keyLoads = $state(0);

$effect(() => {
  if (run.report?.containers) containers = run.report.containers;
  if (run.report) wasDeleted = run.report.isBeforeDeletion;
});

$effect(() => {
  void keyLoads;
  savedName = '';
  if (scope === null) return;
  const input = {
    clusterId,
    scope,
    revision,
    secrets,
    generated,
    deleted,
    definitions,
    keepAssigned,
    withContents,
    ifExpensive: mayReplay ? ('once' as const) : ('skip' as const),
  };
  untrack(() => run.start(client, input));
  return () => run.reset();
});

function includeDecrypted(): void {
  secrets = true;
  keyLoads += 1;
}

function chooseRevision(earlier: number): void {
  if (onrevision === undefined) revision = earlier;
  else onrevision(earlier);
}

function subject(): string[] {
  if (run.report?.containers?.length === 1) return run.report.containers;
  if (scope?.kind === 'objects') return [scope.namespace ?? '', scope.resource ?? ''];
  const only = scope?.kind === 'keys' && scope.keys.length === 1 ? scope.keys[0] : undefined;
  return only === undefined ? [cluster.name] : displayBytes(only.key).split('/').slice(-2);
}

function nameFile(): void {
  const words = [...subject(), has('clearSecret') ? 'with-secrets' : 'manifests'];
  savedName = fileName(words, 'yaml', app.nowMs);
}

function save(): void {
  nameFile();
  saveBlob(savedName, run.file);
}
</script>

<Dialog open title={w('title')} intro={w('intro')} width="720px" testid="manifests-dialog" {onclose}>
  {#if isPast && can(cluster, 'live')}<HistoryDeadline {client} {cluster} />{/if}
  <div class="stack vstack">
    {@render children?.()}
    {#if isExpensive(run.error)}<ReplayPrompt error={run.error} onconfirm={() => (mayReplay = true)} />{/if}
    <p class={run.error === null ? 'med' : 't-danger'} role="status" data-testid="manifests-result">
      {#if run.error !== null}
        {isExpensive(run.error) ? '' : errorText(run.error)}
      {:else if run.report !== null}
        {w(run.report.isBeforeDeletion ? 'resultBefore' : 'result', { n: run.report.objects, revision: run.report.revision })}
        {#if !run.report.isComplete}<span class="t-warn">· {w('incomplete')}</span>{/if}
      {:else if scope !== null}
        {w('reading', { n: run.objects })}
      {/if}
    </p>
    {#if run.report?.earlierRevision !== undefined}
      {@const earlier = run.report.earlierRevision}
      <div>
        <Button size="sm" testid="manifests-earlier" onclick={() => chooseRevision(earlier)}>{w('earlier', { revision: earlier })}</Button>
      </div>
    {/if}
    {#if savedName !== '' && run.report !== null}<RecoverySteps report={run.report} file={savedName} />{/if}
    {#if notes.length > 0}<ManifestNotes {notes} />{/if}
    <div class="options">
      {#if containers.length > 0}
        <Checkbox bind:checked={withContents} testid="manifests-contents">{w('contents', { names: containers.join(', ') })}</Checkbox>
      {:else if !withContents || (run.error?.code === 'Compacted' && scope?.kind === 'keys' && scope.keys.some(({ key }) => isContainerKey(key)))}
        <Checkbox bind:checked={withContents}>{w('anyContents')}</Checkbox>
      {/if}
      {#if secrets || has('skippedSecret', 'stillUninstalled')}
        <Checkbox bind:checked={secrets} testid="manifests-secrets">{w('secrets')}</Checkbox>
      {/if}
      {#if generated || has('skippedOwned', 'skippedGenerated', 'skippedFinished')}
        <Checkbox bind:checked={generated} testid="manifests-generated">{w('generated')}</Checkbox>
      {/if}
      {#if deleted || has('skippedDeleted', 'skippedHistory')}
        <Checkbox bind:checked={deleted} testid="manifests-deleted">{w('deleted')}</Checkbox>
      {/if}
      {#if definitions || has('needsDefinition', 'needsNamespace')}
        <Checkbox bind:checked={definitions} testid="manifests-definitions">{w('definitions')}</Checkbox>
      {/if}
      {#if keepAssigned || has('removedClusterIp', 'removedNodePorts', 'removedScheduling')}
        <Checkbox bind:checked={keepAssigned} testid="manifests-assigned">{w('keepAssigned')}</Checkbox>
      {/if}
    </div>
    {#if secrets && app.info?.host === 'browser'}<p class="sm dim">{w('secretsInBrowser')}</p>{/if}
    {#if canSave && savedName === ''}
      <ValueGate>
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <pre class="mono framed" role="region" tabindex="0" aria-label={w('preview')} data-testid="manifests-preview"><ExactText
            lines={run.preview(w('previewSecret')) + (run.isCut ? `\n${w('previewCut')}` : '')}
          /></pre>
      </ValueGate>
    {/if}
  </div>
  {#snippet footer()}
    <Button onclick={onclose} kbd="Esc">{t('common.close')}</Button>
    {#if canSave && !run.isCut}
      <CopyButton text={() => run.text} label={t('common.copy')} withLabel variant="default" size="md" oncopied={nameFile} />
    {/if}
    {#if has('skippedEncrypted', 'skippedUnchecked')}
      <Button variant={needsKeys ? 'primary' : 'default'} haspopup="dialog" testid="manifests-decrypt" onclick={() => (isLoadingKeys = true)}>{w('decrypt')}</Button>
    {/if}
    {#if offersSecrets}
      <Button variant="primary" testid="manifests-include" onclick={() => (secrets = true)}>{w('includeSecrets')}</Button>
    {/if}
    <Button variant={needsKeys || offersSecrets ? 'default' : 'primary'} disabled={!canSave} testid="manifests-save" onclick={save}>{w('save')}</Button>
  {/snippet}
</Dialog>
{#if isLoadingKeys}
  <EncryptionDialog {decoder} onloaded={includeDecrypted} onclose={() => (isLoadingKeys = false)} />
{/if}

<style>
  .stack {
    white-space: normal;
  }
  .options {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-4);
  }
  pre {
    max-height: min(240px, 28vh);
    padding: var(--s-2) var(--s-3);
    overflow: auto;
    background: var(--bg-1);
  }
</style>
