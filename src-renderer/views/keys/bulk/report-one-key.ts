import { expiryLink } from '#components/operations/expiry-link.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayShort, equalBytes, typedBytes } from '#lib/bytes.ts';
import type { AppContext } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { undoAction } from '#lib/undo-edit.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import type { OneKeyChange } from './one-key-change.svelte.ts';
import { oneKeyMessages } from './one-key-messages.ts';

/** Reports a finished change of one key in a toast with Undo, and shows its result. */
export async function reportOneKey(
  app: AppContext,
  model: KeysModel,
  cluster: ClusterSummary,
  change: OneKeyChange,
): Promise<void> {
  const w = app.i18n.messages(oneKeyMessages);
  const { kind, key: source, progress, ttlSeconds, places } = change;
  const key = kind === 'lease' ? source : typedBytes(change.to);
  const named = { key: displayShort(key, 80), cluster: cluster.name };
  const leaseText = () =>
    ttlSeconds === undefined
      ? w(change.lease.trim() === '' ? 'done_detach' : 'done_attach', named)
      : w('done_ttl', { ...named, time: formatTtl(ttlSeconds, app.i18n.language) });
  const text = kind === 'move' || kind === 'copy' ? w(`done_${kind}`, named) : leaseText();

  const { browser, tabs } = model;
  const isOpen = (one: Uint8Array) =>
    browser.opened.key !== null && equalBytes(browser.opened.key, one);
  const ifDeleted =
    kind === 'lease' && expiryLink(app, cluster.id, places, progress?.revision ?? 0);
  const edit = { key, undoId: progress?.id, ...(ifDeleted && { ifDeleted }) };
  app.toasts.done(
    text,
    undoAction(app, change.client, cluster, edit, () => void model.reload()),
  );

  if (kind !== 'lease' && progress !== null)
    model.bookmarks.rename(progress.id, source, key, kind === 'copy');
  // The user may have opened another key while the change was running.
  if (kind === 'move' && isOpen(source)) tabs.replace(source, key);
  else if (kind === 'copy' && isOpen(source)) browser.openKey(key);
  if (kind === 'move') browser.selection.drop((row) => equalBytes(row.key, source));
  await model.reload();
}
