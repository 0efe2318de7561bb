/** The names of the shell's dialogs, of which one can be open. */
export type OpenDialog =
  | 'palette'
  | 'shortcuts'
  | 'settings'
  | 'remove'
  | 'allowWriting'
  | 'look'
  | 'clone'
  | 'export'
  | 'database'
  | 'clientHost'
  | 'clusterSettings'
  | 'reset'
  | 'connect'
  | 'secure'
  | 'stop'
  | 'diagnostics'
  | 'about'
  | 'snapshot'
  | null;

/** Returns whether a dialog is independent of the cluster in which it was opened. */
export function isAppDialog(dialog: OpenDialog): boolean {
  const dialogs = ['palette', 'shortcuts', 'settings', 'diagnostics', 'about', 'snapshot'];
  return dialogs.includes(dialog ?? '');
}
