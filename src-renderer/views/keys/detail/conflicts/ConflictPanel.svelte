<script lang="ts">
import Button from '#components/controls/Button.svelte';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { useMessages } from '#lib/context.ts';
import { keysMessages } from '../../messages.ts';
import { inspectContent } from '../content.ts';
import type { Draft } from '../drafts/draft.svelte.ts';
import ValuePane from '../ValuePane.svelte';
import ConflictHead from './ConflictHead.svelte';

interface Props {
  draft: Draft;
  /** What is stored now; null if the key is gone. */
  theirs: KeyDetail | null;
  /** Bases the draft on their version, which the next save then replaces. */
  onfinish: () => void;
  ondiscard: () => void;
  oncancel: () => void;
}

const { draft, theirs, onfinish, ondiscard, oncancel }: Props = $props();
const viewMessages = useMessages(keysMessages);

const mine = $derived(draft.bytes.ok ? draft.bytes.bytes : new Uint8Array());
</script>

{#snippet side(title: string, value: Uint8Array, testid: string)}
  <section class="fill-column" data-testid={testid}>
    <h4>{title}</h4>
    <ValuePane {value} kind={inspectContent(value).best} wrap />
  </section>
{/snippet}

<div class="flex-column fill-height" data-testid="key-conflict">
  <ConflictHead
    {draft}
    text={theirs === null
      ? viewMessages('conflictGoneText')
      : viewMessages('conflictText', { revision: theirs.modRevision })}
  >
    <Button size="sm" variant="quiet" testid="conflict-discard" onclick={ondiscard}>{viewMessages('takeTheirs')}</Button>
    <Button size="sm" variant="danger" testid="conflict-overwrite" onclick={onfinish}>
      {viewMessages(theirs === null ? 'recreate' : 'overwrite')}
    </Button>
    <!-- It comes last, where a double click on the button that opened this pane ends. -->
    <Button size="sm" variant="quiet" testid="merge-keep" onclick={oncancel}>{viewMessages('keepEditing')}</Button>
  </ConflictHead>
  <div class="sides fill-height" class:one={theirs === null}>
    {#if theirs !== null}
      {@render side(viewMessages('theirs', { revision: theirs.modRevision }), theirs.value, 'conflict-theirs')}
    {/if}
    {@render side(viewMessages('yours'), mine, 'conflict-yours')}
  </div>
</div>

<style>
  .sides {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
  }
  .sides.one {
    grid-template-columns: minmax(0, 1fr);
  }
  section + section {
    border-left: 1px solid var(--line-1);
  }
  h4 {
    flex: none;
    margin: 0;
    padding: var(--s-2) var(--gutter) 0;
    font-size: var(--text-xs);
    font-weight: var(--weight-regular);
    color: var(--fg-3);
  }
</style>
