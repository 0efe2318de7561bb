/** Reverts saved edits by means of drafts, which are reviewed and merged like any other edit. */
import { errorText } from '#api/client.ts';
import { displayShort, typedBytes, utf8Encode } from '#lib/bytes.ts';
import type { AppContext } from '#lib/context.ts';
import type { Toast } from '#lib/toasts.svelte.ts';
import { undoMessages } from '#lib/undo-messages.ts';
import type { ViewParams } from '#lib/view.ts';
import { Draft, type DraftRecord } from '../detail/drafts/draft.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keyChangesMessages } from './messages.ts';

/** Returns the action that opens the review of drafts which revert a save. */
export function revertAction(
  app: AppContext,
  model: KeysModel,
  reverse: DraftRecord[],
): NonNullable<Toast['action']> {
  const { editor } = model.browser;
  const w = app.i18n.messages(keyChangesMessages);
  const run = (): void => {
    const edited = reverse.find(({ key }) => editor.changeOf(key) !== null);
    if (edited !== undefined) {
      const text = w('revertBlocked', { key: displayShort(edited.key, 80) });
      app.toasts.failed(text, revertAction(app, model, reverse), { clusterId: editor.clusterId });
      return;
    }
    editor.restore(reverse);
    app.goTo(editor.clusterId, 'keys');
    model.reviewChanges();
  };
  return { label: app.i18n.messages(undoMessages)('revertMine'), run };
}

/** Follows a link from History, which names a `key`, the revision to `revert` and the `operation` that recorded it. */
export async function revertLinkedEdit(
  app: AppContext,
  model: KeysModel,
  params: ViewParams,
): Promise<void> {
  if (params.key === undefined || params.revert === undefined) return;
  const w = app.i18n.messages(keyChangesMessages);
  const key = typedBytes(params.key);
  const origin = { clusterId: model.operations.clusterId, key };
  try {
    const reverse = await readReverse(model, key, Number(params.revert), params.operation);
    if (reverse === null) app.toasts.failed(w('revertGone'), undefined, origin);
    else revertAction(app, model, [reverse]).run();
  } catch (error) {
    app.toasts.failed(w('revertFailed', { error: errorText(error) }), undefined, origin);
  }
}

async function readReverse(
  model: KeysModel,
  key: Uint8Array,
  revision: number,
  operation: string | undefined,
): Promise<DraftRecord | null> {
  const { client, clusterId } = model.operations;
  const { before, after } = await client.call('history.values', {
    clusterId,
    key,
    revision,
    operation,
  });
  if (before === null || after === null) return null;
  const { decoder } = model.browser.editor;
  const [old, saved] = await Promise.all(
    [before, after].map((value) => decoder.decode({ key, value })),
  );
  if (saved?.format !== 'protobuf' || saved.text === null || !old?.text) {
    return Draft.ofChange(key, after, before, revision).record();
  }
  const draft = Draft.ofChange(key, utf8Encode(saved.text), utf8Encode(old.text), revision);
  return { ...draft.record(), message: { type: saved.title, stored: after } };
}
