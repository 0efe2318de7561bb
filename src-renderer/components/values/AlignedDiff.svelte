<!-- A difference of two texts. If it aligns the members of JSON, it says so and offers the stored order. -->
<script lang="ts">
import { useMessages } from '#lib/context.ts';
import type { TextDiff } from '#lib/text/aligned-diff.ts';
import Button from '../controls/Button.svelte';
import DiffView from '../DiffView.svelte';
import { valueMessages } from './messages.ts';

interface Props {
  diff: TextDiff;
  label: string;
  testid: string;
  isInline?: boolean;
}

const { diff, label, testid, isInline = false }: Props = $props();
const w = useMessages(valueMessages);

let wantsStored = $state(false);
const shown = $derived((wantsStored && diff.stored) || diff);
const note = $derived.by(() => {
  if (diff.added + diff.removed === 0) return w('onlyOrder');
  return w(wantsStored ? 'storedOrder' : 'alignedOrder');
});
</script>

{#if diff.stored !== undefined}
  <p class="order sm dim" data-testid="diff-aligned">
    {note}
    <Button size="sm" variant="quiet" testid="diff-order" onclick={() => (wantsStored = !wantsStored)}>
      {w(wantsStored ? 'alignMembers' : 'showStored')}
    </Button>
  </p>
{/if}
{#if shown.gaveUp}<p class="sm dim">{w('coarse')}</p>{/if}
{#if shown.added + shown.removed > 0}<DiffView rows={shown.rows} {label} {isInline} {testid} />{/if}

<style>
  p {
    flex: none;
    padding: var(--s-2) var(--edge, var(--gutter));
  }
  .order {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    column-gap: var(--s-2);
    padding-block: 0;
  }
</style>
