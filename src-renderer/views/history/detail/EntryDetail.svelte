<script lang="ts">
import Sign from '#components/changes/Sign.svelte';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle, outcomeVerb } from '#components/operations/operation-title.ts';
import { writeMessages } from '#components/overlays/write-messages.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyChange } from '#contract/history/history.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatDateTime } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import ChangeCounts from '../list/ChangeCounts.svelte';
import { type HistoryRow, keyCount, revisionOf, SIGN_OF } from '../list/rows.ts';
import { historyMessages } from '../messages.ts';
import { compareParams, placeOf } from '../query.ts';
import type { RevertTarget } from '../revert/revert-run.svelte.ts';
import ChangeValues from './ChangeValues.svelte';
import OperationStatus from './OperationStatus.svelte';

interface Props {
  model: HistoryModel;
  cluster: ClusterSummary;
  row: HistoryRow;
  onrevert: (target: RevertTarget) => void;
  onclose: () => void;
}

const { model, cluster, row, onrevert, onclose }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(historyMessages);
const operationText = useMessages(keysOperationsMessages);
const writeText = useMessages(writeMessages);
const access = useAccess();

const TITLE_CHARS = 48;
/** Half a row shows that the list scrolls. */
const MAX_KEY_ROWS = 6.5;

const { entry, operation } = $derived(row);
const changes = $derived(entry?.changes ?? []);
const count = $derived(entry === null ? 0 : keyCount(entry));
const picked = useKeptState('change', { rowId: '', index: 0 });
const index = $derived(picked.rowId === row.id && picked.index < changes.length ? picked.index : 0);
const change = $derived(changes[index]);
const revision = $derived(revisionOf(row));
const before = $derived(row.spans[0]?.after ?? 0);
const oldest = $derived(Math.max(1, model.log?.shown?.compactedAt ?? 0));
const title = $derived(
  operation === null
    ? w('atRevision', { revision })
    : operationTitle(operationText, operation, model.operations.all ?? [], TITLE_CHARS),
);
const refusal = $derived(refusalFor(changes));

function refusalFor(written: readonly KeyChange[]): string | null {
  if (cluster.readOnly) return t('cluster.readOnlyWhy');
  if (written.every(({ key }) => access.canWrite(key))) return null;
  return writeText('notAllowed', { user: access.user?.name ?? '' });
}

function nameAt(at: number): string | undefined {
  const key = changes[at]?.key;
  return key && displayBytes(key);
}

function pick(at: number): void {
  picked.rowId = row.id;
  picked.index = at;
}

function revert(): void {
  const keys = count > changes.length ? undefined : changes.map(({ key }) => new Uint8Array(key));
  onrevert({ revision, filter: model.filter, keys });
}

function revertKey({ key, revision }: KeyChange): void {
  const filter = { prefix: new Uint8Array(key), isKey: true, onlyDeletions: false };
  onrevert({ revision, filter, keys: [filter.prefix] });
}

function browse(): void {
  const key = change && change.kind !== 'deleted' ? { key: displayBytes(change.key) } : {};
  app.navigate('keys', { ...placeOf(model.query), ...key, rev: String(revision) });
}

function compare(to?: number): void {
  app.navigate('diff', compareParams(model.query, cluster.id, before, to));
}
</script>

<section class="detail" aria-label={title} data-testid="history-detail" data-state={operation && model.operations.stateOf(operation)}>
  <header>
    <div class="line">
      <h2 class="grow">{title}</h2>
      {#if operation === null}
        <span class="sm faint">{entry?.atMs ? w('about', { time: formatDateTime(entry.atMs) }) : w('noTime')}</span>
      {/if}
      <IconButton icon="close" size="sm" label={t('common.close')} onclick={onclose} />
    </div>
    <div class="line actions">
      {#if operation?.progress.canUndo && !operation.isRunning}
        <Button size="sm" disabled={refusal !== null} title={refusal ?? undefined} testid="operation-undo" onclick={() => onrevert({ operation, title })}>
          {w(outcomeVerb(operation) === 'undo' ? 'redo' : 'undo')}
        </Button>
      {:else if operation === null && can(cluster, 'write')}
        <Button size="sm" disabled={refusal !== null} title={refusal ?? undefined} testid="history-revert" onclick={revert}>
          {w(entry?.counts.deleted === count ? 'restore' : 'revert')}
        </Button>
      {/if}
      {#if revision >= oldest}
        <Button size="sm" testid="history-browse" onclick={browse}>{w('browse')}</Button>
      {/if}
      {#if before >= oldest}
        <Button size="sm" title={w('compareHint')} testid="history-compare-since" onclick={() => compare()}>{w('compareSince')}</Button>
      {/if}
    </div>
  </header>
  {#if operation !== null}<OperationStatus model={model.operations} {operation} {refusal} />{/if}
  {#if entry !== null && count > 1 && !operation?.isRunning}
    <div class="line counts sm dim">
      <span class="grow"><ChangeCounts {entry} /></span>
      {#if count > changes.length}
        {w('firstKeys', { n: changes.length })}
        {#if before >= oldest}<Button size="sm" variant="quiet" onclick={() => compare(revision)}>{w('allKeys')}</Button>{/if}
      {/if}
    </div>
    <div class="keys" style:height="{Math.min(changes.length, MAX_KEY_ROWS) * app.rowPx + 2}px">
      <VirtualList count={changes.length} label={w('keys')} kind="listbox" active={index} selected={index} onactive={pick} testid="history-keys" row={keyRow} />
    </div>
  {/if}
  {#if change !== undefined && !operation?.isRunning}
    <ChangeValues client={model.client} {cluster} {change} operationId={operation?.id} isInHistory={before >= oldest}>
      {#if count > 1 && before >= oldest && can(cluster, 'write') && refusalFor([change]) === null}
        <Button size="sm" variant="quiet" testid="history-revert-key" onclick={() => revertKey(change)}>{w('revertKey')}</Button>
      {/if}
    </ChangeValues>
  {/if}
</section>

{#snippet keyRow(at: number)}
  {@const one = changes[at]}
  {#if one !== undefined}
    <div class="line key" title={nameAt(at)}>
      <Sign kind={SIGN_OF[one.kind]} label={w(one.kind)} />
      <span class="grow mono"><KeyName shown={displayBytes(one.key)} above={nameAt(at - 1)} below={nameAt(at + 1)} /></span>
    </div>
  {/if}
{/snippet}

<style>
  .detail {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    overflow: auto;
    border-left: 1px solid var(--line-1);
  }
  header {
    padding: var(--s-3) var(--s-3) var(--s-3) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  h2 {
    font-weight: var(--weight-strong);
    overflow-wrap: anywhere;
  }
  .line {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .actions {
    flex-wrap: wrap;
    margin-top: var(--s-2);
  }
  .counts {
    padding: var(--s-2) var(--s-3) var(--s-2) var(--gutter);
  }
  .keys {
    display: flex;
    flex: none;
    border-block: 1px solid var(--line-1);
  }
  .key {
    height: 100%;
    padding: 0 var(--gutter);
  }
</style>
