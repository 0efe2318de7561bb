<script lang="ts">
import { formatInteger } from '#lib/format.ts';
import type { Span } from '#lib/text/key-parts.ts';
import KeyName from '../KeyName.svelte';

interface Props {
  /** As returned by `displayBytes`. */
  folder: string;
  /** The number of rows in the folder, as a number or a text with its unit. Null if it is unknown. */
  count?: number | string | null | undefined;
  marks?: readonly Span[] | undefined;
}

/** The heading above the rows that share a folder. */
const { folder, count = null, marks }: Props = $props();
</script>

<div class="folder" title={folder} data-testid="folder-row">
  <KeyName shown={folder} {marks} />
  {#if count !== null}<span class="sm faint num nowrap" data-testid="folder-row-count">{typeof count === 'number' ? formatInteger(count) : count}</span>{/if}
</div>

<style>
  .folder {
    --key-folder: var(--fg-2);
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s-3);
    height: 100%;
    min-height: var(--h-row);
    padding: 0 var(--s-5) 0 var(--gutter);
    box-shadow: inset 0 -1px var(--line-1), inset 0 1px var(--line-1);
    background: var(--bg-1);
    color: var(--fg-2);
  }
</style>
