<script lang="ts">
import TextField from '#components/controls/TextField.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClusterFormDialog from './ClusterFormDialog.svelte';
import { databaseProblem } from './database-problem.ts';
import { localClusterMessages } from './local-messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(localClusterMessages);

let url = $state('');

const problem = $derived(databaseProblem(url, w('errDatabase')));

async function submit(): Promise<void> {
  await app.client.call('clusters.setDatabase', { clusterId: cluster.id, url: url.trim() });
}
</script>

<ClusterFormDialog
  {app}
  dialog="database"
  action="clusters.setDatabase"
  title={w('changeDatabaseTitle', { name: cluster.name })}
  intro={w('changeDatabaseText')}
  testid="change-database"
  submitLabel={w('changeDatabaseDo')}
  busyLabel={w('changingDatabase')}
  submitTestid="change-database-do"
  invalid={problem !== null}
  unchanged={url.trim() === cluster.databaseUrl}
  onopen={() => {
    url = cluster.databaseUrl ?? '';
  }}
  {submit}
>
  <TextField
    bind:value={url}
    label={w('databaseUrl')}
    mono
    error={problem}
    testid="change-database-url"
  />
</ClusterFormDialog>
