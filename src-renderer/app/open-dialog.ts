const APP_DIALOGS = [
  'palette',
  'shortcuts',
  'settings',
  'diagnostics',
  'about',
  'snapshot',
] as const;

/** The shell's dialogs that belong to no cluster. */
export type AppDialog = (typeof APP_DIALOGS)[number];

/** The shell's dialogs that act on a cluster, which they get when they open. */
export type ClusterDialog =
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
  | 'stop';

/** One dialog of the shell can be open at a time. */
export type OpenDialog = AppDialog | ClusterDialog | null;

export function isAppDialog(dialog: OpenDialog): boolean {
  return APP_DIALOGS.some((name) => name === dialog);
}
