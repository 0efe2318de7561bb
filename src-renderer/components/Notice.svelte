<script lang="ts">
import type { Snippet } from 'svelte';
import { reveal } from '#lib/reveal.ts';
import Icon from './Icon.svelte';

interface Props {
  tone?: 'plain' | 'warn' | 'danger' | undefined;
  /** Set to false if the text changes often, because a screen reader would announce each change. */
  isSpoken?: boolean | undefined;
  testid?: string | undefined;
  children: Snippet;
  /** A button that resolves the problem. */
  action?: Snippet | undefined;
}

const { tone = 'plain', isSpoken = true, testid, children, action }: Props = $props();
const spokenRole = $derived(tone === 'danger' ? 'alert' : 'status');
const role = $derived(isSpoken ? spokenRole : undefined);

/** Scrolls to an error in a long dialog. It waits a frame, because the dialog may first move the focus and scroll to it. */
function revealError(notice: HTMLElement): void {
  if (role === 'alert' && notice.closest('dialog')) requestAnimationFrame(() => reveal(notice));
}
</script>

<div class={['notice hstack', tone]} {role} data-testid={testid} {@attach revealError}>
  {#if tone !== 'plain'}<Icon name="alert" size={14} />{/if}
  <div class="text grow text-break">{@render children()}</div>
  {#if action}<div class="flex-row flex-none">{@render action()}</div>{/if}
</div>

<style>
  .notice {
    flex: none;
    min-height: 36px;
    padding: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
    line-height: 18px;
    scroll-margin-block: var(--s-4);
  }
  .plain {
    background: var(--bg-2);
  }
  .warn {
    background: var(--warn-soft);
  }
  .warn > :global(svg) {
    color: var(--warn);
  }
  .danger {
    background: var(--danger-soft);
  }
  .danger > :global(svg) {
    color: var(--danger);
  }
</style>
