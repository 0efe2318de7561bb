<!-- The title of a row's detail, with one grey line of facts below it. -->
<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  level?: 2 | 3;
  children: Snippet;
  meta: Snippet;
}

const { level = 2, children, meta }: Props = $props();
</script>

<div class="name grow">
  <svelte:element this={`h${level}`} class="title">{@render children()}</svelte:element>
  <div class="sm faint">{@render meta()}</div>
</div>

<style>
  .name {
    padding-block: var(--s-2);
    overflow-wrap: anywhere;
  }
  /* A key can be kilobytes long, and must leave space for its value. */
  .title {
    max-height: 3lh;
    overflow-y: auto;
  }
</style>
