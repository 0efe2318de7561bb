<script lang="ts">
import Icon from '#components/Icon.svelte';
import type { ComparisonVerdict } from '#contract/store-comparison/topics.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { storeComparisonMessages } from './messages.ts';

const MARKS = {
  yes: { icon: 'check', tone: 't-ok' },
  partly: { icon: 'tilde', tone: 't-warn' },
  no: { icon: 'close', tone: 't-danger' },
} as const;

const { verdict }: { verdict: ComparisonVerdict } = $props();
const app = useApp();
const w = useMessages(storeComparisonMessages);
</script>

<div class="verdict" role="cell" data-mark={verdict.mark}>
  {#if verdict.mark !== 'none'}
    {@const { icon, tone } = MARKS[verdict.mark]}
    <span class={['mark', tone]}><Icon name={icon} size={14} label={w(`mark.${verdict.mark}`)} /></span>
  {/if}
  {verdict[app.i18n.language]}
</div>

<style>
  .verdict {
    position: relative;
    padding-left: var(--mark);
  }
  .mark {
    position: absolute;
    top: 2px;
    left: 0;
  }
  .mark :global(path) {
    stroke-width: 2.6;
  }
</style>
