<!-- Counts the keys of a row. An operation with uncertain writes gets a range, because its entry has only the confirmed ones. -->
<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import type { FoldedRow } from '../runs/folded-rows.svelte.ts';
import { hasUncertainKeys } from './rows.ts';

const { row }: { row: FoldedRow } = $props();
const w = useMessages(historyMessages);

const text = $derived.by(() => {
  const { entry, operation, isMinimum, run } = row;
  if (operation !== null && hasUncertainKeys(operation)) {
    const { progress, writesPerKey } = operation;
    const least = progress.changed / writesPerKey;
    return w('count_range', { least, n: least + progress.uncertain / writesPerKey });
  }
  if (entry === null) return '';
  const byKind = (['created', 'changed', 'deleted'] as const)
    .filter((kind) => entry.counts[kind] > 0)
    .map((kind) => w(`count_${kind}`, { n: entry.counts[kind] }));
  const counts = run?.key ? w('repeats', { n: run.entries.length }) : byKind.join(' · ');
  return isMinimum ? w('atLeast', { counts }) : counts;
});
</script>

{text}
