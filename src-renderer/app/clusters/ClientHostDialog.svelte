<script lang="ts">
import { clientHostText, DEFAULT_CLIENT_HOST } from '#common/clusters/client-host.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClientHostField from './ClientHostField.svelte';
import ClusterFormDialog from './ClusterFormDialog.svelte';
import { clientHostProblem } from './client-host.ts';
import { clientHostMessages } from './client-host-messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(clientHostMessages);

let text = $state('');
const stored = $derived(cluster.clientHost === undefined ? '' : clientHostText(cluster.clientHost));

async function submit(): Promise<void> {
  const host = text.trim() || DEFAULT_CLIENT_HOST;
  const input = { clusterId: cluster.id, host };
  const { clientHost } = await app.client.call('clusters.setClientHost', input);
  // The next step is to copy the settings for the container.
  if (clientHost !== undefined && app.dialog === 'clientHost')
    app.openDialog('connect', input.clusterId);
}
</script>

<ClusterFormDialog
  {app}
  dialog="clientHost"
  action="clusters.setClientHost"
  title={w('changeTitle', { name: cluster.name })}
  intro={w('changeText')}
  testid="client-host"
  submitLabel={w('apply')}
  busyLabel={w('applying')}
  submitTestid="client-host-do"
  invalid={clientHostProblem(text) !== null}
  unchanged={text.trim() === stored}
  onopen={() => {
    text = stored;
  }}
  {submit}
>
  <ClientHostField bind:value={text} isSecure={cluster.certificates !== undefined} testid="client-host-text" />
</ClusterFormDialog>
