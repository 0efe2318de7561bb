<!-- States how far back the list reaches. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import StreamFoot from '#components/lists/StreamFoot.svelte';
import ReplayPrompt from '#components/ReplayPrompt.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import { historyMessages } from '../messages.ts';

interface Props {
  model: HistoryModel;
  /** Called instead of appending to a full list. */
  onolder: (upTo: number) => void;
}

const { model, onolder }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const { log } = $derived(model);
const since = $derived(model.since === 'unknown' ? null : model.since);
const hasPeriod = $derived((since?.revision ?? 0) > 0);
const text = $derived.by(() => {
  if (!log?.shown) return '';
  const { after: revision, reachesMs } = log.shown;
  if (log.end === 'complete' && hasPeriod) return w(since?.isPartial ? 'end_known' : 'end_period');
  if (log.end !== 'unread' || reachesMs === undefined) return w(`end_${log.end}`, { revision });
  return w('end_unreadAt', { revision, time: formatWhen(reachesMs, app.nowMs) });
});
</script>

{#if log?.shown && !model.isStarting}
  {@const { after, unsearched } = log.shown}
  {#if log.net !== null}
    {@const netText = w('net', { revision: log.net.upTo })}
    {#if model.isAskingToReplay && !log.isReadingOlder}<ReplayPrompt error={log.net.refusal} onconfirm={() => model.replayAll()} />{/if}
    <div class="foot-bar">
      <span class="grow dim ell" title={netText} data-testid="history-net">{netText}</span>
      <Button size="sm" variant="quiet" disabled={log.isReadingOlder} testid="history-replay" onclick={() => (model.isAskingToReplay = !model.isAskingToReplay)}>
        {w(model.isAskingToReplay ? 'keepNet' : 'replayAll')}
      </Button>
    </div>
  {/if}
  {#if unsearched}<StreamFoot><span class="ell" title={w('unsearchedWhy')} data-testid="history-unsearched">{w('unsearched', { n: unsearched })}</span></StreamFoot>{/if}
  <div class="foot-bar">
    {#if model.words.length > 0}
      <span class="med" data-testid="history-matching">{w('matching', { n: model.rows.length })}</span>
    {/if}
    <span class="grow dim ell" class:t-warn={hasPeriod && log.end === 'compacted'} title={text} data-testid="history-reach">{text}</span>
    {#if log.replay !== null}
      <Button size="sm" testid="history-stop" onclick={() => log.replay?.abort()}>{w('stopReplay')}</Button>
    {:else if log.end === 'unread'}
      <Button size="sm" busy={log.isReadingOlder} busyLabel={w('reading')} testid="history-older" onclick={() => (log.isFull ? onolder(after) : model.readOlder())}>
        {w(log.isFull ? 'showOlder' : 'readOlder')}
      </Button>
    {/if}
  </div>
{/if}
