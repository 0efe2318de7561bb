<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { formatClock, formatWhen } from '#lib/format.ts';
import { watchMessages } from '../messages.ts';
import type { Gap } from './gap.ts';

const { gap }: { gap: Gap } = $props();
const w = useMessages(watchMessages);
const text = $derived.by(() => {
  const { from, to, isSkipped, idle } = gap;
  if (idle)
    return w('gapIdle', { from: formatWhen(idle.fromMs, idle.toMs), to: formatClock(idle.toMs) });
  if (isSkipped) return w('gapSkipped', { from, to });
  return from === 0 ? w('gapReplaced', { revision: to }) : w('gap', { n: to - from + 1 });
});
</script>

<div class="gap sm ell" role="gridcell" title={text} data-testid="watch-gap">{text}</div>

<style>
  .gap {
    display: flex;
    align-items: center;
    height: 100%;
    padding: 0 var(--gutter);
    background: var(--warn-soft);
    color: var(--warn);
  }
</style>
