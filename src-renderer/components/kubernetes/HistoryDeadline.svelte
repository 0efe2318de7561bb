<!-- Warns that a compaction will soon remove the objects of an export, and offers a snapshot, which keeps them. -->
<script lang="ts">
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import Notice from '../Notice.svelte';
import SnapshotStatus from '../snapshots/SnapshotStatus.svelte';
import { SnapshotRun } from '../snapshots/snapshot-run.svelte.ts';
import { kubernetesMessages } from './kubernetes-messages.ts';

const { client, cluster }: { client: ContractClient; cluster: ClusterSummary } = $props();
const app = useApp();
const w = useMessages(kubernetesMessages);

// The download continues after the dialog has closed.
const snapshot = untrack(() =>
  app.keep(cluster.id, 'recovery snapshot', () => new SnapshotRun(client, cluster.id)),
);
</script>

<Notice tone="warn" testid="manifests-deadline">
  <b class="med">{w('deadline')}</b>
  {w('deadlineText')}
  <SnapshotStatus {snapshot} />
  {#snippet action()}
    <Button size="sm" disabled={snapshot.isRunning} testid="manifests-snapshot" onclick={() => snapshot.start(cluster.name, Date.now())}>
      {w('saveSnapshot')}
    </Button>
  {/snippet}
</Notice>
