<!-- Shows where a run starts, and leads to the comparison that restores its folder. -->
<script lang="ts">
import { getAbortSignal, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import KeyName from '#components/KeyName.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import DetailTitle from '#components/lists/DetailTitle.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ChangeValues from '../detail/ChangeValues.svelte';
import { bytesOf } from '../folders.ts';
import ChangeCounts from '../list/ChangeCounts.svelte';
import { revisionOf, serverEntries } from '../list/rows.ts';
import { historyMessages } from '../messages.ts';
import { compareParams, queryOf } from '../query.ts';
import { type FoldedRow, type FoldedRows, identityOf } from './folded-rows.svelte.ts';
import type { Run } from './runs.ts';

interface Props {
  folded: FoldedRows;
  cluster: ClusterSummary;
  row: FoldedRow;
  run: Run;
  onclose: () => void;
}

const { folded, cluster, row, run, onclose }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

let attempts = $state(0);

const { client, clusterId, compactedAt } = $derived(folded.model);
const folder = $derived(displayBytes(row.entry?.folder ?? bytesOf(run.folder)));
const identity = $derived(identityOf(run));
const extent = new Latest(() => {
  void [identity, attempts];
  const signal = getAbortSignal();
  return untrack(() => folded.readExtent(run, signal));
});
const first = $derived(extent.value?.first.changes[0]);
const values = new Latest(
  async () =>
    first && client.call('history.values', { clusterId, key: first.key, revision: first.revision }),
);
const before = $derived(row.spans[0]?.after ?? 0);
const oldest = $derived(Math.max(compactedAt, extent.value?.compactedAt ?? 0));
const isCut = $derived(extent.value?.start === 'compacted' || before < oldest);
const listedKeys = $derived(run.entries.flatMap(({ changes }) => changes.map(({ key }) => key)));
/** The export takes the keys of the run if the list has them all, and otherwise its folder. */
const readKeys = $derived(
  listedKeys.length >= (extent.value?.count ?? 0) ? async () => listedKeys : undefined,
);
/** Exporting an entire store would also revert every other object in it. */
const canExport = $derived(
  readKeys !== undefined || !cluster.kubernetes?.prefixes.some((store) => store.startsWith(folder)),
);
/** A script that paused, or that was run again, has further rows. */
const hasEarlier = $derived.by(() => {
  const prefix = row.entry?.folder ?? bytesOf(run.folder);
  return serverEntries(folded.model.rows).some(
    ({ revision, counts, changes }) =>
      revision <= before &&
      counts[run.kind] > 0 &&
      changes.some(({ key }) => equalBytes(key.subarray(0, prefix.length), prefix)),
  );
});

function restore(): void {
  app.navigate(
    'diff',
    compareParams(queryOf({ prefix: folder }), clusterId, Math.max(before, oldest)),
  );
}
</script>

<Drawer label={folder} width="100%" testid="history-detail" {onclose}>
  {#snippet header()}
    <DetailTitle>
      <KeyName shown={folder} wrap />
      {#snippet meta()}<ChangeCounts {row} /> · {w('runSpan', { first: before + 1, last: revisionOf(row) })}{/snippet}
    </DetailTitle>
    {#if run.kind === 'deleted' && extent.value !== undefined && !isCut && canExport}
      <ManifestsButton {client} target={{ key: bytesOf(extent.value.folder), isPrefix: true }} revision={before} keys={readKeys} />
    {/if}
    <Button testid="history-expand" onclick={() => folded.setExpanded(row.id, !row.isExpanded)}>{w(row.isExpanded ? 'collapse' : 'expand')}</Button>
    {#if oldest < revisionOf(row)}
      <Button disabled={extent.value === undefined} testid="history-restore-folder" onclick={restore}>
        {w(can(cluster, 'write') ? 'restoreFolder' : 'compareSince')}
      </Button>
    {/if}
  {/snippet}
  <div class="run">
    {#if isCut}
      <Notice tone="warn" testid="history-run-cut">
        {w('runCut', { revision: oldest })}
        {#snippet action()}<Button size="sm" onclick={() => app.openSnapshot()}>{w('openBackup')}</Button>{/snippet}
      </Notice>
    {:else if extent.value?.start === 'unknown'}
      <Notice tone="warn" testid="history-run-unknown">{w('runUnknown')}</Notice>
    {:else if extent.value !== undefined && hasEarlier}
      <Notice testid="history-run-earlier">{w('runEarlier')}</Notice>
    {/if}
    {#if extent.error !== undefined}
      <ReadFailure text={w('runFailed', { error: errorText(extent.error) })} onretry={() => attempts++} />
    {:else if first === undefined}
      <p class="sm dim" role="status">{w('runReading')}</p>
    {:else if before >= oldest}
      <p data-testid="history-run-first"><span class="dim nowrap">{w('runFirst')}</span><KeyName shown={displayBytes(first.key)} /></p>
      <ChangeValues {client} {clusterId} key={first.key} values={values.value} error={values.error} />
    {/if}
  </div>
</Drawer>

<style>
  .run {
    display: flex;
    flex-direction: column;
    height: 100%;
    border-top: 1px solid var(--line-1);
  }
  p {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
    padding: var(--s-2) var(--gutter);
  }
</style>
