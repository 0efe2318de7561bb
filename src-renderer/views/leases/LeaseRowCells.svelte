<script lang="ts">
import Badge from '#components/Badge.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import Meter from '#components/Meter.svelte';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { EXPIRING_MS, remainingShare, wholeSeconds } from './countdown.ts';
import type { LeaseItem } from './lease-table.svelte.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import { locksMessages } from './locks/messages.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  item: LeaseItem;
  /** The attached key that matched the search. */
  found: Uint8Array | undefined;
  /** The first keys of the neighbouring rows. */
  above: string | undefined;
  below: string | undefined;
  role: LockRole | undefined;
  /** Infinite in a snapshot. */
  leftMs: number;
  overdueSeconds: number | null;
  marked: boolean;
  onmark: () => void;
}

const { item, found, above, below, role, leftMs, overdueSeconds, marked, onmark }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);

const l = useMessages(locksMessages);

const isFrozen = $derived(item.isRead && !Number.isFinite(leftMs));
const language = $derived(app.i18n.language);
const isGone = $derived(item.goneAtMs !== null);
const isKnown = $derived(item.isRead && !item.isStale);
const isExpiring = $derived(leftMs < EXPIRING_MS && !item.isStale);
/** The placeholder for values that have not loaded. */
const UNKNOWN = '…';
const left = $derived.by(() => {
  if (isGone) return w('expired');
  if (isFrozen) return w('frozen');
  if (overdueSeconds !== null) return w('overdueBy', { time: formatTtl(overdueSeconds, language) });
  return isKnown ? formatTtl(wholeSeconds(leftMs), language) : UNKNOWN;
});
const ttl = $derived.by(() => {
  // The TTL of an expired lease cannot be read.
  if (isGone) return '';
  return item.isRead ? formatTtl(item.row.grantedTtl, language) : UNKNOWN;
});
const shownId = $derived(formatLeaseId(item.row.id));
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
      label={w('select', { id: shownId })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="keys" title={firstKey ?? ''}>
    {#if firstKey !== null}
      <KeyName shown={firstKey} {above} {below} />
      {#if keyCount !== null && keyCount > 1}
        <span class="faint more">{w('moreKeys', { n: keyCount - 1 })}</span>
      {/if}
      {#if role !== undefined && !isGone}
        <span class="more" title={role.lock.id}>
          {#if role.position > 0}
            <span class="xs dim">{l('role_waiter', { n: role.position })}</span>
          {:else}
            <Badge tone="ok">{l(role.lock.kind === 'lock' ? 'role_holder' : 'role_leader')}</Badge>
          {/if}
        </span>
      {/if}
    {:else}
      <span class="faint">{keyCount === null ? UNKNOWN : w('keyNone')}</span>
    {/if}
  </span>
  <span role="gridcell" class:left={overdueSeconds === null} class:ell={overdueSeconds !== null}>
    {#if overdueSeconds === null}
      <Meter
        value={isGone || !isKnown ? 0 : remainingShare(leftMs, item.row.grantedTtl)}
        tone={isExpiring ? 'danger' : 'plain'}
        label={w('colLeft')}
        valueText={w('meterLabel', { left, ttl })}
      />
    {/if}
    <span class={['ell', isExpiring ? 't-danger med' : '']}>{left}</span>
  </span>
  <span role="gridcell" class="num faint">{ttl}</span>
  <span role="gridcell" class="mono ell dim">{shownId}</span>
  <span role="gridcell" class="wide" class:faint={!isKept}>
    <span class="keep">
      {#if isKept}<Icon name="refresh" size={12} />{w('kept')}{:else if !isFrozen}{w(item.renewal?.atMs ? 'seenRenewed' : 'notKept')}{/if}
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
