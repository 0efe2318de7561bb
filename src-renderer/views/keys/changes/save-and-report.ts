import { errorText } from '#api/client.ts';
import { storePrefixOf } from '#common/kubernetes/store.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayShort } from '#lib/bytes.ts';
import type { AppContext } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { undoAction } from '#lib/undo-edit.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import type { ChangeReview, SaveOptions } from './change-review.svelte.ts';
import { keyChangesMessages } from './messages.ts';
import { revertAction } from './revert-edit.ts';

interface SaveContext {
  app: AppContext;
  model: KeysModel;
  /** The cluster of the drafts, which may no longer be selected when the save ends. */
  cluster: ClusterSummary;
  review: ChangeReview;
}

/** Saves drafts, reports what was written in a toast with Undo, and reloads. Returns whether all of them were saved. */
export async function saveAndReport(
  context: SaveContext,
  drafts: Draft[],
  options: SaveOptions = {},
): Promise<boolean> {
  const { app, model, cluster, review } = context;
  const w = app.i18n.messages(keyChangesMessages);
  const [first] = drafts;
  const isOnePut = drafts.length === 1 && first?.change !== 'delete';
  const result = await review.save(drafts, options);
  if (result === null || result.revisions.length === 0) return false;

  const { revisions, transactions, undoId, stop, isMerged, reverse } = result;
  // Undo shows a warning if any key belongs to Kubernetes.
  const inStore = drafts.find(({ key }) => storePrefixOf(cluster, key) !== null);
  // A key that needed a merge is probably written again before the user can undo the save.
  const ifChanged = isMerged && reverse !== null ? revertAction(app, model, reverse) : undefined;
  const key = (inStore ?? first)?.key ?? new Uint8Array();
  const edit = { key, hasOtherKeys: drafts.length > 1, undoId, ifChanged };
  const undo = undoAction(app, model.operations.client, cluster, edit, () => void model.reload());
  const facts = { cluster: cluster.name, n: revisions.length, revision: Math.max(...revisions) };
  if (stop !== null) {
    const stopped = w('savedPart', { ...facts, saved: facts.n, total: drafts.length });
    app.toasts.failed(joinSentences(stopped, errorText(review.error)), undo, { clusterId: null });
  } else if (transactions === 0) app.toasts.done(w('alreadySaved', facts));
  else if (transactions > 1) app.toasts.done(w('savedSplit', { ...facts, transactions }), undo);
  else if (isOnePut && first !== undefined) {
    app.toasts.done(
      w(isMerged ? 'mergedKey' : 'savedKey', { ...facts, key: displayShort(first.key, 80) }),
      undo,
    );
  } else app.toasts.done(w('saved', facts), undo);
  // A search of a large cluster is too slow to repeat for one key.
  void (drafts.length === 1 ? model.browser.refresh() : model.reload());
  return stop === null;
}
