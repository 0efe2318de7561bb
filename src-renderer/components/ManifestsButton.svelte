<!-- The recommended way to bring Kubernetes objects back. -->
<script lang="ts">
import type { ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import type { ManifestScope } from '../../src-main/contract/kubernetes/kubernetes-store.ts';
import { type ContractClient, errorText } from '../api/client.ts';
import { useApp, useMessages } from '../lib/context.ts';
import Button from './Button.svelte';
import { kubernetesMessages } from './kubernetes-messages.ts';
import ManifestsDialog from './ManifestsDialog.svelte';

interface Props {
  client: ContractClient;
  cluster: ClusterSummary;
  /** Called on click, so that the dialog keeps its subject while the view changes. */
  scope: () => ManifestScope | Promise<ManifestScope>;
  revision?: number | undefined;
  size?: 'md' | 'sm' | undefined;
}

const { client, cluster, scope, revision, size }: Props = $props();
const app = useApp();
const w = useMessages(kubernetesMessages);
let opened = $state.raw<ManifestScope | null>(null);

async function open(): Promise<void> {
  try {
    opened = await scope();
  } catch (error) {
    app.toasts.failed(errorText(error));
  }
}
</script>

<Button variant="primary" {size} haspopup="dialog" testid="manifests-open" onclick={() => void open()}>
  {w('open')}
</Button>
{#if opened !== null}
  <ManifestsDialog {client} {cluster} scope={opened} {revision} onclose={() => (opened = null)} />
{/if}
