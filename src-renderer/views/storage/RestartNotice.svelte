<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { AutoCompactionView } from '#contract/storage/auto-compaction.ts';
import type { AutoCompaction } from '#contract/storage/storage.ts';
import { useMessages } from '#lib/context.ts';
import { storageToolMessages } from './tool-messages.ts';

/** Reports nodes that still run with a previous quota or auto-compaction setting, and offers to restart them. */
interface Props {
  now: AutoCompactionView;
  nodes: number;
  disabledReason: string;
  set: (setting: AutoCompaction | null) => Promise<unknown>;
}

const { now, nodes, disabledReason, set }: Props = $props();
const w = useMessages(storageToolMessages);
let running = $state(false);
let error = $state.raw<unknown>(null);

async function restart(): Promise<void> {
  running = true;
  error = null;
  try {
    await set(now.setting);
  } catch (thrown) {
    error = thrown;
  } finally {
    running = false;
  }
}
</script>

{#if error !== null}
  <Notice tone="danger" testid="auto-restart-failed">
    {w('autoFailed', { error: errorText(error) })}
  </Notice>
{/if}
{#if now.isCut && !running}
  <Notice tone="warn" testid="auto-cut">
    {w('autoCut', { n: now.waiting.length, names: now.waiting.join(', ') })}
    {#snippet action()}
      <Button
        size="sm"
        disabled={disabledReason !== ''}
        title={disabledReason}
        testid="auto-restart"
        onclick={() => void restart()}>{w('autoRestart')}</Button>
    {/snippet}
  </Notice>
{:else}
  <Notice testid="auto-restarting">
    {w('autoProgress', { node: now.waiting[0] ?? '', at: nodes - now.waiting.length + 1, n: nodes })}
  </Notice>
{/if}
