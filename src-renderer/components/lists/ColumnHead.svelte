<script lang="ts">
import Icon from '../Icon.svelte';

interface Props {
  label: string;
  hint?: string | undefined;
  /** Aligns the heading to the right. */
  numeric?: boolean | undefined;
  /** Null if the table is sorted by another column. Absent if the column is not sortable. */
  sorted?: 'ascending' | 'descending' | null | undefined;
  onsort?: (() => void) | undefined;
}

const { label, hint, numeric = false, sorted, onsort }: Props = $props();
</script>

<span
  class="head ell faint xs min-w-0"
  class:num={numeric}
  title={hint}
  role="columnheader"
  aria-sort={sorted === undefined ? undefined : (sorted ?? 'none')}
>
  {#if onsort}
    <button type="button" class="focus-inside" onclick={onsort}>
      {label}
      {#if sorted}<Icon name={sorted === 'ascending' ? 'up' : 'down'} size={11} />{/if}
    </button>
  {:else}{label}{/if}
</span>

<style>
  button {
    display: inline-flex;
    align-items: center;
    gap: 2px;
    max-width: 100%;
    padding: 2px 0;
    border-radius: var(--r-1);
  }
  button:hover,
  .head[aria-sort='ascending'] button,
  .head[aria-sort='descending'] button {
    color: var(--fg-1);
  }
</style>
