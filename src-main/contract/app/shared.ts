/** Values that both the renderer and the main process need at run time. This file must not import schemas. */
import type { Settings } from './app.ts';

/** Shortcuts that the UI and the native menu share. */
export const APP_SHORTCUTS = {
  palette: 'mod+k',
  shortcuts: 'mod+/',
  settings: 'mod+,',
  /** Desktop app only, because browsers have their own Find. */
  find: 'mod+f',
} as const;

/** The built manual, relative to the renderer's page. */
export const MANUAL_PATH = 'manual/index.html';

export const DEFAULT_SETTINGS: Settings = {
  theme: 'system',
  language: 'system',
  density: 'compact',
  startClusters: 'lastRun',
  quitClusters: 'stop',
  closeToTray: false,
  notifyTrouble: false,
  confirmStop: true,
  shell: 'system',
  tellNewVersion: false,
  firstSteps: true,
  singleKeys: true,
  hideValues: false,
};

/** Takes the place of the cluster ID in workspace entries that belong to no cluster. */
export const SHARED_WORKSPACE = '_app';
