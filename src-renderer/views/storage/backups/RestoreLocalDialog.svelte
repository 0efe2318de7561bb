<!-- Restores a backup into a local cluster, by resetting the cluster from the file. -->
<script lang="ts">
import Checkbox from '#components/controls/Checkbox.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { ClusterProps } from '#lib/view.ts';
import BackupFile, { type VerifiedBackup } from './BackupFile.svelte';
import { backupMessages } from './messages.ts';

interface Props extends ClusterProps {
  /** The path of the last backup, or '' if there is none. */
  proposed: string;
  onclose: () => void;
}

const { client, cluster, proposed, onclose }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(backupMessages);

let backup = $state.raw<VerifiedBackup | null>(null);
let raiseRevision = $state(true);

async function submit(): Promise<void> {
  if (backup === null) return;
  const { id: clusterId, name } = cluster;
  const input = { clusterId, from: { path: backup.path }, raiseRevision };
  const { hasDisabledAuth } = await client.call('clusters.reset', input);
  const done = w('restored', { name });
  if (hasDisabledAuth) {
    const action = { label: w('showUsers'), run: () => app.goTo(clusterId, 'users') };
    const text = joinSentences(done, w('authDisabled'));
    app.toasts.notice({ tag: `reset ${clusterId}`, text, action });
  } else app.toasts.done(done);
}
</script>

<FormDialog
  write={{ action: 'clusters.reset', clusterId: cluster.id }}
  title={w('inPlaceTitle')}
  intro={w('localIntro')}
  width="720px"
  testid="restore-local-dialog"
  submitLabel={w('localDo', { name: cluster.name })}
  busyLabel={w('restoring')}
  submitTestid="restore-local-do"
  danger
  invalid={cluster.readOnly ? t('cluster.readOnlyWhy') : backup === null && w('chooseFile')}
  {submit}
  {onclose}
>
  <BackupFile bind:backup {client} {cluster} {proposed} />
  <Checkbox bind:checked={raiseRevision}>{w('bump')}</Checkbox>
</FormDialog>
