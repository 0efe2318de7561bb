<script lang="ts">
import { untrack } from 'svelte';
import { clientHostText, DEFAULT_CLIENT_HOST } from '#common/clusters/client-host.ts';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClientHostField from './ClientHostField.svelte';
import { clientHostProblem } from './client-host.ts';
import { clientHostMessages } from './client-host-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(clientHostMessages);

const stored = $derived(cluster.clientHost === undefined ? '' : clientHostText(cluster.clientHost));
let text = $state(untrack(() => stored));

async function submit(): Promise<void> {
  const host = text.trim() || DEFAULT_CLIENT_HOST;
  const input = { clusterId: cluster.id, host };
  const { clientHost } = await app.client.call('clusters.setClientHost', input);
  // The next step is to copy the settings for the container.
  if (clientHost !== undefined && app.dialog === 'clientHost')
    app.openDialog('connect', input.clusterId);
}
</script>

<FormDialog
  {...shellFrame(app, 'clientHost')}
  write={{ action: 'clusters.setClientHost', clusterId: cluster.id }}
  title={w('changeTitle', { name: cluster.name })}
  intro={w('changeText')}
  testid="client-host"
  submitLabel={w('apply')}
  busyLabel={w('applying')}
  submitTestid="client-host-do"
  invalid={clientHostProblem(text) !== null}
  unchanged={text.trim() === stored}
  {submit}
>
  <ClientHostField bind:value={text} isSecure={cluster.certificates !== undefined} testid="client-host-text" />
</FormDialog>
