<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import KeyName from '#components/KeyName.svelte';
import ValuePreview from '#components/values/ValuePreview.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatInteger } from '#lib/format.ts';
import { watchMessages } from '../messages.ts';
import type { LogEvent } from './event-log.ts';

interface Props {
  event: LogEvent;
  client: ContractClient;
  clusterId: string;
  /** The watched prefix and the keys of the neighbouring rows, in display form. */
  prefix: string;
  above: string | undefined;
  below: string | undefined;
}

const { event, client, clusterId, prefix, above, below }: Props = $props();
const w = useMessages(watchMessages);

const key = $derived(displayBytes(event.key));
const isPut = $derived(event.type === 'put');
const NO_VALUE = new Uint8Array();
</script>

<div class="cells watch-columns" data-testid="watch-event" data-type={event.type} data-seq={event.seq}>
  {#if event.isPast}
    <span role="gridcell" class="faint" title={w('earlierWhy')}>{w('earlier')}</span>
  {:else}
    <span role="gridcell" class="faint">{formatClockMs(event.receivedAtMs)}</span>
  {/if}
  <span role="gridcell" class="num more">{formatInteger(event.modRevision)}</span>
  <span role="gridcell" class={isPut ? 'put' : 'del'}>{isPut ? w('put') : w('del')}</span>
  <span role="gridcell" class="ell" title={key}><KeyName shown={key} {prefix} {above} {below} /></span>
  <span role="gridcell" class="num faint more">
    {isPut ? formatBytes(event.value?.length ?? 0) : ''}
  </span>
  {#if isPut}
    <span role="gridcell" class="ell dim"><ValuePreview {client} {clusterId} key={event.key} value={event.value ?? NO_VALUE} /></span>
  {:else}
    <span role="gridcell" class="ell faint">
      {event.prevValue === null ? w('deletedUnknown') : w('deletedWas', { size: formatBytes(event.prevValue.length) })}
    </span>
  {/if}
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
