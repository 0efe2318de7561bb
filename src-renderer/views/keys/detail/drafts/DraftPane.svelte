<script lang="ts">
import { untrack } from 'svelte';
import { asCallError, errorText, writeErrorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import DiffView from '#components/DiffView.svelte';
import KubernetesWriteWarning from '#components/kubernetes/KubernetesWriteWarning.svelte';
import Notice from '#components/Notice.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { putIf } from '#lib/code/actions.ts';
import { registerAll, useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { countChanged, diffLines, diffRows, splitLines } from '#lib/text/line-diff.ts';
import { keysMessages } from '../../messages.ts';
import CopyAs from '../CopyAs.svelte';
import CodeEditor from '../code-editor/CodeEditor.svelte';
import { kindLabel } from '../kind-label.ts';
import { keyDetailMessages } from '../messages.ts';
import { TextIssue } from '../text-issue.svelte.ts';
import type { Draft, DraftLineEnding } from './draft.svelte.ts';

interface Props {
  draft: Draft;
  /**
   * Whether the user has just started this draft. A new draft takes the focus; a revisited one leaves it in the list.
   */
  isBegun: boolean;
  reach: ClientSettings;
  /** The reason that saving is disabled, or null. */
  refusal: string | null;
  /** The latest known mod revision of the key, if it differs from the base revision of the draft. */
  newerRevision: number | null;
  /** Whether other keys have unsaved changes, which makes saving them all the primary action. */
  hasOtherChanges: boolean;
  wrap: boolean;
  reviewFirst: boolean;
  onreviewfirst: (value: boolean) => void;
  oncompare: () => void;
  onsave: () => void;
  ondiscard: () => void;
  onback: () => void;
}

const {
  draft,
  isBegun,
  reach,
  refusal,
  newerRevision,
  hasOtherChanges,
  wrap,
  reviewFirst,
  onreviewfirst,
  oncompare,
  onsave,
  ondiscard,
  onback,
}: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

let wasReviewed = $state(false);
let editor: CodeEditor | undefined = $state();
let saveButton: HTMLButtonElement | undefined = $state();

const checked = new TextIssue(() => ({ language: draft.checkedAs, text: draft.text }));
const issue = $derived(checked.found);
const language = $derived(kindLabel(w, draft.checkedAs));
const saveLabel = $derived(
  issue === null || draft.message !== null ? viewMessages('save') : w('saveInvalid', { language }),
);
const bytes = $derived(draft.bytes);
const isSaving = $derived(draft.save.kind === 'saving');
const problem = $derived.by(() => {
  if (bytes.ok) return null;
  const { problem: found } = bytes;
  if (found.kind === 'hexOdd') return viewMessages('hexOdd', { line: found.line });
  if (found.kind === 'hexDigit') return viewMessages('hexDigit', { found: found.found });
  if (found.kind === 'base64') return w('base64Invalid');
  return viewMessages('tooLarge', { size: found.bytes, max: found.maxBytes });
});
const hint = $derived.by(() => {
  if (draft.note === 'formatRefused') return w('formatRefused');
  // Mixed line endings and other encodings have their own explanations.
  const isExplained = draft.hasMixedLines || draft.hasOtherEncoding;
  if (draft.note === 'cannotShow' && !isExplained) return viewMessages('cannotShow');
  if (draft.hasSecrets) return w('secretNotKept');
  if (draft.isTooLargeToStore) return w('notKept');
  return null;
});
const isReview = $derived(draft.stage === 'review' && draft.baseText !== null);
const change = $derived.by(() => {
  if (!isReview) return null;
  const from = splitLines(draft.baseText ?? '');
  const to = splitLines(draft.text);
  const hunks = diffLines(from, to);
  return { rows: diffRows(from, to, hunks), ...countChanged(hunks) };
});
const changedCount = $derived.by(() => {
  if (change === null) return 0;
  return Math.max(change.added, change.removed);
});

// The review replaces the editor, which had the focus, so focus the Save button.
$effect(() => {
  if (!isReview) return;
  wasReviewed = true;
  untrack(() => saveButton?.focus());
});

$effect(() =>
  registerAll(app.shortcuts, [
    {
      // CodeMirror handles this shortcut. It is registered only so that the shortcut list shows it.
      keys: 'shift+alt+m',
      label: () => w('tabLeaves'),
      group: () => viewMessages('title'),
      when: () => !isReview,
      run: () => {},
    },
    {
      keys: 'shift+alt+f',
      label: () => w('format'),
      group: () => viewMessages('title'),
      inFields: true,
      when: () => draft.mode === 'json',
      run: () => draft.reformat(),
    },
    {
      keys: 'escape',
      label: () => w('backToEdit'),
      group: () => viewMessages('title'),
      inFields: true,
      when: () => isReview,
      run: () => (draft.stage = 'edit'),
    },
  ]),
);

function editAsText(ending: DraftLineEnding): void {
  draft.editAsText(ending);
  editor?.focus();
}

export function focus(): void {
  editor?.focus();
}
</script>

{#if isReview && change !== null}
  <div class="modes">
    <span class="med" role="status" data-testid="review-count">
      {#if changedCount > 0}
        {w('changedLines', { n: changedCount })}
      {:else}
        {w(draft.changesLineEndings ? 'reviewOnlyEndings' : 'reviewNothing')}
      {/if}
    </span>
    <span class="t-put">+{change.added}</span>
    <span class="t-danger">−{change.removed}</span>
    <span class="grow"></span>
    <Checkbox checked={reviewFirst} testid="review-first" onchange={onreviewfirst}>
      {w('reviewFirst')}
    </Checkbox>
  </div>
  <DiffView rows={change.rows} label={w('reviewLabel')} testid="review-diff" />
{:else}
  {#if newerRevision !== null}
    <Notice tone="warn" testid="draft-newer">
      {viewMessages('movedSince', { theirs: newerRevision, base: draft.baseModRevision })}
      {#snippet action()}<Button size="sm" onclick={oncompare}>{viewMessages('compare')}</Button>{/snippet}
    </Notice>
  {/if}
  <CodeEditor
    bind:this={editor}
    text={draft.text}
    language={draft.language}
    notation={draft.mode === 'hex' || draft.mode === 'base64' ? draft.mode : 'text'}
    label={viewMessages('valueInput')}
    testid="draft-input"
    {wrap}
    baseline={draft.baseText}
    {issue}
    autofocus={isBegun || wasReviewed}
    autoselect={isBegun && !draft.isChanged && draft.mode === 'text' && !draft.text.includes('\n')}
    onedit={(text) => draft.type(text)}
    onescape={onback}
  />
  <p class="keys xs faint" data-testid="draft-keys">
    {w('editorKeys', { keys: app.shortcuts.display('shift+alt+m') })}
  </p>
  {#if hint !== null}
    <p class="under sm dim" role="status" data-testid="draft-hint">{hint}</p>
  {/if}
  {#if draft.hasOtherEncoding}
    <p class="under sm dim" role="status" data-testid="draft-encoding">{viewMessages('otherEncoding')}</p>
  {/if}
  {#if draft.hasMixedLines}
    <div class="under mixed sm dim" data-testid="draft-mixed">
      <p role="status">{viewMessages('mixedLines')}</p>
      {#each ['lf', 'crlf'] as const as ending (ending)}
        <Button size="sm" testid="draft-text-{ending}" onclick={() => editAsText(ending)}>
          {w('editWithEnding', { ending: ending.toUpperCase() })}
        </Button>
      {/each}
    </div>
  {/if}
{/if}
{#if draft.changesLineEndings}
  <p class="under sm t-warn" role="status" data-testid="draft-endings">
    {w('endingsUnified', { ending: draft.lineEnding.toUpperCase() })}
  </p>
{/if}
{#if problem !== null}
  <p class="under sm t-danger" role="alert" data-testid="draft-problem">{problem}</p>
{:else if draft.save.kind === 'invalid'}
  <Notice tone="danger" testid="draft-invalid">{errorText(draft.save.error)}</Notice>
{:else if issue !== null}
  <Notice tone="warn" testid="draft-issue">
    {draft.message === null
      ? w('issueLine', { language, line: issue.line, message: issue.message })
      : w('messageIssue', { line: issue.line, message: issue.message })}
  </Notice>
{/if}
{#if draft.save.kind === 'failed'}
  {@const error = asCallError(draft.save.error)}
  <Notice tone="danger" testid="draft-failed">
    {viewMessages('saveFailed', { error: writeErrorText(error) })}
    {#if error.outcome !== 'notApplied'}{viewMessages('saveUnknown')}{/if}
  </Notice>
{/if}
<KubernetesWriteWarning places={[{ key: draft.key, isPrefix: false }]} />
<div class="foot-bar save" data-testid="save-bar">
  <span class="med">
    {#if !draft.isChanged}
      {viewMessages('unchanged')}
    {:else if draft.change === 'create'}
      {viewMessages('newKey')}
    {:else if draft.changedLines !== null && draft.changedLines > 0}
      {w('changedLines', { n: draft.changedLines })}
    {:else if bytes.ok}
      {viewMessages('changed', {
        size: formatBytes(bytes.bytes.length),
        was: formatBytes(draft.baseValue.length),
      })}
    {/if}
  </span>
  <span class="faint grow ell">
    {draft.change === 'create' ? viewMessages('createGuard') : w('mergeGuard', { revision: draft.baseModRevision })}
  </span>
  {#if bytes.ok && draft.message === null}
    <CopyAs
      {reach}
      testid="draft-copy-as"
      actions={[
        {
          verb: 'Save',
          action: () =>
            putIf(
              draft.key,
              bytes.ok ? bytes.bytes : new Uint8Array(),
              draft.baseModRevision,
              draft.lease === undefined ? { ignoreLease: draft.baseModRevision > 0 } : { lease: draft.lease },
            ),
        },
      ]}
    />
  {/if}
  <div class="buttons">
    {#if isReview}
      <Button testid="review-back" onclick={() => (draft.stage = 'edit')}>{w('backToEdit')}</Button>
    {:else}
      <Button testid="draft-discard" onclick={ondiscard}>{viewMessages('discard')}</Button>
    {/if}
    <Button
      variant={hasOtherChanges ? 'default' : 'primary'}
      kbd={app.shortcuts.display('mod+s')}
      disabled={!bytes.ok || !draft.isChanged || refusal !== null}
      title={refusal ?? problem ?? ''}
      busy={isSaving}
      busyLabel={viewMessages('saving')}
      bind:element={saveButton}
      testid={isReview ? 'draft-confirm' : 'draft-save'}
      onclick={onsave}
    >{isReview || !reviewFirst ? saveLabel : w('review')}</Button>
  </div>
</div>

<style>
  .modes {
    display: flex;
    align-items: center;
    gap: var(--s-3);
    flex: none;
    flex-wrap: wrap;
    min-height: 36px;
    padding: var(--s-1) var(--s-3) var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  .t-put {
    color: var(--put);
  }
  .under {
    flex: none;
    max-height: 76px;
    overflow: auto;
    padding: var(--s-1) var(--gutter);
    border-top: 1px solid var(--line-1);
    overflow-wrap: anywhere;
  }
  .mixed {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1) var(--s-2);
    max-height: none;
  }
  .save {
    flex-wrap: wrap;
    justify-content: flex-end;
    padding-block: var(--s-1);
    min-height: 44px;
  }
  .buttons {
    display: flex;
    gap: var(--s-2);
  }
  .save .ell {
    flex: 1 1 auto;
  }
  .keys {
    flex: none;
    padding: 2px var(--gutter);
  }
</style>
