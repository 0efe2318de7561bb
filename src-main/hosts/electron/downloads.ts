import { chmod } from 'node:fs/promises';
import { app, dialog, type Session } from 'electron';
import type { NativeMessages } from '../desktop/messages.ts';

/** Handles exports as a browser would: it shows a save dialog and reports failures. */
export function followDownloads(session: Session, messages: () => NativeMessages): void {
  session.on('will-download', (_event, item) => {
    // By default the title is the URL, and Linux overwrites a file without asking.
    item.setSaveDialogOptions({
      title: messages().saveAs,
      properties: ['createDirectory', 'showOverwriteConfirmation'],
    });
    item.once('done', (_done, state) => {
      const path = item.getSavePath();
      if (state === 'interrupted') dialog.showErrorBox(messages().notSaved, path);
      // Exports can contain secrets. Some file systems have no modes.
      if (state === 'completed') chmod(path, 0o600).catch(() => {});
      if (state === 'completed') app.dock?.downloadFinished(path);
    });
  });
}
