<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  /** Hidden from screen readers, because the fields have their own names. */
  label: string;
  children: Snippet;
}

const { label, children }: Props = $props();
</script>

<div class="row">
  <span aria-hidden="true">{label}</span>
  <div>{@render children()}</div>
</div>

<style>
  .row {
    display: grid;
    grid-template-columns: 120px minmax(0, 1fr);
    align-items: start;
    gap: var(--s-2);
  }
  span {
    padding-top: 3px;
    font-size: var(--text-sm);
    line-height: 18px;
    color: var(--fg-2);
  }
</style>
