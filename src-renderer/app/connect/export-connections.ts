import { joinSentences } from '#lib/format.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';
import type { AppState } from '../app-state.svelte.ts';
import { connectMessages } from './messages.ts';

/** Saves all connections, or only one, as a file that can be imported, and reports that in a toast. */
export async function exportConnections(
  app: AppState,
  only?: { id: string; name: string },
): Promise<void> {
  const { text, count } = await app.client.call('profiles.export', only ? { only: only.id } : {});
  const subject = only ? ['connection', only.name] : ['connections'];
  const name = fileName(['raftdeck', ...subject], 'json', Date.now());
  saveBlob(name, new Blob([text], { type: 'application/json' }));
  const w = app.i18n.messages(connectMessages);
  app.toasts.done(joinSentences(w('exported', { n: count }), w('transferText')));
}
