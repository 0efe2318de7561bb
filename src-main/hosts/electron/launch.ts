/** Starts the desktop app from plain Node, because the command line must not load Electron itself. */
import { spawn } from 'node:child_process';
import { packageRoot } from '#services/app/package-root.ts';
import { LAUNCHER_NODE, stableNodePath } from '#services/backups/scheduled-program.ts';

export interface LaunchOptions {
  /** Electron's executable. */
  electronPath: string;
  /** An absolute path. */
  dataDir: string;
}

/**
 * The terminal also sends these to Electron, which is in its process group. Forwarding them would deliver them twice,
 * and Chromium exits immediately on the second.
 */
const SHARED_SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGHUP'];
/** The exit code if a signal killed Electron: 128 plus SIGINT, as shells report it. */
const SIGNAL_EXIT_CODE = 130;

/** Runs until the window is closed. Resolves with Electron's exit code, or 1 if it could not be started. */
export function startApp(options: LaunchOptions): Promise<number> {
  // An installed Raftdeck's executable already includes the app.
  const app = options.electronPath === process.execPath ? [] : [packageRoot()];
  const child = spawn(options.electronPath, app, {
    // The backup schedule that the app suggests needs the path of this Node.js.
    env: { ...windowEnvironment(process.env, options.dataDir), [LAUNCHER_NODE]: stableNodePath() },
    stdio: 'inherit',
  });
  // The app needs time to stop its nodes, so this process waits for it.
  const ignore = () => {};
  const passOn = () => void child.kill('SIGTERM');
  for (const signal of SHARED_SIGNALS) process.on(signal, ignore);
  process.on('SIGTERM', passOn);
  return new Promise<number>((resolve) => {
    child.once('error', () => resolve(1));
    child.once('exit', (code) => resolve(code ?? SIGNAL_EXIT_CODE));
  }).finally(() => {
    for (const signal of SHARED_SIGNALS) process.off(signal, ignore);
    process.off('SIGTERM', passOn);
  });
}

/**
 * Removes ELECTRON_RUN_AS_NODE, which some editors' terminals set and which prevents Electron from opening a window.
 */
export function windowEnvironment(env: NodeJS.ProcessEnv, dataDir: string): NodeJS.ProcessEnv {
  const { ELECTRON_RUN_AS_NODE: _, ...rest } = env;
  return { ...rest, RAFTDECK_DATA_DIR: dataDir };
}
