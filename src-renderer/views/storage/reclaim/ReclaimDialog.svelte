<script lang="ts">
import { type ComponentProps, untrack } from 'svelte';
import { ContractCallError, errorText, localize } from '#api/client.ts';
import { needsOnlyDefragmentation } from '#common/storage/reclaim.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import type { ClientSettings, ClusterSummary } from '#contract/clusters/summary.ts';
import type { ReclaimPlan } from '#contract/storage/reclaim.ts';
import type { ShellText } from '#lib/code/command.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import DefragImpact from '../defrag/DefragImpact.svelte';
import { storageMessages } from '../messages.ts';
import { reclaimCommand, reclaimScript } from './commands.ts';
import { reclaimMessages } from './messages.ts';
import ReclaimLoss from './ReclaimLoss.svelte';
import ReclaimSteps from './ReclaimSteps.svelte';
import type { ReclaimRun } from './reclaim-run.svelte.ts';
import { resultOf } from './steps.ts';

interface Props extends Omit<ComponentProps<typeof ReclaimLoss>, 'plan'> {
  cluster: ClusterSummary;
  clientSettings: ClientSettings;
  defragCommands: readonly ShellText[];
  /** Receives the result as text, or null after a failure. The dialog may be closed by then. */
  onend: (result: string | null) => void;
  onclose: () => void;
}

const {
  run,
  cluster,
  view,
  clientSettings,
  defragCommands,
  timeline,
  summary,
  onend,
  onclose,
}: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(reclaimMessages);
const common = useMessages(storageMessages);

const { plan, task, compactTo, problem } = $derived(run);
const isIdle = $derived(task.state === 'idle');
const canRetry = $derived(task.state === 'failed' || run.planning.error !== null);

// The plan's steps and refusals depend on the alarms.
const alarms = $derived(
  view.alarms
    .map(({ type, memberId }) => type + memberId)
    .toSorted()
    .join(),
);
let plannedAlarms = untrack(() => alarms);
$effect(() => {
  if (alarms !== plannedAlarms && isIdle)
    untrack(() => void run.replan(plan !== null && run.compacts));
  plannedAlarms = alarms;
});

/** Repeats the consequences. */
const submitLabel = $derived.by(() => {
  if (plan === null || run.steps.length === 0) return w('submit');
  const members = w('members', { n: plan.members.length });
  if (compactTo === null)
    return plan.members.length > 0 ? w('submitDefrag', { members }) : common('disarm');
  const lost =
    plan.compactRevision === null
      ? w('history')
      : w('revisions', { n: compactTo - Math.max(1, plan.compactRevision) });
  return plan.members.length > 0
    ? w('submitBoth', { lost, members })
    : w('submitCompact', { lost });
});

function resultText({ events, plan: done }: ReclaimRun): string {
  const { sizes, tight, unverified, isDisarmed } = resultOf(events);
  const skipped = done?.skipped.map(({ name }) => name) ?? [];
  const before = formatBytes(sizes?.beforeBytes ?? 0);
  const after = formatBytes(sizes?.afterBytes ?? 0);
  const hasShrunk = sizes !== null && sizes.afterBytes < sizes.beforeBytes && after !== before;
  return joinSentences(
    sizes === null
      ? w('vacuum')
      : hasShrunk
        ? w('shrank', { before, after })
        : w('sameSize', { after }),
    isDisarmed ? common('disarmed') : '',
    tight.length > 0 ? w('tight', { names: tight.join(', ') }) : '',
    skipped.length > 0 ? w('wasSkipped', { names: skipped.join(', ') }) : '',
    unverified.length > 0 ? common('defragWasUnverified', { names: unverified.join(', ') }) : '',
  );
}

function commandsOf(shown: ReclaimPlan) {
  const target = {
    cluster,
    dataDir: app.info?.isDefaultDataDir === false ? app.info.dataDir : null,
  };
  const isForced = run.isOutageAccepted || run.isDoneElsewhere;
  return [
    {
      label: 'raftdeck',
      command: reclaimCommand(target, run.compacts ? (run.keepRevisions ?? 0) : null, isForced),
    },
    { label: 'etcdctl', command: reclaimScript(clientSettings, shown, compactTo, defragCommands) },
  ];
}

function start(): void {
  const [started, report] = [run, onend];
  started.start((isDone) => report(isDone ? resultText(started) : null));
}
</script>

{#snippet impact({ members, outage }: ReclaimPlan)}
  {#if members.length === 0}
    <p class="sm dim">{w('vacuum')}</p>
  {:else}
    <dl class="kv"><DefragImpact {view} losesQuorum={outage !== null} /></dl>
  {/if}
{/snippet}

{#snippet warnings({ isFull, outage, skipped, obstacle }: ReclaimPlan)}
  {#if problem === 'corrupt' || problem === 'diverged'}
    <Notice tone="danger" testid="reclaim-corrupt">{w(problem)}</Notice>
  {/if}
  {#if outage !== null}
    <Notice tone="danger" testid="reclaim-no-quorum">
      <b>
        {outage.failing.length === 0
          ? common('defragCut')
          : common('defragFailing', { n: outage.failing.length, names: outage.failing.join(', ') })}
      </b>
      {common('defragNoQuorum', { names: outage.name })}
      <div class="mt-2">
        <Checkbox bind:checked={run.isOutageAccepted} testid="reclaim-insist">{common('defragInsist')}</Checkbox>
      </div>
    </Notice>
  {/if}
  {#if skipped.length > 0}
    <Notice tone="warn" testid="reclaim-skipped">
      {#each skipped as { name, reason }}<p>{w('skipped', { name, reason: localize(reason) })}</p>{/each}
    </Notice>
  {/if}
  {#if isFull && obstacle !== null}
    <Notice tone="warn" testid="reclaim-obstacle">
      {errorText(ContractCallError.from(obstacle))}
      {#if obstacle.code === 'FailedPrecondition'}
        <div class="mt-2">
          <Checkbox bind:checked={run.isDoneElsewhere} testid="reclaim-elsewhere">{w('elsewhere')}</Checkbox>
        </div>
      {/if}
    </Notice>
  {/if}
{/snippet}

<WriteDialog open title={w('title')} intro={run.compacts ? w('intro') : undefined} width="640px" locked={task.isRunning} testid="reclaim-dialog" {onclose}>
  {#if plan !== null}
    {#if isIdle && needsOnlyDefragmentation(plan)}
      <p data-testid="reclaim-kubernetes">{w('kubernetesCompacts')}</p>
      <Checkbox bind:checked={run.compacts} testid="reclaim-compacts">{w('compactAnyway')}</Checkbox>
    {/if}
    {#if isIdle && run.compacts}<ReclaimLoss {run} {plan} {timeline} {summary} {view} />{/if}
    {#if run.steps.length > 0}
      <section aria-labelledby="reclaim-steps-title">
        <h3 id="reclaim-steps-title" class="strong mb-1">{w('steps')}</h3>
        <ReclaimSteps steps={run.steps} />
      </section>
      {#if isIdle || task.isRunning}{@render impact(plan)}{/if}
    {/if}
    {#if isIdle}{@render warnings(plan)}{/if}
    {#if task.state === 'done'}
      {@const isPartial = plan.skipped.length > 0 || resultOf(run.events).tight.length > 0}
      <Notice tone={isPartial ? 'warn' : 'plain'} testid="reclaim-result">{resultText(run)}</Notice>
    {/if}
  {:else if run.planning.isRunning}
    <p class="dim" role="status">{w('planning')}</p>
  {/if}
  <CallError call={run.planning} testid="reclaim-plan-error" text={(error) => w('planFailed', { error })} />
  <CallError call={task} testid="reclaim-error" />
  {#snippet footer()}
    <div class="grow">
      {#if plan !== null && isIdle && problem === null}<CommandButton choices={commandsOf(plan)} testid="reclaim-code" />{/if}
    </div>
    {#if task.state === 'done' || canRetry}
      {#if canRetry}<Button testid="reclaim-again" onclick={() => void run.replan()}>{w('again')}</Button>{/if}
      <Button variant="primary" testid="reclaim-close" onclick={onclose}>{t('common.close')}</Button>
    {:else}
      <span data-autofocus><CancelButton running={task.isRunning} {onclose} /></span>
      <Button
        variant="dangerFill"
        disabled={plan === null || problem !== null}
        title={plan === null || problem === null ? undefined : w(problem)}
        busy={task.isRunning}
        busyLabel={common('reclaiming')}
        testid="reclaim-submit"
        onclick={start}
      >{submitLabel}</Button>
    {/if}
  {/snippet}
</WriteDialog>
