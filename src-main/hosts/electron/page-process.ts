import { app, type BrowserWindow, dialog } from 'electron';
import type { NativeMessages } from '../desktop/messages.ts';
import { PageRecovery } from '../desktop/page-recovery.ts';

/** Loads a page whose process ended again: it finds its place by its address. */
export function recoverPage(
  window: BrowserWindow,
  words: () => NativeMessages,
  onGone: (reason: string) => void,
): void {
  const recovery = new PageRecovery();
  window.webContents.on('render-process-gone', (_event, { reason }) => {
    onGone(reason);
    const next = recovery.next(reason, Date.now());
    if (next === 'reload') window.webContents.reload();
    if (next !== 'ask') return;
    const { pageEnded, pageEndedDetail, reload, quit } = words();
    const question = { type: 'error' as const, message: pageEnded, detail: pageEndedDetail };
    void dialog
      .showMessageBox(window, { ...question, buttons: [reload, quit] })
      .then(({ response }) => (response === 0 ? window.webContents.reload() : app.quit()));
  });
}
