<script lang="ts">
import type { UsageScan } from '#contract/storage/usage.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatPercent } from '#lib/format.ts';
import { usageMessages } from './messages.ts';

const { scan }: { scan: UsageScan } = $props();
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
  return [...data, overhead, { id: 'free', bytes: file.freeBytes }] as const;
});
const totalBytes = $derived(parts.reduce((sum: number, { bytes }) => sum + bytes, 0));
</script>

<div class="split" aria-hidden="true">
  {#each parts as { id, bytes } (id)}
    {#if bytes > 0}<i class={id} style:flex-grow={bytes / totalBytes}></i>{/if}
  {/each}
</div>
<dl>
  {#each parts as { id, bytes } (id)}
    <div title={w(`${id}Hint`)}>
      <dt><i class={id}></i>{w(id)}</dt>
      <dd data-testid="space-{id}" data-bytes={bytes} title={w('bytes', { n: formatInteger(bytes) })}>
        {formatBytes(bytes)}
        <span class="faint">{formatPercent(bytes / (totalBytes || 1))}</span>
      </dd>
    </div>
  {/each}
  <div class="total">
    <dt>{w(scan.file === null ? 'total' : 'file')}</dt>
    <dd data-testid="space-total" data-bytes={totalBytes} title={w('bytes', { n: formatInteger(totalBytes) })}>
      {formatBytes(totalBytes)}
    </dd>
  </div>
</dl>

<style>
  .split {
    display: flex;
    gap: 1px;
    height: 12px;
  }
  .split i {
    flex-basis: 2px;
  }
  .current {
    background: var(--plot-1);
  }
  .history {
    background: var(--candidate-fill);
  }
  .overhead,
  .unsettled {
    background: var(--plot-2);
  }
  .free {
    background: var(--line-2);
  }
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2) var(--s-6);
    margin-top: var(--s-2);
  }
  dt {
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
  dt i {
    display: inline-block;
    width: 8px;
    height: 8px;
    margin-right: 6px;
  }
  dd {
    margin: 0;
    font-weight: var(--weight-medium);
  }
  dd span {
    font-size: var(--text-sm);
    font-weight: var(--weight-regular);
  }
  .total {
    margin-left: auto;
    text-align: right;
  }
</style>
