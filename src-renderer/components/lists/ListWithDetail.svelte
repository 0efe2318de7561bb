<!-- A list of long rows, with the detail of one row below it. Its pane must be the container `stream-pane`. -->
<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import type { Attachment } from 'svelte/attachments';
import { useT } from '#lib/context.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import Divider from '../Divider.svelte';

interface Props {
  isOpen: boolean;
  /** The list's share of the height while a row is open, until the user moves the divider. */
  listShare?: number | undefined;
  /** Called once the list has shrunk for the detail, which may have taken the place of the opened row. */
  onshrunk: () => void;
  /** Attached to the element around the list. */
  attach?: Attachment<HTMLElement> | undefined;
  children: Snippet;
  /** A `Drawer` with the width 100%. */
  detail: Snippet;
}

const { isOpen, listShare = 0.6, onshrunk, attach, children, detail }: Props = $props();
const t = useT();
const split = useKeptState('stream split', { share: untrack(() => listShare) });

let rowsPx = $state(0);
let wasOpen = untrack(() => isOpen);

$effect(() => {
  void rowsPx;
  untrack(() => {
    if (isOpen && !wasOpen) onshrunk();
    wasOpen = isOpen;
  });
});
</script>

<div class="split fill-height" style:grid-template-rows={isOpen ? `calc(${split.share} * (100% + var(--h-open-toast))) minmax(0, 1fr)` : undefined}>
  <div class="rows fill-column" bind:clientHeight={rowsPx} {@attach attach}>{@render children()}</div>
  {#if isOpen}
    <Divider
      orientation="horizontal"
      share={split.share}
      usual={listShare}
      label={t('common.resizeDetail')}
      testid="stream-divider"
      onchange={(share) => (split.share = share)}
    />
  {/if}
  {@render detail()}
</div>

<style>
  .split {
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
  .rows {
    container: stream-list / inline-size;
  }
  .split > :global(.drawer) {
    border-left: 0;
    border-top: 1px solid var(--line-2);
  }
  @container stream-pane (max-height: 420px) {
    .split > :global(.drawer) {
      display: block;
      overflow: auto;
    }
  }
</style>
