/** Loads the editor's code, which is large, and keeps it so that later editors appear in the frame of their value. */
import { Scheduler } from '#lib/scheduler.ts';

/** The list's rows and their values come first. */
const PRELOAD_DELAY_MS = 150;

export type EditorModule = typeof import('./code-editor.ts');

let loaded: EditorModule | null = null;

export async function loadEditor(): Promise<EditorModule> {
  loaded ??= await import('./code-editor.ts');
  return loaded;
}

/** Loads the code shortly, unless the returned function is called first. A load error is shown when a key is opened. */
export function preloadEditor(): () => void {
  const loading = new Scheduler(() => void loadEditor().catch(() => {}), PRELOAD_DELAY_MS);
  loading.schedule();
  return () => loading.cancel();
}
