<script lang="ts">
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import Sign from '#components/changes/Sign.svelte';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle } from '#components/operations/operation-title.ts';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatInteger, formatWhen } from '#lib/format.ts';
import { historyMessages } from '../messages.ts';
import ChangeCounts from './ChangeCounts.svelte';
import { type HistoryRow, keyCount, revisionOf, SIGN_OF } from './rows.ts';

interface Props {
  row: HistoryRow;
  above: HistoryRow | undefined;
  below: HistoryRow | undefined;
  operations: OperationsModel;
}

const { row, above, below, operations }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);
const operationText = useMessages(keysOperationsMessages);

const TITLE_CHARS = 32;
const { entry, operation } = $derived(row);
const first = $derived(entry?.changes[0]);
const count = $derived(entry === null ? 0 : keyCount(entry));
const state = $derived(operation === null ? 'done' : operations.stateOf(operation));
const atMs = $derived(operation?.startedAtMs ?? entry?.atMs ?? null);
const isNamedByTitle = $derived(
  Boolean(operation?.edit ?? operation?.action) || (operation?.kind === 'undo' && count > 1),
);

function firstKeyOf(other: HistoryRow | undefined): string | undefined {
  const key = other?.entry?.changes[0]?.key;
  return key && displayBytes(key);
}
</script>

<span role="gridcell" title={firstKeyOf(row)}>
  {#if operation !== null}
    <Icon name="user" size={12} />
    <span class="ell">{operationTitle(operationText, operation, operations.all ?? [], TITLE_CHARS)}</span>
  {:else if first !== undefined}
    <Sign kind={SIGN_OF[first.kind]} label={w(first.kind)} />
  {/if}
  {#if first !== undefined && !isNamedByTitle}
    <span class="grow mono key">
      <KeyName shown={displayBytes(first.key)} above={firstKeyOf(above)} below={firstKeyOf(below)} />
    </span>
  {/if}
</span>
<span role="gridcell">
  {#if state !== 'done'}
    <span class="med" class:t-warn={state === 'cutOff' || state === 'unreadable'}>{operationText(state)}</span>
  {/if}
  {#if operation?.isRunning}
    <span class="faint ell">{operationText('looked', operations.progressOf(operation))}</span>
  {:else if entry !== null && count > 1}
    <span class="faint ell"><ChangeCounts {entry} /></span>
  {:else if entry?.summary && first !== undefined}
    <ChangeSummary summary={entry.summary} isChanged={first.kind === 'changed'} />
  {/if}
</span>
<span role="gridcell" class="faint"><span class="ell">{atMs === null ? '' : formatWhen(atMs, app.nowMs)}</span></span>
<span role="gridcell" class="faint">{revisionOf(row) === 0 ? '' : formatInteger(revisionOf(row))}</span>

<style>
  .key {
    min-width: 35%;
  }
</style>
