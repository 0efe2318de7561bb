<!-- The action for one row or several. Under Kubernetes, the export is the primary action instead. -->
<script lang="ts">
import { touchedPrefix } from '#common/kubernetes/store.ts';
import Button from '#components/controls/Button.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { type HistoryRow, namedKeys } from '../list/rows.ts';
import { historyMessages } from '../messages.ts';
import type { RevertTarget } from '../revert/revert-run.svelte.ts';
import type { FoldedRows } from '../runs/folded-rows.svelte.ts';
import { useRefusal } from './refusal.ts';
import { targetOf } from './selected-changes.ts';

interface Props {
  folded: FoldedRows;
  cluster: ClusterSummary;
  /** Newest first. */
  rows: readonly HistoryRow[];
  /** The oldest revision that can still be read. */
  oldest: number;
  /** More rows may follow. */
  isReading?: boolean;
  /** Describes the matches that Select all has left out. */
  omission?: string;
  onrevert: (target: RevertTarget) => void;
}

const {
  folded,
  cluster,
  rows,
  oldest,
  isReading = false,
  omission = '',
  onrevert,
}: Props = $props();
const w = useMessages(historyMessages);
const refusalFor = useRefusal(() => cluster);

const isExported = $derived(touchedPrefix(cluster, { keys: namedKeys(rows) }) !== null);
const isCompacted = $derived(rows.some(({ spans }) => (spans[0]?.after ?? 0) < oldest));
const refusal = $derived(isCompacted ? w('compacted') : refusalFor(rows, 'some'));
</script>

<Button
  variant={isExported ? 'default' : 'primary'}
  disabled={refusal !== null || isReading}
  title={refusal ?? undefined}
  testid="history-revert"
  onclick={() => onrevert({ ...targetOf(folded, rows), omission })}>{w('revert')}</Button
>
