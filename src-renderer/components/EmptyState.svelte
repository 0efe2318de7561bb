<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  /** The reason that the view is empty. */
  title: string;
  text?: string | undefined;
  testid?: string | undefined;
  /** The next step: a form, a command, a button. */
  children?: Snippet | undefined;
}

const { title, text, testid, children }: Props = $props();
</script>

<div class="empty" data-testid={testid}>
  <h2 class="strong text-break">{title}</h2>
  {#if text}<p>{text}</p>{/if}
  {#if children}<div class="next hstack flex-wrap mt-3">{@render children()}</div>{/if}
</div>

<style>
  .empty {
    max-width: 560px;
    padding: var(--s-6) var(--gutter);
  }
  p {
    margin-top: 2px;
    font-size: var(--text-sm);
    line-height: 18px;
    color: var(--fg-2);
  }
  .next > :global(*) {
    max-width: 100%;
  }
</style>
