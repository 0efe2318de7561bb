import { defaultDataDir } from '#supervisor/data-dir.ts';
import { openAppWindow } from '../browser/app-window.ts';
import { hasDisplay } from './display.ts';
import { findElectron, whyNoWindow } from './electron-binary.ts';
import { openAgain } from './open-again.ts';
import { EXIT_OK, type Output } from './output/output.ts';
import { runServe } from './serve.ts';
import { Shutdown } from './shutdown.ts';

/** If Electron exits with an error within this time, it could not open its window (missing libraries, no GPU). */
const FAILED_START_MS = 5_000;

export interface AppOptions {
  /** An absolute path. */
  dataDir?: string;
}

/** Runs `raftdeck app`: opens the Electron window if possible, and otherwise explains why not and uses a browser. */
export async function runApp(options: AppOptions, output: Output): Promise<number> {
  const dataDir = options.dataDir ?? defaultDataDir();
  if (hasDisplay(process.platform, process.env)) {
    const exitCode = await openAgain({ dataDir, show: openAppWindow, isWindow: true }, output);
    if (exitCode !== null) return exitCode;
  }
  let why = whyNoWindow(process.platform, process.env, process.getuid?.() === 0);
  if (why === null) {
    const electron = await findElectron(process.env, output);
    if ('missing' in electron) {
      why = electron.missing;
    } else {
      const { exitCode, failedToStart } = await runWindow(electron.path, dataDir);
      if (!failedToStart) return exitCode;
      why = `Electron exited immediately with code ${exitCode}`;
    }
  }
  output.err(`No Electron window: ${why}. Serving the app to a browser instead.\n`);
  return runServe({ open: true, show: openAppWindow, dataDir }, output);
}

async function runWindow(
  electronPath: string,
  dataDir: string,
): Promise<{ exitCode: number; failedToStart: boolean }> {
  const shutdown = new Shutdown();
  const startedAtMs = performance.now();
  try {
    const { startApp } = await import('../electron/launch.ts');
    const exitCode = await startApp({ electronPath, dataDir });
    const isQuick = performance.now() - startedAtMs < FAILED_START_MS;
    // After Ctrl-C, do not fall back to a browser.
    return { exitCode, failedToStart: exitCode !== EXIT_OK && isQuick && !shutdown.isRequested };
  } finally {
    shutdown.dispose();
  }
}
