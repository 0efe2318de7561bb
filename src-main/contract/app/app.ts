/** Calls about the app itself: settings, versions and diagnostics. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, none } from '../fields.ts';
import { type ChosenShell, SHELLS } from './shells.ts';

/** All settings. Omitted ones keep their value. */
export const settingsInput = z
  .object({
    theme: z.enum(['system', 'light', 'dark']),
    language: z.enum(['system', 'en', 'zh']),
    density: z.enum(['compact', 'comfortable']),
    startClusters: z.enum(['lastRun', 'all', 'none']),
    quitClusters: z.enum(['stop', 'leave']),
    closeToTray: z.boolean(),
    notifyTrouble: z.boolean(),
    confirmStop: z.boolean(),
    shell: z.enum(['system', ...SHELLS]),
    tellNewVersion: z.boolean(),
    firstSteps: z.boolean(),
    singleKeys: z.boolean(),
    hideValues: z.boolean(),
  })
  .partial()
  .strict();

const MAX_ENTRY_CHARS = 1_000_000;

export const APP_CALLS = {
  'app.info': {
    input: none,
    output: gives<AppInfo>(),
    effect: 'app',
  },

  'app.about': {
    input: none,
    output: gives<About>(),
    effect: 'app',
  },
  /** The licence texts of the included software. */
  'app.notices': {
    input: none,
    output: gives<{ text: string }>(),
    effect: 'app',
  },
  /** Brings the desktop window to the front, for example after a click on a notification. */
  'app.showWindow': {
    input: none,
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Checks the project's repository for a newer release, if the settings allow it. */
  'app.newVersion': {
    input: none,
    output: gives<{ found: NewVersion | null }>(),
    effect: 'app',
  },
  /** Opens the data folder in the file manager of the machine that runs the app. */
  'app.showDataFolder': {
    input: none,
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Creates a zip file for a bug report, with private data redacted. */
  'app.diagnostics': {
    input: none,
    output: gives<Diagnostics>(),
    effect: 'app',
  },
  /** Logs the crash of a view, so that it appears in the diagnostics. */
  'app.viewBroke': {
    input: z
      .object({
        view: z.string().max(64),
        message: z.string().max(2_000),
        stack: z.string().max(10_000),
      })
      .strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Decides which window shows a notification about the events in a range of revisions. */
  'app.claimNotice': {
    input: z.strictObject({
      tag: z.string().max(MAX_ENTRY_CHARS),
      windowId: z.string().max(64),
      firstRevision: z.number().int(),
      lastRevision: z.number().int(),
    }),
    output: gives<{ isGranted: boolean }>(),
    effect: 'app',
  },
  'settings.set': {
    input: settingsInput,
    output: gives<Settings>(),
    effect: 'app',
  },
  /** Stores an entry of a cluster's workspace, or deletes it if the value is null. */
  'workspace.set': {
    input: inCluster({
      name: z.string().min(1).max(200),
      value: z.string().max(MAX_ENTRY_CHARS).nullable(),
      /** The value that the caller changed. If it is given, only the fields and items that differ from it are written. */
      base: z.string().max(MAX_ENTRY_CHARS).nullable().optional(),
      /** The call fails with NotFound if `clusterId` now belongs to a cluster with another storage id. */
      storageId: z.string().max(200).optional(),
    }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const APP_STREAMS = {
  /** Commands chosen in the native menu or the tray. */
  'app.commands': {
    input: none,
    output: gives<AppCommand>(),
    effect: 'app',
  },
  /** The settings, immediately and after every change. */
  'settings.follow': {
    input: none,
    output: gives<Settings>(),
    effect: 'app',
  },
  /** The entries of all clusters, immediately and after every change. */
  'workspace.follow': {
    input: none,
    output: gives<readonly WorkspaceEntry[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

/** State of the UI that belongs to a cluster, such as its starred keys. Only the renderer interprets the value. */
export interface WorkspaceEntry {
  clusterId: string;
  name: string;
  value: string;
}

export interface Settings {
  theme: 'system' | 'light' | 'dark';
  language: 'system' | 'en' | 'zh';
  density: 'compact' | 'comfortable';
  /** Which local clusters start with the app. lastRun: those that were running when it quit. */
  startClusters: 'lastRun' | 'all' | 'none';
  /** What happens to running local clusters when the app quits. */
  quitClusters: 'stop' | 'leave';
  /** Desktop app only: keep running in the tray when the window is closed. */
  closeToTray: boolean;
  /** Show a notification when a cluster loses its quorum or a node crashes. */
  notifyTrouble: boolean;
  /** Ask for confirmation before stopping a cluster. */
  confirmStop: boolean;
  /** The shell syntax of displayed and copied commands. system: the usual shell of the operating system. */
  shell: 'system' | ChosenShell;
  /** Check for a newer version at startup. */
  tellNewVersion: boolean;
  /** Show the getting-started tips until the user dismisses them. */
  firstSteps: boolean;
  /** Enable single-key shortcuts, such as N. Shortcuts with Ctrl or Alt always work. */
  singleKeys: boolean;
  /** Show no value in any view until the user reveals it. */
  hideValues: boolean;
}

export interface NewVersion {
  version: string;
  /** The release page. */
  url: string;
}

export interface About {
  /** Display names and versions of Raftdeck and its runtimes, such as "Electron" and "Node.js". */
  versions: { name: string; version: string }[];
  /** The etcd on PATH; null if there is none. */
  etcd: { path: string; version: string } | null;
  licence: string;
}

export interface Diagnostics {
  fileName: string;
  zip: Uint8Array;
  /** The files in the zip, with their uncompressed sizes. */
  files: { path: string; bytes: number }[];
  /** The number of redacted values. */
  redactions: number;
}

export type AppCommand =
  | { name: 'palette' | 'find' | 'shortcuts' | 'settings' | 'addCluster' | 'diagnostics' | 'about' }
  | { name: 'openSnapshot' }
  | { name: 'showSnapshot'; clusterId: string }
  /** Both open the cluster; stopCluster also asks whether to stop it. */
  | { name: 'cluster' | 'stopCluster'; clusterId: string };

export interface AppInfo {
  version: string;
  /** cli: a command that runs the app for its own duration. */
  host: 'electron' | 'browser' | 'cli';
  platform: string;
  dataDir: string;
  /** Commands find this folder without --data-dir. */
  isDefaultDataDir: boolean;
  /** The words that start this installation in a shell: `raftdeck` if it is on the PATH, and otherwise its paths. */
  program: string[];
  /** The app can show its data folder in a file manager. */
  canShowFolder: boolean;
  /** The page of the latest release; null if the package has no known repository. */
  releases: string | null;
}
