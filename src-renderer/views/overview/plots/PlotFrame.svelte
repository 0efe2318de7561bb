<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  title: string;
  /** The latest values. */
  note: string;
  testid: string;
  children: Snippet;
}

const { title, note, testid, children }: Props = $props();
</script>

<div class="frame" data-testid={testid}>
  <h3 class="sm med">{title}</h3>
  <p class="xs faint ell" title={note}>{note}</p>
  {@render children()}
</div>

<style>
  .frame {
    min-width: 0;
  }
  p {
    min-height: var(--lh-xs);
    margin-bottom: var(--s-1);
  }
</style>
