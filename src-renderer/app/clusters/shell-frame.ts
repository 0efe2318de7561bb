import type { AppState } from '../app-state.svelte.ts';
import type { ClusterDialog } from '../open-dialog.ts';

/** Returns the props of `FormDialog` that the shell's cluster dialogs share. Their titles already name the cluster. */
export function shellFrame(app: AppState, dialog: ClusterDialog) {
  function onclose(): void {
    // The dialog may have opened another one.
    if (app.dialog === dialog) app.dialog = null;
  }
  return { cluster: null, width: '440px', isLeft: app.hasLeftDialogCluster, onclose };
}
