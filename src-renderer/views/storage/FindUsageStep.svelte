<script lang="ts">
import Button from '#components/controls/Button.svelte';
import { useMessages } from '#lib/context.ts';
import { storageMessages } from './messages.ts';
import type { StepState } from './recovery.ts';
import Culprits from './usage/Culprits.svelte';
import ScanStatus from './usage/ScanStatus.svelte';
import type { UsageModel } from './usage/usage-model.svelte.ts';

interface Props {
  usage: UsageModel;
  state: StepState;
  onskip: () => void;
}

/** The first recovery step. It names the largest keys, because compaction destroys the evidence. */
const { usage, state, onskip }: Props = $props();
const w = useMessages(storageMessages);
</script>

{#if state === 'next'}
  <ScanStatus model={usage} showsPlan />
  <div class="do">
    <Button
      variant={usage.state === 'running' ? 'default' : 'primary'}
      testid="recovery-scan"
      onclick={() => (usage.state === 'running' ? usage.cancel() : usage.scan())}
    >{w(usage.state === 'running' ? 'cancel' : 'stepUsageDo')}</Button>
    <Button variant="quiet" testid="recovery-skip" onclick={onskip}>{w('stepUsageSkip')}</Button>
  </div>
{:else if usage.summary !== null}
  <Culprits summary={usage.summary} />
{/if}

<style>
  .do {
    display: flex;
    gap: var(--s-2);
    margin-top: var(--s-2);
  }
</style>
