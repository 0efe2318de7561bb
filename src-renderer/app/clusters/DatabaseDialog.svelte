<script lang="ts">
import { untrack } from 'svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { databaseProblem } from './database-problem.ts';
import { localClusterMessages } from './local-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(localClusterMessages);

let url = $state(untrack(() => cluster.databaseUrl ?? ''));

const problem = $derived(databaseProblem(url, w('errDatabase')));

async function submit(): Promise<void> {
  await app.client.call('clusters.setDatabase', { clusterId: cluster.id, url: url.trim() });
}
</script>

<FormDialog
  {...shellFrame(app, 'database')}
  write={{ action: 'clusters.setDatabase', clusterId: cluster.id }}
  title={w('changeDatabaseTitle', { name: cluster.name })}
  intro={w('changeDatabaseText')}
  testid="change-database"
  submitLabel={w('changeDatabaseDo')}
  busyLabel={w('changingDatabase')}
  submitTestid="change-database-do"
  invalid={problem !== null}
  unchanged={url.trim() === cluster.databaseUrl}
  {submit}
>
  <TextField
    bind:value={url}
    label={w('databaseUrl')}
    mono
    error={problem}
    testid="change-database-url"
  />
</FormDialog>
