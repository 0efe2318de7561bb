<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import Notice from '../Notice.svelte';
import { keysBulkMessages, type OutcomeVerb } from './bulk-messages.ts';
import SkippedKeysList from './SkippedKeysList.svelte';

interface Props extends ClusterAccess {
  progress: BulkProgress;
  verb: OutcomeVerb;
  writesPerKey: number;
}

const { progress, verb, writesPerKey, client, clusterId }: Props = $props();
const w = useMessages(keysBulkMessages);

const isUndone = $derived(verb === 'undo');
const summary = $derived.by(() => {
  const { changed, revision, deleted } = progress;
  const n = changed / writesPerKey;
  if (n === 0 && progress.uncertain > 0) return w('noneConfirmed');
  if (n === 0) return w(isUndone ? 'undoneNone' : 'doneNone');
  if (isUndone && deleted)
    return w(deleted === n ? 'undoneDeleted' : 'undoneMixed', {
      n: deleted,
      restored: n - deleted,
    });
  if (isUndone && writesPerKey > 1) return w('undoneMove', { n });
  if (verb === 'undo' || verb === 'redo') return w(`done_${verb}`, { n });
  if (!deleted) return w('doneAt', { done: w(`done_${verb}`, { n }), revision });
  const done = w(deleted === n ? 'done_delete' : 'doneMixed', { n: deleted, written: n - deleted });
  return w('doneAt', { done, revision });
});
const left = $derived((progress.left ?? 0) / writesPerKey);
/** Whether any keys may have been skipped. Listing them is slow after a large operation, so it is avoided otherwise. */
const hasLeft = $derived(
  progress.conflicts + progress.leaseEnded + (progress.tooLarge ?? 0) > 0 ||
    progress.ended === 'failed',
);
</script>

<p class="med" role="status" data-testid="bulk-outcome" data-ended={progress.ended}>
  {summary}
  {#if progress.ended === 'cancelled'}{w(isUndone ? 'cancelledBack' : 'cancelled')}{/if}
  {#if progress.undone}{w('undoneSince', { n: progress.undone / writesPerKey })}{/if}
</p>
{#if progress.undoneUncertain}
  <Notice tone="warn">{w('undoneUncertain', { n: progress.undoneUncertain / writesPerKey })}</Notice>
{/if}
{#if left > 0}<p data-testid="bulk-left-over">{w('left', { n: left })}</p>{/if}
{#if progress.uncertain > 0}
  <Notice tone="warn">
    {w(isUndone ? 'uncertainBack' : 'uncertain', { n: formatInteger(progress.uncertain / writesPerKey) })}
  </Notice>
{/if}
{#if progress.unverified}
  <Notice tone="warn">{w('unverified', { n: formatInteger(progress.unverified / writesPerKey) })}</Notice>
{/if}
{#if progress.mayRestoreDeleted && progress.changed > 0}
  <Notice tone="warn" testid="bulk-unchecked">{w('mayRestoreDeleted')}</Notice>
{/if}
{#if hasLeft}
  {#key progress.id}<SkippedKeysList {client} {clusterId} id={progress.id} />{/key}
{/if}
