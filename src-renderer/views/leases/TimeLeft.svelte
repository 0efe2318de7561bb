<script lang="ts">
import Meter from '#components/Meter.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { formatLeft, remainingShare } from './countdown.ts';
import { type ShownState, toneOf } from './lease-item.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  /** Null if it is unknown, and negative if the lease is overdue. */
  leftMs: number | null;
  grantedTtl: number;
  state: ShownState;
  hasMeter: boolean;
}

/** The cell with the time left on a lease. */
const { leftMs, grantedTtl, state, hasMeter }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);

const tone = $derived(toneOf(state));
const left = $derived(formatLeft(leftMs, app.i18n.language));
</script>

<span role="gridcell" class="flex items-center" class:halted={state === 'halted'} data-testid="time-left">
  {#if hasMeter && leftMs !== null}
    <Meter
      value={remainingShare(leftMs, grantedTtl)}
      {tone}
      width="64px"
      label={w('colLeft')}
      valueText={w('meterLabel', { left, ttl: formatTtl(grantedTtl, app.i18n.language) })}
    />
  {/if}
  <span class={['num grow', tone !== 'plain' && `t-${tone}`]}>{left}</span>
</span>

<style>
  .halted {
    color: var(--fg-3);
  }
  .halted > :global([role='meter']) {
    opacity: 0.35;
  }
</style>
