<script lang="ts">
import { errorText } from '#api/client.ts';
import Badge from '#components/Badge.svelte';
import Button from '#components/controls/Button.svelte';
import { useMessages } from '#lib/context.ts';
import { keysMessages } from '../../messages.ts';
import { keysListMessages } from '../messages.ts';
import type { LiveRows } from './live-rows.svelte.ts';

interface Props {
  /** Null if the server has no watches. */
  live: LiveRows | null;
  onrefresh: () => void;
}

/** Shows how the visible rows differ from the cluster. It is in the header, where it cannot move a row. */
const { live, onrefresh }: Props = $props();
const w = useMessages(keysListMessages);
const viewMessages = useMessages(keysMessages);

const warning = $derived.by(() => {
  if (live === null) return w('notLiveWhy');
  if (live.state === 'behind') return w('behindWhy');
  return live.state === 'lost' ? `${w('lostWhy')}\n${errorText(live.error)}` : null;
});
const pending = $derived(
  [live?.added && w('added', { n: live.added }), live?.deleted && w('removed', { n: live.deleted })]
    .filter(Boolean)
    .join(' · '),
);
</script>

<span class="flex items-center flex-none gap-1" data-testid="keys-live" data-state={live?.state ?? 'none'}>
  <span class="flex items-center" role="status">
    {#if warning !== null}
      <Badge tone={live === null ? 'plain' : 'warn'} title={warning} testid="keys-outdated">
        {w(live === null ? 'notLive' : 'outdated')}
      </Badge>
    {/if}
  </span>
  {#if pending !== ''}<Badge title={w('pendingWhy')} testid="keys-pending">{pending}</Badge>{/if}
  {#if warning !== null || pending !== ''}
    <Button variant="quiet" size="sm" icon="refresh" title={warning ?? w('pendingWhy')} testid="keys-refresh" onclick={onrefresh}>
      {viewMessages('refresh')}
    </Button>
  {/if}
</span>
