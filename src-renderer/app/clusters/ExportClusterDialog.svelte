<!-- Exports the connection to a remote cluster, or all connections, or leads to the export of its keys. -->
<script lang="ts">
import Segments from '#components/controls/Segments.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { AppState } from '../app-state.svelte.ts';
import { exportConnections } from '../connect/export-connections.ts';
import { connectMessages } from '../connect/messages.ts';
import ClusterFormDialog from './ClusterFormDialog.svelte';
import { exportKeys } from './cluster-menu.ts';
import { clusterMenuMessages } from './menu-messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(clusterMenuMessages);
const c = useMessages(connectMessages);

const CHOICES = ['one', 'all', 'keys'] as const;
let what = $state<(typeof CHOICES)[number]>('one');
const choices = $derived(CHOICES.filter((one) => one !== 'all' || app.clusters.remotes.length > 1));

async function submit(): Promise<void> {
  if (what === 'keys') exportKeys(app, cluster);
  else await exportConnections(app, what === 'one' ? cluster : undefined);
}
</script>

<ClusterFormDialog
  {app}
  dialog="export"
  action="profiles.export"
  title={w('exportTitle', { name: clusterLabel(cluster, app.i18n) })}
  testid="export-cluster"
  submitLabel={w(what === 'keys' ? 'next' : 'exportDo')}
  submitTestid="export-cluster-do"
  onopen={() => (what = 'one')}
  {submit}
>
  <Segments
    bind:value={what}
    label={w('exportWhat')}
    options={choices.map((value) => ({ value, label: w(`what_${value}`) }))}
    testid="export-cluster-what"
  />
  <p class="sm dim">
    {what === 'keys' ? w('exportKeys') : joinSentences(w('exportConnections'), c('transferText'))}
  </p>
</ClusterFormDialog>

<style>
  p {
    /* The dialog keeps its height, so that the buttons do not move with the choice. */
    min-height: 3lh;
    margin-top: var(--s-3);
  }
</style>
