<script lang="ts">
import { localize } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import RoleMark from '#components/RoleMark.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { storageMessages } from './messages.ts';
import { fullest, gauges, hasMixedQuotas } from './quota.ts';
import { noSpaceAlarms } from './recovery.ts';

/** `onraise` is undefined if the quota cannot be changed from here. */
const { view, onraise }: { view: StorageView; onraise: (() => void) | undefined } = $props();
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
const most = $derived(fullest(bars));
const isMixed = $derived(hasMixedQuotas(view));
const note = $derived.by((): string => {
  if (view.quotaBytes === null) return w('quotaUnknown');
  return isMixed ? w('quotaMixed') : w('quotaPer', { quota: formatBytes(view.quotaBytes) });
});
const limit = $derived.by((): string => {
  if (most?.quotaBytes == null) return w('bigNoQuota');
  const quota = formatBytes(most.quotaBytes);
  return isMixed ? w('bigOfOn', { quota, name: most.name }) : w('bigOf', { quota });
});
const left = $derived.by((): string | null => {
  // The alarm blocks writes whatever the sizes are, and may come from a member that is not listed.
  if (noSpaceAlarms(view).length > 0) return w('leftAlarm');
  if (most?.quotaBytes == null) return null;
  return formatBytes(Math.max(0, most.quotaBytes - most.sizeBytes));
});
</script>

<section aria-labelledby="storage-quota" data-testid="storage-quota">
  <div class="section-head">
    <h2 id="storage-quota">{w('quota')}</h2>
    <span class="note">{note}</span>
    {#if onraise !== undefined}
      <span class="acts">
        <Button size="sm" variant="quiet" haspopup="dialog" onclick={onraise}>{w('quotaRaise')}</Button>
      </span>
    {/if}
  </div>
  {#if most !== null}
    <p class="big">
      <b data-testid="storage-size">{formatBytes(most.sizeBytes)}</b>
      <span class="dim">{limit}</span>
    </p>
  {/if}
  <ul class="bars">
    {#each bars as bar (bar.memberId)}
      <li>
        <span class="name"><RoleMark role={bar.role} /><span class="ell">{bar.name}</span></span>
        <span
          class="gauge"
          role="img"
          aria-label={w('memberSize', {
            name: bar.name,
            size: formatBytes(bar.sizeBytes),
            inUse: formatBytes(bar.inUseBytes),
          })}
        >
          <i class="used" style:width="{bar.inUseShare * 100}%"></i>
          <i class="free" style:width="{bar.freeShare * 100}%"></i>
          {#if bar.limitShare !== null}<i class="limit" style:left="{bar.limitShare * 100}%"></i>{/if}
        </span>
        <span class={['num', bar.level === 'normal' ? '' : `t-${bar.level}`]}>
          {formatBytes(bar.sizeBytes)}
          {#if isMixed}
            <span class="faint">
              {bar.quotaBytes === null ? w('rowNoQuota') : w('bigOf', { quota: formatBytes(bar.quotaBytes) })}
            </span>
          {/if}
        </span>
      </li>
    {/each}
    {#each view.unreachable as member (member.name)}
      {@const isDown = member.why === undefined || member.why === 'stopped'}
      <li data-testid="storage-unreachable">
        <span class="name">
          <RoleMark role={isDown ? 'down' : 'unknown'} /><span class="ell">{member.name}</span>
        </span>
        <span class={['gone', isDown ? 't-down' : 'dim']} title={localize(member.error)}>
          {member.why === undefined
            ? w('unreachable', { error: localize(member.error) })
            : w(OFFLINE_LABELS[member.why])}
        </span>
      </li>
    {/each}
  </ul>
  {#if most !== null}
    <p class="key">
      {#if view.isInUseStale}
        <span title={w('defragGivesUnknown')}><i class="free"></i>{w('free')} <b>{w('freeUnknown')}</b></span>
      {:else}
        <span><i class="used"></i>{w('inUse')} <b>{formatBytes(most.inUseBytes)}</b></span>
        <span><i class="free"></i>{w('free')} <b>{formatBytes(most.freeBytes)}</b></span>
      {/if}
      {#if left !== null}
        <span data-testid="storage-left"><i class="left"></i>{w('left')} <b>{left}</b></span>
      {/if}
    </p>
  {/if}
</section>

<style>
  .big {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
  }
  .big b {
    font-size: var(--text-xl);
    line-height: var(--lh-xl);
    font-weight: var(--weight-strong);
  }
  .bars {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: var(--s-2) var(--s-3);
    margin-top: var(--s-2);
    font-size: var(--text-sm);
  }
  li {
    display: grid;
    grid-template-columns: subgrid;
    grid-column: 1 / -1;
    align-items: center;
  }
  .name {
    display: flex;
    align-items: center;
    gap: 6px;
    max-width: 200px;
    min-width: 0;
  }
  .gone {
    grid-column: 2 / -1;
  }
  .gauge {
    position: relative;
    display: flex;
    height: 12px;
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
  .left {
    background: var(--bg-3);
  }
  .key {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s-6);
    margin-top: var(--s-2);
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
  .key b {
    font-weight: var(--weight-medium);
    color: var(--fg-1);
  }
  .key i {
    display: inline-block;
    width: 8px;
    height: 8px;
    margin-right: 6px;
  }
</style>
