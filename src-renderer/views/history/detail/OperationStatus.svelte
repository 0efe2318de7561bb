<!-- The progress and outcome of an operation, with the actions to cancel, resume or remove it. -->
<script lang="ts">
import { asSentence, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import ExactText from '#components/ExactText.svelte';
import KubernetesWriteWarning from '#components/kubernetes/KubernetesWriteWarning.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import BulkOutcome from '#components/operations/BulkOutcome.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import { outcomeVerb } from '#components/operations/operation-title.ts';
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

const { id, action, targets, targetCount, progress, isRunning, state } = $derived(operation);
const { scanned, total } = $derived(model.progressOf(operation));
const verb = $derived(outcomeVerb(operation));
const retention = $derived.by(() => {
  if (state === 'unreadable') return w('unreadableKept');
  if (operation.isForOneKey) return w('keptOneKey', { max: MAX_EDITS_KEPT });
  if (operation.edit !== undefined)
    return w('keptEdit', { max: MAX_EDITS_KEPT, size: formatBytes(MAX_EDIT_BYTES_KEPT) });
  return w(operation.reverts === undefined ? 'kept' : 'keptRevert', { max: MAX_OPERATIONS_KEPT });
});
const renaming = $derived(action?.kind === 'move' || action?.kind === 'copy' ? action : null);
const written = $derived.by(() => {
  if (operation.edit !== undefined) return [{ key: operation.edit.key, isPrefix: false }];
  // An import or an undo does not list its keys, and a long list is truncated, so these can write anywhere.
  if (targets.length === 0 || targetCount > targets.length)
    return [{ key: new Uint8Array(), isPrefix: true }];
  return renaming === null ? targets : [...targets, { key: renaming.to, isPrefix: true }];
});
const isAllOfFrom = $derived(
  targetCount === 1 &&
    renaming !== null &&
    equalBytes(targets[0]?.key ?? renaming.to, renaming.from),
);

$effect(() => (model.actionId === id ? model.shown() : undefined));
</script>

{#if refusal === null && operation.canResume}<KubernetesWriteWarning places={written} />{/if}
{#if model.actionId === id && model.actionError !== null}
  <Notice tone="danger" testid="operation-refused">
    {w('refused', { error: errorText(model.actionError) })}
  </Notice>
{/if}
<div class="body vstack inset-3">
  {#if isRunning || scanned < total}
    <div class="progress">
      <Meter value={scanned / total} label={w('progress')} tone="plain" />
      <span class="sm dim" data-testid="operation-scanned">{w('scanned', { scanned, total })}</span>
    </div>
  {/if}
  {#if state === 'interrupted'}
    <p class="t-warn" data-testid="operation-error">
      {operation.error === null ? w('cutOffText') : w('failed', { error: asSentence(operation.error) })}
    </p>
  {:else if state === 'superseded'}
    <p class="dim">{w('supersededText')}</p>
  {:else if state === 'unreadable'}
    <p class="t-warn">{w('unreadableText')}</p>
    <p class="sm dim key" data-testid="operation-error">{asSentence(operation.error ?? '')}</p>
  {/if}
  <dl class="kv">
    <dt>{w(state === 'unreadable' ? 'modified' : 'begun')}</dt>
    <dd>{formatDateTime(operation.startedAtMs)}</dd>
    {#if operation.file !== undefined}
      <dt>{w('file')}</dt>
      <dd class="key">{operation.file}</dd>
    {:else if action !== null && !isAllOfFrom}
      <dt>{w('place')}</dt>
      <dd>
        {#each targets as { key, isPrefix }, index (index)}
          <div class="mono key">
            {isPrefix ? w('folder', { place: displayBytes(key) }) : displayBytes(key)}
          </div>
        {/each}
        {#if targetCount > targets.length}{w('others', { n: targetCount - targets.length })}{/if}
      </dd>
    {/if}
    {#if renaming !== null}
      <dt>{w('from')}</dt>
      <dd class="mono key"><ExactText shown={displayBytes(renaming.from)} /></dd>
      <dt>{w('to')}</dt>
      <dd class="mono key"><ExactText shown={displayBytes(renaming.to)} /></dd>
    {/if}
  </dl>
  {#if !isRunning && state !== 'unreadable'}
    <BulkOutcome {progress} {verb} writesPerKey={operation.writesPerKey} client={model.client} clusterId={model.clusterId} />
  {/if}
  <footer class="hstack gap-3">
    {#if operation.canResume}
      <Button size="sm" variant="primary" disabled={refusal !== null} title={refusal ?? undefined} testid="operation-resume" onclick={() => model.resume(id)}>{w('resume')}</Button>
    {/if}
    {#if isRunning}
      <Button size="sm" testid="operation-cancel" onclick={() => void model.cancel(id)}>{w('cancel')}</Button>
    {:else if !model.isNeeded(operation)}
      <Button size="sm" testid="operation-forget" onclick={() => void model.forget(id)}>{w('forget')}</Button>
      <p class="xs faint">{retention}</p>
    {/if}
  </footer>
</div>

<style>
  .body:not(:last-child) {
    border-bottom: 1px solid var(--line-1);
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
</style>
