<script lang="ts">
import { onMount, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { useLastContent } from '#lib/workspace/last-content.svelte.ts';
import { keepFields, useRouteParams, useScroll } from '#lib/workspace/view-state.svelte.ts';
import FaultLab from './FaultLab.svelte';
import { activeFaults } from './fault-plan.ts';
import MemberTable from './MemberTable.svelte';
import { raftMessages } from './messages.ts';
import RaftEvents from './RaftEvents.svelte';
import RaftLog from './RaftLog.svelte';
import RaftTimeline from './RaftTimeline.svelte';
import { LAB_TABS, type LabTab, RaftModel } from './raft-model.svelte.ts';
import { ReadsModel } from './reads-model.svelte.ts';
import { scenarioMessages } from './scenario-messages.ts';
import { ScenarioModel } from './scenario-model.svelte.ts';
import { sentenceOf } from './status-text.ts';

const { cluster, client }: ViewProps = $props();
const app = useApp();
const w = useMessages(raftMessages);
const scroll = useScroll('page');
const s = useMessages(scenarioMessages);
const model = untrack(() => new RaftModel(client, cluster.id));

// A scenario keeps running while the user watches its effects in other views.
const scenarios = untrack(() =>
  app.keep(cluster.id, 'scenarios', () => new ScenarioModel(client, cluster.id)),
);
const reads = untrack(() => new ReadsModel(client, cluster.id));

keepFields('lab', model, ['kind', 'node', 'peer', 'amount', 'duration', 'failure', 'prefix']);
keepFields('reads', reads, ['key']);

let tab = $state<LabTab>('faults');
let isLabOpen = $state(false);
useRouteParams({
  read: () => ({ lab: isLabOpen ? tab : null }),
  apply: ({ lab }) => {
    isLabOpen = lab !== undefined || scenarios.isPlaying;
    tab = LAB_TABS.find((name) => name === lab) ?? (scenarios.isPlaying ? 'scenarios' : 'faults');
  },
});

const last = useLastContent(
  'view',
  () => cluster,
  () => model.view ?? undefined,
);
const earlier = $derived(model.view === null && model.problem === null ? last : null);
const view = $derived(earlier?.content ?? model.view);
const managesNodes = $derived(can(cluster, 'processes'));
const sentence = $derived.by((): ReturnType<typeof sentenceOf> | null => {
  if (view === null) return null;
  // A deliberately stopped cluster is not an error.
  if (cluster.health === 'stopped') return { lead: w('summaryStopped'), rest: '', tone: 'plain' };
  if (model.problem !== null)
    return { lead: w('failed', { error: errorText(model.problem) }), rest: '', tone: 'warn' };
  return sentenceOf(view, w, cluster.isMemberListKnown);
});
const faultedNodes = $derived(
  view === null
    ? []
    : [...new Set(activeFaults(view).flatMap(({ kind, node }) => (kind === 'down' ? [] : [node])))],
);
const isStatusOnly = $derived(
  view?.members.every(({ source }) => source !== 'inspect') === true &&
    view.members.some(({ source }) => source === 'status'),
);
const hasMetrics = $derived(view?.members.some(({ metrics }) => metrics !== null) ?? false);

onMount(() => {
  model.followRaft();
  return () => {
    model.dispose();
    reads.dispose();
  };
});

usePalette(() =>
  managesNodes
    ? [
        { id: 'raft.lab', label: () => w('lab'), icon: 'activity', run: () => toggle(true) },
        {
          id: 'raft.scenarios',
          label: () => s('tabScenarios'),
          icon: 'play',
          run: () => {
            tab = 'scenarios';
            toggle(true);
          },
        },
        { id: 'raft.heal', label: () => w('heal'), icon: 'check', run: () => void heal() },
      ]
    : [],
);

function toggle(open: boolean): void {
  isLabOpen = open;
}

async function heal(): Promise<void> {
  if (await model.heal()) app.toasts.done(w('healed'));
}
</script>

<div class="view" data-testid="view-raft">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" role="status" data-testid="raft-sentence">
      {#if sentence === null}
        {w('loading')}
      {:else}
        <b class:t-danger={sentence.tone === 'danger'} class:t-warn={sentence.tone === 'warn'}
          >{sentence.lead}</b>
        {sentence.rest}
      {/if}
    </p>
    <Updating atMs={earlier?.atMs ?? null} />
    {#if managesNodes}
      <div class="acts">
        <Button pressed={isLabOpen} testid="open-lab" onclick={() => toggle(!isLabOpen)}>
          {w('lab')}
        </Button>
      </div>
    {/if}
  </header>
  {#if faultedNodes.length > 0 && !isLabOpen}
    <Notice tone="warn" testid="raft-disturbed">
      {w('summaryFaults', { names: faultedNodes.join(', ') })}
      {#snippet action()}
        <Button
          size="sm"
          busy={model.busy === 'heal'}
          busyLabel={w('healing')}
          onclick={() => void heal()}>{w('heal')}</Button>
      {/snippet}
    </Notice>
  {/if}
  {#if isStatusOnly}
    <Notice testid="raft-status-only">{joinSentences(w('statusOnly'), hasMetrics ? '' : w('noMetrics'))}</Notice>
  {/if}
  <div class="body fill-height flex">
    <div class="main" {@attach scroll.attach}>
      {#if view === null}
        {#if model.problem === null}
          <Skeleton rows={4} columns={['120px', '64px', '48px', '96px', '120px']} />
        {:else}
          <EmptyState title={w('failed', { error: errorText(model.problem) })} />
        {/if}
      {:else}
        <MemberTable {view} />
        {#if view.logs !== undefined}<RaftLog {view} />{/if}
        <RaftTimeline {view} />
        <RaftEvents events={view.events} />
      {/if}
    </div>
    {#if isLabOpen && view !== null && earlier === null}
      <div class="lab"><FaultLab
          {model}
          {view}
          {scenarios}
          {reads}
          runsEtcd={!can(cluster, 'faults')}
          refusal={cluster.readOnly ? app.i18n.t('cluster.readOnlyWhy') : ''}
          bind:tab
          onclose={() => toggle(false)}
        /></div>
    {/if}
  </div>
</div>

<style>
  .main {
    display: flex;
    flex-direction: column;
    flex: 1;
    min-width: 0;
    overflow: auto;
    /* The tables use the width that the fault lab leaves. */
    container: pane / inline-size;
  }
  .lab {
    display: flex;
    flex: none;
    width: 372px;
    border-left: 1px solid var(--line-1);
  }
  @container pane (max-width: 1132px) {
    .lab {
      width: 332px;
    }
  }
  /* The tables and the fault lab do not fit side by side. */
  @container pane (max-width: 760px) {
    .main:has(+ .lab) {
      display: none;
    }
    .lab {
      flex: 1;
      width: auto;
    }
  }
</style>
