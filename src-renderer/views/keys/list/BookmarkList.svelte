<script lang="ts">
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import KeyName from '#components/KeyName.svelte';
import { typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { KeyBookmarks, StarList } from './key-bookmarks.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  bookmarks: KeyBookmarks;
  onopen: (key: Uint8Array) => void;
  /** Receives a folder in display form. */
  onlist: (folder: string) => void;
}

/** The starred keys and folders, and the keys that were opened last. */
const { bookmarks, onopen, onlist }: Props = $props();
const w = useMessages(keysListMessages);
</script>

{#snippet section(keys: readonly string[], list: StarList, testid: string)}
  <ul data-testid={testid}>
    {#each keys as shown (shown)}
      {@const isStarred = bookmarks.isStarred(shown, list)}
      <li class="flex items-center" class:starred={isStarred}>
        <button type="button" class="key sm grow" title={shown} onclick={() => (list === 'folders' ? onlist(shown) : onopen(typedBytes(shown)))}>
          <KeyName {shown} />
        </button>
        <IconButton
          icon="star"
          size="sm"
          label={w(isStarred ? 'unstar' : 'star')}
          onclick={() => bookmarks.toggleStar(typedBytes(shown), list)}
        />
      </li>
    {/each}
  </ul>
{/snippet}

<div class="lists">
  <h2 class="xs faint">{w('starred')}</h2>
  {@render section(bookmarks.folders, 'folders', 'keys-starred-folders')}
  {@render section(bookmarks.starred, 'starred', 'keys-starred')}
  {#if bookmarks.folders.length + bookmarks.starred.length === 0}<p class="sm dim">{w('noStars')}</p>{/if}
  {#if bookmarks.recent.length > 0}
    <h2 class="xs faint">{w('recent')}</h2>
    {@render section(bookmarks.recent, 'starred', 'keys-recent')}
    <Button size="sm" variant="quiet" onclick={() => bookmarks.clearRecent()}>{w('clearRecent')}</Button>
  {/if}
</div>

<style>
  .lists {
    max-height: 70vh;
    overflow-y: auto;
  }
  h2,
  p {
    padding: var(--s-1) var(--s-2);
    white-space: normal;
  }
  .starred :global(svg) {
    color: var(--warn);
    fill: currentColor;
  }
  .key {
    height: var(--h-control);
    padding: 0 var(--s-2);
    border: 0;
    border-radius: var(--r-1);
    background: none;
    text-align: start;
    outline-offset: -2px;
  }
  .key:hover {
    background: var(--row-hover);
  }
</style>
