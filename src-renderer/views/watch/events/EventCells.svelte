<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { toDeletion } from '#common/leases/deleted-leases.ts';
import ChangeKind from '#components/changes/ChangeKind.svelte';
import ValueChange from '#components/changes/ValueChange.svelte';
import KeyName from '#components/KeyName.svelte';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import ValuePreview from '#components/values/ValuePreview.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatClockMs, formatInteger } from '#lib/format.ts';
import { watchMessages } from '../messages.ts';
import { kindOf, type LogEvent } from './event-log.ts';

interface Props extends ClusterAccess {
  event: LogEvent;
  /** The keys of the rendered rows, in display form. */
  visible: readonly string[];
}

const { event, client, clusterId, visible }: Props = $props();
const w = useMessages(watchMessages);

const { key, value, prevValue } = $derived(event);
const shown = $derived(displayBytes(key));
const kind = $derived(kindOf(event));
const onlyValue = $derived(value ?? prevValue);
</script>

<div class="cells watch-columns list-cells" data-testid="watch-event" data-type={event.type} data-seq={event.seq}>
  {#if event.isPast}
    <span role="gridcell" class="faint" title={w('earlierWhy')}>{w('earlier')}</span>
  {:else}
    <span role="gridcell" class="time num faint">{formatClockMs(event.receivedAtMs)}</span>
  {/if}
  <span role="gridcell"><ChangeKind {kind} /></span>
  <span role="gridcell" class="key min-w-0" title={shown}><KeyName {shown} {visible} /></span>
  <span role="gridcell" class="ell" class:deleted={kind === 'deleted'} data-testid="watch-change">
    {#if value !== null && prevValue !== null}
      <ValueChange {client} {clusterId} {key} before={prevValue} after={value} />
    {:else if onlyValue === null}
      <span class="faint ell">{w('previousUnknown')}</span>
    {:else}
      <span class="faint" class:ell={kind === 'deleted'}>
        {#if kind !== 'created'}<span class="lead mr-1">{w(kind === 'deleted' ? 'was' : 'nowOnly')}</span>{/if}
        <ValuePreview {client} {clusterId} {key} value={onlyValue} />
      </span>
    {/if}
    {#if kind === 'deleted'}<DeletedLease {client} {clusterId} deletion={toDeletion(event)} isShort />{/if}
  </span>
  <span role="gridcell" class="revision num faint">{formatInteger(event.modRevision)}</span>
</div>

<style>
  .cells {
    grid-template-rows: 100%;
    white-space: nowrap;
  }
  .time {
    text-align: left;
  }
  .deleted {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
  }
  .deleted > .ell {
    flex: 1 1 0;
    max-width: max-content;
  }
  /* The value and the lease need the space, and the row already shows "Deleted". */
  @container stream-list (max-width: 940px) {
    .deleted .lead {
      display: none;
    }
  }
</style>
