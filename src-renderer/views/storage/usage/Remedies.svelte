<!-- Offers what to do when current values fill the database. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { UsageReport } from '#contract/storage/usage.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatPercent } from '#lib/format.ts';
import { usageMessages } from './messages.ts';

interface Props {
  summary: UsageReport | null;
  /** The size that would remain after a reclaim. */
  neededBytes: number;
  quotaBytes: number;
  suggestedBytes: number;
  /** Undefined if the quota cannot be changed from here. */
  onraise: (() => void) | undefined;
}

const { summary, neededBytes, quotaBytes, suggestedBytes, onraise }: Props = $props();
const app = useApp();
const w = useMessages(usageMessages);

const largest = $derived(summary?.children.toSorted((a, b) => b.currentBytes - a.currentBytes)[0]);

function browse(): void {
  if (largest === undefined) app.navigate('keys');
  else app.navigate('keys', { [largest.isFolder ? 'prefix' : 'key']: displayBytes(largest.key) });
}
</script>

<Notice tone="warn" isSpoken={false} testid="space-outlook">
  <b>{w('futile', { size: formatBytes(neededBytes), percent: formatPercent(neededBytes / quotaBytes) })}</b>
  <p data-testid="space-remedies">
    {w('remedyDelete')}
    {#if onraise === undefined}
      {w('remedyQuota', { size: formatBytes(suggestedBytes) })}
      <code class="mono nowrap">--quota-backend-bytes={suggestedBytes}</code>
    {:else}
      {w('remedyQuotaLocal')}
    {/if}
  </p>
  {#snippet action()}
    <Button size="sm" testid="space-browse" onclick={browse}>
      {w(largest === undefined ? 'remedyBrowse' : 'remedyBrowseLargest')}
    </Button>
    {#if onraise !== undefined}
      <Button size="sm" testid="space-raise" haspopup="dialog" onclick={onraise}>{w('remedyRaise')}</Button>
    {/if}
  {/snippet}
</Notice>

<style>
  code {
    user-select: all;
  }
</style>
