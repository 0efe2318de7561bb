<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { AutoCompactionView } from '#contract/storage/auto-compaction.ts';
import type { AutoCompaction } from '#contract/storage/storage.ts';
import { useMessages } from '#lib/context.ts';
import { storageToolMessages } from './tool-messages.ts';

/** Reports nodes that still run with a previous quota or auto-compaction setting, and offers to restart them. */
interface Props {
  clusterId: string;
  now: AutoCompactionView;
  nodes: number;
  disabledReason: string;
  set: (setting: AutoCompaction | null) => Promise<unknown>;
}

const { clusterId, now, nodes, disabledReason, set }: Props = $props();
const w = useMessages(storageToolMessages);
const call = new Call();

async function restart(): Promise<void> {
  await call.write({ action: 'nodes.restart', clusterId }, () => set(now.setting));
}
</script>

<CallError {call} testid="auto-restart-failed" text={(error) => w('autoFailed', { error })} />
{#if now.isCut && !call.isRunning}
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
