<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { defragOrder } from '#contract/storage/defrag-order.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatClock, formatPercent } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { keepFields, useScroll } from '#lib/workspace/view-state.svelte.ts';
import BackupsSection from './backups/BackupsSection.svelte';
import CorruptNotice from './CorruptNotice.svelte';
import AutoCompactionDialog from './compaction/AutoCompactionDialog.svelte';
import CompactDialog from './compaction/CompactDialog.svelte';
import DatabaseSize from './DatabaseSize.svelte';
import DefragDialog from './defrag/DefragDialog.svelte';
import ForecastLine from './ForecastLine.svelte';
import GrowthSection from './GrowthSection.svelte';
import HistorySection from './HistorySection.svelte';
import { HashCheck } from './hash-check.svelte.ts';
import MaintenanceSection from './MaintenanceSection.svelte';
import { storageMessages } from './messages.ts';
import QuotaDialog from './QuotaDialog.svelte';
import QuotaSection from './QuotaSection.svelte';
import { fullest, gauges } from './quota.ts';
import RestartNotice from './RestartNotice.svelte';
import RestoreDialog from './RestoreDialog.svelte';
import Steps from './Steps.svelte';
import { SnapshotRun } from './snapshot-run.svelte.ts';
import { StorageModel } from './storage-model.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';
import { usageMessages } from './usage/messages.ts';
import OutlookNote from './usage/OutlookNote.svelte';
import UsageSection from './usage/UsageSection.svelte';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(storageMessages);
const scroll = useScroll('page');
const guideScroll = useScroll('guide');
const tools = useMessages(storageToolMessages);
const usageText = useMessages(usageMessages);
const model = untrack(() => new StorageModel(client, cluster.id));
const { usage } = model;
keepFields('usage', usage, ['scope', 'folder', 'order']);
const snapshot = untrack(() => new SnapshotRun(client, cluster.id));
const hashes = untrack(() => new HashCheck(client, cluster.id));

const access = useAccess();

let dialog = $state<'compact' | 'defragment' | 'restore' | 'auto' | 'quota' | null>(null);

const view = $derived(model.view);
/** Prefers the URLs of online members, because the configured endpoints may belong to removed members. */
const reach = $derived.by((): ClientSettings => {
  const known = overview?.nodes.filter((node) => node.reach === 'answers') ?? [];
  const urls = [...new Set(known.map(({ clientUrl }) => clientUrl))];
  return urls.length > 0 ? { ...cluster, endpoints: urls } : cluster;
});
const most = $derived(view === null ? null : fullest(gauges(view)));
const freeBytes = $derived(
  view === null ? 0 : gauges(view).reduce((sum, gauge) => sum + gauge.freeBytes, 0),
);
const noSpace = $derived(view?.alarms.filter((alarm) => alarm.type === 'NOSPACE') ?? []);
const corrupt = $derived(view?.alarms.filter((alarm) => alarm.type === 'CORRUPT') ?? []);
const isStopped = $derived(cluster.health === 'stopped');
/** Nodes on a SQL database have no data files and no quota. */
const isOnDatabase = $derived(can(cluster, 'database'));
const canAct = $derived(view !== null && view.members.length > 0 && !isStopped);
const disabledReason = $derived(canAct ? '' : isStopped ? w('stoppedNotice') : w('summaryNoSizes'));
/** Applies to every action except compaction, which some etcd releases allow for all users. */
const rootDisabledReason = $derived(
  disabledReason === '' && access.isRestricted
    ? t('common.rootOnly', { user: access.user?.name ?? '' })
    : disabledReason,
);
const isCritical = $derived(noSpace.length > 0 || corrupt.length > 0);
const isHigh = $derived(most !== null && most.level !== 'normal');

const sentence = $derived.by(() => {
  if (view === null) return w('summaryLoading');
  if (corrupt.length > 0) return w('summaryCorrupt');
  if (noSpace.length > 0) return w('summaryFull');
  if (most === null) return w('summaryNoSizes');
  if (isOnDatabase) return w('summaryDatabase', { size: formatBytes(most.sizeBytes) });
  if (most.quotaBytes === null) return w('summaryNoQuota', { size: formatBytes(most.sizeBytes) });
  const quota = formatBytes(most.quotaBytes);
  const percent = formatPercent(most.sizeBytes / most.quotaBytes);
  if (isHigh) return w('summaryNear', { name: most.name, percent, quota });
  const size = formatBytes(most.sizeBytes);
  if (most.freeBytes === 0 || view.isInUseStale) return w('summaryUsed', { size, quota });
  return w('summaryFine', { size, quota, free: formatBytes(most.freeBytes) });
});

const snapshotUrl = $derived(
  (
    overview?.nodes.find((node) => node.name === snapshot.node) ??
    overview?.nodes.find((node) => node.role === 'follower') ??
    overview?.nodes.find((node) => node.reach === 'answers')
  )?.clientUrl || undefined,
);

const defragCommands = $derived(
  defragOrder(view?.members ?? []).map((member) => {
    const url = overview?.nodes.find((node) => node.name === member.name)?.clientUrl;
    return etcdctl(url ? { ...reach, endpoints: [url] } : reach, 'defrag');
  }),
);

onMount(() => {
  model.follow();
  void usage.load();
  return () => {
    model.dispose();
    snapshot.dispose();
  };
});

/** Changes only if the store has changed by about a tenth, because a plan counts all keys. */
const planBasis = $derived.by(() => {
  if (view === null || !canAct) return null;
  const sizes = [view.revision, most?.inUseBytes ?? 0].map((n) => Math.round(10 * Math.log(n)));
  return [view.compactRevision, ...sizes].join();
});
$effect(() => {
  if (planBasis === null) return;
  void usage.readPlan();
});

/** Only a local cluster's flags can be changed from here. */
const onraise = $derived(can(cluster, 'processes') ? () => (dialog = 'quota') : undefined);

// A dialog that is removed from the DOM does not restore the focus.
const hasDialog = $derived(dialog !== null);
$effect.pre(() => {
  if (!hasDialog) return;
  const before = document.activeElement;
  return () => {
    void tick().then(() => {
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    });
  };
});

/** Scrolls to the section of an action that was started from the command palette. */
function scrollTo(heading: string): void {
  void tick().then(() => document.getElementById(heading)?.scrollIntoView());
}

const defragmentAction = {
  id: 'storage.defragment',
  icon: 'database',
  run: openDefrag,
  label: () => w('defragment'),
};
const compareAction = {
  id: 'storage.hashes',
  icon: 'check',
  run: () => {
    void hashes.run();
    scrollTo('storage-hashes');
  },
  label: () => tools('hashesPalette'),
};
// The palette offers these actions while the view is open.
$effect(() =>
  app.offer(() => [
    { id: 'storage.compact', label: () => w('compact'), icon: 'scissors', run: openCompact },
    ...(isOnDatabase ? [] : [defragmentAction]),
    {
      id: 'storage.snapshot',
      label: () => tools('snapshotStart'),
      icon: 'download',
      run: () => {
        snapshot.start(cluster.name, Date.now());
        scrollTo('storage-snapshot');
      },
    },
    { id: 'storage.restore', label: () => tools('restoreTitle'), icon: 'plus', run: openRestore },
    {
      id: 'storage.space',
      label: () => usageText('palette'),
      icon: 'database',
      run: () => {
        usage.scan();
        scrollTo('storage-space');
      },
    },
    ...(isOnDatabase ? [] : [compareAction]),
  ]),
);

function openCompact(): void {
  if (!canAct) return;
  void model.readTimeline();
  dialog = 'compact';
}

function openRestore(): void {
  dialog = 'restore';
}

function openDefrag(): void {
  if (rootDisabledReason !== '') return;
  void model.prepareDefrag().check.run();
  dialog = 'defragment';
}

async function disarm(): Promise<void> {
  if (await model.disarm()) app.toasts.done(w('disarmed'));
}
</script>

<div class="view" data-testid="storage-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" title={sentence} data-testid="storage-say">
      <span class={isCritical ? 't-danger' : isHigh ? 't-warn' : ''}>{sentence}</span>
    </p>
    <div class="acts">
      {#if !isOnDatabase}
        <Button disabled={rootDisabledReason !== ''} title={rootDisabledReason} onclick={openDefrag}>{w('defragment')}</Button>
      {/if}
      <Button disabled={!canAct} title={disabledReason} onclick={openCompact}>{w('compact')}</Button>
    </div>
  </header>
  {#if isStopped}
    <Notice testid="storage-stopped">{w('stoppedNotice')}</Notice>
  {:else if model.problem !== null && view !== null}
    <Notice tone="warn" testid="storage-stale">
      {w('staleNotice', {
        error: errorText(model.problem),
        time: formatClock(model.readAtMs),
      })}
      {#snippet action()}
        <Button size="sm" onclick={() => model.follow()}>{w('retry')}</Button>
      {/snippet}
    </Notice>
  {/if}
  {#if view?.autoCompaction && view.autoCompaction.waiting.length > 0}
    <RestartNotice
      clusterId={cluster.id}
      now={view.autoCompaction}
      nodes={cluster.nodeCount}
      {disabledReason}
      set={(setting) => model.setAutoCompaction(setting)}
    />
  {/if}
  {#if view !== null}
    <div class="split" class:alarmed={isCritical}>
      <div class="left" {@attach scroll.attach}>
        <div class="part">
          {#if isOnDatabase}<DatabaseSize {view} />{:else}<QuotaSection {view} {onraise} />{/if}
        </div>
        <div class="part">
          <UsageSection model={usage} isLive compactRevision={view.compactRevision} {disabledReason}>
            {#snippet advice()}
              {#if isHigh && noSpace.length === 0 && model.outlook !== null}
                <OutlookNote model={usage} outlook={model.outlook} quotaBytes={view.quotaBytes} {onraise} />
              {/if}
            {/snippet}
          </UsageSection>
        </div>
        <div class="part"><HistorySection {view} {disabledReason} onauto={() => (dialog = 'auto')} /></div>
        {#if view.samples.length > 1 || (cluster.health !== 'unreachable' && view.members.length > 0)}
          <div class="part"><GrowthSection {view} />{#if !isOnDatabase}<ForecastLine {view} />{/if}</div>
        {/if}
        <div class="part"><BackupsSection {cluster} {client} /></div>
        <div class="part">
          <MaintenanceSection
            {snapshot}
            hashes={isOnDatabase ? null : hashes}
            clusterName={cluster.name}
            {reach}
            nodeUrl={snapshotUrl}
            revision={view.revision}
            disabledReason={rootDisabledReason}
            onrestore={openRestore}
          />
        </div>
      </div>
      {#if isCritical}
        <aside aria-label={w('recover')} {@attach guideScroll.attach}>
          {#if noSpace.length > 0}
            <Notice tone="danger" testid="alarm-nospace">
              <b>{w('alarmNoSpace', { names: noSpace.map((alarm) => alarm.name).join(', ') })}</b>
              <br />{w('alarmNoSpaceText')}
            </Notice>
          {/if}
          {#if corrupt.length > 0}
            <CorruptNotice alarms={corrupt} {hashes} disabledReason={rootDisabledReason} />
          {/if}
          {#if model.steps !== null}
            <div class="recover">
              <Steps
                {model}
                {view}
                steps={model.steps}
                {reach}
                {defragCommands}
                {onraise}
                oncompact={openCompact}
                ondefragment={openDefrag}
                ondisarm={() => void disarm()}
              />
            </div>
          {/if}
        </aside>
      {/if}
    </div>
  {:else if model.problem !== null}
    <EmptyState
      title={w('failedTitle')}
      text={errorText(model.problem)}
      testid="storage-failed"
    >
      <Button onclick={() => model.follow()}>{w('retry')}</Button>
    </EmptyState>
  {:else}
    <Skeleton rows={6} columns={['30%', '20%']} label={w('summaryLoading')} />
  {/if}
</div>

{#if dialog === 'compact' && view !== null}
  <CompactDialog
    clusterId={cluster.id}
    isRecovery={noSpace.length > 0}
    {view}
    {reach}
    compact={(revision, physical) => model.compact(revision, physical)}
    timeline={model.timeline}
    countEffect={(revision, signal) => model.compactionEffect(revision, signal)}
    ondone={(revision) => app.toasts.done(w('compacted', { revision }))}
    onclose={() => (dialog = null)}
  />
{:else if dialog === 'auto' && view?.autoCompaction}
  <AutoCompactionDialog
    clusterId={cluster.id}
    now={view.autoCompaction}
    nodes={cluster.nodeCount}
    set={(setting) => model.setAutoCompaction(setting)}
    ondone={() => app.toasts.done(tools('autoDone'))}
    onclose={() => (dialog = null)}
  />
{:else if dialog === 'quota' && view?.quotaBytes}
  <QuotaDialog
    clusterId={cluster.id}
    quotaBytes={view.quotaBytes}
    nodes={cluster.nodeCount}
    raise={(quotaBytes) => model.raiseQuota(quotaBytes)}
    onclose={() => (dialog = null)}
  />
{:else if dialog === 'restore'}
  <RestoreDialog
    {client}
    clusterName={cluster.name}
    ondone={(made, wasOpen) => {
      if (wasOpen) app.goTo(made.id, 'storage');
      else app.toasts.done(tools('restored', { name: made.name }));
    }}
    onclose={() => (dialog = null)}
  />
{:else if dialog === 'defragment' && model.defragRun !== null && view !== null}
  <DefragDialog
    run={model.defragRun}
    {view}
    {freeBytes}
    commands={defragCommands}
    start={() => model.startDefrag()}
    onclose={() => (dialog = null)}
  />
{/if}

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .alarmed {
    grid-template-columns: minmax(0, 1fr) 392px;
  }
  .left {
    min-width: 0;
    overflow: auto;
  }
  .part {
    padding: var(--s-4) var(--gutter) var(--s-4);
    border-bottom: 1px solid var(--line-1);
  }
  aside {
    min-width: 0;
    overflow: auto;
    border-left: 1px solid var(--line-1);
  }
  .recover {
    padding: var(--s-4) var(--gutter);
  }
  @container pane (max-width: 1132px) {
    .alarmed {
      grid-template-columns: minmax(0, 1fr) 348px;
    }
  }
</style>
