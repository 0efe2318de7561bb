<!-- Shows where a run starts, and offers to revert its changes. -->
<script lang="ts">
import { getAbortSignal, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import KeyName from '#components/KeyName.svelte';
import DetailTitle from '#components/lists/DetailTitle.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ChangeValues from '../detail/ChangeValues.svelte';
import { folderItem } from '../detail/folder-item.ts';
import { bytesOf } from '../folders.ts';
import ChangeCounts from '../list/ChangeCounts.svelte';
import { revisionOf } from '../list/rows.ts';
import { historyMessages } from '../messages.ts';
import type { RevertTarget } from '../revert/revert-run.svelte.ts';
import SelectionActions from '../selection/SelectionActions.svelte';
import type { Selection } from '../selection/selection.svelte.ts';
import type { FoldedRow, FoldedRows } from './folded-rows.svelte.ts';
import { isCutByCompaction } from './pace.ts';
import type { Run } from './runs.ts';

interface Props {
  folded: FoldedRows;
  cluster: ClusterSummary;
  selection: Selection;
  row: FoldedRow;
  run: Run;
  onrevert: (target: RevertTarget) => void;
  onclose: () => void;
}

const { folded, cluster, selection, row, run, onrevert, onclose }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

let attempts = $state(0);

const { client, clusterId, compactedAt } = $derived(folded.model);
const name = $derived(displayBytes(run.key ?? bytesOf(run.folder)));
const completed = new Latest(async () => {
  void attempts;
  const signal = getAbortSignal();
  await untrack(() => folded.complete(revisionOf(row), signal));
  return true;
});
const isReading = $derived(completed.value === undefined && completed.error === undefined);
const before = $derived(row.spans[0]?.after ?? 0);
const isCut = $derived(!run.key && isCutByCompaction(run.entries, compactedAt));
/** The first change shows where a script began, and the last what a busy key has now. */
const example = $derived(isReading && !run.key ? undefined : run.entries.at(run.key ? 0 : -1));
// These stay equal when the list is read again, so the values are requested once.
const key = $derived(example?.changes[0]?.key);
const revision = $derived(example?.revision ?? 0);
const values = new Latest(
  async () => key && client.call('history.values', { clusterId, key, revision }),
);

function menuItems() {
  return [
    folderItem(app, cluster, { folder: name, revision: Math.max(before, compactedAt), isReading }),
  ];
}

function choose(): void {
  folded.setExpanded(row.id, true);
  selection.set(folded, [row], true);
}
</script>

<Drawer label={name} width="100%" testid="history-detail" {onclose}>
  {#snippet header()}
    <DetailTitle>
      <KeyName shown={name} wrap />
      {#snippet meta()}<ChangeCounts {row} /> · {w('runSpan', { first: before + 1, last: revisionOf(row) })}{/snippet}
    </DetailTitle>
    <Button testid="history-expand" onclick={choose}>{w('choose')}</Button>
    {#if selection.isEmpty}<SelectionActions {folded} {cluster} rows={row.members ?? []} {isReading} {onrevert} />{/if}
    {#if !run.key && compactedAt < revisionOf(row)}<MoreButton label={w('more')} items={menuItems} testid="history-more" />{/if}
  {/snippet}
  <div class="flex-column h-full">
    {#if isCut}
      <Notice tone="warn" testid="history-run-cut">
        {w('runCut', { revision: compactedAt })}
        {#snippet action()}<Button size="sm" onclick={() => app.openBackup(cluster)}>{w('openBackup')}</Button>{/snippet}
      </Notice>
    {:else if !isReading && row.isMinimum}
      <Notice tone="warn" testid="history-run-unknown">{w('runUnknown')}</Notice>
    {/if}
    {#if completed.error !== undefined}
      <ReadFailure text={w('runFailed', { error: errorText(completed.error) })} onretry={() => attempts++} />
    {:else if key === undefined}
      <p class="sm dim flex-row items-baseline border-top inset-2" role="status">{w('runReading')}</p>
    {:else if revision > compactedAt}
      <p class="flex-row items-baseline border-top inset-2" data-testid="history-run-first"><span class="dim nowrap">{w(run.key ? 'runLast' : 'runFirst')}</span><KeyName shown={displayBytes(key)} /></p>
      <ChangeValues {client} {clusterId} {key} values={values.value} error={values.error} />
    {/if}
  </div>
</Drawer>
