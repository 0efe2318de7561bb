<script lang="ts">
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClusterFormDialog from './ClusterFormDialog.svelte';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();

async function submit(): Promise<void> {
  await app.client.call('clusters.setReadOnly', { clusterId: cluster.id, readOnly: false });
}
</script>

<ClusterFormDialog
  {app}
  dialog="allowWriting"
  action="clusters.setReadOnly"
  title={t('cluster.allowTitle', { name: clusterLabel(cluster, app.i18n) })}
  testid="allow-writing"
  submitLabel={t('cluster.allowDo')}
  submitTestid="allow-writing-do"
  danger
  {submit}
>
  <p>{t('cluster.allowText')}</p>
</ClusterFormDialog>
