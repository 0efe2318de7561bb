import { dialog, Notification } from 'electron';
import type { LaunchReporter } from '../desktop/launch-reports.ts';

const TITLE = 'Raftdeck is waiting';

/**
 * Returns a callback that reports, once, that a command is using the data folder. The app opens when the command
 * finishes.
 */
export function busyNotifier(start: LaunchReporter): (message: string) => true {
  let isReported = false;
  return (detail) => {
    if (isReported) return true;
    isReported = true;
    start.report({ event: 'waiting', message: detail });
    // On macOS, a message box without a parent window blocks the process until it is dismissed.
    if (process.platform === 'darwin') new Notification({ title: TITLE, body: detail }).show();
    else void dialog.showMessageBox({ type: 'info', message: TITLE, detail });
    return true;
  };
}
