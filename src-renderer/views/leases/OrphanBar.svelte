<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Meter from '#components/Meter.svelte';
import { useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { leasesMessages } from './messages.ts';
import type { OrphanSearch } from './orphan-search.svelte.ts';

interface Props {
  search: OrphanSearch;
  /** The number of leases whose keys have not been read. */
  unknown: number;
  disabled: boolean;
}

const { search, unknown, disabled }: Props = $props();
const w = useMessages(leasesMessages);

const progress = $derived(search.latest);
/** The progress of the key scan while it runs, and then of the lease check. */
const share = $derived.by(() => {
  if (progress === null) return 0;
  const [done, all] = progress.keys
    ? [progress.keys.scanned, progress.keys.total]
    : [progress.checked, progress.total];
  return all === 0 ? 0 : done / all;
});
const statusText = $derived.by(() => {
  if (search.isRunning && progress?.keys) {
    return w('orphanLooking', { count: progress.keys.scanned, total: progress.keys.total });
  }
  if (search.isRunning) {
    return w('orphanRunning', { count: progress?.checked ?? 0, total: progress?.total ?? unknown });
  }
  if (search.error !== null) return w('orphanFailed', { error: errorText(search.error) });
  if (search.doneAtMs !== null && progress !== null) {
    return w('orphanDone', {
      count: progress.checked,
      n: progress.orphans,
      time: formatClock(search.doneAtMs),
    });
  }
  return unknown > 0 ? w('orphanUnknown', { n: unknown }) : w('orphanKnown');
});
</script>

<div class="check hstack" data-testid="orphan-bar">
  <span class={['sm', 'grow', 'ell', search.error === null ? 'dim' : 't-danger']} role="status">
    {statusText}
  </span>
  {#if search.isRunning}
    <span class="meter">
      <Meter
        value={share}
        tone="plain"
        label={w('orphanCheck')}
        valueText={statusText}
      />
    </span>
    <Button size="sm" testid="orphan-stop" onclick={() => search.cancel()}>{w('orphanStop')}</Button>
  {:else}
    <Button size="sm" testid="orphan-check" {disabled} onclick={() => search.start()}>
      {w('orphanCheck')}
    </Button>
  {/if}
</div>

<style>
  .check {
    flex: none;
    gap: var(--s-3);
    min-height: 34px;
    padding: 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .meter {
    width: 140px;
  }
</style>
