<script lang="ts">
import { errorText } from '#api/client.ts';
import Meter from '#components/Meter.svelte';
import { useMessages } from '#lib/context.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import { usageMessages } from './messages.ts';
import type { UsageModel } from './usage-model.svelte.ts';

/** Shows what a scan will read, how far it is, or why it ended early. */
const { model, showsPlan }: { model: UsageModel; showsPlan: boolean } = $props();
const w = useMessages(usageMessages);

const { plan, progress } = $derived(model);
const planText = $derived.by(() => {
  if (plan === null) return w('planUnknown');
  const { maxBytes, bytesPerSecond } = plan;
  const keys = w('keyCount', { n: plan.keys });
  const revisions = w('revisionCount', { n: plan.revisions });
  const reads =
    maxBytes === null
      ? w('plan', { keys, revisions })
      : w('planSized', { keys, revisions, size: formatBytes(maxBytes) });
  if (bytesPerSecond === null) return reads;
  return joinSentences(reads, w('planPaced', { rate: formatBytes(bytesPerSecond) }));
});
const progressText = $derived.by(() => {
  if (progress === null) return w('starting');
  const { phase, done, total, bytesRead } = progress;
  return w(`${phase}Phase`, { done, total, size: formatBytes(bytesRead) });
});
</script>

{#if model.state === 'running'}
  <div class="status">
    <Meter value={progress === null ? 0 : progress.done / progress.total} label={w('progress')} tone="plot" />
    <span class="sm dim" data-testid="space-progress">{progressText}</span>
  </div>
{:else if showsPlan || model.state !== 'done'}
  <div class="status sm">
    {#if model.state === 'cancelled'}
      <p role="status">{w('cancelled')}</p>
    {:else if model.state === 'failed'}
      <p class="t-danger" role="alert">{w('failed', { error: errorText(model.error) })}</p>
    {/if}
    {#if showsPlan}
      <p class="dim" data-testid="space-plan">{planText}</p>
      {#if plan?.isHeavy}<p class="t-warn">{w('planHeavy')}</p>{/if}
    {/if}
  </div>
{/if}

<style>
  .status {
    display: grid;
    gap: var(--s-1);
    line-height: 18px;
  }
</style>
