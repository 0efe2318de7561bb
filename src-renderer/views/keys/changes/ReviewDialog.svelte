<script lang="ts">
import { untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SaveResult } from '#contract/keys/save.ts';
import { storePrefixOf } from '#contract/kubernetes/store.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import { undoAction } from '#lib/undo-edit.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import ChangeItem from './ChangeItem.svelte';
import { type ChangeReview, MAX_SAVE_BYTES } from './change-review.svelte.ts';
import { keyChangesMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  review: ChangeReview;
  cluster: ClusterSummary;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

const props: Props = $props();
// A save can outlive this component, so these props are read only once.
const { model, review, cluster } = untrack(() => ({ ...props }));
const app = useApp();
const w = useMessages(keyChangesMessages);
const viewMessages = useMessages(keysMessages);

const { editor } = review;
const { changed } = $derived(editor);
const { stop, error, savedKeys } = $derived(review);
const obstacle = $derived(props.refusal ?? (review.isBlocked ? w('blocked') : null));
const hasDeletions = $derived(changed.some(({ change }) => change === 'delete'));
const deleted = new Latest(() => review.previewDeletions());
const namesOf = (keys: readonly Uint8Array[]) => keys.map(displayBytes).join(', ');
const isOpen = () => model.dialog?.kind === 'review' && model.dialog.review === review;

function onclose(): void {
  if (isOpen()) model.dialog = null;
}

async function save(maySplit: boolean): Promise<void> {
  const keys = changed.map(({ key }) => key);
  const result = await review.save(maySplit);
  if (result === null) return;
  report(result, keys);
  if (result.stop === null) onclose();
  if (result.revisions.length > 0) await model.reload();
}

function report({ revisions, transactions, undoId, stop }: SaveResult, keys: Uint8Array[]): void {
  // Undo shows a warning if any key belongs to Kubernetes.
  const key = keys.find((one) => storePrefixOf(cluster, one) !== null) ?? new Uint8Array();
  const { client } = model.operations;
  const undo = undoAction(app, client, cluster, { key, undoId }, () => void model.reload());
  const n = revisions.length;
  const place = { cluster: cluster.name };
  if (stop !== null) {
    if (n === 0) return;
    const stopped = w('savedPart', { ...place, saved: n, total: keys.length });
    app.toasts.failed(joinSentences(stopped, errorText(review.error)), undo);
  } else if (transactions === 0) app.toasts.done(w('alreadySaved', place));
  else if (transactions > 1) app.toasts.done(w('savedSplit', { ...place, n, transactions }), undo);
  else app.toasts.done(w('saved', { ...place, n, revision: Math.max(...revisions) }), undo);
}

function open({ key }: Draft): void {
  onclose();
  model.leave();
  model.tabs.keep(key);
}

/** Changes a draft, which outdates the last error unless other conflicts remain. */
function resolve(action: () => void): void {
  action();
  if (!review.isBlocked) {
    review.stop = null;
    review.call.reset();
  }
  if (changed.length === 0) onclose();
}
</script>

<WriteDialog
  open
  places={changed.map(({ key }) => ({ key, isPrefix: false }))}
  title={w('unsaved', { n: changed.length })}
  intro={w('intro')}
  width="760px"
  locked={review.call.isRunning}
  testid="changes-dialog"
  {onclose}
>
  {#if savedKeys.length > 0}
    <Notice tone="warn" testid="changes-partial">{w('partial', { n: savedKeys.length, keys: namesOf(savedKeys) })}</Notice>
  {/if}
  {#if changed.some(({ mayBeSaved }) => mayBeSaved)}
    <Notice tone="warn" testid="changes-unknown">
      {w('unknown')}
      {#if stop?.kind === 'unknown'}{errorText(error)}{/if}
    </Notice>
  {/if}
  {#if stop?.kind === 'conflict'}
    <Notice tone="warn" testid="changes-conflict">{w('conflict', { keys: namesOf(stop.keys) })}</Notice>
  {:else if stop?.kind === 'overLimit'}
    <Notice tone="warn" testid="changes-limit">
      {w(`limit_${stop.limit}`)} {w('splitWarning')}
      {#snippet action()}
        <Button size="sm" disabled={obstacle !== null} testid="changes-split" onclick={() => void save(true)}>
          {w('split')}
        </Button>
      {/snippet}
    </Notice>
  {:else if stop?.kind === 'failed'}
    <Notice tone="danger" testid="changes-failed">{w('failed', { error: errorText(error) })}</Notice>
  {:else if stop?.kind === 'tooLarge'}
    <Notice tone="danger">{w('tooLarge', { size: formatBytes(MAX_SAVE_BYTES) })}</Notice>
  {:else if stop === null}
    <CallError call={review.call} />
  {/if}
  {#if deleted.error !== undefined}
    <Notice tone="warn">{w('previewFailed', { error: errorText(deleted.error) })}</Notice>
  {/if}
  <ul {@attach review.call.shown}>
    {#each changed as draft (draft)}
      <ChangeItem
        {draft}
        deleted={deleted.value?.get(draft)}
        onopen={() => open(draft)}
        ondiscard={() => resolve(() => editor.discard(draft))}
        onrebase={() => resolve(() => draft.rebase())}
      />
    {/each}
  </ul>
  {#snippet footer()}
    <span class="sm dim grow">{obstacle ?? ''}</span>
    <span data-autofocus={hasDeletions ? '' : undefined}><CancelButton running={review.call.isRunning} {onclose} /></span>
    <span data-autofocus>
      <Button
        variant={hasDeletions ? 'dangerFill' : 'primary'}
        disabled={obstacle !== null || stop?.kind === 'overLimit'}
        busy={review.call.isRunning}
        busyLabel={viewMessages('saving')}
        testid="changes-save"
        onclick={() => void save(false)}
      >{w('save', { n: changed.length })}</Button>
    </span>
  {/snippet}
</WriteDialog>

<style>
  /* The list scrolls separately, so that the notices stay visible. */
  ul {
    position: relative;
    min-height: 40px;
    overflow-y: auto;
    list-style: none;
  }
</style>
