<script lang="ts">
import { onMount } from 'svelte';
import { useT } from '#lib/context.ts';

interface Props {
  rows?: number | undefined;
  /** The CSS widths of the bars in a row, matching the columns that are loading. */
  columns?: readonly string[] | undefined;
  label?: string | undefined;
}

const { rows = 8, columns = ['38%', '64px', '48px'], label }: Props = $props();
const t = useT();

/** The delay avoids a flicker when the content loads quickly. */
const DELAY_MS = 150;
let visible = $state(false);

onMount(() => {
  const timer = setTimeout(() => {
    visible = true;
  }, DELAY_MS);
  return () => clearTimeout(timer);
});
</script>

{#if visible}
  <div class="skeleton" role="status" aria-label={label ?? t('common.loading')}>
    {#each { length: rows }, row (row)}
      <div class="row hstack">
        {#each columns as width, column (column)}
          <i style:width></i>
        {/each}
      </div>
    {/each}
  </div>
{/if}

<style>
  .row {
    justify-content: space-between;
    gap: var(--s-4);
    height: var(--h-row);
    padding: 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  i {
    height: 8px;
    border-radius: 2px;
    background: var(--bg-3);
  }
</style>
