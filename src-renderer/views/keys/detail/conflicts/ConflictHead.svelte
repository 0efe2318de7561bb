<script lang="ts">
import type { Snippet } from 'svelte';

/** Names the conflict that is being resolved. The children are the buttons that leave it. */
const { text, children }: { text: string; children: Snippet } = $props();
</script>

<div class="head sm">
  <h3 class="med"><span role="alert">{text}</span></h3>
  <div class="buttons">{@render children()}</div>
</div>

<style>
  .head {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1) var(--s-2);
    padding: 6px var(--gutter);
    background: var(--warn-soft);
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-1);
    margin-left: auto;
  }
</style>
