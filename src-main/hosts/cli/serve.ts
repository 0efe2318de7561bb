import { setTimeout as sleep } from 'node:timers/promises';
import { scoped } from '#base/disposable.ts';
import { loadAllCode } from '#base/load-all-code.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { BrowserHost } from '../browser/main.ts';
import { openUrl } from '../browser/open-url.ts';
import { warnOfUntold } from './clusters/up-pause.ts';
import { isInUse } from './data-folder.ts';
import { hasDisplay } from './display.ts';
import { openAgain } from './open-again.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from './output/output.ts';
import { Shutdown } from './shutdown.ts';

/** An app that has just locked the folder accepts connections within this time. */
const STARTING_MS = 5_000;
const POLL_MS = 100;

export interface ServeOptions {
  port?: number;
  /** Open the address in a browser. */
  open: boolean;
  /** Opens the address. The default is a browser tab. */
  show?: (url: string) => Promise<void>;
  /** An absolute path. */
  dataDir?: string;
}

/** Runs `raftdeck serve` until a signal stops it. Resolves with the exit code. */
export async function runServe(options: ServeOptions, output: Output): Promise<number> {
  using shutdown = scoped(new Shutdown());
  const host = await startOrFind(options, shutdown, output);
  if (typeof host === 'number') return host;
  // The user needs the token in this address to use the app.
  await output.write(`Raftdeck is at ${host.url}\n`).catch(async (error: unknown) => {
    await host.close();
    throw error;
  });
  output.err('Press Ctrl-C to stop.\n');
  void loadAllCode();
  await shutdown.requested;
  const closed = host.close((result) => warnOfUntold(result, output)).then(() => true);
  const isClosed = await Promise.race([closed, shutdown.forced.then(() => false)]);
  return isClosed ? EXIT_OK : EXIT_FAILURE;
}

/** Starts the browser host. If one is already running, shows it and returns an exit code instead. */
async function startOrFind(
  { port = 0, open, show = openTab, dataDir = defaultDataDir() }: ServeOptions,
  shutdown: Shutdown,
  output: Output,
): Promise<BrowserHost | number> {
  const hasDesktop = hasDisplay(process.platform, process.env);
  // Without a display, a text browser would take over the terminal.
  const opens = open && hasDesktop;
  let reported = '';
  const onBusy = (message: string) => {
    if (message !== reported) output.err(`Waiting: ${message}\n`);
    reported = message;
    return !shutdown.isRequested;
  };
  for (const deadlineMs = performance.now() + STARTING_MS; ; await sleep(POLL_MS)) {
    const exitCode = await openAgain({ dataDir, port, ...(opens ? { show } : {}) }, output);
    if (exitCode !== null) return exitCode;
    const { startBrowserHost } = await import('../browser/main.ts');
    try {
      return await startBrowserHost({ port, open: opens, show, hasDesktop, dataDir, onBusy });
    } catch (error) {
      if (!isInUse(error) || shutdown.isRequested || performance.now() > deadlineMs) throw error;
    }
  }
}

async function openTab(url: string): Promise<void> {
  openUrl(url);
}
