<script lang="ts">
import type { HistoryEntry } from '#contract/history/history.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';

const { entry }: { entry: HistoryEntry } = $props();
const w = useMessages(historyMessages);

const parts = $derived(
  (['created', 'changed', 'deleted'] as const)
    .filter((kind) => entry.counts[kind] > 0)
    .map((kind) => w(`count_${kind}`, { n: entry.counts[kind] })),
);
</script>

{parts.join(' · ')}
