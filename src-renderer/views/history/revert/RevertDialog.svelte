<script lang="ts">
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import { kubernetesMessages } from '#components/kubernetes/kubernetes-messages.ts';
import ChangeDialog from '#components/operations/ChangeDialog.svelte';
import ExpiredKeysNotice from '#components/operations/ExpiredKeysNotice.svelte';
import { outcomeVerb } from '#components/operations/operation-title.ts';
import RevertEditButton from '#components/operations/RevertEditButton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import OtherChanges from './OtherChanges.svelte';
import RevertedKeys from './RevertedKeys.svelte';
import { revertCommand } from './revert-command.ts';
import { RevertRun, type RevertTarget, UndoRun } from './revert-run.svelte.ts';

interface Props {
  client: ContractClient;
  cluster: ClusterSummary;
  target: RevertTarget;
  /** Receives the last operation that the dialog has started, if any. */
  onclose: (operationId: string | null) => void;
}

const { client, cluster, target: given, onclose }: Props = $props();
const app = useApp();
const kubernetesText = useMessages(kubernetesMessages);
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
if (revert !== null) revert.skipsTerminating = untrack(() => cluster.kubernetes && true);
run.startCheck();

const { check } = $derived(run);
const isRestricted = $derived(!access.canReadPrefix(new Uint8Array()));
const undoVerb =
  'operation' in target && outcomeVerb(target.operation) === 'undo' ? 'redo' : 'undo';
const count = $derived((check?.restores ?? 0) + (check?.deletes ?? 0));
const unnamed = $derived(count - (check?.sample.length ?? 0));
/** The undo of a move writes both names of a key. */
const written = $derived(
  check?.sample.flatMap((one) =>
    'movedFrom' in one && one.movedFrom ? [one, one.movedFrom] : [one],
  ) ?? [],
);
/** The written keys if the preview names them all, and otherwise the prefix that contains them. */
const places = $derived.by(() => {
  if (unnamed > 0) {
    return [{ key: 'filter' in target ? target.filter.prefix : new Uint8Array(), isPrefix: true }];
  }
  return written.map(({ key }) => ({ key, isPrefix: false }));
});
const title = $derived.by(() => {
  if ('operation' in target) return w(`${undoVerb}Title`);
  const { verb, revision, selection: { length: n } = [revision] } = target;
  return w(n > 1 ? `${verb}ManyTitle` : `${verb}Title`, { revision, n });
});
const runLabel = $derived.by(() => {
  if ('verb' in target && target.verb === 'revert')
    return w(check?.deletes ? 'runRevertDeleting' : 'runRevert', {
      n: count,
      deletes: check?.deletes ?? 0,
    });
  if (!check?.deletes) return w('runRestore', { n: count });
  return check.restores === 0
    ? w('runDelete', { n: count })
    : w('runBoth', { restores: check.restores, deletes: check.deletes });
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
  const { includesLeased, skipsUnwritable, overwrittenKeys: overwrites } = revert;
  const skipsForbidden = skipsUnwritable || !access.canReadPrefix(target.filter.prefix);
  return revertCommand(commandTarget, target, { includesLeased, skipsForbidden, overwrites });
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
  verb={'operation' in target ? undoVerb : target.verb}
  onclose={() => onclose(run.progress?.id ?? null)}
>
  {#if 'omission' in target && target.omission}<p class="t-warn" data-testid="revert-omission">{target.omission}</p>{/if}
  {#if revert?.check && 'filter' in target && (run.phase === 'checked' || run.phase === 'ended')}
    {@const { total, changedAgain, skipped, same, partial, terminating, maybeTerminating, leased, permanent, unwritable, unchecked } = revert.check}
    {#if run.isOver ? skipped : changedAgain}
      <p class="t-warn" data-testid="revert-skipped">{run.isOver ? w('kept', { n: skipped }) : w('changedAgain', { n: changedAgain ?? 0 })}</p>
    {/if}
    {#if run.isOver ? changedAgain : total}<RevertedKeys run={revert} revision={target.revision} check={revert.check} />{/if}
    {#if revert.hidingCount > 0 && count > 0 && !run.isOver}
      <p class="t-warn" data-testid="revert-unlisted">{w('hidesEarlier', { n: revert.hidingCount })}</p>
      <Checkbox checked={revert.acceptsUnlisted} testid="revert-accept-unlisted" onchange={(isOn) => { revert.acceptsUnlisted = isOn; }}>{w('acceptUnlisted')}</Checkbox>
    {/if}
    {#if partial}<p class="t-warn" data-testid="revert-partial">{w('partial', { n: partial })}</p>{/if}
    {#if unchecked}<p class="t-warn" data-testid="revert-unchecked">{w('unchecked', { n: unchecked })}</p>{/if}
    {#if terminating}<p class="t-warn">{kubernetesText('skipsTerminating', { n: terminating })}</p>{/if}
    {#if maybeTerminating}<p class="t-warn">{kubernetesText('maybeTerminating', { n: maybeTerminating })}</p>{/if}
    {#if same && !run.isOver}<p>{w('same', { n: same })}</p>{/if}
    {#if leased && !run.isOver}
      <Checkbox checked={revert.includesLeased} testid="revert-leased" onchange={(isOn) => revert.includeLeased(isOn)}>
        {w('includeLeased', { n: leased })}
      </Checkbox>
      <p class="sm faint">{w('leaseHint')}</p>
    {:else if leased && !revert.includesLeased}
      <p class="t-warn" data-testid="revert-left-leased">{w('leftLeased', { n: leased })}</p>
    {/if}
    {#if permanent}<p class="t-warn" data-testid="revert-permanent">{w('permanent', { n: permanent })}</p>{/if}
    {#if unwritable || isRestricted}
      <p class={unwritable ? 't-warn' : 'dim'} data-testid="revert-role">{w(unwritable ? (isRestricted ? 'roleBoth' : 'roleUnwritable') : 'roleUnreadable', { n: unwritable ?? 0 })}</p>
    {/if}
    {#if unwritable && !run.isOver && (revert.skipsUnwritable || count > unwritable)}
      <Checkbox checked={revert.skipsUnwritable} testid="revert-unwritable" onchange={(isOn) => revert.skipUnwritable(isOn)}>{w('skipUnwritable')}</Checkbox>
    {/if}
  {:else if run.phase === 'checked' && check !== null}
    {#if count > 0}
      <ul class="sample sm" data-testid="revert-sample">
        {#each written as { key, isDeleted }, i (i)}
          <li title={displayBytes(key)}>
            <span class="grow"><KeyName shown={displayBytes(key)} /></span>
            <span class={isDeleted ? 't-danger' : 'dim'}>{w(isDeleted ? 'verdict_delete' : 'verdict_restore')}</span>
          </li>
        {/each}
        {#if unnamed > 0}<li class="faint">{w('andMore', { n: unnamed })}</li>{/if}
      </ul>
    {/if}
    {#if check.skipped > 0}<p class="t-warn" data-testid="revert-skipped">{w('undoSkipped', { n: check.skipped })}</p>{/if}
    {#if check.uncertain > 0}<p class="t-warn">{w('uncertain', { n: check.uncertain })}</p>{/if}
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

<style>
  .sample {
    padding: var(--s-2) var(--s-3);
    border-radius: var(--r-2);
    background: var(--bg-1);
  }
  li {
    display: flex;
    align-items: center;
    gap: var(--s-3);
    height: 22px;
  }
</style>
