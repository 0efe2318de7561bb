import type { AppContext } from '#lib/context.ts';
import type { Draft, DraftRecord } from '../detail/drafts/draft.svelte.ts';
import type { Editor } from '../detail/drafts/editor.svelte.ts';
import { keyChangesMessages } from './messages.ts';

/** Discards drafts, and offers to bring back those that had changes. */
export function discardWithUndo(app: AppContext, editor: Editor, drafts: readonly Draft[]): void {
  const records = drafts.filter(({ isChanged }) => isChanged).map((draft) => draft.undoRecord());
  for (const draft of drafts) editor.discard(draft);
  if (records.length > 0) reportDiscarded(app, editor, records);
}

/** Closes a draft's merge without its result, and offers to bring it back if the user has worked on it. */
export function discardMerge(app: AppContext, draft: Draft): void {
  const { merge } = draft;
  draft.merge = null;
  if (!merge?.model?.hasWork) return;
  const w = app.i18n.messages(keyChangesMessages);
  const run = () => {
    draft.merge = merge;
  };
  app.toasts.done(w('mergeDiscarded', { n: 1 }), {
    label: w('restoreDiscarded'),
    run,
    ...(app.cluster && { undoesIn: app.cluster.id }),
  });
}

/** Shows a toast whose Undo restores the discarded drafts. */
export function reportDiscarded(
  app: AppContext,
  editor: Editor,
  records: readonly DraftRecord[],
): void {
  const label = app.i18n.messages(keyChangesMessages)('restoreDiscarded');
  app.toasts.done(discardedText(app, records), {
    label,
    run: () => editor.restore(records),
    undoesIn: editor.clusterId,
  });
}

export function discardedText(app: AppContext, records: readonly DraftRecord[]): string {
  const message = records.some(({ mayBeSaved }) => mayBeSaved) ? 'discardedUnknown' : 'discarded';
  return app.i18n.messages(keyChangesMessages)(message, { n: records.length });
}
