<script lang="ts">
import { untrack } from 'svelte';
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import { isServed } from '../../../src-main/contract/overview/served.ts';
import Button from '../../components/Button.svelte';
import CodeLine from '../../components/CodeLine.svelte';
import CopyButton from '../../components/CopyButton.svelte';
import Notice from '../../components/Notice.svelte';
import Skeleton from '../../components/Skeleton.svelte';
import { clusterLabel } from '../../lib/cluster-label.ts';
import { useApp, useMessages } from '../../lib/context.ts';
import { formatClock, formatDateTime, joinSentences } from '../../lib/format.ts';
import { holdFocus } from '../../lib/hold-focus.ts';
import type { ViewProps } from '../../lib/view.ts';
import ActivityPane from './ActivityPane.svelte';
import AvailabilityLane from './AvailabilityLane.svelte';
import { Activity } from './activity.svelte.ts';
import EventList from './EventList.svelte';
import FirstSteps from './FirstSteps.svelte';
import ForceNewClusterDialog from './ForceNewClusterDialog.svelte';
import { overviewMessages } from './messages.ts';
import NodeFacts from './NodeFacts.svelte';
import NodeTable from './NodeTable.svelte';
import { NodeActions, startFailureOf, votersWithout } from './node-actions.svelte.ts';
import { impactOfStopping, nodeActions } from './node-menu.ts';
import { recoveryAction } from './node-state.ts';
import { isAlive } from './overview-model.ts';
import QuorumHelp from './QuorumHelp.svelte';
import QuotaNotice from './QuotaNotice.svelte';
import { diagnosis, startOrder } from './quorum-help.ts';
import { sentenceOf } from './sentence.ts';
import { type Sentence } from './sentence-context.ts';
import Topology from './Topology.svelte';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const w = useMessages(overviewMessages);

const actions = untrack(() => new NodeActions(client, cluster.id));
const activity = untrack(() => new Activity(client, cluster.id));

let forcing = $state.raw<ViewProps['overview']>(null);

const sentence = $derived.by((): Sentence | null => {
  if (overview === null) return null;
  const { nowMs, lostSinceMs, i18n } = app;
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
/** The cluster serves reads, but this user may not see its leader or member status. */
const isStatusHidden = $derived(
  cluster.health === 'healthy' && (overview === null || !isServed(overview)),
);
const isOnDatabase = $derived(can(cluster, 'database'));
/** The failure of the last user action, or of the automatic start at app launch. */
const failure = $derived(
  actions.failure ?? (actions.clusterBusy === null ? startFailureOf(cluster) : null),
);
const isTrouble = $derived(['noQuorum', 'noDatabase', 'unreachable'].includes(cluster.health));
const hasActivity = $derived(!isTrouble && !isStopped && !isStatusHidden);
const firstToStart = $derived(
  overview === null || isStopped ? null : (startOrder(overview)[0] ?? null),
);
const endpoints = $derived(cluster.endpoints.map((e) => e.replace(/^https?:\/\//, '')).join(', '));
const runningNodes = $derived(overview?.nodes.filter(isAlive).length ?? 0);

const confirmation = $derived.by(() => {
  const { pending } = actions;
  if (pending === null || overview === null) return null;
  if (pending.kind === 'cluster') {
    return {
      text: w('confirmStopCluster', { n: runningNodes, endpoints }),
      button: w('doStopCluster', { n: runningNodes }),
    };
  }
  // Recomputed, because nodes can start or stop while the confirmation is open.
  const { node } = pending;
  const left = votersWithout(node, overview);
  const had = overview.voting.up >= overview.quorum;
  const params = { left, n: overview.nodes.length, quorum: overview.quorum };
  const labels = {
    stop: 'doStop',
    kill: 'doKill',
    restart: 'doRestart',
    pause: 'doPause',
  } as const;
  const lost = had ? w('confirmBreaks', params) : w('confirmNoQuorum', params);
  const loss = isOnDatabase ? w('confirmLast') : lost;
  return {
    text: left < overview.quorum ? loss : impactOfStopping(node, overview, app),
    button: w(labels[pending.action], { node }),
  };
});

/** The output of etcdctl while the cluster has no leader. */
const CLIENT_ERROR = [
  '{"level":"warn","msg":"retrying of unary invoker failed",',
  ' "error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}',
  'Error: context deadline exceeded',
].join('\n');

// Each new overview comes with a new sample.
$effect(() => {
  if (overview !== null) void activity.read();
});
$effect(() =>
  app.offer(() => {
    if (overview === null || !managesNodes) return [];
    return nodeActions(overview, actions, w);
  }),
);

function diagnosisText(): string {
  if (overview === null || sentence === null) return '';
  const heading = w('diagnosis', {
    name: clusterLabel(cluster, app.i18n),
    at: formatDateTime(app.nowMs),
  });
  return diagnosis(cluster, overview, heading, `${sentence.lead} ${sentence.rest}`);
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape' && actions.pending !== null) actions.cancel();
}
</script>

<svelte:window {onkeydown} />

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
      {#if isTrouble}
        <CopyButton
          withLabel
          variant="default"
          size="md"
          text={diagnosisText}
          label={w('copyDiagnosis')}
        />
      {/if}
      {#if cluster.alarms.includes('NOSPACE')}
        <Button variant="primary" testid="make-space" onclick={() => app.navigate('storage')}>
          {w('makeSpace')}
        </Button>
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

  {#if cluster.quotaWarning !== undefined && !cluster.alarms.includes('NOSPACE')}
    <QuotaNotice warning={cluster.quotaWarning} />
  {/if}

  {#if cluster.skipsTlsVerification}
    <Notice tone="warn" isSpoken={false} testid="overview-unverified">
      <b class="strong">{app.i18n.t('cluster.unverified')}</b> ·
      {app.i18n.t('cluster.unverifiedWhy')}
    </Notice>
  {/if}

  {#if confirmation !== null}
    <Notice tone="warn" testid="confirm">
      {confirmation.text}
      {#snippet action()}
        <span {@attach holdFocus}>
          <Button size="sm" kbd="Esc" onclick={() => actions.cancel()}>
            {app.i18n.t('common.cancel')}
          </Button>
        </span>
        <Button size="sm" variant="danger" testid="confirm-do" onclick={() => actions.confirm()}>
          {confirmation.button}
        </Button>
      {/snippet}
    </Notice>
  {/if}

  {#if failure !== null}
    {@const { action: failed, text, isPortTaken } = failure}
    <Notice tone="danger" testid="action-failed">
      {w('failed', { action: w(failed), error: text })}
      {#snippet action()}
        {#if isPortTaken}
          <Button size="sm" testid="other-ports" onclick={() => void actions.power(true, true)}>
            {app.i18n.t('cluster.otherPorts')}
          </Button>
        {/if}
        {#if actions.failure !== null}
          <Button
            size="sm"
            onclick={() => {
              actions.failure = null;
            }}>{app.i18n.t('common.close')}</Button>
        {/if}
      {/snippet}
    </Notice>
  {/if}

  <div class="content">
  {#if app.firstSteps !== null && managesNodes && !isTrouble && !isStopped}
    <FirstSteps {cluster} {client} steps={app.firstSteps} />
  {/if}

  {#if overview === null}
    <Skeleton rows={4} columns={['160px', '64px', '48px', '48px', '120px']} />
  {:else}
    {@const isAlone = overview.nodes.length < 2 && !isOnDatabase}
    {@const [only] = overview.nodes}
    <div class={['top', { alone: isAlone }]}>
      {#if !isAlone}<Topology {overview} />{/if}
      <NodeTable {overview} {actions} />
      {#if isAlone && only !== undefined}<NodeFacts {overview} node={only} />{/if}
    </div>
    {#if !isTrouble && !isStatusHidden && overview.nodes.length > 0}
      <AvailabilityLane {overview} />
    {/if}
    {#if isAlone && hasActivity}
      <ActivityPane samples={activity.samples} {isOnDatabase} isAcross />
    {/if}
    <div class="bottom" class:split={isTrouble} class:active={hasActivity && !isAlone}>
      {#if isTrouble}<QuorumHelp {cluster} {overview} {actions} onforce={() => (forcing = overview)} />{/if}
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
        {#if cluster.health === 'noQuorum'}
          <div class="clients">
            <div class="section-head">
              <h2>{w('clientsTitle')}</h2>
              <span class="note">{w('clientsNote')}</span>
            </div>
            <CodeLine code={CLIENT_ERROR} label={app.i18n.t('common.copy')} />
          </div>
        {/if}
      </section>
      {#if hasActivity && !isAlone}<ActivityPane samples={activity.samples} {isOnDatabase} />{/if}
    </div>
  {/if}
  </div>
</div>

{#if forcing !== null}
  <ForceNewClusterDialog overview={forcing} {client} onclose={() => (forcing = null)} />
{/if}

<style>
  .content {
    display: flex;
    flex-direction: column;
    flex: 1;
    min-height: 0;
    overflow: auto;
  }
  .top {
    display: grid;
    grid-template-columns: 268px minmax(0, 1fr);
    flex: none;
    border-bottom: 1px solid var(--line-1);
  }
  /* A single node has no topology diagram. */
  .top.alone.alone {
    grid-template-columns: minmax(0, 1fr);
    border-bottom: 0;
  }
  .bottom {
    display: grid;
    /* Scrolls in a short window. */
    flex: 1 0 180px;
    min-height: 0;
    grid-template-rows: minmax(0, 1fr);
  }
  .bottom.split {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
  }
  .events {
    display: flex;
    flex-direction: column;
    min-height: 0;
    padding-top: var(--s-3);
  }
  .split .events {
    padding-top: var(--s-4);
    border-left: 1px solid var(--line-1);
  }
  .events > .section-head {
    padding: 0 var(--gutter);
  }
  .clients {
    flex: none;
    padding: var(--s-4) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  /* If both do not fit, the events take priority over the plots. */
  .bottom > :global(aside) {
    display: none;
  }
  @container pane (min-width: 1000px) {
    .bottom.active {
      grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
    }
    .bottom > :global(aside) {
      display: block;
    }
  }
  @container pane (max-width: 1132px) {
    .top {
      grid-template-columns: 232px minmax(0, 1fr);
    }
  }
  /* At 200% zoom, the sentence wraps below the actions and the recovery steps come before the events. */
  @container pane (max-width: 620px) {
    .view-head:has(:global(.acts > :nth-child(3))) {
      flex-wrap: wrap;
      row-gap: 0;
      padding-block: var(--s-1);
    }
    .view-head:has(:global(.acts > :nth-child(3))) .say {
      order: 1;
      width: 100%;
    }
    .bottom.split {
      display: flex;
      flex: none;
      flex-direction: column;
    }
    .split .events {
      border-top: 1px solid var(--line-1);
      border-left: 0;
    }
    .split .events > :global([role='log']) {
      max-height: 240px;
    }
  }
  /* The table has all the information that the diagram has. */
  @container pane (max-width: 800px) {
    .top {
      grid-template-columns: minmax(0, 1fr);
    }
    .top > :global(.ring) {
      display: none;
    }
  }
</style>
