<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { watchMessages } from '../messages.ts';
import type { Gap } from './gap.ts';

const { gap }: { gap: Gap } = $props();
const w = useMessages(watchMessages);
const text = $derived(
  gap.from === 0 ? w('gapReplaced', { revision: gap.to }) : w('gap', { n: gap.to - gap.from + 1 }),
);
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
