<script lang="ts">
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatInteger, formatTtl } from '#lib/format.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { wholeSeconds } from '../countdown.ts';
import { contenderName } from './contender-name.ts';
import type { LockItem, LocksModel } from './locks-model.svelte.ts';
import { locksMessages } from './messages.ts';

const { model, nowMs }: { model: LocksModel; nowMs: number } = $props();
const app = useApp();
const w = useMessages(locksMessages);
const scroll = useScroll('locks');
const ID_CHARS = 6;
let list: VirtualList | undefined = $state();

const rows = $derived(model.visible);
const selected = $derived(rows.findIndex(({ id }) => id === model.chosenId));

export function focus(): void {
  list?.focus();
}

function choose(index: number): void {
  model.chosenId = rows[index]?.id ?? model.chosenId;
}

/** The IDs that one member grants differ only at the end. */
function shortLease({ holder }: LockItem): string {
  const id = formatLeaseId(holder.lease ?? '0');
  return w('leaseName', { id: `…${id.slice(-ID_CHARS)}` });
}

function expiry(lock: LockItem): string {
  if (lock.lease === null) return w('never');
  if (model.overdueSeconds(lock, nowMs) !== null) return w('overdue');
  const leftMs = model.leftMs(lock, nowMs);
  return leftMs === null ? '–' : formatTtl(wholeSeconds(leftMs), app.i18n.language);
}
</script>

<VirtualList
  {scroll}
  bind:this={list}
  count={rows.length}
  label={w('title')}
  active={selected}
  {selected}
  keyOf={(index) => rows[index]?.id ?? index}
  testid="locks-list"
  onactive={choose}
  onopen={choose}
>
  {#snippet heads()}
    <div class="columns heads" role="row">
      <ColumnHead label={w('colName')} />
      <ColumnHead label={w('colKind')} />
      <ColumnHead label={w('colHolder')} />
      <ColumnHead label={w('colLeft')} numeric />
      <ColumnHead label={w('colWaiting')} numeric />
    </div>
  {/snippet}
  {#snippet row(index)}
    {@const lock = rows[index]}
    {#if lock}
      {@const holder = contenderName(lock.holder, w)}
      <div class="columns" data-testid="lock-row">
        <span role="gridcell" title={lock.id}>
          <KeyName shown={lock.id} above={rows[index - 1]?.id} below={rows[index + 1]?.id} />
        </span>
        <span role="gridcell" class="dim">{w(lock.kind)}</span>
        <span role="gridcell" class="ell" class:dim={holder.source === 'lease'} title={holder.text}>
          <KeyName shown={holder.source === 'lease' ? shortLease(lock) : holder.text} />
        </span>
        <span role="gridcell" class={['num left', lock.hasMissedRenewal ? 't-warn med' : 'dim']}>
          {#if lock.hasMissedRenewal}<Icon name="alert" size={12} />{/if}{expiry(lock)}
        </span>
        <span role="gridcell" class="num" class:faint={lock.waiting === 0}>{formatInteger(lock.waiting)}</span>
      </div>
    {/if}
  {/snippet}
</VirtualList>

<style>
  .columns {
    display: grid;
    grid-template-columns: minmax(0, 1.6fr) 64px minmax(0, 1fr) 88px 52px;
    align-items: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--gutter);
    white-space: nowrap;
  }
  .columns > :global(*) {
    min-width: 0;
  }
  .heads {
    flex: none;
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .left {
    display: flex;
    align-items: center;
    justify-content: flex-end;
    gap: 4px;
  }
  @container locks (max-width: 640px) {
    .columns {
      grid-template-columns: minmax(0, 1.4fr) minmax(0, 1fr) 76px 44px;
      column-gap: var(--s-2);
    }
    .columns > :global(:nth-child(2)) {
      display: none;
    }
  }
</style>
