<script lang="ts">
import { untrack } from 'svelte';
import { Task } from '#api/task.svelte.ts';
import Checkbox from '#components/controls/Checkbox.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { warnOfUntold } from '#lib/untold-clients.ts';
import type { AppState } from '../app-state.svelte.ts';
import { localClusterMessages } from './local-messages.ts';
import RemovedData from './RemovedData.svelte';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(localClusterMessages);

let deleteData = $state(untrack(() => cluster.throwAway));

const hasProcesses = $derived(can(cluster, 'processes'));
const isOnDatabase = $derived(hasProcesses && can(cluster, 'database'));
const title = $derived.by(() => {
  const name = clusterLabel(cluster, app.i18n);
  return cluster.throwAway ? w('stopTitle', { name }) : t('cluster.removeTitle', { name });
});
const intro = $derived.by(() => {
  if (cluster.throwAway) return w('stopIntro');
  return t(hasProcesses ? 'cluster.removeLocalIntro' : 'cluster.removeRemoteIntro');
});
/** The app follows only the open cluster, but the sidebar's menu can remove any other. */
const otherOverview = new Task<'cluster.overview'>();
const otherId = $derived(hasProcesses && cluster.id !== app.cluster?.id ? cluster.id : null);
$effect(() => {
  if (otherId === null) return;
  otherOverview.follow(app.client, 'cluster.overview', { clusterId: otherId });
  return () => otherOverview.cancel();
});
const nodes = $derived(
  (otherId === null ? app.overview.current : otherOverview.latest)?.nodes ?? [],
);
const running = $derived(nodes.filter((node) => node.process?.pid != null).length);
const sizes = $derived(nodes.flatMap((n) => (n.dbSizeBytes === null ? [] : [n.dbSizeBytes])));
const endpoints = $derived(cluster.endpoints.map((e) => e.replace(/^https?:\/\//, '')).join(', '));

const dataText = $derived.by(() => {
  if (!hasProcesses) return t('cluster.removeRemoteData');
  if (isOnDatabase) return w('databaseStays');
  if (!deleteData) return t('cluster.removeDataKept');
  if (sizes.length < cluster.nodeCount) return t('cluster.removeDataUnknown');
  const size = formatBytes(sizes.reduce((a, b) => a + b, 0));
  return t('cluster.removeDataGone', { size, n: cluster.nodeCount });
});

async function submit(): Promise<void> {
  const { id } = cluster;
  const input = { clusterId: id, deleteData: hasProcesses && (deleteData || isOnDatabase) };
  const result = await app.client.call('clusters.remove', input);
  warnOfUntold(app, id, result);
  const { leftover } = result;
  if (leftover !== undefined) {
    app.toasts.failed(w('filesRemain', { folder: leftover }), undefined, { clusterId: id });
  }
  const { route } = app.router;
  if (route.kind !== 'cluster' || route.clusterId !== id) return;
  // The home route could redirect to the removed cluster, which may still be in the list.
  const { locals, remotes } = app.clusters;
  const next = [...locals, ...remotes].find((other) => other.id !== id);
  if (next === undefined) app.router.navigate({ kind: 'add' });
  else app.router.toView(next.id, 'overview');
}
</script>

<FormDialog
  {...shellFrame(app, 'remove')}
  write={{ action: 'clusters.remove', clusterId: cluster.id }}
  {title}
  {intro}
  width="560px"
  testid="remove-cluster"
  submitLabel={hasProcesses && deleteData ? t('cluster.removeDoData', { n: cluster.nodeCount }) : t('cluster.removeDo')}
  busyLabel={t('cluster.removing')}
  submitTestid="remove-do"
  danger
  {submit}
>
  <dl class="kv">
    {#if hasProcesses}
      <dt>{t('cluster.removeNodes')}</dt>
      <dd>
        {running === 0
          ? t('cluster.removeNodesStopped')
          : t('cluster.removeNodesRunning', { n: running, endpoints })}
      </dd>
    {:else}
      <dt>{t('cluster.removeClients')}</dt>
      <dd class="mono">{endpoints}</dd>
    {/if}
    <dt>{t('cluster.removeData')}</dt>
    <dd class:t-warn={hasProcesses && deleteData} data-testid="remove-data-text">{dataText}</dd>
    <RemovedData {app} {cluster} />
  </dl>
  {#if hasProcesses && !cluster.throwAway && !isOnDatabase}
    <Checkbox bind:checked={deleteData} testid="remove-delete-data">
      {t('cluster.deleteData')}
    </Checkbox>
  {/if}
</FormDialog>
