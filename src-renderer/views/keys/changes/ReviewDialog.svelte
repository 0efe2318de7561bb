<script lang="ts">
import { untrack } from 'svelte';
import { on } from 'svelte/events';
import { SvelteSet } from 'svelte/reactivity';
import { errorText } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { commandChoice } from '../detail/command-choice.ts';
import type { Draft, DraftRecord } from '../detail/drafts/draft.svelte.ts';
import type { Preferences } from '../detail/preferences.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import ChangeItem from './ChangeItem.svelte';
import {
  type ChangeReview,
  canSave,
  MAX_MERGE_ATTEMPTS,
  MAX_SAVE_BYTES,
  transactionOf,
} from './change-review.svelte.ts';
import { discardedText, reportDiscarded } from './discard.ts';
import { keyChangesMessages } from './messages.ts';
import { saveAndReport } from './save-and-report.ts';

interface Props {
  model: KeysModel;
  review: ChangeReview;
  cluster: ClusterSummary;
  preferences: Preferences;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

const props: Props = $props();
// A save can outlive this component, so these props are read only once.
const { model, review, cluster, preferences } = untrack(() => ({ ...props }));
const app = useApp();
const { hidesValues } = $derived(app);
const w = useMessages(keyChangesMessages);
const viewMessages = useMessages(keysMessages);

const { editor } = review;
const { changed } = $derived(editor);
const { stop, error, savedKeys, needsMerge } = $derived(review);
/** Switching "Hide values" hides the revealed drafts again. */
const revealed = $derived.by(() => {
  void hidesValues;
  return new SvelteSet<Draft>();
});
/** The changes that were discarded here. The dialog offers their Undo itself, because it covers the toasts. */
let discarded = $state.raw<readonly DraftRecord[]>([]);
/** The drafts whose unfinished merge was discarded here, each with its earlier state. */
let unmerged = $state.raw<readonly { draft: Draft; before: DraftRecord }[]>([]);
const restorableMerges = $derived(unmerged.filter(({ draft }) => changed.includes(draft)));
/** Whether a draft needs more than a confirmation. */
const hasProblem = $derived(changed.some((draft) => !canSave(draft) && draft.proposal === null));
const refusal = $derived(
  props.refusal ?? (review.isBlocked ? w(hasProblem ? 'blocked' : 'unconfirmed') : null),
);
const isDisabled = $derived(refusal !== null || stop?.kind === 'overLimit');
const hasDeletions = $derived(changed.some(({ change }) => change === 'delete'));
/** A command contains the new values, and only the main process can encode a protobuf message. */
const hasCommand = $derived(
  changed.every((draft) => {
    const isMasked = draft.hasSecrets && !revealed.has(draft);
    return draft.change === 'delete' || (draft.bytes.ok && draft.message === null && !isMasked);
  }),
);
const deleted = new Latest(() => review.previewDeletions());
const checked = new Latest(() => untrack(() => review.check()));
const namesOf = (keys: readonly Uint8Array[]) => keys.map(displayBytes).join(', ');
const isOpen = () => model.dialog?.kind === 'review' && model.dialog.review === review;

function onclose(): void {
  if (isOpen()) model.dialog = null;
}

async function save(drafts: Draft[], maySplit = false): Promise<void> {
  const isAll = drafts.length === changed.length;
  // The buttons offer a merge under the same condition. A plain save never merges.
  const merges = drafts.some(({ merged }) => merged !== null);
  const isSaved = await saveAndReport({ app, model, cluster, review }, drafts, {
    maySplit,
    merges,
  });
  if (isSaved && isAll) onclose();
}

/** The shortcut that opened the review also confirms it, unless that would delete keys. */
function confirmByShortcut(inside: HTMLElement): () => void {
  return on(inside.closest('dialog') ?? inside, 'keydown', (event) => {
    if (event.repeat || app.shortcuts.find(event)?.keys !== 'mod+s') return;
    event.preventDefault();
    if (isDisabled) showFirstBlocked(inside);
    else if (!hasDeletions) void save(changed);
  });
}

/** The first click of a double click can remove its row, which moves another change's button under the pointer. */
function ignoreDoubleClicks(list: HTMLElement): () => void {
  const ignore = (event: MouseEvent) => event.detail > 1 && event.stopPropagation();
  return on(list, 'click', ignore, { capture: true });
}

/** Waits a frame, because the dialog has no layout until it has opened. */
function showFirstBlocked(list: HTMLElement): void {
  requestAnimationFrame(() => {
    const blocked = list.querySelector('[data-state=conflict], [data-state=unconfirmed]');
    blocked?.scrollIntoView({ block: 'nearest' });
  });
}

function open(draft: Draft): void {
  onclose();
  draft.startMerge();
  draft.isMergeFocusDue = draft.merge !== null;
  model.returnToList();
  model.tabs.keep(draft.key);
}

function discard(draft: Draft): void {
  discarded = [...discarded, draft.undoRecord()];
  resolve(() => editor.discard(draft));
  if (editor.changed.length === 0) reportDiscarded(app, editor, discarded);
}

function restoreDiscarded(): void {
  editor.restore(discarded);
  discarded = [];
}

function keepMine(draft: Draft): void {
  const before = draft.undoRecord();
  if (before.merging !== undefined) unmerged = [...unmerged, { draft, before }];
  resolve(() => draft.rebase());
}

function restoreMerges(): void {
  const merges = restorableMerges;
  for (const { draft } of merges) editor.discard(draft);
  editor.restore(merges.map(({ before }) => before));
}

/** Changes a draft, which outdates the last error unless other conflicts remain. */
function resolve(action: () => void): void {
  action();
  if (!review.isBlocked) {
    review.stop = null;
    review.call.reset();
  }
  if (editor.changed.length === 0) onclose();
}
</script>

<WriteDialog
  open
  places={changed.map(({ key }) => ({ key, isPrefix: false }))}
  title={w('unsaved', { n: changed.length })}
  intro={needsMerge && !hasProblem ? w('introMerge') : w('intro', { n: changed.length })}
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
  {:else if stop?.kind === 'outpaced' || stop?.kind === 'brokenMerge'}
    <Notice tone="warn" testid="changes-unmerged">
      {w(stop.kind, { keys: namesOf(stop.keys), attempts: MAX_MERGE_ATTEMPTS })}
    </Notice>
  {:else if stop?.kind === 'overLimit'}
    <Notice tone="warn" testid="changes-limit">
      {w(`limit_${stop.limit}`)} {w('splitWarning')}
      {#snippet action()}
        <Button size="sm" disabled={refusal !== null} testid="changes-split" onclick={() => void save(changed, true)}>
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
  {#if editor.mayBeOutdated || checked.error !== undefined}
    <Notice tone="warn" testid="changes-unchecked">{w('uncheckedReview')}</Notice>
  {/if}
  {#if deleted.error !== undefined}
    <Notice tone="warn">{w('previewFailed', { error: errorText(deleted.error) })}</Notice>
  {/if}
  <ul {@attach review.call.shown} {@attach confirmByShortcut} {@attach ignoreDoubleClicks} {@attach showFirstBlocked}>
    {#each changed as draft (draft)}
      <ChangeItem
        {draft}
        deleted={deleted.value?.get(draft)}
        isOnly={changed.length === 1}
        isRevealed={revealed.has(draft)}
        isDisabled={review.call.isRunning || props.refusal !== null}
        onreveal={(isOn) => (isOn ? revealed.add(draft) : revealed.delete(draft))}
        onsave={() => void save([draft])}
        onopen={() => open(draft)}
        ondiscard={() => discard(draft)}
        onrebase={() => keepMine(draft)}
        onconfirm={(confirmation) => resolve(() => (draft.confirmation = confirmation))}
      />
    {/each}
  </ul>
  {#if discarded.length > 0}
    <Notice testid="changes-discarded">
      {discardedText(app, discarded)}
      {#snippet action()}
        <Button size="sm" disabled={review.call.isRunning} testid="changes-restore" onclick={restoreDiscarded}>
          {w('restoreDiscarded')}
        </Button>
      {/snippet}
    </Notice>
  {/if}
  {#if restorableMerges.length > 0}
    <Notice>
      {w('mergeDiscarded', { n: restorableMerges.length })}
      {#snippet action()}
        <Button size="sm" disabled={review.call.isRunning} testid="merges-restore" onclick={restoreMerges}>
          {w('restoreDiscarded')}
        </Button>
      {/snippet}
    </Notice>
  {/if}
  {#snippet footer()}
    {#if hasCommand}
      {@const transaction = transactionOf(changed.map((draft) => draft.merged ?? draft))}
      <CommandButton choices={[commandChoice(viewMessages('save'), transaction, cluster)]} testid="changes-code" />
    {/if}
    <span class="sm dim grow">
      {#if refusal !== null}{refusal}
      {:else if changed.length === 1 && changed[0]?.change === 'edit'}
        <Checkbox checked={preferences.reviewFirst} testid="review-first" onchange={(isOn) => preferences.setReviewFirst(isOn)}>
          {w('reviewFirst')}
        </Checkbox>
      {/if}
    </span>
    <span data-autofocus={hasDeletions ? '' : undefined}><CancelButton running={review.call.isRunning} {onclose} /></span>
    <span data-autofocus>
      <Button
        variant={hasDeletions ? 'dangerFill' : 'primary'}
        kbd={hasDeletions ? undefined : app.shortcuts.display('mod+s')}
        disabled={isDisabled}
        busy={review.call.isRunning}
        busyLabel={viewMessages('saving')}
        testid="changes-save"
        onclick={() => void save(changed)}
      >{needsMerge ? w('mergeAndSave') : w('save', { n: changed.length })}</Button>
    </span>
  {/snippet}
</WriteDialog>

<style>
  /* The list scrolls separately, so that the notices stay visible. */
  ul {
    position: relative;
    min-height: 40px;
    overflow-y: auto;
  }
</style>
