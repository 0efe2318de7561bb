<!-- Offers to delete the values that this browser stores for clusters that are no longer listed. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { Leftovers } from './leftovers.svelte.ts';
import { removalMessages } from './removal-messages.ts';

const { leftovers }: { leftovers: Leftovers } = $props();
const w = useMessages(removalMessages);

let isDismissed = $state(false);
const text = $derived.by(() => {
  const { uncertain } = leftovers;
  const n = uncertain.reduce((sum, { drafts }) => sum + (drafts ?? 0), 0);
  if (uncertain.some(({ drafts }) => drafts === null)) return w('leftUnknown');
  return n === 0 ? w('leftTransactions') : w('leftDrafts', { n });
});
</script>

{#if leftovers.uncertain.length > 0 && !isDismissed}
  <Notice testid="leftovers">
    {joinSentences(text, w('leftWhy'))}
    {#snippet action()}
      <Button size="sm" variant="danger" testid="leftovers-delete" onclick={() => void leftovers.deleteUncertain()}
        >{w('leftDelete')}</Button>
      <Button size="sm" onclick={() => (isDismissed = true)}>{w('leftKeep')}</Button>
    {/snippet}
  </Notice>
{/if}
