<!-- The title of a row's detail, with one grey line of facts below it. -->
<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  children: Snippet;
  meta: Snippet;
}

const { children, meta }: Props = $props();
</script>

<div class="name grow">
  <h2 class="title">{@render children()}</h2>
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
