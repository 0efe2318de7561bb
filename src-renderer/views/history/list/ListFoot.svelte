<!-- States how far back the list reaches. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import { historyMessages } from '../messages.ts';
import { compareParams } from '../query.ts';

interface Props {
  model: HistoryModel;
  /** Called instead of appending to a full list. */
  onolder: (upTo: number) => void;
}

const { model, onolder }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const { log, query } = $derived(model);
const since = $derived(model.since === 'unknown' ? 0 : (model.since?.revision ?? 0));
</script>

{#if log?.shown && !model.isLoading}
  {@const { after, compactedAt } = log.shown}
  {@const text = w(log.end === 'complete' && since > 0 ? 'end_period' : `end_${log.end}`, { revision: after })}
  <div class="foot-bar">
    <span class="grow dim ell" class:t-warn={since > 0 && log.end === 'compacted'} title={text} data-testid="history-reach">{text}</span>
    {#if log.end === 'unread'}
      <Button size="sm" busy={log.reading === 'older'} busyLabel={w('reading')} testid="history-older" onclick={() => (log.isFull ? onolder(after) : model.readOlder())}>
        {w(log.isFull ? 'showOlder' : 'readOlder')}
      </Button>
    {/if}
    {#if since > 0 && since >= compactedAt && model.rows.length > 0}
      <Button size="sm" testid="history-compare-period" onclick={() => app.navigate('diff', compareParams(query, model.clusterId, since))}>{w('comparePeriod')}</Button>
    {/if}
  </div>
{/if}
