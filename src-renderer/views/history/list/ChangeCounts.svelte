<!-- Counts the keys of a row. An operation with uncertain writes gets a range, because its entry has only the confirmed ones. -->
<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import { type HistoryRow, hasUncertainKeys } from './rows.ts';

const { row }: { row: HistoryRow } = $props();
const w = useMessages(historyMessages);

const text = $derived.by(() => {
  const { entry, operation, isMinimum } = row;
  if (operation !== null && hasUncertainKeys(operation)) {
    const { progress, writesPerKey } = operation;
    const least = progress.changed / writesPerKey;
    return w('count_range', { least, n: least + progress.uncertain / writesPerKey });
  }
  if (entry === null) return '';
  const counts = (['created', 'changed', 'deleted'] as const)
    .filter((kind) => entry.counts[kind] > 0)
    .map((kind) => w(`count_${kind}`, { n: entry.counts[kind] }))
    .join(' · ');
  return isMinimum ? w('atLeast', { counts }) : counts;
});
</script>

{text}
