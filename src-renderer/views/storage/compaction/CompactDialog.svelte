<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { readableRevisions } from '#common/storage/reclaim.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { CompactionEffect, RevisionAt } from '#contract/storage/storage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { compactCommand } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
import { formatDateTime } from '#lib/format.ts';
import { storageMessages } from '../messages.ts';
import { storageToolMessages } from '../tool-messages.ts';
import { CompactForm } from './compact-form.svelte.ts';
import { parseTime } from './compact-time.ts';

interface Props {
  clusterId: string;
  /** Starts at the current revision, because a full database needs all the space. */
  isRecovery: boolean;
  view: StorageView;
  clientSettings: ClientSettings;
  timeline: readonly RevisionAt[];
  countEffect: (revision: number, signal: AbortSignal) => Promise<CompactionEffect>;
  compact: (revision: number, physical: boolean) => Promise<number>;
  ondone: (revision: number, isEarlier: boolean) => void;
  onclose: () => void;
}

const {
  clusterId,
  isRecovery,
  view,
  clientSettings,
  timeline,
  countEffect,
  compact,
  ondone,
  onclose,
}: Props = $props();
const w = useMessages(storageMessages);
const t = useMessages(storageToolMessages);
const form = untrack(
  () =>
    new CompactForm(
      () => view,
      () => timeline,
    ),
);

if (untrack(() => isRecovery)) form.everything();

/** The debounce delay before the effect is counted. */
const COUNT_DELAY_MS = 300;
let counted = $state.raw<CompactionEffect | null>(null);
const counting = new Call();
const target = $derived(form.plan.ok ? form.plan.revision : null);

// Counting puts load on the cluster, so it waits for a pause in typing.
$effect(() => {
  const revision = target;
  counted = null;
  if (revision === null) return;
  const timer = setTimeout(async () => {
    const result = await counting.read((signal) => countEffect(revision, signal));
    if (result.ok) counted = result.value;
  }, COUNT_DELAY_MS);
  return () => {
    clearTimeout(timer);
    counting.reset();
  };
});

const plan = $derived(form.plan);
const sinceMs = $derived.by(() => {
  const atMs = parseTime(form.timeText, Date.now());
  return Number.isNaN(atMs) ? null : atMs;
});
/** Null if the compact revision is unknown, in which case the lost revisions cannot be counted. */
const all = $derived(readableRevisions(view));
const problem = $derived.by(() => {
  if (plan.ok) return null;
  if (plan.problem === 'notANumber') return w('problemNotANumber');
  if (plan.problem === 'nothingToKeep') return w('problemNothing');
  if (plan.problem === 'notATime') return t('problemTime');
  if (plan.problem === 'notRecorded') {
    const [first] = timeline;
    return first === undefined
      ? t('problemNoRecord')
      : t('problemNotRecorded', { time: formatDateTime(first.atMs) });
  }
  if (plan.problem === 'inTheFuture') return w('problemFuture', { revision: view.revision });
  return w('problemAlready', { oldest: view.compactRevision ?? 1 });
});

async function submit(): Promise<void> {
  const revision = target;
  if (revision === null) return;
  const done = await compact(revision, form.physical);
  ondone(done, done < revision);
}
</script>

<FormDialog
  write={{ action: 'storage.compact', clusterId }}
  title={w('compactTitle')}
  intro={w('compactText')}
  testid="compact-dialog"
  error={{ testid: 'compact-error', text: (error) => w('compactFailed', { error }) }}
  submitLabel={plan.ok && all !== null ? w('compactButton', { n: plan.lostRevisions }) : w('compactButtonNone')}
  busyLabel={w('compacting')}
  submitTestid="compact-submit"
  danger
  invalid={problem}
  {submit}
  {onclose}
>
  <div class="hstack flex-wrap">
    <Segments
      bind:value={form.by}
      label={w('compactBy')}
      options={[
        { value: 'revision', label: w('compactByRevision') },
        { value: 'keep', label: w('compactByKeep') },
        { value: 'time', label: t('byTime') },
      ]}
    />
    {#if form.by === 'revision'}
      <span data-autofocus>
        <TextField
          bind:value={form.revisionText}
          label={w('compactRevision')}
          hideLabel
          width="120px"
          testid="compact-revision"
        />
      </span>
      <Button variant="quiet" onclick={() => form.everything()}>{w('compactEverything')}</Button>
    {:else if form.by === 'time'}
      <TextField
        bind:value={form.timeText}
        label={t('timeLabel')}
        hideLabel
        width="90px"
        testid="compact-time"
      />
      <span class="sm dim">
        {sinceMs === null ? t('timeHint') : t('timeMeans', { time: formatDateTime(sinceMs) })}
      </span>
    {:else}
      <TextField
        bind:value={form.keepText}
        label={w('compactKeep')}
        hideLabel
        width="140px"
        testid="compact-keep"
      />
      <span class="sm dim">{w('compactUnit')}</span>
    {/if}
  </div>
  {#if problem !== null}
    <p class="sm t-danger" role="alert" data-testid="compact-problem">{problem}</p>
  {/if}
  <div>
    <h3 class="strong mb-1">{w('compactWhat')}</h3>
    <dl class="kv">
      <dt>{w('compactRowHistory')}</dt>
      <dd data-testid="compact-loss">
        {#if !plan.ok}
          –
        {:else if all === null}
          {w('compactHistoryUnknown', { revision: plan.revision })}
        {:else}
          {w('compactHistory', { revision: plan.revision, count: plan.lostRevisions, all })}
        {/if}
      </dd>
      <dt>{t('effectRow')}</dt>
      <dd data-testid="compact-effect">
        {#if !plan.ok}
          –
        {:else if counting.error !== null}
          {t('effectUnknown', { error: counting.errorText })}
        {:else if counted === null}
          {t('effectAsking')}
        {:else}
          {@const { versionsRemovedAtLeast: n, keysKept: keys } = counted}
          {n === 0 ? t('effectKept', { keys }) : t('effect', { n, keys })}
        {/if}
      </dd>
      <dt>{w('compactRowLive')}</dt>
      <dd>
        {view.keyCount === null
          ? w('compactLiveUnknown')
          : w('compactLive', { count: view.keyCount })}
      </dd>
      <dt>{w('compactRowWatchers')}</dt>
      <dd>{plan.ok ? w('compactWatchers', { revision: plan.revision }) : '–'}</dd>
      <dt>{w('compactRowSpace')}</dt>
      <dd>{w(view.store === 'database' ? 'compactSpaceDatabase' : 'compactSpace')}</dd>
    </dl>
  </div>
  {#snippet aside()}
    {#if plan.ok}<CommandButton command={compactCommand(clientSettings, plan.revision, form.physical)} />{/if}
    <Checkbox bind:checked={form.physical}>{w('compactPhysical')}</Checkbox>
  {/snippet}
</FormDialog>
