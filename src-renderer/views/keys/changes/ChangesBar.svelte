<script lang="ts">
import { tick, untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Icon from '#components/Icon.svelte';
import UnsavedDot from '#components/UnsavedDot.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { displayShort, equalBytes } from '#lib/bytes.ts';
import { usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import type { ClusterProps } from '#lib/view.ts';
import type { Preferences } from '../detail/preferences.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { ChangeReview, canSave } from './change-review.svelte.ts';
import { discardWithUndo } from './discard.ts';
import { followDrafts } from './follow-drafts.svelte.ts';
import { keyChangesMessages } from './messages.ts';
import { saveAndReport } from './save-and-report.ts';

interface Props extends ClusterProps {
  model: KeysModel;
  preferences: Preferences;
  /** Takes the result of the visible merge. Returns false if that merge still has conflicts. */
  finishMerge: () => boolean;
  /** Returns the focus to the list. */
  onback: () => void;
}

const props: Props = $props();
// A save can outlive this component, so these props are read only once.
const { model, client, cluster, preferences, finishMerge, onback } = untrack(() => ({ ...props }));
const app = useApp();
const w = useMessages(keyChangesMessages);
const viewMessages = useMessages(keysMessages);

const { editor, opened } = model.browser;
const { changed } = $derived(editor);
const only = $derived(changed.length === 1 ? changed[0] : undefined);
const conflicts = $derived(changed.filter(({ needsDecision }) => needsDecision).length);
const isSaving = $derived(changed.some(({ save }) => save.kind === 'saving'));
/** The review can be turned off only for a single edit that the user is looking at. */
const skipsReview = $derived.by(() => {
  if (preferences.reviewFirst || only?.change !== 'edit' || only.hasSecrets) return false;
  const isShown = model.panel === 'list' && model.tabs.compared === null;
  const isOpen = opened.key !== null && equalBytes(opened.key, only.key);
  return isShown && isOpen && model.refusal === null && canSave(only);
});

followDrafts(
  client,
  cluster.id,
  editor,
  (key) => can(props.cluster, 'watch') && model.access.canRead(key),
);

const group = () => viewMessages('title');
const saving = { id: 'keys.saveAll', keys: 'mod+s', label: () => w('review'), run: save };
const reviewing = { keys: 'mod+shift+s', label: () => w('reviewAlways'), run: review };
useShortcuts(group, () => [saving, reviewing]);
usePalette(() => (changed.length > 0 ? [saving] : []));

function review(): void {
  if (finishMerge()) model.reviewChanges();
}

function save(): void {
  if (!finishMerge()) return;
  if (skipsReview) void saveImmediately();
  else model.reviewChanges();
}

async function saveImmediately(): Promise<void> {
  const context = { app, model, cluster, review: new ChangeReview(client, cluster.id, editor) };
  await saveAndReport(context, editor.changed);
  // Another client wrote just before the save.
  if (context.review.stop?.kind === 'conflict') model.reviewChanges();
  await tick();
  // The focused element may have been removed with the editor.
  if (isFocusLost()) onback();
}

function discardAll(): void {
  discardWithUndo(app, editor, editor.drafts);
  onback();
}
</script>

{#if changed.length > 0}
  <div class="foot-bar" data-testid="changes-bar">
    <UnsavedDot />
    <span class="status" role="status">
      <span class="strong count">{w('unsaved', { n: changed.length })}</span>
      {#if conflicts > 0}
        <span class="warning t-warn med" data-testid="changes-conflicts">
          <Icon name="alert" size={14} />{w('conflicts', { n: conflicts })}
        </span>
      {/if}
      {#if changed.some(({ mayBeSaved }) => mayBeSaved)}<span class="t-warn">{w('mayBeSaved')}</span>{/if}
    </span>
    <span class="faint grow ell">
      {#if editor.mayBeOutdated}{w('unchecked')}
      {:else if only !== undefined}<span class="mono">{displayShort(only.key, 80)}</span>
      {:else}{w('together')}{/if}
    </span>
    <Button variant="quiet" disabled={isSaving} testid="changes-discard" onclick={discardAll}>
      {only === undefined ? w('discardAll') : viewMessages('discard')}
    </Button>
    <Button
      variant="primary"
      kbd={app.shortcuts.display(saving.keys)}
      busy={isSaving}
      busyLabel={viewMessages('saving')}
      testid="changes-review"
      onclick={save}
    >{skipsReview ? viewMessages('save') : w('review')}</Button>
  </div>
{/if}

<style>
  .foot-bar {
    min-height: 2.75rem;
    padding-right: var(--gutter);
  }
  .status,
  .warning {
    display: flex;
    align-items: center;
    gap: var(--s-3);
  }
  .warning {
    gap: var(--s-1);
  }
  .count {
    font-size: var(--text-md);
  }
</style>
