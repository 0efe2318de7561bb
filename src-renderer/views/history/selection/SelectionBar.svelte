<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import type { RevertTarget } from '../revert/revert-run.svelte.ts';
import type { FoldedRows } from '../runs/folded-rows.svelte.ts';
import SelectionActions from './SelectionActions.svelte';
import type { Selection } from './selection.svelte.ts';

interface Props {
  folded: FoldedRows;
  cluster: ClusterSummary;
  selection: Selection;
  onrevert: (target: RevertTarget) => void;
}

const { folded, cluster, selection, onrevert }: Props = $props();
const w = useMessages(historyMessages);

const { rows, isReading, isReadingAll, omissions, error } = $derived(selection);
const omission = $derived(
  omissions.length === 0
    ? ''
    : [w('selectedOnly', { n: rows.length }), ...omissions.map((one) => w(`omitted_${one}`))].join(
        ' ',
      ),
);
</script>

{#if error !== null}<Notice tone="warn">{w('runFailed', { error: errorText(error) })}</Notice>{/if}
{#if omission !== ''}<Notice tone="warn" testid="history-omission">{omission}</Notice>{/if}
<div class="foot-bar" data-testid="history-selection">
  <span class="med" role="status" data-testid="history-selected">{w('selected', { n: rows.length })}</span>
  <Button size="sm" variant="quiet" testid="history-clear" onclick={() => selection.clear()}>{w('clear')}</Button>
  <span class="grow dim ell">{isReading ? w(isReadingAll ? 'readingAll' : 'runReading') : ''}</span>
  <SelectionActions {folded} {cluster} {rows} {isReading} {omission} {onrevert} />
</div>
