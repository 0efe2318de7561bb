<script lang="ts">
import { onMount, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import { differingNames, divergenceOf } from '#common/members/divergence.ts';
import { type DownloadRisk, downloadRisk } from '#common/snapshots/download-risk.ts';
import { futileBytes } from '#common/storage/futile-reclaim.ts';
import { quotaUse } from '#common/storage/quota-warning.ts';
import Figures from '#components/Figures.svelte';
import Notice from '#components/Notice.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { SnapshotRun } from '#components/snapshots/snapshot-run.svelte.ts';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { AlarmType } from '#contract/storage/storage.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatClock, joinSentences } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { useLastContent } from '#lib/workspace/last-content.svelte.ts';
import { keepFields, useKept, useKeptState, useScroll } from '#lib/workspace/view-state.svelte.ts';
import AlarmNotice from './AlarmNotice.svelte';
import BackupsSection from './backups/BackupsSection.svelte';
import { figureMessages } from './figure-messages.ts';
import { figuresOf, sentenceOf } from './figures.ts';
import { HashCheck } from './hash-check.svelte.ts';
import { storageMessages } from './messages.ts';
import { alarmsOf, hasFreeSpace, largestBytes, suggestedQuotaBytes } from './quota.ts';
import RestartNotice from './RestartNotice.svelte';
import { ReclaimRun } from './reclaim/reclaim-run.svelte.ts';
import StorageActions from './StorageActions.svelte';
import StorageDialogs, { type StorageDialog } from './StorageDialogs.svelte';
import StoragePlan, { type StorageSteps } from './StoragePlan.svelte';
import SizePanel, { type SizeTab } from './size/SizePanel.svelte';
import { StorageModel } from './storage-model.svelte.ts';
import { storageToolMessages } from './tool-messages.ts';
import { usageMessages } from './usage/messages.ts';
import Remedies from './usage/Remedies.svelte';
import { reclaimableOf } from './usage/reclaim-estimate.ts';
import UsageMap from './usage/UsageMap.svelte';
import UsageTable from './usage/UsageTable.svelte';
import DownloadPrompt from './writes/DownloadPrompt.svelte';
import GrowthSection from './writes/GrowthSection.svelte';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const access = useAccess();
const t = useT();
const w = useMessages(storageMessages);
const tools = useMessages(storageToolMessages);
const usageText = useMessages(usageMessages);
const figureText = useMessages(figureMessages);
const scroll = useScroll('page');
const kept = useKeptState('size', { tab: 'time' as SizeTab });
const model = untrack(() => new StorageModel(client, cluster.id));
const { usage, writes } = model;
keepFields('usage', usage, ['scope', 'folder', 'order', 'autoStop']);
const snapshot = untrack(() => new SnapshotRun(client, cluster.id));
const hashes = untrack(() => new HashCheck(client, cluster.id));
// A reclaim continues after the user leaves the view.
const reclaim = useKept('reclaim', () => new ReclaimRun(client, cluster.id));

const ALARMS: readonly AlarmType[] = ['CORRUPT', 'NOSPACE'];

let dialog = $state<StorageDialog | null>(null);
let map: ReturnType<typeof UsageMap> | undefined = $state();
/** A download that waits for the user's answer to a warning. */
let riskyDownload = $state.raw<{ risk: DownloadRisk; start: () => void } | null>(null);
let lastBackupFile = $state('');
let windowPx = $state(0);

const chartPx = $derived(Math.min(380, Math.max(200, Math.round(0.29 * windowPx))));
const last = useLastContent(
  'view',
  () => cluster,
  () => model.view ?? undefined,
);
const earlier = $derived(model.view === null && model.problem === null ? last : null);
const view = $derived(earlier?.content ?? model.view);
const nodes = $derived(overview?.nodes ?? []);
const online = $derived(nodes.filter((node) => node.reach === 'answers'));
/** Prefers the URLs of online members, because the configured endpoints may belong to removed members. */
const clientSettings = $derived.by((): ClientSettings => {
  const urls = [...new Set(online.map(({ clientUrl }) => clientUrl))];
  return urls.length > 0 ? { ...cluster, endpoints: urls } : cluster;
});
// `etcdctl snapshot save` accepts only one endpoint.
const saveCommand = $derived.by(() => {
  const url =
    online.find(({ role }) => role === 'follower')?.clientUrl ?? clientSettings.endpoints[0] ?? '';
  return etcdctl({ ...clientSettings, endpoints: [url] }, 'snapshot', 'save', 'snapshot.db');
});

const isStopped = $derived(cluster.health === 'stopped');
const isLive = $derived(
  model.view !== null && model.view.members.length > 0 && !isStopped && model.problem === null,
);
const isFull = $derived(view !== null && alarmsOf(view, 'NOSPACE').length > 0);
const isCorrupt = $derived(view !== null && alarmsOf(view, 'CORRUPT').length > 0);
const isDiverged = $derived(
  overview !== null && differingNames(divergenceOf(overview.diagnosis)).length > 0,
);
const sentence = $derived(view && sentenceOf(view, figureText));
const scan = $derived(usage.summary?.scan ?? null);
const reclaimable = $derived(view && reclaimableOf(view, scan));
const neededBytes = $derived(view && futileBytes(view, scan, usage.isOwnScan));
const isReclaimUseless = $derived(neededBytes !== null || isCorrupt || isDiverged);
/** The plan frees enough space without a compaction, so the header must not recommend one. */
const keepsHistory = $derived(
  overview?.diagnosis.steps.some(({ id }) => id === 'defragment') ?? false,
);

// Each reason is '' if the actions that it applies to are available.
const readReason = $derived.by(() => {
  if (isLive) return '';
  return w(isStopped ? 'stoppedNotice' : earlier === null ? 'summaryNoSizes' : 'summaryLoading');
});
const writeReason = $derived(readReason || (cluster.readOnly ? t('cluster.readOnlyWhy') : ''));
const rootReason = $derived(
  access.isRestricted ? t('common.rootOnly', { user: access.user?.name ?? '' }) : '',
);
const rootReadReason = $derived(readReason || rootReason);
const rootWriteReason = $derived(writeReason || rootReason);

/** Only a local cluster's flags can be changed from here. */
const onraise = $derived(
  can(cluster, 'processes') && view?.quotaBytes ? () => open('quota') : undefined,
);

const actions = $derived.by((): [MenuItem, ...MenuItem[]] => {
  // Nodes on a SQL database have no data files and no quota.
  const hasFiles = !can(cluster, 'database');
  const opens = (id: StorageDialog, label: string, refusal: string) => ({
    id,
    label,
    refusal,
    run: () => open(id),
  });
  const items: (MenuItem | false | undefined)[] = [
    // Some etcd releases let every user compact.
    { ...opens('compact', w('compact'), writeReason), icon: 'scissors' },
    hasFiles && { ...opens('defragment', w('defragment'), rootWriteReason), icon: 'database' },
    isFull && {
      id: 'disarm',
      label: w('disarm'),
      icon: 'bell',
      refusal: rootWriteReason,
      run: () => void disarm('NOSPACE', true),
    },
    isCorrupt && {
      id: 'disarm-corrupt',
      label: w('disarmCorrupt'),
      icon: 'bell',
      refusal: rootWriteReason,
      run: () => void disarm('CORRUPT', true),
    },
    onraise && { ...opens('quota', w('quotaRaise'), writeReason), icon: 'up' },
    can(cluster, 'processes') && {
      ...opens('auto', tools('autoOpen'), writeReason),
      icon: 'clock',
    },
    {
      id: 'space',
      label: usageText('palette'),
      icon: 'refresh',
      separated: true,
      refusal: readReason,
      run: scanUsage,
    },
    hasFiles && { ...opens('hashes', tools('hashesOpen'), rootReadReason), icon: 'check' },
    {
      id: 'snapshot',
      label: tools('snapshotStart'),
      icon: 'download',
      separated: true,
      refusal: rootReadReason,
      run: () => download(() => snapshot.start(cluster.name, Date.now())),
    },
  ];
  const reclaimReason = reclaim.task.isRunning ? '' : rootWriteReason;
  return [opens('reclaim', w('reclaim'), reclaimReason), ...items.flatMap((item) => item || [])];
});

const stepActions: StorageSteps = $derived({
  readReason: rootReadReason,
  writeReason: rootWriteReason,
  watchWrites() {
    writes.isRelevant = true;
    writes.start();
  },
  isWatching: writes.isRunning,
  compare: () => open('hashes'),
  reclaim: (keepRevisions) => open('reclaim', keepRevisions),
  defragment: () => open('defragment'),
  disarm: (type) => void disarm(type, true),
  isDisarming: (type) => model.disarming[type].isRunning,
  saveSnapshot: (member) => download(() => snapshot.start(cluster.name, Date.now(), member)),
  isSaving: snapshot.isRunning,
});

// These have their controls in the view, so only the palette lists them.
usePalette(() => [
  {
    id: 'storage.restore',
    label: () => tools('restoreTitle'),
    icon: 'plus',
    run: () => open('restore'),
  },
  ...(can(cluster, 'database')
    ? []
    : [
        {
          id: 'storage.members',
          label: () => w('showMembers'),
          icon: 'server',
          run: () => (kept.tab = 'members'),
        },
      ]),
]);

onMount(() => {
  model.followStorage();
  void usage.load();
  return () => {
    model.dispose();
    snapshot.dispose();
  };
});

/** Changes only if the store has changed by about a tenth, because a plan counts all keys. */
const planBasis = $derived.by(() => {
  if (view === null || !isLive || !access.isLoaded) return null;
  const inUseBytes = Math.max(...view.members.map((member) => member.dbSizeInUseBytes));
  const sizes = [view.revision, inUseBytes].map((n) => Math.round(10 * Math.log(n)));
  return [view.compactRevision, ...sizes].join();
});
$effect(() => {
  if (planBasis !== null) void usage.readPlan();
});

// A scan must not compete with maintenance, nor replace the figures that a dialog is based on.
$effect(() => {
  const isBusy = dialog !== null || reclaim.task.isRunning;
  if (view !== null && isLive && !isBusy && !document.hidden) usage.scanIfDue(view);
});

$effect(() => {
  const current = model.view;
  if (current !== null && isLive && !document.hidden) untrack(() => writes.update(current));
});

/** Starts a download, after a prompt if it may outlast the free space. */
function download(start: () => void): void {
  const evidence = { sample: writes.sample, isLocal: can(cluster, 'processes') };
  const risk = view && !isFull ? downloadRisk({ ...view, ...evidence, nowMs: view.atMs }) : null;
  riskyDownload = risk && { risk, start };
  if (risk === null) start();
}

function answerDownload(isAccepted: boolean): void {
  if (isAccepted) riskyDownload?.start();
  riskyDownload = null;
}

function scanUsage(): void {
  // Without a plan, it is unknown whether the scan needs a snapshot.
  if (usage.plan?.isHeavy === false) usage.scan();
  else download(() => usage.scan());
}

function open(name: StorageDialog, keepRevisions?: string): void {
  if (name === 'reclaim') void reclaim.prepare(keepRevisions);
  if (name === 'reclaim' || name === 'compact') void model.readTimeline();
  if (name === 'defragment') void model.prepareDefrag().check.run();
  if (name === 'hashes') hashes.result = null;
  dialog = name;
}

async function disarm(type: AlarmType, requiresAll: boolean): Promise<void> {
  const use = quotaUse(view?.members ?? []);
  const warning =
    use === null || use.level === 'normal'
      ? ''
      : w('disarmedTight', { percent: `${use.percent}%` });
  const result = await model.disarm(type, requiresAll);
  if (result === null) return;
  const [other] = result.remaining ?? [];
  app.toasts.done(
    other === undefined ? joinSentences(w('disarmed'), warning) : w('disarmedOne', { type, other }),
  );
}
</script>

<svelte:window bind:innerHeight={windowPx} />
<svelte:document onvisibilitychange={() => document.hidden && writes.stop()} />

{#snippet tables()}
  <p class="sm"><button type="button" class="link" onclick={() => app.navigate('database')}>{w('databaseTables')}</button></p>
{/snippet}

<div class="view" data-testid="storage-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="storage-say">
      {#if sentence === null}
        {w('summaryLoading')}
      {:else}
        <span class={sentence.tone === 'plain' ? '' : `t-${sentence.tone}`}>{sentence.lead}</span>
        {sentence.rest}
      {/if}
    </p>
    <Updating atMs={earlier?.atMs ?? null} />
    <StorageActions
      {actions}
      {reclaimable}
      isRecommended={view !== null && sentence?.tone !== 'plain' && !isReclaimUseless && !keepsHistory && !(isFull && hasFreeSpace(view))}
      isReclaiming={reclaim.task.isRunning}
    />
  </header>
  {#if isStopped}
    <Notice testid="storage-stopped">{w('stoppedNotice')}</Notice>
  {:else if model.problem !== null && view !== null}
    <ReadFailure
      text={w('staleNotice', { error: errorText(model.problem), time: formatClock(model.readAtMs) })}
      testid="storage-stale"
      onretry={() => model.followStorage()}
    />
  {/if}
  {#if riskyDownload !== null}<DownloadPrompt risk={riskyDownload.risk} onanswer={answerDownload} />{/if}
  {#if view !== null && reclaimable !== null}
    {@const figures = figuresOf(view, reclaimable, figureText)}
    <div class="content fill-scroll" {@attach scroll.attach}>
      {#if view.autoCompaction !== null && view.autoCompaction.waiting.length > 0}
        <RestartNotice
          clusterId={cluster.id}
          now={view.autoCompaction}
          nodes={cluster.nodeCount}
          disabledReason={writeReason}
          set={(setting) => model.setAutoCompaction(setting)}
        />
      {/if}
      {#each ALARMS as type (type)}
        {#if alarmsOf(view, type).length > 0}
          <AlarmNotice
            {type}
            {view}
            isMemberListKnown={cluster.isMemberListKnown}
            disarming={model.disarming[type]}
            disabledReason={rootWriteReason}
            ondisarm={(requiresAll) => void disarm(type, requiresAll)}
          />
        {/if}
      {/each}
      {#if neededBytes !== null && view.quotaBytes !== null}
        <Remedies
          summary={usage.summary}
          {neededBytes}
          quotaBytes={view.quotaBytes}
          suggestedBytes={suggestedQuotaBytes(view.quotaBytes, largestBytes(view))}
          {onraise}
        />
      {/if}
      {#if overview !== null}<StoragePlan {client} {cluster} diagnosis={overview.diagnosis} can={stepActions} />{/if}
      <Figures
        label={figureText('label')}
        figures={figures.map((figure) => (figure.id === 'database' ? { ...figure, below: tables } : figure))}
      />
      {#if writes.isRelevant}<GrowthSection model={writes} disabledReason={readReason} />{/if}
      <div class="panels">
        <UsageMap bind:this={map} model={usage} {view} heightPx={chartPx} disabledReason={readReason} onscan={scanUsage} />
        <SizePanel {view} bind:tab={kept.tab} {isLive} heightPx={chartPx} />
      </div>
      {#if usage.report !== null && usage.report.totals.versions > 0}
        <UsageTable model={usage} report={usage.report} onopen={(entry) => map?.open(entry)} />
      {/if}
    </div>
    <BackupsSection bind:lastFile={lastBackupFile} {cluster} {client} {snapshot} command={saveCommand} refusal={rootReason} {download} onrestore={() => open('restore')} />
    <!-- A dialog must not start from the sizes of an earlier visit. -->
    {#if earlier === null}
      <StorageDialogs bind:dialog {cluster} {client} {model} {view} {nodes} {clientSettings} {reclaim} {hashes} {lastBackupFile} />
    {/if}
  {:else if model.problem !== null}
    <ReadFailure title={w('failedTitle')} text={errorText(model.problem)} testid="storage-failed" onretry={() => model.followStorage()} />
  {:else}
    <Skeleton rows={6} columns={['30%', '20%']} label={w('summaryLoading')} />
  {/if}
</div>

<style>
  .panels {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    border-bottom: 1px solid var(--line-1);
  }
  .panels > :global(:last-child) {
    border-left: 1px solid var(--line-1);
  }
  .link {
    min-height: 24px;
  }
  @container pane (max-width: 700px) {
    .panels {
      grid-template-columns: minmax(0, 1fr);
    }
    .panels > :global(:last-child) {
      border-top: 1px solid var(--line-1);
      border-left: 0;
    }
  }
</style>
