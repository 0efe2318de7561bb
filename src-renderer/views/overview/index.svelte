<script lang="ts">
import { untrack } from 'svelte';
import { hasLostQuorum, survivors } from '#common/members/survivors.ts';
import { isServed } from '#common/overview/served.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import Notice from '#components/Notice.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import RetryButton from '#components/RetryButton.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { copyText } from '#lib/clipboard.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatClock, joinSentences } from '#lib/format.ts';
import { poll } from '#lib/poll.ts';
import { warnOfUntold } from '#lib/untold-clients.ts';
import type { Sentence, ViewProps } from '#lib/view.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import ActionNotices from './ActionNotices.svelte';
import EventsSection from './events/EventsSection.svelte';
import LogOffers from './examine-log/LogOffers.svelte';
import FirstSteps from './FirstSteps.svelte';
import ForceNewClusterDialog from './ForceNewClusterDialog.svelte';
import ChecksSection from './findings/ChecksSection.svelte';
import { CheckRun } from './findings/check-run.svelte.ts';
import FindingsSection from './findings/FindingsSection.svelte';
import { findingsMessages } from './findings/messages.ts';
import ReplacementsSection from './findings/ReplacementsSection.svelte';
import { reportOf } from './findings/report.ts';
import { forceMessages } from './force-messages.ts';
import MembersSection from './members/MembersSection.svelte';
import { MembersModel } from './members/members-model.svelte.ts';
import { membersMessages } from './members/messages.ts';
import { overviewMessages } from './messages.ts';
import { NodeActions } from './node-actions.svelte.ts';
import { nodeActions } from './node-menu.ts';
import { recoveryAction } from './node-state.ts';
import FiguresSection from './plots/FiguresSection.svelte';
import { MemberMetrics } from './plots/member-metrics.svelte.ts';
import PlotsSection from './plots/PlotsSection.svelte';
import QuorumHelp from './QuorumHelp.svelte';
import { isOutOfService, startOrder } from './quorum-help.ts';
import { sentenceOf } from './sentence.ts';
import { upgradeMessages } from './upgrade/messages.ts';
import UpgradeDialog from './upgrade/UpgradeDialog.svelte';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const access = useAccess();
const t = useT();
const w = useMessages(overviewMessages);
const scroll = useScroll('page');
const findingsText = useMessages(findingsMessages);
const forceText = useMessages(forceMessages);
const membersText = useMessages(membersMessages);
const upgradeText = useMessages(upgradeMessages);

/** The figures are empty until the second scrape, so the first points are awaited with a shorter pause. */
const METRICS_POLL_MS = { first: 1_000, usual: 5_000 } as const;

const actions = untrack(() => {
  const { id } = cluster;
  return new NodeActions(client, id, (result) => warnOfUntold(app, id, result));
});
const members = untrack(() => new MembersModel(client, cluster.id));
const checkRun = untrack(() => new CheckRun(client, cluster.id));
const metrics = untrack(() => new MemberMetrics(client, cluster.id));

let checks = $state<ChecksSection>();
let isCheckingUpgrade = $state(false);
let forcing = $state.raw<ViewProps['overview']>(null);

const sentence = $derived.by((): Sentence | null => {
  if (overview === null) return null;
  const { nowMs, lostSinceMs, i18n } = app;
  // The summary in the overview belongs to the same moment as its findings.
  const { cluster } = overview;
  const current = sentenceOf({ cluster, overview, w, nowMs, language: i18n.language });
  if (lostSinceMs === null) return current;
  const rest = w('summaryLost', {
    at: formatClock(lostSinceMs),
    status: joinSentences(current.lead, current.rest),
  });
  return { tone: 'plain', lead: w('leadLost'), rest };
});
const managesNodes = $derived(can(cluster, 'processes'));
const isStopped = $derived(cluster.health === 'stopped');
const isUnreachable = $derived(cluster.health === 'unreachable');
const isStarting = $derived(cluster.health === 'starting');
const isMeasured = $derived(overview !== null && !isStopped && !isUnreachable);
/** Metrics are expected until a read after the first checks has returned none. */
const hasMetrics = $derived(metrics.readAtMs === null || metrics.series.length > 0 || isStarting);
const pace = $derived(hasMetrics && metrics.rounds.length === 0 ? 'first' : 'usual');
const needsRecovery = $derived(isUnreachable || (overview !== null && isOutOfService(overview)));
/** The cluster serves reads, but this user may not see its leader or member status. */
const isStatusHidden = $derived(
  overview !== null &&
    !isServed(overview) &&
    overview.nodes.some(({ reach }) => reach === 'refuses'),
);
const hasProblems = $derived(cluster.findings !== undefined || needsRecovery);
const firstToStart = $derived(
  overview === null || isStopped ? null : (startOrder(overview)[0] ?? null),
);
const readOnlyReason = $derived(cluster.readOnly ? app.i18n.t('cluster.readOnlyWhy') : null);
const onforce = $derived.by(() => {
  if (overview === null || cluster.readOnly || !managesNodes || !can(cluster, 'raft')) return null;
  const isPossible = hasLostQuorum(overview) && survivors(overview.nodes).length > 0;
  return isPossible ? () => (forcing = overview) : null;
});
/** The reason why the membership cannot be changed, if there is one. */
const refusal = $derived.by(() => {
  if (readOnlyReason !== null) return readOnlyReason;
  if (access.isRestricted) return app.i18n.t('common.rootOnly', { user: access.user?.name ?? '' });
  if (isStopped) return membersText('refuseStopped');
  if (cluster.health === 'noQuorum') return membersText('refuseNoQuorum');
  const isListed = members.table !== null && !members.table.isPartial && !isUnreachable;
  return isListed ? null : membersText('refuseUnlisted');
});

async function copyReport(): Promise<void> {
  if (overview === null || sentence === null) return;
  const isCopied = await copyText(reportOf(overview, sentence.lead, app.i18n));
  if (isCopied) app.toasts.done(app.i18n.t('common.copied'));
  else app.toasts.failed(app.i18n.t('common.copyFailed'));
}

function runChecks(): void {
  checks?.reveal();
  void checkRun.start('all');
}

function diagnosisItems(): MenuItem[] {
  if (overview === null || isStopped) return [];
  const items: MenuItem[] = [
    { id: 'checks', label: findingsText('runAll'), icon: 'check', run: runChecks },
    { id: 'report', label: findingsText('copyReport'), icon: 'copy', run: () => void copyReport() },
  ];
  if (managesNodes || !can(cluster, 'maintenance')) return items;
  const run = (): void => {
    isCheckingUpgrade = true;
  };
  return [...items, { id: 'upgrade', label: upgradeText('open'), icon: 'check', run }];
}

function menuItems(): MenuItem[] {
  const items = diagnosisItems();
  if (!managesNodes) return items;
  items.push({ id: 'logs', label: w('openLogs'), icon: 'log', run: () => app.navigate('logs') });
  if (isStopped) return items;
  if (can(cluster, 'raft')) {
    const run = (): void => app.navigate('raft', { lab: 'faults' });
    items.push({ id: 'simulate', label: w('simulate'), icon: 'scissors', run });
  }
  if (onforce !== null) {
    items.push({
      id: 'force',
      label: forceText('offer'),
      icon: 'alert',
      danger: true,
      run: onforce,
    });
  }
  const run = (): void => actions.requestStopCluster();
  return [
    ...items,
    {
      id: 'stop-cluster',
      label: t('cluster.stop'),
      icon: 'stop',
      separated: true,
      refusal: readOnlyReason,
      run,
    },
  ];
}

usePalette(() => [
  ...diagnosisItems().map(({ id, label, run }) => ({
    id: `overview.${id}`,
    label: () => label,
    run,
  })),
  ...(managesNodes && overview !== null ? nodeActions(overview, actions, w, cluster.readOnly) : []),
]);

// The first metrics arrive with the first checks, so the end of those triggers a read.
$effect(() => {
  void isStarting;
  if (!isMeasured) return undefined;
  return poll(() => metrics.read(overview?.atMs ?? 0), METRICS_POLL_MS[pace]);
});
</script>

<div class="view" data-testid="view-overview">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say" data-testid="overview-sentence">
      {#if sentence === null}
        {w('loading')}
      {:else}
        <!-- Only the headline is a live region: the detail has a timer that would be announced every second. -->
        <b role="status" class:t-danger={sentence.tone === 'danger'} class:t-warn={sentence.tone === 'warn'}
          >{sentence.lead}</b>
        {sentence.rest}
      {/if}
    </p>
    <div class="acts">
      {#if managesNodes && isStopped}
        <Button
          variant="primary"
          icon="play"
          busy={actions.clusterBusy === 'start'}
          busyLabel={w('starting')}
          testid="start-cluster"
          onclick={() => void actions.power(true)}>{t('cluster.start')}</Button>
      {:else if actions.clusterBusy === 'stop'}
        <Button icon="stop" busy busyLabel={w('stopping')}>{t('cluster.stop')}</Button>
      {:else if managesNodes && firstToStart !== null}
        {@const node = firstToStart.name}
        {@const action = recoveryAction(firstToStart) ?? 'start'}
        <Button
          variant="primary"
          busy={actions.running.get(node) === action}
          busyLabel={w(action === 'start' ? 'starting' : 'busyResume')}
          testid="primary-start-node"
          onclick={() => void actions.run(action, node)}
        >{w(action === 'start' ? 'doStart' : 'doResume', { node })}</Button>
      {:else if isUnreachable && cluster.kind === 'remote'}
        <Button testid="edit-connection" onclick={() => app.editConnection(cluster.id)}>{w('editConnection')}</Button>
        <RetryButton {client} clusterId={cluster.id} />
      {:else if can(cluster, 'etcd')}
        <Button testid="connect-client" onclick={() => app.connectClient(cluster.id)}>{w('connectClient')}</Button>
      {/if}
      {#if overview !== null}<MoreButton items={menuItems} testid="overview-more" />{/if}
    </div>
  </header>

  {#if cluster.skipsTlsVerification}
    <Notice tone="warn" isSpoken={false} testid="overview-unverified">
      <b class="strong">{app.i18n.t('cluster.unverified')}</b> ·
      {app.i18n.t('cluster.unverifiedWhy')}
    </Notice>
  {/if}

  <ActionNotices {cluster} {overview} {actions} />
  <LogOffers {overview} />
  <CallError call={checkRun.call} testid="checks-failed" text={(error) => findingsText('runFailed', { error })} />

  <div class="content" {@attach scroll.attach}>
    {#if overview === null}
      <Skeleton rows={4} columns={['160px', '64px', '48px', '48px', '120px']} />
    {:else}
      {@const { diagnosis } = overview}
      {@const context = { app, cluster, actions, checkRun, members, canChangeMembers: refusal === null, isRestricted: access.isRestricted, onforce }}
      {#snippet figures()}
        {#if isMeasured}<FiguresSection {overview} {client} metrics={hasMetrics ? metrics : null} />{/if}
      {/snippet}
      {#if diagnosis.findings.length > 0}<FindingsSection {client} {overview} {context} />{/if}
      <ReplacementsSection {overview} {context} />
      {#if !needsRecovery}{@render figures()}{/if}
      <MembersSection {cluster} {overview} {actions} model={members} {refusal} />
      <!-- In an outage, the members and what still works matter more than the figures. -->
      {#if needsRecovery}
        <QuorumHelp {cluster} {overview} {actions} />
        {@render figures()}
      {/if}
      {#if app.firstSteps !== null && managesNodes && !hasProblems && !isStopped}
        <FirstSteps {cluster} steps={app.firstSteps} />
      {/if}
      {#if isMeasured}<PlotsSection {overview} {metrics} {hasMetrics} />{/if}
      <EventsSection {overview} hasAvailability={!needsRecovery && !isStatusHidden && overview.nodes.length > 0} />
      {#if diagnosis.checks.length > 0}
        <ChecksSection {cluster} checks={diagnosis.checks} {checkRun} bind:this={checks} />
      {/if}
    {/if}
  </div>
</div>

{#if isCheckingUpgrade}
  <UpgradeDialog {cluster} {client} onclose={() => (isCheckingUpgrade = false)} />
{/if}

{#if forcing !== null}
  <ForceNewClusterDialog overview={forcing} {client} onclose={() => (forcing = null)} />
{/if}

<style>
  .view-head .say {
    padding-block: var(--s-1);
    overflow-wrap: anywhere;
  }
  .view-head .say .t-warn {
    color: var(--warn);
  }
  .content {
    /* Contains the texts for screen readers, which are positioned absolutely. */
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: auto;
  }
  /* At 200% zoom, the sentence wraps below the actions. */
  @container pane (max-width: 680px) {
    .view-head {
      flex-wrap: wrap;
      row-gap: 0;
      padding-block: var(--s-1);
    }
    .view-head .say {
      order: 1;
      width: 100%;
    }
  }
</style>
