<script lang="ts">
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import Tabs from '#components/controls/Tabs.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import type { RaftView } from '#contract/raft/raft.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ActiveFaults from './ActiveFaults.svelte';
import ClientsPane from './ClientsPane.svelte';
import { clientMessages } from './client-messages.ts';
import { consequences } from './consequences.ts';
import { amountOf, FAULT_KINDS, type FaultKind, isLinkKind, isProcessKind } from './fault-plan.ts';
import { raftMessages } from './messages.ts';
import ReadsPane from './ReadsPane.svelte';
import { DURATIONS, type Duration, type LabTab, type RaftModel } from './raft-model.svelte.ts';
import type { ReadsModel } from './reads-model.svelte.ts';
import ScenarioPane from './ScenarioPane.svelte';
import { scenarioMessages } from './scenario-messages.ts';
import type { ScenarioModel } from './scenario-model.svelte.ts';

interface Props {
  model: RaftModel;
  view: RaftView;
  scenarios: ScenarioModel;
  reads: ReadsModel;
  tab: LabTab;
  runsEtcd: boolean;
  /** The reason why no fault can be injected, or empty. Healing is always possible. */
  refusal: string;
  onclose: () => void;
}

let {
  model,
  view,
  scenarios,
  reads,
  tab = $bindable(),
  runsEtcd,
  refusal,
  onclose,
}: Props = $props();
const app = useApp();
const w = useMessages(raftMessages);
const c = useMessages(clientMessages);
const s = useMessages(scenarioMessages);

const KIND_LABELS = {
  isolate: 'kindIsolate',
  cutBoth: 'kindCutBoth',
  cutOut: 'kindCutOut',
  delay: 'kindDelay',
  loss: 'kindLoss',
  slowDisk: 'kindSlowDisk',
  fullDisk: 'kindFullDisk',
  brokenDisk: 'kindBrokenDisk',
  pause: 'kindPause',
  kill: 'kindKill',
  restart: 'kindRestart',
} as const;
const AMOUNT_LABELS = { delay: 'amountDelay', loss: 'amountLoss', slowDisk: 'amountSync' } as const;

const nodes = $derived(view.members.map(({ name }) => ({ value: name, label: name })));
const voters = $derived(view.members.filter(({ role }) => role !== 'learner').length);
const peers = $derived(nodes.filter(({ value }) => value !== model.node));
const amountLabel = $derived(
  model.kind in AMOUNT_LABELS ? AMOUNT_LABELS[model.kind as keyof typeof AMOUNT_LABELS] : null,
);
const limits = $derived(amountOf(model.kind));
/** Only network and disk faults can expire automatically. */
const hasDuration = $derived(!isProcessKind(model.kind));
const durations = Object.keys(DURATIONS) as Duration[];

async function inject(): Promise<void> {
  if (await model.inject()) app.toasts.done(w('injected'));
}
</script>

<Drawer label={w('lab')} width="100%" testid="fault-lab" {onclose}>
  {#snippet header()}<span class="strong">{w('lab')}</span>{/snippet}
  {#if view.faultLab}
    <Tabs
      label={s('tabs')}
      bind:value={tab}
      panelId="lab-panel"
      tabs={[
        { value: 'faults', label: s('tabFaults') },
        { value: 'clients', label: c('tab') },
        { value: 'scenarios', label: s('tabScenarios') },
        { value: 'reads', label: s('tabReads') },
      ]}
    />
  {/if}
  <div class="content flex-column" id="lab-panel" role="tabpanel" aria-label={w('lab')}>
    {#if !view.faultLab}
      <Notice>{w(runsEtcd ? 'labEtcd' : 'labNone')}</Notice>
    {:else if tab === 'clients'}
      <ClientsPane {model} {refusal} />
    {:else if tab === 'scenarios'}
      <ScenarioPane model={scenarios} {voters} {refusal} />
    {:else if tab === 'reads'}
      <ReadsPane model={reads} {refusal} />
    {:else}
      <div class="part flex-column gap-3 border-bottom inset-3">
        <p class="sm dim">{w('labNote')}</p>
        <div class="fields">
          <Select
            label={w('what')}
            value={model.kind}
            options={FAULT_KINDS.map((kind) => ({ value: kind, label: w(KIND_LABELS[kind]) }))}
            testid="fault-kind"
            onchange={(kind: FaultKind) => model.chooseKind(kind)}
          />
          <Select
            label={w('node')}
            value={model.node}
            options={nodes}
            testid="fault-node"
            onchange={(node) => model.chooseNode(node)}
          />
          {#if isLinkKind(model.kind)}
            <Select label={w('peer')} bind:value={model.peer} options={peers} testid="fault-peer" />
          {/if}
          {#if amountLabel !== null}
            <TextField
              label={w(amountLabel)}
              type="number"
              value={String(model.amount)}
              testid="fault-amount"
              error={model.isReady ? null : `1 – ${limits?.max ?? 0}`}
              oninput={(text) => {
                model.amount = Math.round(Number(text));
              }}
            />
          {/if}
        </div>
        {#if hasDuration}
          <div>
            <span class="field-label">{w('howLong')}</span>
            <Segments
              label={w('howLong')}
              size="sm"
              bind:value={model.duration}
              options={durations.map((value) => ({ value, label: w(value) }))}
            />
          </div>
        {/if}
        <div class="expect" data-testid="fault-consequence">
          <span class="field-label">{w('consequence')}</span>
          {#each consequences(view, model.request, w) as text}<p class="sm">{text}</p>{/each}
        </div>
        <Button
          variant="danger"
          busy={model.busy === 'inject'}
          busyLabel={w('injecting')}
          disabled={!model.isReady || refusal !== ''}
          title={refusal || undefined}
          testid="fault-inject"
          onclick={() => void inject()}>{w('inject')}</Button>
        <CallError call={model.call} text={(error) => w('labFailed', { error })} />
      </div>
    {/if}
    {#if tab === 'faults' || tab === 'clients'}<ActiveFaults {model} {view} />{/if}
  </div>
</Drawer>

<style>
  .part:last-child {
    border-bottom: 0;
  }
  .fields {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: var(--s-2) var(--s-3);
  }
  .expect p + p {
    margin-top: var(--s-1);
  }
</style>
