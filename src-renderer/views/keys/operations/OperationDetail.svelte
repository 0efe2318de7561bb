<script lang="ts">
import { asSentence, errorText } from '#api/client.ts';
import Button from '#components/Button.svelte';
import ExactText from '#components/ExactText.svelte';
import KubernetesWriteWarning from '#components/KubernetesWriteWarning.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import BulkOutcome from '#components/operations/BulkOutcome.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle, outcomeVerb } from '#components/operations/operation-title.ts';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatDateTime } from '#lib/format.ts';
import { MAX_EDIT_BYTES_KEPT, MAX_EDITS_KEPT, MAX_OPERATIONS_KEPT } from '#lib/limits.ts';

interface Props {
  model: OperationsModel;
  operation: KeyOperation;
  refusal: string | null;
}

const { model, operation, refusal }: Props = $props();
const w = useMessages(keysOperationsMessages);

/** Keys are truncated in the title. Their full names appear below it. */
const TITLE_CHARS = 48;
const { id, action, places, placeCount, progress, isRunning } = $derived(operation);
const { looked, total } = $derived(model.progressOf(operation));
const state = $derived(model.stateOf(operation));
const title = $derived(operationTitle(w, operation, model.all ?? [], TITLE_CHARS));
const verb = $derived(outcomeVerb(operation));
const retention = $derived.by(() => {
  if (state === 'unreadable') return w('unreadableKept');
  if (operation.edit === undefined) return w('kept', { max: MAX_OPERATIONS_KEPT });
  return w('keptEdit', { max: MAX_EDITS_KEPT, size: formatBytes(MAX_EDIT_BYTES_KEPT) });
});
const renaming = $derived(action?.kind === 'move' || action?.kind === 'copy' ? action : null);
const written = $derived.by(() => {
  if (operation.edit !== undefined) return [{ key: operation.edit.key, isPrefix: false }];
  // An import or an undo does not list its keys, and a long list is truncated, so these can write anywhere.
  if (places.length === 0 || placeCount > places.length)
    return [{ key: new Uint8Array(), isPrefix: true }];
  return renaming === null ? places : [...places, { key: renaming.to, isPrefix: true }];
});
const isAllOfFrom = $derived(
  placeCount === 1 && renaming !== null && equalBytes(places[0]?.key ?? renaming.to, renaming.from),
);
</script>

<section class="pane" aria-label={title} data-testid="operation" data-state={state}>
  <header>
    <h2>{title}</h2>
    {#if isRunning}
      <Button testid="operation-cancel" onclick={() => void model.cancel(id)}>{w('cancel')}</Button>
    {/if}
    {#if progress.canUndo && !isRunning}
      <Button
        icon="history"
        disabled={refusal !== null}
        title={refusal ?? ''}
        testid="operation-undo"
        onclick={() => model.undo(id)}
      >{w(verb === 'undo' ? 'redo' : 'undo')}</Button>
    {/if}
    {#if operation.canGoOn}
      <Button
        variant="primary"
        disabled={refusal !== null}
        title={refusal ?? ''}
        testid="operation-go-on"
        onclick={() => model.resume(id)}
      >{w('resume')}</Button>
    {/if}
  </header>
  {#if refusal === null && (progress.canUndo || operation.canGoOn)}
    <KubernetesWriteWarning places={written} />
  {/if}
  {#if model.actionError !== null}
    <Notice tone="danger" testid="operation-refused">
      {w('refused', { error: errorText(model.actionError) })}
    </Notice>
  {/if}
  <div class="body">
    {#if isRunning || looked < total}
      <div class="progress">
        <Meter value={looked / total} label={w('progress')} tone="plain" />
        <span class="sm dim" data-testid="operation-looked">{w('looked', { looked, total })}</span>
      </div>
    {/if}
    {#if state === 'cutOff'}
      <p class="t-warn" data-testid="operation-error">
        {operation.error === null ? w('cutOffText') : w('failed', { error: asSentence(operation.error) })}
      </p>
    {:else if state === 'unreadable'}
      <p class="t-warn">{w('unreadableText')}</p>
      <p class="sm dim key" data-testid="operation-error">{asSentence(operation.error ?? '')}</p>
    {/if}
    <dl class="kv">
      <dt>{w(state === 'unreadable' ? 'modified' : 'begun')}</dt>
      <dd>{formatDateTime(operation.startedAtMs)}</dd>
      {#if operation.edit !== undefined}
        <dt>{w('key')}</dt>
        <dd class="mono key"><ExactText shown={displayBytes(operation.edit.key)} /></dd>
      {:else if operation.file !== undefined}
        <dt>{w('file')}</dt>
        <dd class="key">{operation.file}</dd>
      {:else if places.length > 0 && !isAllOfFrom}
        <dt>{w('place')}</dt>
        <dd>
          {#each places as { key, isPrefix }, index (index)}
            <div class="mono key">
              {isPrefix ? w('folder', { place: displayBytes(key) }) : displayBytes(key)}
            </div>
          {/each}
          {#if placeCount > places.length}{w('others', { n: placeCount - places.length })}{/if}
        </dd>
      {/if}
      {#if renaming !== null}
        <dt>{w('from')}</dt>
        <dd class="mono key"><ExactText shown={displayBytes(renaming.from)} /></dd>
        <dt>{w('to')}</dt>
        <dd class="mono key"><ExactText shown={displayBytes(renaming.to)} /></dd>
      {/if}
    </dl>
    {#if !isRunning}
      {#if state !== 'unreadable'}
        <BulkOutcome
          {progress}
          {verb}
          writesPerKey={operation.writesPerKey}
          client={model.client}
          clusterId={model.clusterId}
        />
      {/if}
      <!-- Resuming an incomplete undo needs the journal of this operation, so do not offer to remove it. -->
      <footer hidden={state === 'undoneInPart'}>
        <Button testid="operation-put-away" onclick={() => void model.forget(id)}>
          {w('forget')}
        </Button>
        <p class="sm faint">{retention}</p>
      </footer>
    {/if}
  </div>
</section>

<style>
  .pane {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  header {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    flex: none;
    min-height: var(--h-view);
    padding: var(--s-2) var(--gutter) 0;
  }
  h2 {
    flex: 1;
    min-width: 0;
    font-weight: var(--weight-strong);
    overflow-wrap: anywhere;
  }
  .body {
    display: grid;
    align-content: start;
    gap: var(--s-3);
    min-height: 0;
    padding: var(--s-2) var(--gutter) var(--s-4);
    overflow: auto;
  }
  .progress {
    display: grid;
    gap: 6px;
  }
  .key {
    max-height: 110px;
    overflow: auto;
    overflow-wrap: anywhere;
  }
  footer:not([hidden]) {
    display: flex;
    align-items: center;
    gap: var(--s-3);
    padding-top: var(--s-3);
    border-top: 1px solid var(--line-1);
  }
</style>
