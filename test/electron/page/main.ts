/** Runs in a page's main world and its preload world, before any other script. */
import { startMainWorld } from './main-world.ts';
import { startPreloadWorld } from './preload-world.ts';

// docs/api/structures/web-preferences.md, "nodeIntegrationInSubFrames": without it only the top frame has a preload.
if (window.top === window) {
  // DevTools adds the binding to the main process only in the preload world.
  if ('electronSend' in globalThis) startPreloadWorld();
  else startMainWorld();
}
