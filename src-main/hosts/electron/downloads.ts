import { app, dialog, type Session } from 'electron';
import type { NativeMessages } from '../desktop/messages.ts';

/** The page's exports: the system asks where to, and what went wrong is told, as a browser would. */
export function followDownloads(session: Session, words: () => NativeMessages): void {
  session.on('will-download', (_event, item) => {
    // The title would be the address, and Linux would replace a file without a question.
    item.setSaveDialogOptions({
      title: words().saveAs,
      properties: ['createDirectory', 'showOverwriteConfirmation'],
    });
    item.once('done', (_done, state) => {
      const path = item.getSavePath();
      if (state === 'interrupted') dialog.showErrorBox(words().notSaved, path);
      if (state === 'completed') app.dock?.downloadFinished(path);
    });
  });
}
