<script lang="ts">
import Button from '#components/controls/Button.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { usageMessages } from './messages.ts';
import type { UsageModel } from './usage-model.svelte.ts';

interface Props {
  model: UsageModel;
  quotaBytes: number;
  /** Undefined if the quota cannot be changed from here. */
  onraise: (() => void) | undefined;
}

/** Offers what to do when current values fill the database. */
const { model, quotaBytes, onraise }: Props = $props();
const app = useApp();
const w = useMessages(usageMessages);

const largest = $derived(
  model.summary?.children.toSorted((a, b) => b.currentBytes - a.currentBytes)[0],
);

function browse(): void {
  if (largest === undefined) app.navigate('keys');
  else app.navigate('keys', { [largest.isFolder ? 'prefix' : 'key']: displayBytes(largest.key) });
}
</script>

<ul data-testid="space-remedies">
  <li>
    {w('remedyDelete')}
    <Button size="sm" testid="space-browse" onclick={browse}>
      {w(largest === undefined ? 'remedyBrowse' : 'remedyBrowseLargest')}
    </Button>
  </li>
  <li>
    {#if onraise === undefined}
      {w('remedyQuota', { size: formatBytes(2 * quotaBytes) })}
      <code class="mono">--quota-backend-bytes={2 * quotaBytes}</code>
    {:else}
      {w('remedyQuotaLocal')}
      <Button size="sm" testid="space-raise" haspopup="dialog" onclick={onraise}>{w('remedyRaise')}</Button>
    {/if}
  </li>
</ul>

<style>
  ul {
    display: grid;
    gap: var(--s-2);
    font-size: var(--text-sm);
    line-height: 18px;
    color: var(--fg-2);
  }
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1) var(--s-2);
  }
  code {
    color: var(--fg-1);
    user-select: all;
  }
</style>
