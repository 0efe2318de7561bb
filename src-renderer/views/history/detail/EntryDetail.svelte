<script lang="ts">
import { getAbortSignal, untrack } from 'svelte';
import { asCallError, errorText } from '#api/client.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import { touchedPrefix } from '#common/kubernetes/store.ts';
import ChangeKind from '#components/changes/ChangeKind.svelte';
import ChangeAuthor from '#components/clients/ChangeAuthor.svelte';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import KeyName from '#components/KeyName.svelte';
import { readDeletionMark } from '#components/kubernetes/version-mark.ts';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import DetailTitle from '#components/lists/DetailTitle.svelte';
import FolderRow from '#components/lists/FolderRow.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Notice from '#components/Notice.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle, outcomeVerb } from '#components/operations/operation-title.ts';
import Drawer from '#components/overlays/Drawer.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyChange } from '#contract/history/history.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDateTime } from '#lib/format.ts';
import { groupAt, groupByFolder } from '#lib/text/key-folders.ts';
import { describeRange } from '#lib/time-range.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { bytesOf, foldersOfEntry } from '../folders.ts';
import ChangeCounts from '../list/ChangeCounts.svelte';
import { labelOf, TITLE_CHARS } from '../list/row-label.ts';
import { type HistoryRow, namedKeys, revisionOf, timeRangeOf } from '../list/rows.ts';
import { historyMessages } from '../messages.ts';
import { compareParams, prefixParams, queryOf } from '../query.ts';
import type { RevertTarget } from '../revert/revert-run.svelte.ts';
import type { FoldedRows } from '../runs/folded-rows.svelte.ts';
import RevertButton from '../selection/RevertButton.svelte';
import { useRefusal } from '../selection/refusal.ts';
import ChangeActions from './ChangeActions.svelte';
import ChangeValues from './ChangeValues.svelte';
import { folderItem } from './folder-item.ts';
import OperationStatus from './OperationStatus.svelte';

interface Props {
  folded: FoldedRows;
  cluster: ClusterSummary;
  row: HistoryRow;
  /** The words of the search, which choose the key that is shown first. */
  words: readonly string[];
  /** False while rows are selected, because the primary action is then that of the selection. */
  hasActions: boolean;
  onrevert: (target: RevertTarget) => void;
  onclose: () => void;
}

const { folded, cluster, row, words, hasActions, onrevert, onclose }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);
const operationText = useMessages(keysOperationsMessages);
const access = useAccess();
const refusalFor = useRefusal(() => cluster);

const { model } = $derived(folded);
const { client } = $derived(model);
const { entry, operation } = $derived(row);
const all = $derived(model.operations.all ?? []);
const label = $derived(labelOf(operationText, row, all, words));
const changes = $derived(operation?.isRunning ? [] : (entry?.changes ?? []));
const names = $derived(changes.map(({ key }) => displayBytes(key)));
const groups = $derived(groupByFolder(names));
const count = $derived(entry === null ? 0 : keyCount(entry));
const hasKeyList = $derived(changes.length > 0 && count > 1);
const picked = useKeptState('change', { rowId: '', index: 0 });
const index = $derived(
  picked.rowId === row.id && picked.index < changes.length
    ? picked.index
    : Math.max(0, names.indexOf(label.key)),
);
const change = $derived(changes[index]);
const revision = $derived(revisionOf(row));
const before = $derived(row.spans[0]?.after ?? 0);
const title = $derived(
  operation === null
    ? w('atRevision', { revision })
    : operationTitle(operationText, operation, all, TITLE_CHARS),
);
const time = $derived.by(() => {
  const range = timeRangeOf({ entry, operation: null });
  return range === null ? '' : describeRange(app.i18n, range, formatDateTime);
});
const refusal = $derived(refusalFor([row], 'all'));

// These stay equal when the list is read again, so the values are requested once.
const clusterId = $derived(cluster.id);
const operationId = $derived(operation?.id);
const changedKey = $derived(change?.key);
const changedAt = $derived(change?.revision ?? 0);
const values = new Latest(async () => {
  if (changedKey === undefined) return undefined;
  const input = { clusterId, key: changedKey, revision: changedAt, operation: operationId };
  return client.call('history.values', input);
});

const isNet = $derived(entry?.isNet);
const exact = new Latest(async () => {
  const signal = getAbortSignal();
  if (isNet) await untrack(() => entry && model.makeExact(entry, signal));
});
/** The oldest readable revision. A compaction that the list does not know yet shows when the values are read. */
const oldest = $derived.by(() => {
  const isCompacted = values.error !== undefined && asCallError(values.error).code === 'Compacted';
  return Math.max(1, model.compactedAt, isCompacted ? revision + 1 : 0);
});
const isInHistory = $derived(before >= oldest);
const isDeletion = $derived(count > 0 && entry?.counts.deleted === count);
const hasKubernetes = $derived(cluster.kubernetes !== undefined);
const isExported = $derived(touchedPrefix(cluster, { keys: namedKeys([row]) }) !== null);
const mark = new Latest(async () => {
  const value = values.value?.before;
  if (!hasKubernetes || !value || changedKey === undefined) return undefined;
  return readDeletionMark(client, clusterId, { key: changedKey, value });
});
/** Kubernetes would delete the previous version again, so only the export is offered. */
const isTerminating = $derived(mark.value === 'marked');
const folder = $derived.by(() => {
  const name = entry && foldersOfEntry(entry, folded.scope).at(-1);
  return name ? displayBytes(bytesOf(name)) : null;
});

function pick(at: number): void {
  picked.rowId = row.id;
  picked.index = at;
}

function revertKey({ key, revision }: KeyChange): void {
  const filter = { prefix: new Uint8Array(key), isKey: true, onlyDeletions: false };
  onrevert({ revision, filter, keys: [filter.prefix] });
}

function browse(): void {
  const key = change && change.kind !== 'deleted' ? { key: displayBytes(change.key) } : {};
  app.navigate('keys', {
    ...prefixParams(model.query),
    ...key,
    rev: String(isDeletion && isInHistory ? before : revision),
  });
}

function showAllKeys(): void {
  app.navigate('compare', compareParams(model.query, cluster.id, before, revision));
}

function compareWithNow(prefix: string | null): void {
  const query = queryOf(prefix === null ? prefixParams(model.query) : { prefix });
  app.navigate('compare', compareParams(query, cluster.id, before));
}

function menuItems(): MenuItem[] {
  const { prefix, only } = model.query;
  // Compare knows neither the search nor the kind of change, and would list every key that was written since.
  const isNarrowed = prefix === '' && (model.isSearch || only === 'deletions');
  const compareItem: MenuItem = {
    id: 'compare-since',
    label: w('compareSince'),
    icon: 'diff',
    run: () => compareWithNow(isNarrowed ? folder : null),
  };
  const browseItem: MenuItem = {
    id: 'browse',
    label: w(isDeletion && isInHistory ? 'browseBefore' : 'browse'),
    icon: 'history',
    run: browse,
  };
  return isInHistory ? [...revertItems(), compareItem, browseItem] : [browseItem];
}

/** The ways back that are narrower or wider than the main button. */
function revertItems(): MenuItem[] {
  if (isTerminating || !can(cluster, 'write')) return [];
  const items: MenuItem[] = [];
  if (hasKeyList && change !== undefined && !cluster.readOnly && access.canWrite(change.key)) {
    items.push({
      id: 'revert-key',
      label: w('revertKey'),
      icon: 'key',
      run: () => revertKey(change),
    });
  }
  if (operation === null && folder !== null) {
    const isReading = isNet === true && exact.error === undefined;
    items.push(folderItem(app, cluster, { folder, revision: before, isReading }));
  }
  return items;
}
</script>

{#snippet keyRow(at: number)}
  {@const one = changes[at]}
  {#if one !== undefined}
    <div class="key" title={names[at]}>
      <ChangeKind kind={one.kind} />
      <KeyName shown={displayBytes(one.key)} prefix={groupAt(groups, at)?.folder} />
    </div>
  {/if}
{/snippet}

<Drawer label={title} width="100%" testid="history-detail" state={operation?.state ?? null} {onclose}>
  {#snippet header()}
    {#if change !== undefined && !hasKeyList}
      <DetailTitle>
        <KeyName shown={displayBytes(change.key)} wrap />
        {#snippet meta()}
          <ChangeKind kind={change.kind} /> · {(operation === null ? [time, title] : [label.title]).filter(Boolean).join(' · ')}
        {/snippet}
      </DetailTitle>
      <ChangeActions {client} {cluster} {change} {operation} values={values.value} {isInHistory} hasExport={hasActions} />
    {:else}
      <DetailTitle>
        <span class="strong">{title}</span>
        {#snippet meta()}
          {#if entry !== null && hasKeyList}<ChangeCounts {row} />{operation === null && time ? ` · ${time}` : ''}{/if}
        {/snippet}
      </DetailTitle>
    {/if}
    {#if operation?.progress.canUndo && !operation.isRunning}
      <Button variant={hasActions && !isExported ? 'primary' : 'default'} disabled={refusal !== null} title={refusal ?? undefined} testid="operation-undo" onclick={() => onrevert({ operation, title })}>
        {w(outcomeVerb(operation) === 'undo' ? 'redo' : 'undo')}
      </Button>
    {:else if hasActions && operation === null && can(cluster, 'write') && (hasKeyList || !isTerminating)}
      <RevertButton {folded} {cluster} rows={[row]} {oldest} {onrevert} />
    {/if}
    {#if revision >= oldest}<MoreButton label={w('more')} items={menuItems} testid="history-more" />{/if}
  {/snippet}
  <div class="entry flex-column h-full">
    {#if exact.error !== undefined && isInHistory}<Notice tone="warn">{w('inexact', { error: errorText(exact.error) })}</Notice>{/if}
    <div class="parts fill-height flex border-top">
      {#if operation !== null || hasKeyList}
        <div class="part grow flex-column" class:listing={hasKeyList}>
          {#if operation !== null}<OperationStatus model={model.operations} {operation} {refusal} />{/if}
          {#if hasKeyList}
            <div class="keys">
              <VirtualList count={changes.length} label={w('keys')} kind="listbox" lined={false} active={index} selected={index} onactive={pick} testid="history-keys" row={keyRow} {groups}>
                {#snippet heading({ folder })}<FolderRow {folder} />{/snippet}
              </VirtualList>
            </div>
            {#if count > changes.length}
              <div class="line sm dim hstack flex-wrap inset-1">
                {w('firstKeys', { n: changes.length })}
                {#if isInHistory}<Button size="sm" variant="quiet" onclick={showAllKeys}>{w('allKeys')}</Button>{/if}
              </div>
            {/if}
          {/if}
        </div>
      {/if}
      {#if change !== undefined}
        <div class="part grow flex-column">
          {#if hasKeyList}
            <h3><KeyName shown={displayBytes(change.key)} wrap /></h3>
            <div class="line hstack flex-wrap inset-1">
              <ChangeActions {client} {cluster} {change} {operation} values={values.value} {isInHistory} hasExport={hasActions} size="sm" />
            </div>
          {/if}
          {#if operation === null && can(cluster, 'clients')}
            <div class="author"><ChangeAuthor {client} {clusterId} change={changedAt} isDeletion={change.kind === 'deleted'} /></div>
          {/if}
          {#if change.kind === 'deleted' && row.spans.length > 0}
            <div class="author"><DeletedLease {client} {clusterId} deletion={{ key: change.key, revision: change.revision }} /></div>
          {/if}
          <ChangeValues {client} {clusterId} key={change.key} values={values.value} error={values.error} />
        </div>
      {/if}
    </div>
  </div>
</Drawer>

<style>
  .part {
    overflow: auto;
  }
  .listing {
    flex-grow: 1.25;
  }
  .part + .part {
    border-left: 1px solid var(--line-1);
  }
  .keys {
    display: flex;
    flex: 1;
    min-height: calc(3.5 * var(--h-row));
  }
  .key {
    display: grid;
    grid-template-columns: 3.25rem minmax(0, 1fr);
    align-items: center;
    gap: var(--s-3);
    height: 100%;
    padding: 0 var(--gutter);
  }
  h3 {
    padding: var(--s-2) var(--gutter) 0;
  }
  @container pane (max-width: 760px) {
    .entry,
    .parts {
      display: block;
      height: auto;
    }
    .part + .part {
      border-left: 0;
    }
  }
  .author :global(p) {
    padding: var(--s-1) var(--gutter);
  }
</style>
