<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import CodeLine from '#components/commands/CodeLine.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { AutoCompactionView } from '#contract/storage/auto-compaction.ts';
import type { AutoCompaction } from '#contract/storage/storage.ts';
import { useMessages } from '#lib/context.ts';
import { storageToolMessages } from '../tool-messages.ts';
import { AutoCompactionForm, flagsOf } from './auto-compaction.svelte.ts';

interface Props {
  clusterId: string;
  now: AutoCompactionView;
  nodes: number;
  set: (setting: AutoCompaction | null) => Promise<unknown>;
  ondone: () => void;
  onclose: () => void;
}

const { clusterId, now, nodes, set, ondone, onclose }: Props = $props();
const w = useMessages(storageToolMessages);
const form = untrack(() => new AutoCompactionForm(now.setting));
const call = new Call();

const setting = $derived(form.setting);
const isSame = $derived(setting !== undefined && flagsOf(setting) === flagsOf(now.setting));

async function submit(): Promise<void> {
  if (setting === undefined) return;
  await set(setting);
  ondone();
}
</script>

<FormDialog
  write={{ action: 'storage.setAutoCompaction', clusterId }}
  title={w('autoTitle')}
  intro={w('autoText')}
  testid="auto-dialog"
  error={{ testid: 'auto-error', text: (error) => w('autoFailed', { error }) }}
  submitLabel={w('autoSubmit', { n: nodes })}
  busyLabel={w('autoRunning')}
  submitTestid="auto-submit"
  isConfirmation
  invalid={isSame ? w('autoSame') : setting === undefined}
  {call}
  {submit}
  {onclose}
>
  <div class="hstack gap-3">
    <Segments
      bind:value={form.mode}
      label={w('autoTitle')}
      disabled={call.isRunning}
      options={[
        { value: 'off', label: w('autoOff') },
        { value: 'periodic', label: w('autoPeriodic') },
        { value: 'revision', label: w('autoRevision') },
      ]}
    />
    {#if form.mode === 'periodic'}
      <TextField
        bind:value={form.periodic}
        label={w('autoPeriodicLabel')}
        hideLabel
        width="100px"
        disabled={call.isRunning}
        testid="auto-retention"
      />
      <span class="sm dim">{w('autoPeriodicHint')}</span>
    {:else if form.mode === 'revision'}
      <TextField
        bind:value={form.revision}
        label={w('autoRevisionLabel')}
        hideLabel
        width="120px"
        disabled={call.isRunning}
        testid="auto-retention"
      />
      <span class="sm dim">{w('autoRevisionHint')}</span>
    {/if}
  </div>
  {#if setting === undefined}
    <p class="sm t-danger" role="alert" data-testid="auto-problem">
      {form.mode === 'periodic' ? w('autoPeriodicProblem') : w('autoRevisionProblem')}
    </p>
  {/if}
  <dl class="kv">
    <dt>{w('autoRowEffect')}</dt>
    <dd>
      {#if form.mode === 'off'}
        {w('autoEffectOff')}
      {:else if form.mode === 'periodic'}
        {w('autoEffectPeriodic', { time: form.periodic })}
      {:else}
        {w('autoEffectRevision', { count: form.revision })}
      {/if}
    </dd>
    <dt>{w('autoRowNodes')}</dt>
    <dd class:t-warn={nodes < 3} data-testid="auto-nodes">
      {nodes < 3 ? w('autoNodesFew') : w('autoNodes', { n: nodes })}
    </dd>
  </dl>
  {#if setting !== undefined}<CodeLine code={flagsOf(setting)} />{/if}
  {#if now.waiting.length > 0}
    <Notice testid="auto-progress">
      {w('autoProgress', { node: now.waiting[0] ?? '', at: nodes - now.waiting.length + 1, n: nodes })}
    </Notice>
  {/if}
</FormDialog>
