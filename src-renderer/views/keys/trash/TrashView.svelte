<script lang="ts">
import { onDestroy, onMount } from 'svelte';
import { asCallError, errorText } from '#api/client.ts';
import Button from '#components/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import KubernetesWriteWarning from '#components/KubernetesWriteWarning.svelte';
import ManifestsButton from '#components/ManifestsButton.svelte';
import Notice from '#components/Notice.svelte';
import ReadableRanges from '#components/ReadableRanges.svelte';
import Skeleton from '#components/Skeleton.svelte';
import TextField from '#components/TextField.svelte';
import TruncatedKey from '#components/TruncatedKey.svelte';
import VirtualList from '#components/VirtualList.svelte';
import ValueText from '#components/values/ValueText.svelte';
import { writeMessages } from '#components/write-messages.ts';
import type { Reach } from '#contract/clusters/summary.ts';
import { storePrefixOf } from '#contract/kubernetes/store.ts';
import type { UserTable } from '#contract/users/users.ts';
import { isSensitive } from '#contract/values/sensitive.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes, displayShort, typedBytes } from '#lib/bytes.ts';
import { putIf } from '#lib/code/actions.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatVersion } from '#lib/format.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import { undoAction } from '#lib/undo-edit.ts';
import CopyAs from '../detail/CopyAs.svelte';
import { keysMessages } from '../messages.ts';
import { keysTrashMessages } from './messages.ts';
import type { TrashModel } from './trash-model.svelte.ts';

interface Props {
  model: TrashModel;
  users: () => Promise<UserTable>;
  /** The initial prefix, taken from the key list. */
  prefix: string;
  reach: Reach;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  onclose: () => void;
}

const { model, users, prefix, reach, refusal, onclose }: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysTrashMessages);

const writeText = useMessages(writeMessages);
const access = useAccess();

// svelte-ignore state_referenced_locally (initial value only)
let below = $state(prefix);

const { last } = $derived(model);
const keys = $derived(model.found?.keys ?? []);
const chosenAt = $derived(model.chosen === null ? -1 : keys.indexOf(model.chosen));
const restoreRefusal = $derived.by(() => {
  if (refusal !== null || model.chosen === null || access.canWrite(model.chosen.key))
    return refusal;
  return writeText('notAllowed', { user: access.user?.name ?? '' });
});

let root: HTMLDivElement | undefined = $state();
let list: VirtualList | undefined = $state();

onMount(() => {
  root?.focus();
  void model.read(typedBytes(below));
});
// Focus the list when it loads, and again when a restore removes the focused button.
$effect(() => {
  void model.chosen;
  if (document.activeElement === root || isFocusLost()) list?.focus();
});
onDestroy(() => model.dispose());

function read(event: SubmitEvent): void {
  event.preventDefault();
  void model.read(typedBytes(below));
}

function nameAt(index: number): string | undefined {
  const one = keys[index];
  return one && displayBytes(one.key);
}

function choose(index: number): void {
  const one = keys[index];
  if (one !== undefined && one !== model.chosen) void model.choose(one);
}

async function restore(): Promise<void> {
  const key = model.chosen?.key ?? new Uint8Array();
  if (!(await model.restore())) return;
  const { client, clusterId, undoId } = model;
  const undo = undoAction(app, client, clusterId, { key, undoId }, () => void model.readAgain());
  app.toasts.done(w('restored', { key: displayShort(key, 60) }), undo);
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (the nested list handles the keyboard) -->
<div bind:this={root} class="split beside" role="group" tabindex="-1" aria-label={w('open')} data-testid="trash-view">
  <div class="side">
    <form class="bar" onsubmit={read}>
      <TextField bind:value={below} label={w('prefix')} hideLabel placeholder={w('prefix')} icon="search" mono testid="trash-prefix" />
      {#if model.isReading}
        <Button testid="trash-cancel" onclick={() => model.cancel()}>{w('cancel')}</Button>
      {:else}
        <Button type="submit" icon="refresh" testid="trash-read">{w('refresh')}</Button>
      {/if}
    </form>
    {#if model.error !== null && asCallError(model.error).code === 'PermissionDenied'}
      <EmptyState
        title={viewMessages('listDenied')}
        text={viewMessages('listDeniedText')}
        testid="trash-denied"
      >
        <ReadableRanges
          {users}
          onchoose={(key) => {
            below = key;
            void model.read(typedBytes(key));
          }}
        />
      </EmptyState>
    {:else if model.error !== null}
      <EmptyState title={w('failed', { error: errorText(model.error) })} testid="trash-failed">
        <Button onclick={() => void model.readAgain()}>{w('retry')}</Button>
      </EmptyState>
    {:else if model.found === null}
      {#if model.isReading}
        <p class="note">{w('reading')}</p>
        <Skeleton rows={6} columns={['60%', '20%']} />
      {/if}
    {:else if keys.length === 0}
      <EmptyState title={w('none')} text={w(model.found.isComplete ? 'noneText' : 'noneFound')} testid="trash-none" />
    {:else}
      <p class="note" data-testid="trash-count">
        {w('count', { n: keys.length })}
        {#if !model.found.isComplete}{w('more', { n: keys.length })}{/if}
        {#if model.found.compactedAt > 0}{w('compacted', { revision: model.found.compactedAt })}{/if}
      </p>
      <div class="head" aria-hidden="true"><span>{w('key')}</span><span class="num">{w('at')}</span></div>
      <VirtualList
        bind:this={list}
        count={keys.length}
        label={w('open')}
        kind="listbox"
        active={chosenAt}
        selected={chosenAt}
        keyOf={(i) => displayBytes(keys[i]?.key ?? new Uint8Array())}
        onactive={choose}
        onopen={choose}
        testid="trash-list"
      >
        {#snippet row(i: number)}
          {@const one = keys[i]}
          {#if one !== undefined}
            <div class="row" data-testid="trash-row">
              <span title={nameAt(i)}><TruncatedKey shown={displayBytes(one.key)} above={nameAt(i - 1)} below={nameAt(i + 1)} /></span>
              <span class="num">{formatInteger(one.deletedRevision)}</span>
            </div>
          {/if}
        {/snippet}
      </VirtualList>
    {/if}
    <footer><Button variant="quiet" kbd="Esc" testid="trash-close" onclick={onclose}>{w('close')}</Button></footer>
  </div>
  <div class="pane">
    {#if model.chosen === null}
      <p class="note pad">{w('choose')}</p>
    {:else}
      <div class="pane-head">
        <span class="name" title={displayBytes(model.chosen.key)}><TruncatedKey shown={displayBytes(model.chosen.key)} /></span>
        <!-- The command contains the stored bytes. -->
        {#if last.kind === 'ready' && !isSensitive(last.detail.key, last.detail.value)}
          {@const { key, value } = last.detail}
          <CopyAs
            actions={[{ verb: 'Restore', action: () => putIf(key, value, 0) }]}
            {reach}
            testid="trash-copy-as"
          />
        {/if}
        <ManifestsButton client={model.client} place={{ key: model.chosen.key, isPrefix: false }} revision={model.chosen.deletedRevision - 1} />
        <Button
          variant={storePrefixOf(app.cluster ?? {}, model.chosen.key) === null ? 'primary' : 'default'}
          busy={model.isRestoring}
          busyLabel={w('restoring')}
          disabled={restoreRefusal !== null || last.kind !== 'ready'}
          title={restoreRefusal ?? ''}
          testid="trash-restore"
          onclick={() => void restore()}
        >{w('restore')}</Button>
      </div>
      {#if restoreRefusal === null}<KubernetesWriteWarning places={[{ key: model.chosen.key, isPrefix: false }]} />{/if}
      {#if model.restoreError !== null}
        <Notice tone="danger" testid="trash-error">
          {asCallError(model.restoreError).code === 'Conflict'
            ? w('exists')
            : w('notRestored', { error: errorText(model.restoreError) })}
        </Notice>
      {/if}
      {#if last.kind === 'failed'}
        <Notice tone="warn" testid="trash-gone">{w('gone', { error: errorText(last.error) })}</Notice>
      {:else if last.kind === 'ready'}
        {@const { detail } = last}
        <dl>
          <div><dt>{w('version')}</dt><dd>{formatVersion(detail.version)}</dd></div>
          <div><dt>{w('size')}</dt><dd>{formatBytes(detail.valueBytes)}</dd></div>
          {#if detail.lease !== null}<div><dt>{w('lease')}</dt><dd class="mono">{detail.lease}</dd></div>{/if}
        </dl>
        <p class="note pad">
          {w('last', { revision: model.chosen.deletedRevision - 1 })}
        </p>
        {#if detail.lease !== null}<p class="note pad">{w('leaseGone')}</p>{/if}
        <ValueText client={model.client} clusterId={model.clusterId} key={detail.key} value={detail.value} testid="trash-value" />
      {:else}
        <Skeleton rows={4} columns={['70%']} />
      {/if}
    {/if}
  </div>
</div>

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(420px, 41%) minmax(0, 1fr);
    flex: 1;
    min-height: 0;
    --upper: 70%;
  }
  .split:focus-visible {
    outline: none;
  }
  .side {
    display: flex;
    flex-direction: column;
    min-height: 0;
    border-right: 1px solid var(--line-1);
  }
  .bar {
    display: flex;
    gap: var(--s-2);
    padding: var(--s-2) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .note {
    padding: var(--s-2) var(--gutter);
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
  .head,
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s-2);
    padding: 0 var(--gutter);
  }
  .head {
    padding-bottom: 4px;
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  .row {
    align-items: center;
    flex: 1;
    min-width: 0;
    height: 100%;
  }
  .num {
    text-align: right;
    font-variant-numeric: tabular-nums;
  }
  footer {
    margin-top: auto;
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  .pane {
    display: flex;
    flex-direction: column;
    min-height: 0;
    overflow: auto;
  }
  .pane-head {
    display: flex;
    align-items: center;
    gap: var(--s-3);
    padding: var(--s-2) var(--gutter);
  }
  .name {
    flex: 1;
    min-width: 0;
  }
  dl {
    display: flex;
    gap: var(--s-5);
    padding: 0 var(--gutter);
    font-size: var(--text-sm);
  }
  dt {
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
</style>
