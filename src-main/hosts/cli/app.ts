import { constants } from 'node:os';
import { join } from 'node:path';
import { CodedError, errorMessage } from '#base/errors.ts';
import { failure } from '#remote/failure.ts';
import { prepareDataDir } from '#supervisor/data-dir.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { ChildExit } from '#supervisor/launcher.ts';
import { openAppWindow } from '../browser/app-window.ts';
import { windowLogPath } from '../desktop/launch-reports.ts';
import { runElectron } from '../electron/launch.ts';
import { WindowLog } from '../electron/window-log.ts';
import { hasDisplay } from './display.ts';
import { findElectron, whyNoWindow } from './electron-binary.ts';
import { openAgain } from './open-again.ts';
import { EXIT_OK, type Output, printError, UsageError } from './output/output.ts';
import { runServe } from './serve.ts';
import { Shutdown } from './shutdown.ts';
import { finishQuit, isAppRunning } from './window/after-exit.ts';
import { describeExit, explainEarlyExit } from './window/early-exit.ts';
import { asDetail, NO_WINDOW, type NoWindow, noWindowText } from './window/no-window.ts';

/** How long the download or the start may make no progress. A first start is slow, because the system scans the binary. */
const DEFAULT_TIMEOUT_SECONDS = 30;
const MAX_TIMEOUT_SECONDS = 86_400;

export interface AppOptions {
  /** An absolute path. */
  dataDir?: string;
  /** False with --no-sandbox. */
  sandbox?: boolean;
  /** Downloads Electron even if an earlier attempt failed. */
  downloadElectron?: boolean;
}

/** What the steps of one attempt to open the window share. */
interface Attempt {
  dataDir: string;
  usesSandbox: boolean;
  timeoutMs: number;
  log: WindowLog;
  shutdown: Shutdown;
  output: Output;
}

/** Runs `raftdeck app`: opens the Electron window if possible, and otherwise explains why not and uses a browser. */
export async function runApp(options: AppOptions, output: Output): Promise<number> {
  const dataDir = options.dataDir ?? defaultDataDir();
  const showRunning = async (isWindow: boolean) =>
    hasDisplay(process.platform, process.env)
      ? openAgain({ dataDir, show: openAppWindow, isWindow }, output)
      : null;
  const result = (await showRunning(true)) ?? (await tryWindow(dataDir, options, output));
  if (typeof result === 'number') return result;
  // A window may be open although this start could not have opened one, for example with --no-sandbox.
  const exitCode = await showRunning(false);
  if (exitCode !== null) return exitCode;
  output.err(noWindowText(result, windowLogPath(dataDir)));
  return runServe({ open: true, show: openAppWindow, dataDir }, output);
}

/** Resolves with the exit code once the window is closed, or with the reason why there is none. */
async function tryWindow(
  dataDir: string,
  options: AppOptions,
  output: Output,
): Promise<number | NoWindow> {
  const { env, platform } = process;
  // Electron reads this variable itself.
  const usesSandbox = options.sandbox !== false && env.ELECTRON_DISABLE_SANDBOX === undefined;
  const refusal = whyNoWindow(platform, env, { isRoot: process.getuid?.() === 0, usesSandbox });
  if (refusal !== null) return refusal;
  const timeoutMs = startTimeoutMs(env);
  await prepareDataDir(dataDir, 'app');
  let log: WindowLog;
  try {
    log = await WindowLog.open(dataDir);
  } catch (error) {
    return NO_WINDOW.notSpawned(asDetail(errorMessage(error)));
  }
  const shutdown = new Shutdown();
  try {
    const attempt = { dataDir, usesSandbox, timeoutMs, log, shutdown, output };
    const found = await findElectron({
      ...attempt,
      env,
      isForced: options.downloadElectron === true,
    });
    if (shutdown.isRequested) return EXIT_OK;
    return typeof found === 'string' ? await runWindow(found, attempt) : found;
  } finally {
    shutdown.dispose();
    log.close();
  }
}

async function runWindow(electronPath: string, attempt: Attempt): Promise<number | NoWindow> {
  const { dataDir, usesSandbox, timeoutMs, log, shutdown, output } = attempt;
  const end = await runElectron({
    ...attempt,
    electronPath,
    switches: usesSandbox ? [] : ['--no-sandbox'],
    onWaiting: (message) => output.err(`Waiting: ${message}\n`),
  });
  switch (end.event) {
    case 'ran':
      return end.exit.code === EXIT_OK ? EXIT_OK : reportCrash(end.exit, attempt);
    case 'interrupted':
      await finishQuit(dataDir, shutdown, output);
      return EXIT_OK;
    case 'locked': {
      // Electron also refuses the lock if it is stale or cannot be created, and then no window comes to the front.
      const isOpen = await isAppRunning(dataDir, timeoutMs, shutdown);
      if (isOpen) output.err('Raftdeck is already open.\n');
      if (isOpen || shutdown.isRequested) return EXIT_OK;
      return NO_WINDOW.profileLocked(join(dataDir, 'window'));
    }
    case 'dataDir':
      throw new CodedError(end.code, end.message, { hint: end.hint });
    case 'notSpawned':
      // The binary exists, so the missing file is its loader, as on Alpine and NixOS.
      if (process.platform === 'linux' && end.code === 'ENOENT') return NO_WINDOW.noLoader();
      return NO_WINDOW.notSpawned(asDetail(end.message));
    case 'exitedEarly':
      return explainEarlyExit({ exit: end.exit, output: log.output, electronPath, usesSandbox });
    case 'failed':
      return NO_WINDOW[end.part](asDetail(end.message));
    case 'silent':
      return NO_WINDOW.silent(String(timeoutMs / 1000));
  }
}

/** Reports the crash of a window that had started. Returns the exit code that a shell would give it. */
function reportCrash(exit: ChildExit, { log, output }: Attempt): number {
  const hint = `read ${log.path} for the cause; local nodes may still be running, and the next start adopts them`;
  printError(output, failure('Internal', `Electron ${describeExit(exit)}`, hint));
  return exit.code ?? 128 + constants.signals[exit.signal ?? 'SIGKILL'];
}

function startTimeoutMs({ RAFTDECK_START_TIMEOUT: given }: NodeJS.ProcessEnv): number {
  const seconds = given ? Number(given) : DEFAULT_TIMEOUT_SECONDS;
  if (seconds >= 1 && seconds <= MAX_TIMEOUT_SECONDS) return seconds * 1000;
  throw new UsageError(
    `RAFTDECK_START_TIMEOUT is "${given}"`,
    `set it to a number of seconds from 1 to ${MAX_TIMEOUT_SECONDS}, or unset it`,
  );
}
