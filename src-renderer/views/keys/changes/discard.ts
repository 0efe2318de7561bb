import type { AppContext } from '#lib/context.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import type { Editor } from '../detail/drafts/editor.svelte.ts';
import { keyChangesMessages } from './messages.ts';

/** Discards drafts, and offers to bring back those that had changes. */
export function discardWithUndo(app: AppContext, editor: Editor, drafts: readonly Draft[]): void {
  const w = app.i18n.messages(keyChangesMessages);
  const records = drafts.filter(({ isChanged }) => isChanged).map((draft) => draft.record());
  for (const draft of drafts) editor.discard(draft);
  if (records.length === 0) return;
  const message = records.some(({ mayBeSaved }) => mayBeSaved) ? 'discardedUnknown' : 'discarded';
  const undo = { label: w('restoreDiscarded'), run: () => editor.restore(records) };
  app.toasts.done(w(message, { n: records.length }), undo);
}
