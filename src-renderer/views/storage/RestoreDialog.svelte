<script lang="ts">
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import SnapshotProblem from '#components/SnapshotProblem.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayText } from '#lib/bytes.ts';
import { inShell } from '#lib/code/command.ts';
import { operands } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { whileMounted } from '#lib/while-mounted.ts';
import { RestoreForm } from './restore-form.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props {
  client: ContractClient;
  clusterName: string;
  /** The path of the last backup. */
  proposed?: string;
  /** `wasOpen` is false if the user closed the dialog during the restore. */
  ondone: (cluster: ClusterSummary, wasOpen: boolean) => void;
  onclose: () => void;
}

const { client, clusterName, proposed = '', ondone, onclose }: Props = $props();
const app = useApp();
const w = useMessages(storageToolMessages);
const form = untrack(() => new RestoreForm(client, clusterName, () => app.clusters.list));
const nameError = $derived(form.nameProblem && app.i18n.t(`add.${form.nameProblem}`));
form.file = untrack(() => proposed);
const close = whileMounted(() => onclose());
const file = $derived(form.entry ?? (form.file.trim() || 'snapshot.db'));
const node = $derived(
  inShell({ words: ['raftdeck', 'node', '--name=n1', `--experimental-restore-from=${file}`] }),
);
const etcd = $derived.by(() => {
  const skip = form.isUnchecked ? ['--skip-hash-check'] : [];
  const flags = ['--data-dir=restored.etcd', ...skip];
  return inShell({ words: ['etcdutl', 'snapshot', 'restore', ...flags, ...operands(file)] });
});

async function submit(): Promise<void> {
  const cluster = await form.submit();
  if (cluster !== null) ondone(cluster, close());
}
</script>

<FormDialog
  cluster={null}
  title={w('restoreTitle')}
  intro={w('restoreText')}
  testid="restore-dialog"
  submitLabel={w('restoreDo', { n: Number(form.nodes) })}
  busyLabel={w('restoring')}
  submitTestid="restore-submit"
  invalid={nameError ?? (form.problem && w(form.problem))}
  call={form.call}
  {submit}
  {onclose}
>
  <TextField
    bind:value={form.file}
    label={w('restoreFile')}
    hint={form.entry === null ? w('restoreFileHint') : w('restoreEntry', { entry: displayText(form.entry) })}
    mono
    testid="restore-file"
  />
  <div class="row">
    <TextField
      bind:value={form.name}
      label={w('restoreName')}
      width="240px"
      testid="restore-name"
    />
    <Segments
      bind:value={form.nodes}
      label={w('restoreNodes')}
      options={[
        { value: '1', label: w('restoreNodesN', { n: 1 }) },
        { value: '3', label: w('restoreNodesN', { n: 3 }) },
        { value: '5', label: w('restoreNodesN', { n: 5 }) },
      ]}
    />
  </div>
  {#if nameError !== null}<p class="sm t-danger" role="alert" data-testid="restore-name-problem">{nameError}</p>{/if}
  {#if form.call.error !== null && !form.needsConsent}
    <div class="contents" {@attach form.call.shown}>
      <SnapshotProblem error={form.call.error} text={form.call.errorText} testid="restore-error" onchoose={(entry) => form.choose(entry)} />
    </div>
  {/if}
  <dl class="kv">
    <dt>{w('restoreComes')}</dt>
    <dd>{w('restoreComesText')}</dd>
    <dt>{w('restoreStays')}</dt>
    <dd>{w('restoreStaysText')}</dd>
  </dl>
  {#if form.entry !== null}<p class="sm dim">{w('restoreUnpack')}</p>{/if}
  {#if form.isUnchecked}
    <div {@attach form.call.shown}>
      <Notice tone="warn" testid="restore-unchecked">{w('restoreUnchecked')}</Notice>
    </div>
    <Checkbox bind:checked={form.consent} testid="restore-consent">{w('restoreConsent')}</Checkbox>
  {/if}
  {#snippet aside()}
    <CommandButton
      choices={[
        { label: w('restoreNode'), command: node },
        { label: w('restoreEtcd'), command: etcd },
      ]}
    />
  {/snippet}
</FormDialog>

<style>
  .row {
    display: flex;
    align-items: end;
    gap: var(--s-3);
  }
</style>
