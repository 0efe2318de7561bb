/** State shared between the modules: the app's lifecycle and its windows. */
import type { BrowserWindow } from 'electron';
import type { Chromium } from './chromium.ts';

export const life = {
  isReady: false,
  /** Set once the app is ready. */
  chromium: undefined as Chromium | undefined,
  windows: new Set<BrowserWindow>(),
  /** Called when the last window closes. `app` decides what happens next. */
  onAllClosed: () => {},
};

/** Throws if the app is not ready, as many Electron calls do. `message` is Electron's own error text. */
export function needsReady(message: string): void {
  if (!life.isReady) throw new Error(message);
}
