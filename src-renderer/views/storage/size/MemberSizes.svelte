<script lang="ts">
import { localize } from '#api/client.ts';
import RoleMark from '#components/RoleMark.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { storageMessages } from '../messages.ts';
import { type Gauge, gauges } from '../quota.ts';

const { view }: { view: StorageView } = $props();
const w = useMessages(storageMessages);

const OFFLINE_LABELS = {
  stopped: 'silenceStopped',
  paused: 'silencePaused',
  starting: 'silenceStarting',
  notStarted: 'silenceNotStarted',
  refuses: 'silenceRefuses',
  unseen: 'silenceUnseen',
} as const;
const bars = $derived(gauges(view));

function describe({ name, sizeBytes, inUseBytes }: Gauge): string {
  return w('memberSize', { name, size: formatBytes(sizeBytes), inUse: formatBytes(inUseBytes) });
}
</script>

<ul class="sm" data-testid="storage-members">
  {#each bars as bar (bar.memberId)}
    <li data-testid="storage-member">
      <span class="name hstack"><RoleMark role={bar.role} />{bar.name}</span>
      <span class="num nowrap">
        <b class={['med', bar.level !== 'normal' && `t-${bar.level}`]}>{formatBytes(bar.sizeBytes)}</b>
        <span class="faint">
          {bar.quotaBytes === null ? w('rowNoQuota') : w('bigOf', { quota: formatBytes(bar.quotaBytes) })}
        </span>
      </span>
      <span class="gauge" role="img" aria-label={describe(bar)} title={describe(bar)}>
        <i class="used" style:width="{bar.inUseShare * 100}%"></i>
        <i class="free" style:width="{bar.freeShare * 100}%"></i>
        {#if bar.limitShare !== null}<i class="limit" style:left="{bar.limitShare * 100}%"></i>{/if}
      </span>
    </li>
  {/each}
  {#each view.unreachable as member (member.name)}
    {@const isDown = member.why === undefined || member.why === 'stopped'}
    <li data-testid="storage-unreachable">
      <span class="name hstack"><RoleMark role={isDown ? 'down' : 'unknown'} />{member.name}</span>
      <span class={['gone', isDown ? 't-down' : 'dim']} title={localize(member.error)}>
        {member.why === undefined
          ? w('unreachable', { error: localize(member.error) })
          : w(OFFLINE_LABELS[member.why])}
      </span>
    </li>
  {/each}
</ul>
{#if bars.length > 0}
  <p class="chart-legend xs dim">
    <span><i class="used"></i>{w('inUse')}</span>
    <span><i class="free"></i>{w('free')}</span>
    {#if view.isInUseStale}<span>{w('freeUnknown')}</span>{/if}
    {#if view.quotaBytes === null}<span>{w('quotaUnknown')}</span>{/if}
  </p>
{/if}

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s-1) var(--s-3);
    padding-block: var(--s-2);
    overflow-wrap: anywhere;
  }
  .name {
    gap: 6px;
  }
  .gone,
  .gauge {
    grid-column: 1 / -1;
  }
  .gauge {
    position: relative;
    display: flex;
    height: 10px;
    background: var(--bg-3);
  }
  .limit {
    position: absolute;
    top: 0;
    bottom: 0;
    width: 2px;
    margin-left: -2px;
    background: var(--plot-limit);
  }
  .used {
    background: var(--plot-1);
  }
  .free {
    background: color-mix(in srgb, var(--plot-1) 38%, var(--bg-0));
  }
  .chart-legend i {
    display: inline-block;
    width: 8px;
    height: 8px;
    margin-right: 6px;
  }
</style>
