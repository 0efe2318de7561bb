<!-- The star after the name of a starred folder, in the tree and in a heading of the list. -->
<script lang="ts">
import Icon from '#components/Icon.svelte';
import { useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysListMessages } from './messages.ts';

const { model, folder }: { model: KeysModel; folder: string } = $props();
const w = useMessages(keysListMessages);
</script>

{#if model.bookmarks.isStarred(folder, 'folders')}
  <span class="t-warn" data-testid="folder-star"><Icon name="star" size={13} label={w('starred')} /></span>
{/if}

<style>
  span {
    display: inline-flex;
    flex: none;
  }
</style>
