<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import { deletionsOf } from '#common/leases/deleted-leases.ts';
import ChangeKind from '#components/changes/ChangeKind.svelte';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import ExactText from '#components/ExactText.svelte';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatInteger, formatWhen } from '#lib/format.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import { describeRange, formatLatest } from '#lib/time-range.ts';
import { historyMessages } from '../messages.ts';
import type { FoldedRow } from '../runs/folded-rows.svelte.ts';
import ChangeCounts from './ChangeCounts.svelte';
import { listOthers, type RowLabel } from './row-label.ts';
import { hasUncertainKeys, kindOf, revisionOf, timeRangeOf } from './rows.ts';

interface Props extends ClusterAccess {
  row: FoldedRow;
  label: RowLabel;
  /** The words of the search. */
  words: readonly string[];
  operations: OperationsModel;
  /** Expands or collapses a run. */
  ontoggle?: () => void;
}

const { row, label, words, operations, client, clusterId, ontoggle }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);
const operationText = useMessages(keysOperationsMessages);

const { entry, operation } = $derived(row);
const count = $derived(entry === null ? 0 : keyCount(entry));
const kind = $derived(kindOf(row));
const state = $derived(operation?.state ?? 'done');
const time = $derived(timeRangeOf(row));
const when = (atMs: number) => formatWhen(atMs, app.nowMs);
/** After a restore, an operation has no spans, and its revisions are void. */
const [deletion, ...others] = $derived(
  entry === null || row.spans.length === 0 ? [] : deletionsOf(entry),
);
const otherKeys = $derived(listOthers(label));
const tooltip = $derived(
  row.run && !row.run.key && entry?.folder
    ? displayBytes(entry.folder)
    : `${label.title} ${[label.key, ...label.others].join(', ')}`,
);
</script>

<span role="gridcell" class="num faint time" title={time === null ? w('noTime') : describeRange(app.i18n, time, when)}>
  {time === null ? '–' : formatLatest(app.i18n, time, when)}
</span>
<span role="gridcell" class="kind">{#if kind !== null}<ChangeKind {kind} />{/if}</span>
<span role="gridcell" title={tooltip} class:nested={row.isNested}>
  {#if row.run}
    <button type="button" class="toggle dim" tabindex="-1" aria-label={w(row.isExpanded ? 'collapse' : 'expand')} aria-expanded={row.isExpanded} data-testid="history-run" onclick={ontoggle}>
      <Icon name={row.isExpanded ? 'down' : 'right'} size={12} />
    </button>
  {/if}
  {#if operation !== null}
    <Icon name="user" size={12} />
    <span class="ell" class:verb={label.key !== ''}>{label.title}</span>
  {/if}
  {#if label.key !== ''}
    <KeyName shown={label.key} marks={wordSpans(label.key, words, 0)} />
  {:else if operation === null}
    <span class="dim ell">{w('severalKeys')}</span>
  {/if}
</span>
<span role="gridcell">
  {#if otherKeys !== ''}
    <span class="ell others"><span class="faint">{w('and')}</span> <bdi class="mono" dir="ltr"><ExactText isKey shown={otherKeys} /></bdi></span>
  {:else if row.run?.key}
    <span class="faint nowrap flex-none"><ChangeCounts {row} />{w('repeatsLast')}</span>
  {/if}
  {#if state !== 'done'}
    <span class="med" class:t-warn={state === 'interrupted' || state === 'unreadable'}>{operationText(state)}</span>
  {/if}
  {#if operation?.isRunning}
    <span class="faint ell">{operationText('scanned', operations.progressOf(operation))}</span>
  {:else if count > 1 || hasUncertainKeys(operation)}
    <span class="faint ell"><ChangeCounts {row} /></span>
  {:else if entry?.summary}
    <ChangeSummary summary={entry.summary} isChanged={kind === 'changed'} />
  {/if}
  {#if row.isMinimum && count === 1 && !row.run}<span class="faint nowrap flex-none ml-auto" title={w('atLeastWhy')}>{w('atLeastOne')}</span>{/if}
  {#if deletion !== undefined}<DeletedLease {client} {clusterId} {deletion} {others} isShort />{/if}
</span>
<span role="gridcell" class="num faint revision">{revisionOf(row) === 0 ? '' : formatInteger(revisionOf(row))}</span>

<style>
  span[role='gridcell'] {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-width: 0;
  }
  .revision {
    justify-content: flex-end;
  }
  .toggle {
    display: grid;
    flex: none;
    place-items: center;
    width: 24px;
    height: 24px;
    margin-inline: -6px;
    cursor: pointer;
  }
  .nested {
    padding-left: 20px;
  }
  /* These names are not in the key's cell, where they would cut a long key. They take the space that the count leaves. */
  .others {
    flex: 1 1 0;
    min-width: 0;
    max-width: max-content;
  }
  .verb {
    flex: none;
    max-width: 60%;
  }
</style>
