<script lang="ts">
import { untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { isServed } from '#contract/overview/served.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock, joinSentences } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import ActionNotices from './ActionNotices.svelte';
import AvailabilityLane from './AvailabilityLane.svelte';
import EventList from './EventList.svelte';
import FirstSteps from './FirstSteps.svelte';
import ForceNewClusterDialog from './ForceNewClusterDialog.svelte';
import { CheckRun } from './findings/check-run.svelte.ts';
import FindingsSection from './findings/FindingsSection.svelte';
import { findingsMessages } from './findings/messages.ts';
import { reportOf } from './findings/report.ts';
import MembersSection from './members/MembersSection.svelte';
import { MembersModel } from './members/members-model.svelte.ts';
import { membersMessages } from './members/messages.ts';
import { overviewMessages } from './messages.ts';
import { NodeActions } from './node-actions.svelte.ts';
import { nodeActions } from './node-menu.ts';
import { recoveryAction } from './node-state.ts';
import PlotsSection from './plots/PlotsSection.svelte';
import QuorumHelp from './QuorumHelp.svelte';
import { isOutOfService, startOrder } from './quorum-help.ts';
import { type Sentence, sentenceOf } from './sentence.ts';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const access = useAccess();
const w = useMessages(overviewMessages);
const scroll = useScroll('page');
const findingsText = useMessages(findingsMessages);
const membersText = useMessages(membersMessages);

const actions = untrack(() => new NodeActions(client, cluster.id));
const members = untrack(() => new MembersModel(client, cluster.id));
const checkRun = untrack(() => new CheckRun(client, cluster.id));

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
/** The reason why the membership cannot be changed, if there is one. */
const refusal = $derived.by(() => {
  if (access.isRestricted) return app.i18n.t('common.rootOnly', { user: access.user?.name ?? '' });
  if (isStopped) return membersText('refuseStopped');
  if (cluster.health === 'noQuorum') return membersText('refuseNoQuorum');
  const isListed = members.table !== null && !members.table.isPartial && !isUnreachable;
  return isListed ? null : membersText('refuseUnlisted');
});

$effect(() =>
  app.offer(() => {
    if (overview === null) return [];
    const label = (): string => findingsText('runAll');
    const runChecks = { id: 'overview.checks', label, run: () => void checkRun.start('all') };
    return [
      ...(isStopped ? [] : [runChecks]),
      ...(managesNodes ? nodeActions(overview, actions, w) : []),
    ];
  }),
);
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
      {#if overview !== null && sentence !== null && !isStopped}
        <CopyButton
          withLabel
          variant="default"
          size="md"
          text={() => reportOf(overview, sentence.lead, app.i18n)}
          label={findingsText('copyReport')}
          testid="copy-report"
        />
      {/if}
      {#if managesNodes && isStopped}
        <Button
          variant="primary"
          icon="play"
          busy={actions.clusterBusy === 'start'}
          busyLabel={w('starting')}
          testid="start-cluster"
          onclick={() => void actions.power(true)}>{w('startCluster')}</Button>
      {:else if managesNodes}
        <Button
          icon="stop"
          busy={actions.clusterBusy === 'stop'}
          busyLabel={w('stopping')}
          testid="stop-cluster"
          onclick={() => actions.requestStopCluster()}>{w('stopCluster')}</Button>
        {#if firstToStart !== null}
          {@const node = firstToStart.name}
          {@const action = recoveryAction(firstToStart) ?? 'start'}
          <Button
            variant="primary"
            busy={actions.running.get(node) === action}
            busyLabel={w(action === 'start' ? 'starting' : 'busyResume')}
            testid="primary-start-node"
            onclick={() => void actions.run(action, node)}
          >{w(action === 'start' ? 'doStart' : 'doResume', { node })}</Button>
        {/if}
      {/if}
    </div>
  </header>

  {#if cluster.skipsTlsVerification}
    <Notice tone="warn" isSpoken={false} testid="overview-unverified">
      <b class="strong">{app.i18n.t('cluster.unverified')}</b> ·
      {app.i18n.t('cluster.unverifiedWhy')}
    </Notice>
  {/if}

  <ActionNotices {cluster} {overview} {actions} />

  <div class="content" {@attach scroll.attach}>
    {#if app.firstSteps !== null && managesNodes && !hasProblems && !isStopped}
      <FirstSteps {cluster} {client} steps={app.firstSteps} />
    {/if}

    {#if overview === null}
      <Skeleton rows={4} columns={['160px', '64px', '48px', '48px', '120px']} />
    {:else}
      {#if overview.diagnosis.checks.length > 0}
        <FindingsSection
          diagnosis={overview.diagnosis}
          context={{ app, cluster, actions, checkRun, members, canChangeMembers: refusal === null }}
        />
      {/if}
      <MembersSection {cluster} {overview} {actions} model={members} {refusal} />
      {#if needsRecovery}
        <QuorumHelp {cluster} {overview} {actions} onforce={() => (forcing = overview)} />
      {/if}
      <div class="history">
        {#if !isStopped && !isUnreachable}<PlotsSection {overview} {client} />{/if}
        <div class="timeline">
          {#if !needsRecovery && !isStatusHidden && overview.nodes.length > 0}
            <AvailabilityLane {overview} />
          {/if}
          <section class="events" aria-labelledby="events-title">
            <div class="section-head">
              <h2 id="events-title">{w('eventsTitle')}</h2>
              <span class="note">{w('eventsNote')}</span>
              {#if managesNodes}
                <div class="acts">
                  <Button variant="quiet" size="sm" onclick={() => app.navigate('logs')}>
                    {w('openLogs')}
                  </Button>
                </div>
              {/if}
            </div>
            <EventList events={overview.events} />
          </section>
        </div>
      </div>
    {/if}
  </div>
</div>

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
    display: flex;
    flex-direction: column;
    flex: 1;
    min-height: 0;
    overflow: auto;
  }
  .history {
    display: grid;
    flex: 1 0 auto;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
  }
  .timeline:not(:first-child) {
    border-top: 1px solid var(--line-1);
  }
  .events {
    display: flex;
    flex-direction: column;
    max-height: 400px;
    padding-block: var(--s-3);
  }
  .events > .section-head {
    padding: 0 var(--gutter);
  }
  @container pane (min-width: 1400px) {
    .history:has(> :global(:nth-child(2))) {
      grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
      align-content: stretch;
    }
    .timeline:not(:first-child) {
      border-top: 0;
      border-left: 1px solid var(--line-1);
    }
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
