import { dialog } from 'electron';

/**
 * Returns a callback that reports, once, that a command is using the data folder. The app opens when the command
 * finishes.
 */
export function busyNotifier(): (message: string) => true {
  let isReported = false;
  return (detail) => {
    if (!isReported)
      void dialog.showMessageBox({ type: 'info', message: 'Raftdeck is waiting', detail });
    isReported = true;
    return true;
  };
}
