<script lang="ts">
import { errorText } from '#api/client.ts';
import { plainPreview } from '#common/values/preview.ts';
import Badge from '#components/Badge.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import DiffView from '#components/DiffView.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import { writeMessages } from '#components/overlays/write-messages.ts';
import { valueMessages } from '#components/values/messages.ts';
import PreviewText from '#components/values/PreviewText.svelte';
import RevealButton from '#components/values/RevealButton.svelte';
import { provideReveal, useIsHidden } from '#components/values/reveal.svelte.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { diffLines, diffRows, splitLines } from '#lib/text/line-diff.ts';
import type { Confirmation, Draft } from '../detail/drafts/draft.svelte.ts';
import { kindLabel } from '../detail/kind-label.ts';
import { keyDetailMessages } from '../detail/messages.ts';
import { TextIssue } from '../detail/text-issue.svelte.ts';
import { keysMessages } from '../messages.ts';
import { canSaveMerged } from './change-review.svelte.ts';
import { type HeldVersion, holdVersion } from './held-version.ts';
import { findItemLines } from './item-lines.ts';
import { keyChangesMessages } from './messages.ts';
import { describeChanges, findDisplacedEdit, maskOtherLines } from './shown-changes.ts';
import TheirChanges from './TheirChanges.svelte';

interface Props {
  draft: Draft;
  /** The value that a deletion removes. It is null for a missing key, and undefined until it has been read. */
  deleted: KeyPreview | null | undefined;
  /** Whether there are no other changes. */
  isOnly: boolean;
  isRevealed: boolean;
  /** Whether saving is not possible now. */
  isDisabled: boolean;
  onreveal: (isRevealed: boolean) => void;
  /** Saves this change without the others. */
  onsave: () => void;
  onopen: () => void;
  ondiscard: () => void;
  /** Resolves the draft's conflict in its favour. */
  onrebase: () => void;
  onconfirm: (confirmation: Confirmation | null) => void;
}

const {
  draft,
  deleted,
  isOnly,
  isRevealed,
  isDisabled,
  onreveal,
  onsave,
  onopen,
  ondiscard,
  onrebase,
  onconfirm,
}: Props = $props();
const w = useMessages(keyChangesMessages);
const viewMessages = useMessages(keysMessages);
const detailMessages = useMessages(keyDetailMessages);
const valueText = useMessages(valueMessages);
const writeText = useMessages(writeMessages);
const access = useAccess();
provideReveal(() => isRevealed);
const isHidden = useIsHidden();

/** A longer diff scrolls in its own box. The lines that name the edited item must not push the edit out of that. */
const MAX_INLINE_ROWS = { alone: 16, withItem: 40 };
const TONES = { edit: 'plain', create: 'ok', delete: 'danger' } as const;

const { save, bytes, latest } = $derived(draft);
let lastHeld: HeldVersion | null = null;
const held = $derived.by(() => {
  lastHeld = holdVersion(draft, lastHeld);
  return lastHeld;
});
const proposal = $derived(held?.proposal ?? null);
const isDoubtful = $derived(held?.isDoubtful === true);
const theirChanges = $derived(held === null ? [] : describeChanges(draft.key, held));
const displaced = $derived(
  held && isDoubtful && !isHidden() && (isRevealed || !draft.hasSecrets)
    ? findDisplacedEdit(draft.text, held)
    : null,
);
const conflict = $derived(draft.needsDecision ? draft.conflict : null);
const kind = $derived(draft.change ?? 'edit');
const name = $derived(displayBytes(draft.key));
const isSaving = $derived(save.kind === 'saving');
const isSecret = $derived(draft.hasSecrets && kind !== 'delete');
const hasCredentials = $derived(theirChanges.some(({ maskedName }) => maskedName !== null));
/** The draft's own write is not covered by its confirmation. */
const isConfirmed = $derived(draft.isConfirmed || isSaving);
const status = $derived.by(() => {
  if (conflict !== null) return 'conflict';
  return isDoubtful && !isConfirmed ? 'unconfirmed' : save.kind;
});
const overwriteLabel = $derived.by(() => {
  if (conflict?.theirs === null) return viewMessages('recreate');
  return kind === 'delete' ? w('deleteTheirs') : viewMessages('overwrite');
});
const canMerge = $derived(conflict?.theirs != null && kind !== 'delete');
const checked = new TextIssue(() => ({ language: draft.checkedAs, text: draft.text }));

/** The value that the diff starts from, unless there is a merge. A collected deletion holds only a revision. */
const replaced = $derived.by(() => {
  if (latest !== null && !isSaving && held === null) return latest.theirs?.value ?? null;
  return kind === 'edit' ? draft.baseValue : null;
});
/** A deletion shows no diff, even in a conflict, because the user may never have opened the value. */
const removed = $derived.by(() => {
  if (replaced === null) return latest === null ? deleted : null;
  return { valueBytes: replaced.length, preview: plainPreview(draft.key, replaced) };
});
const rows = $derived.by(() => {
  if (kind === 'delete') return [];
  // The lines around an edit show which item it changes, so they come from the version that will be written.
  const merged = proposal?.isChanged ? proposal : null;
  const before = merged?.baseValue ?? replaced;
  const text = before && draft.shownAs(before);
  const from = text === null ? [] : splitLines(text);
  const to = splitLines(
    (merged?.bytes.ok ? draft.shownAs(merged.bytes.bytes) : null) ?? draft.text,
  );
  const hunks = diffLines(from, to);
  const pinned = held === null ? undefined : findItemLines(from, to);
  const all = hunks.length === 0 ? [] : diffRows(from, to, hunks, { pinned });
  if (held === null || !hasCredentials || isRevealed) return all;
  return maskOtherLines(
    all,
    [held.baseText, draft.text],
    theirChanges,
    `(${valueText('maskedPreview')})`,
  );
});
const isInline = $derived(rows.length <= MAX_INLINE_ROWS[held === null ? 'alone' : 'withItem']);

$effect(() => {
  if (!isDoubtful || isSaving) return;
  draft.doubtedText = draft.text;
  // A confirmation that a write has ended does not return if that write is undone.
  if (!draft.isConfirmed) draft.confirmation = null;
});

function confirm(isOn: boolean): void {
  onconfirm(
    isOn && held?.proposal ? { text: draft.text, seen: held, merged: held.proposal.text } : null,
  );
}
</script>

<li class="flex-column" data-testid="change-item" data-state={status}>
  <div class="line hstack">
    <Badge tone={TONES[kind]}>{w(`kind_${kind}`)}</Badge>
    <h3 class="mono grow text-break"><KeyName shown={name} wrap /></h3>
    {#if draft.mayBeSaved}<span class="t-warn">{w('mayBeSaved')}</span>{/if}
    {#if proposal?.isChanged === false}<span class="dim" data-testid="change-merges">{w('hasEdit')}</span>
    {:else if proposal !== null && !isDoubtful}<span class="dim" data-testid="change-merges">{w('noOverlap')}</span>{/if}
    {#if isSecret || hasCredentials || isRevealed || (isHidden() && kind !== 'delete')}<RevealButton {isRevealed} onchange={onreveal} />{/if}
    {#if !canMerge}
      <Button size="sm" variant="quiet" disabled={isSaving} testid="change-open" onclick={onopen}>
        {w(proposal !== null ? 'merge' : 'open')}
      </Button>
    {/if}
    {#if !isOnly && conflict === null}
      <Button size="sm" variant="quiet" disabled={isDisabled || !canSaveMerged(draft)} testid="change-save" onclick={onsave}>
        {w(kind === 'delete' ? 'deleteOnly' : proposal !== null ? 'mergeOnly' : 'saveOnly')}
      </Button>
    {/if}
    <Button size="sm" variant="quiet" disabled={isSaving} testid="change-discard" onclick={ondiscard}>
      {viewMessages('discard')}
    </Button>
  </div>
  {#if draft.lease !== undefined}<p class="dim">{viewMessages('lease')} {formatLeaseId(draft.lease)}</p>{/if}
  {#if !access.canWrite(draft.key)}
    <p class="t-danger">{writeText('notAllowed', { user: access.user?.name ?? '' })}</p>
  {/if}
  {#if conflict !== null}
    <div class="line hstack">
      <p class="t-warn grow">
        {#if conflict.theirs === null}{w('removed')}
        {:else if held !== null}{w('notMerged')}
        {:else}{w('modified', { revision: conflict.theirs.modRevision })}{/if}
        {#if conflict.theirs === null && kind === 'edit'}{w('recreates')}{/if}
      </p>
      {#if canMerge}<Button size="sm" testid="change-open" onclick={onopen}>{w('merge')}</Button>{/if}
      <Button size="sm" variant="danger" testid="change-rebase" onclick={onrebase}>{overwriteLabel}</Button>
    </div>
  {:else if save.kind === 'invalid'}
    <p class="t-danger" role="alert" data-testid="change-invalid">{isHidden() ? w('invalid') : errorText(save.error)}</p>
  {:else if !bytes.ok && kind !== 'delete'}
    <p class="t-danger">{w('invalid')}</p>
  {/if}
  {#if isDoubtful}
    <Notice tone={displaced ? 'danger' : 'warn'} testid="change-doubtful">
      {#if displaced}{w('displaced', { from: displayText(displaced.from), to: displayText(displaced.to) })}
      {:else}{w('checkItem')}{/if}
      {#snippet action()}
        <Checkbox checked={isConfirmed} disabled={isSaving} testid="change-confirm" onchange={confirm}>{w('confirmItem')}</Checkbox>
      {/snippet}
    </Notice>
  {/if}
  {#if held !== null && (isRevealed || !isSecret)}
    {@const isOutdated = held.revision !== latest?.theirs?.modRevision && !isSaving}
    <TheirChanges {held} changes={theirChanges} {isOutdated} isMasked={hasCredentials && !isRevealed} />
    <h4 class="med">{w(proposal?.isChanged ? 'yourChangeMerged' : 'yourChange')}</h4>
  {/if}
  {#if draft.changesLineEndings && kind === 'edit'}
    <p class="t-warn" data-testid="change-endings">
      {detailMessages('endingsUnified', { ending: draft.lineEnding.toUpperCase() })}
    </p>
  {/if}
  {#if isSecret && !isRevealed}
    <p class="dim">{valueText('masked')}</p>
  {:else if rows.length > 0}
    {#if checked.found !== null && draft.message === null}
      {@const { line } = checked.found}
      <!-- A parser's message can quote the value. -->
      {@const message = isHidden() ? '…' : checked.found.message}
      <p class="t-warn" data-testid="change-issue">
        {detailMessages('issueLine', { language: kindLabel(detailMessages, draft.checkedAs), line, message })}
      </p>
    {/if}
    <div class:long={!isInline}>
      <DiffView {rows} label={name} {isInline} isReview testid="change-diff" />
    </div>
  {:else if kind === 'delete'}
    <p class="deleted dim ell" data-testid="change-deleted">
      {#if removed === null}{w('missing')}
      {:else if removed !== undefined}{formatBytes(removed.valueBytes)} · <PreviewText preview={removed.preview} />{/if}
    </p>
  {:else if draft.isApplied && !isSaving}
    <p class="dim">{w('applied')}</p>
  {:else if bytes.ok}
    <p class="dim">
      {viewMessages('changed', { size: formatBytes(bytes.bytes.length), was: formatBytes(replaced?.length ?? 0) })}
    </p>
  {/if}
</li>

<style>
  li {
    gap: var(--s-1);
    padding-block: var(--s-1) var(--s-3);
    font-size: var(--text-sm);
  }
  h4 {
    margin: var(--s-1) 0 0;
  }
  /* Sets an item with its own headings apart from the next one. */
  li:has(h4):not(:last-child) {
    padding-bottom: var(--s-6);
  }
  /* The buttons below must not move when the value arrives. */
  .deleted {
    height: 1lh;
  }
  .long {
    display: flex;
    flex-direction: column;
    height: 320px;
  }
</style>
