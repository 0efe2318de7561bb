<script lang="ts">
import type { Snippet } from 'svelte';
import { useT } from '#lib/context.ts';
import IconButton from '../controls/IconButton.svelte';

interface Props {
  /** Accessible name. */
  label: string;
  /** A CSS length. Put the drawer next to the list in a flex row; it narrows the list. */
  width: string;
  testid?: string | undefined;
  /** For tests, as the attribute `data-state`. */
  state?: string | null | undefined;
  onclose: () => void;
  header: Snippet;
  children: Snippet;
}

const { label, width, testid, state, onclose, header, children }: Props = $props();
const t = useT();

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Escape' || event.defaultPrevented) return;
  // Esc closes only a dialog that was opened from the drawer.
  if (event.target instanceof Element && event.target.closest('dialog') !== null) return;
  event.preventDefault();
  onclose();
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (Esc from any control inside closes it) -->
<aside class="drawer fill-column" aria-label={label} style:width data-testid={testid} data-state={state} {onkeydown}>
  <header class="hstack">
    <div class="title hstack grow">{@render header()}</div>
    <IconButton icon="close" label={t('common.close')} onclick={onclose} />
  </header>
  <div class="fill-scroll">{@render children()}</div>
</aside>

<style>
  .drawer {
    flex: none;
    border-left: 1px solid var(--line-1);
    background: var(--bg-0);
  }
  header {
    flex: none;
    min-height: var(--h-view);
    padding: 0 var(--s-3) 0 var(--gutter);
  }
</style>
