<!-- Exports the connection to a remote cluster, or all connections. -->
<script lang="ts">
import Segments from '#components/controls/Segments.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { AppState } from '../app-state.svelte.ts';
import { exportConnections } from '../connect/export-connections.ts';
import { connectMessages } from '../connect/messages.ts';
import { clusterMenuMessages } from './menu-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(clusterMenuMessages);
const c = useMessages(connectMessages);

const CHOICES = ['one', 'all'] as const;
let what = $state<(typeof CHOICES)[number]>('one');

async function submit(): Promise<void> {
  await exportConnections(app, what === 'one' ? cluster : undefined);
}
</script>

<FormDialog
  {...shellFrame(app, 'export')}
  write={{ action: 'profiles.export', clusterId: cluster.id }}
  title={w('exportTitle', { name: clusterLabel(cluster, app.i18n) })}
  testid="export-cluster"
  submitLabel={w('exportDo')}
  submitTestid="export-cluster-do"
  {submit}
>
  {#if app.clusters.remotes.length > 1}
    <div>
      <Segments
        bind:value={what}
        label={w('exportWhat')}
        options={CHOICES.map((value) => ({ value, label: w(`what_${value}`) }))}
        testid="export-cluster-what"
      />
    </div>
  {/if}
  <p class="sm dim">{joinSentences(w('exportConnections'), c('transferText'))}</p>
</FormDialog>
