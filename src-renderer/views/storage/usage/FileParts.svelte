<!-- The treemap's legend, with the size of each part of the database. -->
<script lang="ts">
import type { UsageScan } from '#contract/storage/usage.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger } from '#lib/format.ts';
import { usageMessages } from './messages.ts';

/** A live cluster has its current free pages among the figures. */
const { scan, showsFree }: { scan: UsageScan; showsFree: boolean } = $props();
const w = useMessages(usageMessages);

/** Without the file's size, only the keys and values are known. */
const parts = $derived.by(() => {
  const { file, totals } = scan;
  const data = [
    { id: 'current', bytes: totals.currentBytes },
    { id: 'history', bytes: totals.historyBytes },
  ] as const;
  if (file === null) return data;
  if (file.isStale) {
    return [...data, { id: 'unsettled', bytes: file.overheadBytes + file.freeBytes }] as const;
  }
  const overhead = { id: 'overhead', bytes: file.overheadBytes } as const;
  if (!showsFree) return [...data, overhead] as const;
  return [...data, overhead, { id: 'free', bytes: file.freeBytes }] as const;
});
</script>

<dl class="chart-legend xs">
  {#each parts as { id, bytes } (id)}
    <div class="flex-row gap-1" title={w(`${id}Hint`)}>
      <dt class="dim">{#if id === 'current' || id === 'history'}<i class={id}></i>{/if}{w(id)}</dt>
      <dd data-testid="space-{id}" data-bytes={bytes} title={w('bytes', { n: formatInteger(bytes) })}>{formatBytes(bytes)}</dd>
    </div>
  {/each}
</dl>

<style>
  i {
    display: inline-block;
    width: 8px;
    height: 8px;
    margin-right: 6px;
  }
  .current {
    background: var(--plot-1);
  }
  .history {
    background: var(--candidate-fill);
  }
</style>
