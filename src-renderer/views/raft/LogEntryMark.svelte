<!-- One log entry. Neighbouring terms differ in their tint. Without a term it is a sample for the legend. -->
<script lang="ts">
import Icon from '#components/Icon.svelte';
import type { LogCell } from './log-grid.ts';

const { state, term }: { state: LogCell['state']; term?: number | null } = $props();
</script>

<span class={['mark hstack', state, { even: term != null && term % 2 === 0, sample: term === undefined }]} aria-hidden="true">
  {term ?? ''}
  {#if state === 'conflicting'}<Icon name="close" size={term === undefined ? 10 : 12} />{/if}
</span>

<style>
  .mark {
    justify-content: center;
    gap: 2px;
    height: 100%;
    border: 1px solid var(--line-3);
    border-radius: var(--r-1);
    font-variant-numeric: tabular-nums;
  }
  .sample {
    width: 14px;
    height: 12px;
  }
  .committed {
    background: var(--follower-soft);
  }
  .committed.even {
    background: var(--leader-soft);
  }
  .uncommitted,
  .conflicting {
    border-style: dashed;
  }
  .conflicting {
    border-color: var(--danger);
    color: var(--danger);
  }
  .compacted {
    border-color: var(--line-1);
    background: var(--bg-1);
  }
</style>
