<script lang="ts">
import ExactText from '../../components/ExactText.svelte';
import TruncatedKey from '../../components/TruncatedKey.svelte';
import { displayBytes } from '../../lib/bytes.ts';
import { useMessages } from '../../lib/context.ts';
import { formatBytes, formatClockMs, formatInteger } from '../../lib/format.ts';
import type { LogEvent } from './event-log.ts';
import { preview } from './event-text.ts';
import { watchMessages } from './messages.ts';

const { event }: { event: LogEvent } = $props();
const w = useMessages(watchMessages);

const key = $derived(displayBytes(event.key));
const isPut = $derived(event.type === 'put');
// Computed once, for both the text check and the preview.
const plain = $derived(
  isPut && event.value !== null && event.value.length > 0 ? preview(event.value) : null,
);
const isPlain = $derived(plain !== null);
const text = $derived.by(() => {
  if (plain !== null) return plain;
  if (!isPut) {
    return event.prevValue === null
      ? w('deletedUnknown')
      : w('deletedWas', { size: formatBytes(event.prevValue.length) });
  }
  return event.value === null || event.value.length === 0 ? w('emptyValue') : w('binary');
});
</script>

<div class="cells watch-columns" data-testid="watch-event" data-type={event.type} data-seq={event.seq}>
  {#if event.isPast}
    <span role="gridcell" class="faint" title={w('earlierWhy')}>{w('earlier')}</span>
  {:else}
    <span role="gridcell" class="faint">{formatClockMs(event.receivedAtMs)}</span>
  {/if}
  <span role="gridcell" class="num more">{formatInteger(event.modRevision)}</span>
  <span role="gridcell" class={isPut ? 'put' : 'del'}>{isPut ? w('put') : w('del')}</span>
  <span role="gridcell" class="ell" title={key}><TruncatedKey shown={key} /></span>
  <span role="gridcell" class="num faint more">
    {isPut ? formatBytes(event.value?.length ?? 0) : ''}
  </span>
  <span role="gridcell" class={['ell dim', isPlain ? 'mono' : 'faint']}
    >{#if isPlain}<ExactText shown={text} />{:else}{text}{/if}</span
  >
</div>

<style>
  .cells {
    grid-template-rows: 100%;
    height: 100%;
    white-space: nowrap;
  }
  .put,
  .del {
    font-size: var(--text-xs);
    font-weight: var(--weight-strong);
    letter-spacing: 0.02em;
  }
  .put {
    color: var(--put);
  }
  .del {
    color: var(--delete);
  }
</style>
