<script lang="ts">
import { errorText } from '#api/client.ts';
import { isExpensive } from '#api/errors.ts';
import Button from '#components/controls/Button.svelte';
import Meter from '#components/Meter.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import { AUTO_SCAN_TIMEOUT_MS, autoScanLimits, isCheap } from './auto-scan.ts';
import { usageMessages } from './messages.ts';
import type { UsageModel } from './usage-model.svelte.ts';

/** Shows what a scan will read, how far it is, or why it ended early. `view` is null for a snapshot. */
const { model, view }: { model: UsageModel; view: StorageView | null } = $props();
const access = useAccess();
const t = useT();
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
  if (plan.isHeavy)
    return joinSentences(reads, w(access.isRestricted ? 'planHeavyRestricted' : 'planHeavy'));
  if (bytesPerSecond === null) return reads;
  return joinSentences(reads, w('planPaced', { rate: formatBytes(bytesPerSecond) }));
});
const progressText = $derived.by(() => {
  if (progress === null) return w('starting');
  const { phase, done, total, bytesRead } = progress;
  if (progress.isCopying)
    return w('copyPhase', { done: formatBytes(done), total: formatBytes(total) });
  return w(`${phase}Phase`, { done, total, size: formatBytes(bytesRead) });
});
</script>

{#if model.state === 'running'}
  <div class="status">
    <Meter value={progress === null ? 0 : progress.done / progress.total} label={w('progress')} tone="plot" />
    <span class="sm dim" data-testid="space-progress">{progressText}</span>
  </div>
{:else if isExpensive(model.error)}
  <div class="status sm">
    <p class="t-warn" role="status" data-testid="replay-prompt">{errorText(model.error)}</p>
    <div><Button size="sm" testid="replay-confirm" onclick={() => model.scanAnyway()}>{t('common.replayAnyway')}</Button></div>
  </div>
{:else}
  <div class="status sm">
    {#if model.state === 'failed'}
      <p class="t-danger" role="alert">{w('failed', { error: errorText(model.error) })}</p>
    {:else if model.autoStop === 'slow'}
      <p role="status" data-testid="space-slow">{w('tooSlow', { seconds: AUTO_SCAN_TIMEOUT_MS / 1_000 })}</p>
    {:else if model.state === 'cancelled'}
      <p role="status">{w('cancelled')}</p>
    {/if}
    <p class="dim" data-testid="space-plan">{planText}</p>
    {#if plan !== null && view !== null && !isCheap(plan, view)}
      <p class="dim" data-testid="space-limit">{autoScanLimits(w)}</p>
    {/if}
  </div>
{/if}

<style>
  .status {
    display: grid;
    gap: var(--s-1);
    width: 100%;
    line-height: 18px;
  }
</style>
