<!-- Explains why the list is empty, or why it may be incomplete or outdated. -->
<script lang="ts">
import { asCallError, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import ReadableRanges from '#components/ReadableRanges.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import { historyMessages } from '../messages.ts';
import type { HistoryQuery } from '../query.ts';

interface Props {
  model: HistoryModel;
  cluster: ClusterSummary;
  onchoose: (change: Partial<HistoryQuery>) => void;
  onretry: () => void;
}

const { model, cluster, onchoose, onretry }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const { log, error, since } = $derived(model);
const isDamaged = $derived(isUnreliable(cluster.snapshot));
const isUnconfirmed = $derived(log?.shown?.isConfirmed === false);
const emptyTitle = $derived.by(() => {
  if (!log?.shown) return w('noneOwn');
  if (isDamaged || isUnconfirmed || log.shown.unsearched || log.net !== null) return w('noneFound');
  const { after, upTo, newest } = log.shown;
  if (upTo < newest) return w('noneBetween', { after, upTo });
  return log.end === 'complete' ? w('none') : w('noneAfter', { revision: after });
});
const emptyText = $derived.by(() => {
  const { prefix, isKey, hidden } = model.query;
  if (log !== null && hidden.length > 0) return w('noneHidden');
  if (log?.net) return w('noneNet');
  if (model.words.length > 0) return w('searchHelp');
  if (prefix !== '' && !isKey) return w('nonePrefix', { prefix });
  if (log?.end === 'compacted') return w('noneCompacted');
  return log === null ? w('noneOwnText') : undefined;
});
</script>

{#if isDamaged}<Notice tone="warn">{w('damaged')}</Notice>{/if}
{#if isUnconfirmed}<Notice tone="warn">{w('unconfirmed')}</Notice>{/if}
{#if since !== 'unknown' && since?.isPartial && since.atMs !== null}
  <Notice testid="history-partial">{w('partialPeriod', { time: formatWhen(since.atMs, app.nowMs) })}</Notice>
{/if}
{#if error !== null && model.rows.length > 0}
  <ReadFailure text={w('incomplete', { error: errorText(error) })} testid="history-failed" {onretry} />
{:else if error !== null && asCallError(error).code === 'PermissionDenied'}
  <EmptyState title={w('failed')} text={errorText(error)} testid="history-failed">
    <ReadableRanges
      onchoose={(prefix, isPrefix) => onchoose({ prefix, isKey: !isPrefix })}
    />
  </EmptyState>
{:else if error !== null}
  <ReadFailure title={w('failed')} text={errorText(error)} testid="history-failed" {onretry} />
{:else if model.isLoading || (model.rows.length === 0 && log?.isReadingOlder)}
  {#if model.words.length > 0}
    <EmptyState title={w('searching')} testid="history-searching" />
  {:else}
    <Skeleton label={w('reading')} />
  {/if}
{:else if model.since === 'unknown'}
  <EmptyState title={w('periodUnknown')} text={w(model.query.since === 'visit' ? 'noVisit' : 'timeUnknown')} testid="history-unknown">
    <Button onclick={() => onchoose({ since: '' })}>{w('showAll')}</Button>
  </EmptyState>
{:else if model.rows.length === 0}
  <EmptyState title={emptyTitle} text={emptyText} testid="history-none">
    {#if log?.net}<Button testid="history-none-replay" onclick={() => (model.isAskingToReplay = true)}>{w('replayAll')}</Button>{/if}
    {#if log?.end === 'compacted'}<Button testid="history-none-backup" onclick={() => app.openSnapshot()}>{w('openBackup')}</Button>{/if}
  </EmptyState>
{/if}
