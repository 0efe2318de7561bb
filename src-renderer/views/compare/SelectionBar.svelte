<script lang="ts">
import Button from '#components/controls/Button.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import { useMessages } from '#lib/context.ts';
import type { CompareResult } from './compare-result.svelte.ts';
import { Marks } from './marks.ts';
import { compareMessages } from './messages.ts';
import type { Direction, Wording } from './wording.ts';

interface Props {
  result: CompareResult;
  wording: Wording;
  /** Shown while nothing is selected. */
  note: string;
  onapply: (direction: Direction) => void;
}

const { result, wording, note, onapply }: Props = $props();
const w = useMessages(compareMessages);

const isMarked = $derived(!result.marks.isEmpty);
const countText = $derived.by(() => {
  if (result.marked === null) return w('counting');
  const { keys, hidden } = result.marked;
  return hidden === 0 ? w('selected', { n: keys }) : w('selectedHidden', { n: keys, hidden });
});
</script>

<div class="foot-bar">
  {#if isMarked}
    <span class="med" role="status" data-testid="compare-selected">
      {countText}
    </span>
    <Button size="sm" variant="quiet" onclick={() => result.setMarks(new Marks())}>{w('clear')}</Button>
    <span class="grow"></span>
  {:else}
    <span class="grow dim ell" title={note} data-testid="compare-note">{note}</span>
  {/if}
  {#if isMarked || result.rowCount}
    {#each wording.directions as direction (direction.to)}
      <Button
        variant={isMarked && direction.to === 'right' && !wording.clusters.left?.kubernetes ? 'primary' : 'default'}
        disabled={direction.refusal !== null || result.marked?.keys === 0}
        title={direction.refusal ?? undefined}
        testid="compare-apply-{direction.to}"
        onclick={() => onapply(direction)}>{isMarked ? direction.label : direction.allLabel}</Button
      >
    {/each}
    {#if wording.clusters.left !== undefined && result.progress !== null}
      <ManifestsButton
        client={result.client}
        cluster={wording.clusters.left}
        target={{ key: result.sides.left.prefix, isPrefix: !result.sides.isKey }}
        revision={result.progress.revisions.left}
        keys={() => result.selectedKeys()}
      />
    {/if}
  {/if}
</div>
