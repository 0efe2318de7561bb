<script lang="ts">
import { errorText } from '#api/client.ts';
import { plainPreview } from '#common/values/preview.ts';
import Badge from '#components/Badge.svelte';
import Button from '#components/controls/Button.svelte';
import DiffView from '#components/DiffView.svelte';
import KeyName from '#components/KeyName.svelte';
import { writeMessages } from '#components/overlays/write-messages.ts';
import { valueMessages } from '#components/values/messages.ts';
import PreviewText from '#components/values/PreviewText.svelte';
import RevealButton from '#components/values/RevealButton.svelte';
import type { KeyPreview } from '#contract/keys/search.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { diffLines, diffRows, splitLines } from '#lib/text/line-diff.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import { kindLabel } from '../detail/kind-label.ts';
import { keyDetailMessages } from '../detail/messages.ts';
import { TextIssue } from '../detail/text-issue.svelte.ts';
import { keysMessages } from '../messages.ts';
import { canSaveMerged } from './change-review.svelte.ts';
import { keyChangesMessages } from './messages.ts';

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
}: Props = $props();
const w = useMessages(keyChangesMessages);
const viewMessages = useMessages(keysMessages);
const detailMessages = useMessages(keyDetailMessages);
const valueText = useMessages(valueMessages);
const writeText = useMessages(writeMessages);
const access = useAccess();

/** A longer diff scrolls in its own box. */
const MAX_INLINE_ROWS = 16;
const TONES = { edit: 'plain', create: 'ok', delete: 'danger' } as const;

const { save, bytes, latest } = $derived(draft);
const mergesCleanly = $derived(draft.merged !== null);
const hasEdit = $derived(draft.merged?.isChanged === false && save.kind !== 'saving');
const conflict = $derived(mergesCleanly ? null : draft.conflict);
const kind = $derived(draft.change ?? 'edit');
const name = $derived(displayBytes(draft.key));
const isSaving = $derived(save.kind === 'saving');
const canReveal = $derived(draft.hasSecrets && kind !== 'delete');
const canMerge = $derived(conflict?.theirs != null && kind !== 'delete');
const checked = new TextIssue(() => ({ language: draft.checkedAs, text: draft.text }));

/** The value that the save replaces, apart from changes that a merge keeps. A collected deletion holds only a revision. */
const replaced = $derived.by(() => {
  if (latest !== null && !isSaving && !mergesCleanly) return latest.theirs?.value ?? null;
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
  const merged = draft.merged?.isChanged ? draft.merged : null;
  const before = merged?.baseValue ?? replaced;
  const text = before && draft.shownAs(before);
  const from = text === null ? [] : splitLines(text);
  const to = splitLines(
    (merged?.bytes.ok ? draft.shownAs(merged.bytes.bytes) : null) ?? draft.text,
  );
  const hunks = diffLines(from, to);
  return hunks.length === 0 ? [] : diffRows(from, to, hunks);
});
</script>

<li data-testid="change-item" data-state={conflict === null ? save.kind : 'conflict'}>
  <div class="line">
    <Badge tone={TONES[kind]}>{w(`kind_${kind}`)}</Badge>
    <h3 class="mono grow"><KeyName shown={name} wrap /></h3>
    {#if draft.mayBeSaved}<span class="t-warn">{w('mayBeSaved')}</span>{/if}
    {#if mergesCleanly}<span class="dim" data-testid="change-merges">{w(hasEdit ? 'hasEdit' : 'mergesCleanly')}</span>{/if}
    {#if canReveal}<RevealButton {isRevealed} onchange={onreveal} />{/if}
    {#if !canMerge}
      <Button size="sm" variant="quiet" disabled={isSaving} testid="change-open" onclick={onopen}>
        {w(mergesCleanly ? 'merge' : 'open')}
      </Button>
    {/if}
    {#if !isOnly && conflict === null}
      <Button size="sm" variant="quiet" disabled={isDisabled || !canSaveMerged(draft)} testid="change-save" onclick={onsave}>
        {w(kind === 'delete' ? 'deleteOnly' : mergesCleanly ? 'mergeOnly' : 'saveOnly')}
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
    <div class="line">
      <p class="t-warn grow">
        {conflict.theirs === null ? w('removed') : w('modified', { revision: conflict.theirs.modRevision })}
        {#if conflict.theirs === null && kind === 'edit'}{w('recreates')}{/if}
      </p>
      {#if canMerge}<Button size="sm" testid="change-open" onclick={onopen}>{w('merge')}</Button>{/if}
      <Button size="sm" testid="change-rebase" onclick={onrebase}>{w('useMine')}</Button>
    </div>
  {:else if save.kind === 'invalid'}
    <p class="t-danger" role="alert" data-testid="change-invalid">{errorText(save.error)}</p>
  {:else if !bytes.ok && kind !== 'delete'}
    <p class="t-danger">{w('invalid')}</p>
  {/if}
  {#if draft.changesLineEndings && kind === 'edit'}
    <p class="t-warn" data-testid="change-endings">
      {detailMessages('endingsUnified', { ending: draft.lineEnding.toUpperCase() })}
    </p>
  {/if}
  {#if canReveal && !isRevealed}
    <p class="dim">{valueText('masked')}</p>
  {:else if rows.length > 0}
    {#if checked.found !== null && draft.message === null}
      {@const { line, message } = checked.found}
      <p class="t-warn" data-testid="change-issue">
        {detailMessages('issueLine', { language: kindLabel(detailMessages, draft.checkedAs), line, message })}
      </p>
    {/if}
    <div class:long={rows.length > MAX_INLINE_ROWS}>
      <DiffView {rows} label={name} isInline={rows.length <= MAX_INLINE_ROWS} isReview testid="change-diff" />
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
    display: flex;
    flex-direction: column;
    gap: var(--s-1);
    padding-block: var(--s-1) var(--s-3);
    font-size: var(--text-sm);
  }
  .line {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  h3 {
    font-size: inherit;
    overflow-wrap: anywhere;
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
