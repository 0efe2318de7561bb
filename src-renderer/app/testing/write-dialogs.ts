/** Every dialog that writes, with the steps that open and submit it. */
import { CLUSTER_DIALOGS } from './cluster-dialogs.ts';
import type { WriteDialogCase } from './dialog-case.ts';
import { KEY_DIALOGS } from './key-dialogs.ts';
import { SHELL_DIALOGS } from './shell-dialogs.ts';

export const WRITE_DIALOGS: readonly WriteDialogCase[] = [
  ...KEY_DIALOGS,
  ...CLUSTER_DIALOGS,
  ...SHELL_DIALOGS,
];
