<script lang="ts">
import KeyName from '#components/KeyName.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { measureNames } from '#lib/text/key-folders.ts';
import { fitMost, namePx } from '#lib/text/key-width.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { leasesMessages } from '../messages.ts';
import StateLabel from '../StateLabel.svelte';
import TimeLeft from '../TimeLeft.svelte';
import { contenderName } from './contender-name.ts';
import { lockColumns } from './lock-columns.ts';
import type { LockItem, LocksModel } from './locks-model.svelte.ts';
import { locksMessages } from './messages.ts';

const { model }: { model: LocksModel } = $props();
const app = useApp();
const w = useMessages(locksMessages);
const lease = useMessages(leasesMessages);
const scroll = useScroll('locks');

let list: VirtualList | undefined = $state();
let listPx = $state(0);
/** The rows that were shown when the pointer entered the list. They keep their places until it leaves. */
let held = $state.raw<readonly LockItem[]>([]);

const current = $derived(new Map(model.visible.map((lock) => [lock.id, lock])));
const rows = $derived([
  ...new Map([...held.map((lock) => [lock.id, lock] as const), ...current]).values(),
]);
const selected = $derived(rows.findIndex(({ id }) => id === model.chosenId));
const widthOf = (names: string[]): number => namePx(fitMost(measureNames(names)));
const columns = $derived(
  lockColumns(listPx, widthOf(rows.map(({ id }) => id)), widthOf(rows.map(holderText))),
);

$effect(() => {
  void model.query;
  held = [];
});

export function focus(): void {
  list?.focus();
}

/** Returns the holder's name, or else only the ID of its lease. */
function holderText({ holder }: LockItem): string {
  const { text, source } = contenderName(holder, w, app.hidesValues);
  return source === 'lease' ? formatLeaseId(holder.lease ?? '0') : text;
}

function choose(index: number): void {
  model.chosenId = rows[index]?.id ?? model.chosenId;
}
</script>

<div
  class="flex-column fill-height"
  role="presentation"
  style:--lock-tracks={columns.tracks}
  bind:clientWidth={listPx}
  onpointermove={() => {
    if (held.length < rows.length) held = rows;
  }}
  onpointerleave={() => (held = [])}
>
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
      <div class="columns heads list-cells list-heads" role="row">
        <ColumnHead label={w('colName')} />
        {#if columns.hasHolder}<ColumnHead label={w('colHolder')} />{/if}
        {#if columns.hasKind}<ColumnHead label={w('colKind')} />{/if}
        <ColumnHead label={lease('colState')} />
        {#if columns.hasTimeLeft}<ColumnHead label={lease('colLeft')} numeric />{/if}
        <ColumnHead label={w('colWaiting')} numeric />
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const lock = rows[index]}
      {#if lock}
        {@const state = model.stateOf(lock)}
        <div class="columns list-cells" data-testid="lock-row">
          <span role="gridcell" title={lock.id}><KeyName shown={lock.id} /></span>
          {#if !current.has(lock.id)}
            <span role="gridcell" class="faint rest">{w('free')}</span>
          {:else}
            {#if columns.hasHolder}
              <span role="gridcell" class="dim"><KeyName shown={holderText(lock)} /></span>
            {/if}
            {#if columns.hasKind}<span role="gridcell" class="faint">{w(lock.kind)}</span>{/if}
            {#if lock.lease === null}
              <span role="gridcell" class="faint" class:both={columns.hasTimeLeft}>{w('never')}</span>
            {:else}
              <StateLabel {state} />
              {#if columns.hasTimeLeft}
                <TimeLeft leftMs={model.leftMs(lock)} grantedTtl={lock.lease.grantedTtl} {state} hasMeter={false} />
              {/if}
            {/if}
            <span role="gridcell" class="num" class:faint={lock.waiting === 0}>{formatInteger(lock.waiting)}</span>
          {/if}
        </div>
      {/if}
    {/snippet}
  </VirtualList>
</div>

<style>
  .columns {
    grid-template-columns: var(--lock-tracks);
    white-space: nowrap;
  }
  .columns > :global(*) {
    min-width: 0;
  }
  .both {
    grid-column: span 2;
  }
  .rest {
    grid-column: 2 / -1;
  }
</style>
