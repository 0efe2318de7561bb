<script lang="ts">
import { type Snippet, tick } from 'svelte';
import { focusPart } from '#lib/lost-focus.ts';
import type { Draft } from '../drafts/draft.svelte.ts';

interface Props {
  draft: Draft;
  /** Names the conflict that is being resolved. */
  text: string;
  /** Called once the heading has taken the focus, to move it on to a control. */
  onenter?: (() => void) | undefined;
  /** The buttons that leave the conflict. */
  children: Snippet;
}

const { draft, text, onenter, children }: Props = $props();
let heading: HTMLElement | undefined = $state();

$effect(() => {
  if (!draft.isMergeFocusDue) return;
  draft.isMergeFocusDue = false;
  // The dialog that has just closed first returns the focus to its opener.
  void tick().then(() => {
    if (!heading) return;
    focusPart(heading);
    onenter?.();
  });
});
</script>

<div class="head sm hstack">
  <h3 bind:this={heading} class="med"><span role="alert">{text}</span></h3>
  <div class="buttons flex flex-wrap gap-1 ml-auto">{@render children()}</div>
</div>

<style>
  .head {
    flex: none;
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-2);
    padding: 6px var(--gutter);
    background: var(--warn-soft);
  }
</style>
