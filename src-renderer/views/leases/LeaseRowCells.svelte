<script lang="ts">
import Checkbox from '../../components/Checkbox.svelte';
import Icon from '../../components/Icon.svelte';
import Meter from '../../components/Meter.svelte';
import TruncatedKey from '../../components/TruncatedKey.svelte';
import { displayBytes } from '../../lib/bytes.ts';
import { useApp, useMessages } from '../../lib/context.ts';
import { formatTtl } from '../../lib/format.ts';
import { EXPIRING_MS, remainingShare, wholeSeconds } from './countdown.ts';
import type { LeaseItem } from './lease-table.svelte.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  item: LeaseItem;
  /** The attached key that matched the search. */
  found: Uint8Array | undefined;
  leftMs: number;
  marked: boolean;
  onmark: () => void;
}

const { item, found, leftMs, marked, onmark }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);

const language = $derived(app.i18n.language);
const isGone = $derived(item.goneAtMs !== null);
const isKnown = $derived(item.isRead && !item.isStale);
const isExpiring = $derived(leftMs < EXPIRING_MS && !item.isStale);
/** The placeholder for values that have not loaded. */
const UNKNOWN = '…';
const left = $derived.by(() => {
  if (isGone) return w('expired');
  return isKnown ? formatTtl(wholeSeconds(leftMs), language) : UNKNOWN;
});
const ttl = $derived.by(() => {
  // The TTL of an expired lease cannot be read.
  if (isGone) return '';
  return item.isRead ? formatTtl(item.row.grantedTtl, language) : UNKNOWN;
});
const keyCount = $derived(item.row.keyCount);
const first = $derived(found ?? item.row.firstKey);
const firstKey = $derived(first === null ? null : displayBytes(first));
const isKept = $derived(item.row.keepAlive && !isGone);
</script>

<div class="cells lease-columns" class:gone={isGone} data-testid="lease-row" data-id={item.row.id}>
  <span role="gridcell" class="check">
    <Checkbox
      checked={marked}
      disabled={isGone}
      tabindex={-1}
      label={w('select', { id: item.row.id })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="keys" title={firstKey ?? ''}>
    {#if firstKey !== null}
      <TruncatedKey shown={firstKey} />
      {#if keyCount !== null && keyCount > 1}
        <span class="faint more">{w('moreKeys', { n: keyCount - 1 })}</span>
      {/if}
    {:else}
      <span class="faint">{keyCount === null ? UNKNOWN : w('keyNone')}</span>
    {/if}
  </span>
  <span role="gridcell" class="left">
    <Meter
      value={isGone || !isKnown ? 0 : remainingShare(leftMs, item.row.grantedTtl)}
      tone={isExpiring ? 'danger' : 'plain'}
      label={w('colLeft')}
      valueText={w('meterLabel', { left, ttl })}
    />
    <span class={['ell', isExpiring ? 't-danger med' : '']}>{left}</span>
  </span>
  <span role="gridcell" class="num faint">{ttl}</span>
  <span role="gridcell" class="mono ell dim">{item.row.id}</span>
  <span role="gridcell" class="wide" class:faint={!isKept}>
    <span class="keep">
      {#if isKept}<Icon name="refresh" size={12} />{w('kept')}{:else}{w('notKept')}{/if}
    </span>
  </span>
</div>

<style>
  .cells {
    display: grid;
    align-items: center;
    height: 100%;
    white-space: nowrap;
    transition: opacity var(--t-max) linear;
  }
  .cells > * {
    min-width: 0;
  }
  .check {
    display: flex;
  }
  .gone {
    opacity: 0.45;
  }
  .keys {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
  }
  .more {
    flex: none;
  }
  .left {
    display: grid;
    grid-template-columns: minmax(40px, 1fr) 82px;
    align-items: center;
    gap: var(--s-3);
  }
  .keep {
    display: flex;
    align-items: center;
    gap: 5px;
  }
</style>
