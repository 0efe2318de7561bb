<!-- The counts below a stream's list. -->
<script lang="ts">
import type { Snippet } from 'svelte';

const { children }: { children: Snippet } = $props();
</script>

<footer class="hstack">
  {@render children()}
</footer>

<style>
  footer {
    gap: var(--s-4);
    flex: none;
    height: 24px;
    padding: 0 var(--gutter);
    border-top: 1px solid var(--line-1);
    background: var(--bg-1);
    font-size: var(--text-xs);
    color: var(--fg-3);
    white-space: nowrap;
    overflow: hidden;
  }
</style>
