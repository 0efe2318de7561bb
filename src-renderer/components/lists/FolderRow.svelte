<script lang="ts">
import type { Snippet } from 'svelte';
import { formatInteger } from '#lib/format.ts';
import type { Span } from '#lib/text/key-parts.ts';
import KeyName from '../KeyName.svelte';

interface Props {
  /** As returned by `displayBytes`. */
  folder: string;
  /** The number of rows in the folder, as a number or a text with its unit. Null if it is unknown. */
  count?: number | string | null | undefined;
  marks?: readonly Span[] | undefined;
  /** Called for a right click. */
  onmenu?: ((at: DOMRect) => void) | undefined;
  /** Badges after the name. */
  children?: Snippet | undefined;
}

/** The heading above the rows that share a folder. */
const { folder, count = null, marks, onmenu, children }: Props = $props();

function openMenu(event: MouseEvent): void {
  event.preventDefault();
  onmenu?.(new DOMRect(event.clientX, event.clientY, 0, 0));
}
</script>

<!-- svelte-ignore a11y_no_static_element_interactions (the keyboard reaches the same actions in the palette) -->
<div class="folder hstack" title={folder} data-testid="folder-row" oncontextmenu={onmenu && openMenu}>
  <KeyName shown={folder} {marks} />
  {@render children?.()}
  {#if count !== null}<span class="count sm faint num nowrap" data-testid="folder-row-count">{typeof count === 'number' ? formatInteger(count) : count}</span>{/if}
</div>

<style>
  .folder {
    --key-folder: var(--fg-2);
    gap: 6px;
    height: 100%;
    min-height: var(--h-row);
    padding: 0 var(--s-5) 0 var(--gutter);
    box-shadow: inset 0 -1px var(--line-1), inset 0 1px var(--line-1);
    background: var(--bg-1);
    color: var(--fg-2);
  }
  .count {
    margin-left: auto;
    padding-left: 6px;
  }
</style>
