import { app, type BrowserWindow, dialog } from 'electron';
import type { NativeMessages } from '../desktop/messages.ts';
import { PageRecovery } from '../desktop/page-recovery.ts';

/** Reloads a crashed renderer, which restores its view from the URL. */
export function recoverPage(
  window: BrowserWindow,
  messages: () => NativeMessages,
  onGone: (reason: string) => void,
): void {
  const recovery = new PageRecovery();
  window.webContents.on('render-process-gone', (_event, { reason }) => {
    onGone(reason);
    const next = recovery.next(reason, Date.now());
    if (next === 'reload') window.webContents.reload();
    if (next !== 'ask') return;
    const { pageEnded, pageEndedDetail, reload, quit } = messages();
    const question = { type: 'error' as const, message: pageEnded, detail: pageEndedDetail };
    void dialog
      .showMessageBox(window, { ...question, buttons: [reload, quit] })
      .then(({ response }) => (response === 0 ? window.webContents.reload() : app.quit()));
  });
}
