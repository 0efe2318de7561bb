<script lang="ts">
import { untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import ChangeDialog from '#components/operations/ChangeDialog.svelte';
import ExpiredKeysNotice from '#components/operations/ExpiredKeysNotice.svelte';
import { outcomeVerb } from '#components/operations/operation-title.ts';
import PlanKeys from '#components/operations/PlanKeys.svelte';
import PlanNotices from '#components/operations/PlanNotices.svelte';
import RevertEditButton from '#components/operations/RevertEditButton.svelte';
import { useAccess } from '#lib/access.svelte.ts';
import { useApp, useMessages } from '#lib/context.ts';
import type { ClusterProps } from '#lib/view.ts';
import { historyMessages } from '../messages.ts';
import OtherChanges from './OtherChanges.svelte';
import RevertedKeys from './RevertedKeys.svelte';
import { revertCommand } from './revert-command.ts';
import { RevertRun, type RevertTarget, UndoRun } from './revert-run.svelte.ts';

interface Props extends ClusterProps {
  target: RevertTarget;
  /** Receives the last operation that the dialog has started, if any. */
  onclose: (operationId: string | null) => void;
}

const { client, cluster, target: given, onclose }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);
const access = useAccess();

const target = untrack(() => given);
const run = untrack(() =>
  'operation' in target
    ? new UndoRun(client, cluster.id, target.operation)
    : new RevertRun(client, cluster.id, target),
);
const { clusterId } = run;
const revert = run instanceof RevertRun ? run : null;
if (revert !== null) revert.rules = { skipsTerminating: untrack(() => cluster.kubernetes && true) };
run.startCheck();

const { check } = $derived(run);
const isRestricted = $derived(!access.canReadPrefix(new Uint8Array()));
const undoVerb =
  'operation' in target && outcomeVerb(target.operation) === 'undo' ? 'redo' : 'undo';
const count = $derived((check?.writes ?? 0) + (check?.deletes ?? 0));
const unnamed = $derived(count - (check?.sample.length ?? 0));
/** The written keys if the preview names them all, and otherwise the prefix that contains them. */
const places = $derived.by(() => {
  if (unnamed > 0) {
    return [{ key: 'filter' in target ? target.filter.prefix : new Uint8Array(), isPrefix: true }];
  }
  const written = check?.sample.flatMap((one) => [one, one.movedFrom ?? []].flat()) ?? [];
  return written.map(({ key }) => ({ key, isPrefix: false }));
});
const title = $derived.by(() => {
  if ('operation' in target) return w(`${undoVerb}Title`);
  const { revision, selection: { length: n } = [revision] } = target;
  return w(n > 1 ? 'revertManyTitle' : 'revertTitle', { revision, n });
});
const runLabel = $derived.by(() => {
  // Each step of an undone move restores one key and deletes another.
  const moves = run.writesPerKey > 1 ? (check?.writes ?? 0) : 0;
  const deletes = (check?.deletes ?? 0) + moves;
  return w(deletes > 0 ? 'runRevertDeleting' : 'runRevert', { n: count + moves, deletes });
});
const progressText = $derived.by(() => {
  // An undo checks for later deletions before its first transaction.
  if (run.isWriting) return w(run.progress?.transactions ? 'writing' : 'reading');
  return check === null
    ? w('reading')
    : w('checked', { scanned: check.scanned, total: check.total });
});
const commandTarget = $derived({
  cluster,
  dataDir: app.info?.isDefaultDataDir === false ? app.info.dataDir : null,
});
const command = $derived.by(() => {
  if (revert === null || !('filter' in target) || !run.canRun) return null;
  const skipsUnwritable = run.rules.skipsUnwritable || !access.canReadPrefix(target.filter.prefix);
  return revertCommand(commandTarget, target, { ...run.rules, skipsUnwritable });
});
</script>

<ChangeDialog
  {run}
  name="revert"
  {title}
  intro={'operation' in target ? target.title : w('revertIntro')}
  {progressText}
  checkFailed={(error) => w('checkFailed', { error })}
  {commandTarget}
  {command}
  {places}
  verb={'operation' in target ? undoVerb : 'revert'}
  onclose={() => onclose(run.progress?.id ?? null)}
>
  {#if 'omission' in target && target.omission}<p class="t-warn" data-testid="revert-omission">{target.omission}</p>{/if}
  {#if revert?.check && 'filter' in target && (run.phase === 'checked' || run.phase === 'ended')}
    {@const { total, changedAgain } = revert.check}
    {#if run.isOver ? changedAgain : total}<RevertedKeys run={revert} revision={target.revision} check={revert.check} />{/if}
    {#if revert.hidingCount > 0 && count > 0 && !run.isOver}
      <p class="t-warn" data-testid="revert-unlisted">{w('hidesEarlier', { n: revert.hidingCount })}</p>
      <Checkbox checked={revert.acceptsUnlisted} testid="revert-accept-unlisted" onchange={(isOn) => { revert.acceptsUnlisted = isOn; }}>{w('acceptUnlisted')}</Checkbox>
    {/if}
  {:else if run.phase === 'checked' && check !== null}
    <PlanKeys sample={check.sample} total={count} />
  {/if}
  {#if run.preview && (revert ? !run.isWriting && run.phase !== 'undone' : run.phase === 'checked')}
    {@const { unwritable, writes, deletes } = run.preview}
    <PlanNotices {run} kind={revert ? 'revert' : 'undo'} />
    {#if unwritable && !run.isOver && (run.rules.skipsUnwritable || writes + deletes > unwritable)}
      <Checkbox checked={run.rules.skipsUnwritable === true} testid="revert-unwritable" onchange={(skipsUnwritable) => run.setRules({ skipsUnwritable })}>{w('skipUnwritable')}</Checkbox>
    {/if}
    {#if revert && isRestricted}<p class="dim" data-testid="revert-role">{w('roleUnreadable')}</p>{/if}
  {/if}
  {#if 'filter' in target && run.phase !== 'undone'}<OtherChanges {client} {clusterId} {target} {isRestricted} />{/if}
  {#if 'operation' in target && target.operation.kind === 'lease' && (check?.skipped || run.progress?.conflicts || run.progress?.leaseEnded)}
    {@const { targets, targetCount, progress } = target.operation}
    <ExpiredKeysNotice {clusterId} places={targetCount > targets.length ? [] : targets} revision={progress.revision} onleave={() => onclose(null)} />
  {/if}
  {#if run.canRun}<p class="sm dim">{w('safety')}</p>{/if}
  {#snippet actions()}
    {#if 'operation' in target && run.error !== null}<RevertEditButton operation={target.operation} />{/if}
    <Button variant={check?.deletes ? 'dangerFill' : 'primary'} disabled={!run.canRun} testid="revert-run" onclick={() => run.run()}>{runLabel}</Button>
  {/snippet}
</ChangeDialog>
