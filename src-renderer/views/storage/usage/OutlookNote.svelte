<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatPercent } from '#lib/format.ts';
import { usageMessages } from './messages.ts';
import type { Outlook } from './outlook.ts';
import Remedies from './Remedies.svelte';
import type { UsageModel } from './usage-model.svelte.ts';

interface Props {
  model: UsageModel;
  outlook: Outlook;
  quotaBytes: number | null;
  /** Undefined if the quota cannot be changed from here. */
  onraise: (() => void) | undefined;
}

const { model, outlook, quotaBytes, onraise }: Props = $props();
const w = useMessages(usageMessages);
const history = $derived(formatBytes(outlook.historyBytes));
const size = $derived(formatBytes(outlook.remainingBytes));
</script>

<div class="sm" data-testid="space-outlook" data-futile={outlook.isFutile}>
  {#if outlook.isFutile && quotaBytes !== null}
    <p class="t-warn">
      {w('outlookFutile', { size, percent: formatPercent(outlook.remainingBytes / quotaBytes) })}
    </p>
    <Remedies {model} {quotaBytes} {onraise} />
  {:else}
    <p>{w(outlook.historyBytes === 0 ? 'outlookNoHistory' : 'outlook', { history, size })}</p>
  {/if}
</div>

<style>
  div {
    display: grid;
    gap: var(--s-2);
    line-height: 18px;
  }
</style>
