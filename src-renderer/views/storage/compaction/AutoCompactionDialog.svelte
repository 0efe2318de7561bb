<script lang="ts">
import { untrack } from 'svelte';
import CallError from '#components/CallError.svelte';
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import type { AutoCompactionView } from '#contract/storage/auto-compaction.ts';
import type { AutoCompaction } from '#contract/storage/storage.ts';
import { useMessages } from '#lib/context.ts';
import { whileMounted } from '#lib/while-mounted.ts';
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
const close = whileMounted(() => onclose());

const setting = $derived(form.setting);
const isSame = $derived(setting !== undefined && flagsOf(setting) === flagsOf(now.setting));

async function submit(): Promise<void> {
  if (!(await form.submit(clusterId, set))) return;
  close();
  ondone();
}
</script>

<WriteDialog
  open
  title={w('autoTitle')}
  intro={w('autoText')}
  locked={form.call.isRunning}
  testid="auto-dialog"
  {onclose}
>
  <div class="choose">
    <Segments
      bind:value={form.mode}
      label={w('autoTitle')}
      disabled={form.call.isRunning}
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
        disabled={form.call.isRunning}
        testid="auto-retention"
      />
      <span class="sm dim">{w('autoPeriodicHint')}</span>
    {:else if form.mode === 'revision'}
      <TextField
        bind:value={form.revision}
        label={w('autoRevisionLabel')}
        hideLabel
        width="120px"
        disabled={form.call.isRunning}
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
  <CallError call={form.call} testid="auto-error" text={(error) => w('autoFailed', { error })} />
  {#snippet footer()}
    <span data-autofocus><CancelButton running={form.call.isRunning} {onclose} /></span>
    <Button
      variant="primary"
      disabled={setting === undefined || isSame}
      title={isSame ? w('autoSame') : undefined}
      busy={form.call.isRunning}
      busyLabel={w('autoRunning')}
      testid="auto-submit"
      onclick={() => void submit()}
    >{w('autoSubmit', { n: nodes })}</Button>
  {/snippet}
</WriteDialog>

<style>
  .choose {
    display: flex;
    align-items: center;
    gap: var(--s-3);
  }
</style>
