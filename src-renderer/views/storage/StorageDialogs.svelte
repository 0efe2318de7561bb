<script lang="ts" module>
export type StorageDialog =
  'reclaim' | 'compact' | 'defragment' | 'restore' | 'auto' | 'quota' | 'hashes';
</script>

<script lang="ts">
import type { ClusterProps } from '#lib/view.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { defragOrder } from '#common/storage/defrag-order.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { whileMounted } from '#lib/while-mounted.ts';
import AutoCompactionDialog from './compaction/AutoCompactionDialog.svelte';
import CompactDialog from './compaction/CompactDialog.svelte';
import DefragDialog from './defrag/DefragDialog.svelte';
import HashDialog from './HashDialog.svelte';
import type { HashCheck } from './hash-check.svelte.ts';
import { storageMessages } from './messages.ts';
import QuotaDialog from './QuotaDialog.svelte';
import { alarmsOf, gauges, largestBytes } from './quota.ts';
import RestoreDialog from './RestoreDialog.svelte';
import ReclaimDialog from './reclaim/ReclaimDialog.svelte';
import type { ReclaimRun } from './reclaim/reclaim-run.svelte.ts';
import type { StorageModel } from './storage-model.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props extends ClusterProps {
  dialog: StorageDialog | null;
  model: StorageModel;
  view: StorageView;
  nodes: readonly NodeView[];
  clientSettings: ClientSettings;
  reclaim: ReclaimRun;
  hashes: HashCheck;
  lastBackupFile: string;
}

let { dialog = $bindable(), cluster, client, model, view, nodes, clientSettings, reclaim, hashes, lastBackupFile }: Props = $props();
const app = useApp();
const w = useMessages(storageMessages);
const tools = useMessages(storageToolMessages);

const defragCommands = $derived(
  defragOrder(view.members).map((member) => {
    const url = nodes.find((node) => node.name === member.name)?.clientUrl;
    return etcdctl(url ? { ...clientSettings, endpoints: [url] } : clientSettings, 'defrag');
  }),
);
const invalidateScan = whileMounted(() => model.usage.invalidate());

function onclose(): void {
  dialog = null;
}

function onreclaimed(result: string | null): void {
  const isDisplayed = invalidateScan() && dialog === 'reclaim';
  if (result !== null && !isDisplayed) app.toasts.done(result);
}
</script>

{#if dialog === 'reclaim'}
  <ReclaimDialog
    run={reclaim}
    {cluster}
    {view}
    {clientSettings}
    {defragCommands}
    timeline={model.timeline}
    summary={model.usage.summary}
    onend={onreclaimed}
    {onclose}
  />
{:else if dialog === 'compact'}
  <CompactDialog
    clusterId={cluster.id}
    isRecovery={alarmsOf(view, 'NOSPACE').length > 0}
    {view}
    {clientSettings}
    compact={(revision, physical) => model.compact(revision, physical)}
    timeline={model.timeline}
    countEffect={(revision, signal) => model.compactionEffect(revision, signal)}
    ondone={(revision, isEarlier) => app.toasts.done(w(isEarlier ? 'compactedEarlier' : 'compacted', { revision }))}
    {onclose}
  />
{:else if dialog === 'defragment' && model.defragRun !== null}
  <DefragDialog
    run={model.defragRun}
    {view}
    freeBytes={gauges(view).reduce((sum, { freeBytes }) => sum + freeBytes, 0)}
    commands={defragCommands}
    start={() => model.startDefrag()}
    {onclose}
  />
{:else if dialog === 'auto' && view.autoCompaction !== null}
  <AutoCompactionDialog
    clusterId={cluster.id}
    now={view.autoCompaction}
    nodes={cluster.nodeCount}
    set={(setting) => model.setAutoCompaction(setting)}
    ondone={() => app.toasts.done(tools('autoDone'))}
    {onclose}
  />
{:else if dialog === 'quota' && view.quotaBytes !== null}
  <QuotaDialog
    clusterId={cluster.id}
    quotaBytes={view.quotaBytes}
    sizeBytes={largestBytes(view)}
    nodes={cluster.nodeCount}
    raise={(quotaBytes) => model.raiseQuota(quotaBytes)}
    {onclose}
  />
{:else if dialog === 'hashes'}
  <HashDialog {hashes} {clientSettings} revision={view.revision} {onclose} />
{:else if dialog === 'restore'}
  <RestoreDialog
    {client}
    clusterName={cluster.name}
    proposed={lastBackupFile}
    ondone={(made, wasOpen) => {
      if (wasOpen) app.goTo(made.id, 'storage');
      else app.toasts.done(tools('restored', { name: made.name }));
    }}
    {onclose}
  />
{/if}
