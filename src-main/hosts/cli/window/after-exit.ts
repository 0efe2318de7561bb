/** What the launcher does with the data folder after Electron has exited. */

import { setTimeout as sleep } from 'node:timers/promises';
import { connectToApp } from '../../control/client.ts';
import { lineLogger } from '../../security/logger.ts';
import { warnOfUntold } from '../clusters/up-pause.ts';
import { isInUse } from '../data-folder.ts';
import type { Output } from '../output/output.ts';
import type { Shutdown } from '../shutdown.ts';

const POLL_MS = 100;
/** Within this time, an app that holds the data folder has either released it or accepts connections. */
const HOLDER_MS = 10_000;

/** Returns whether an app responds on the data folder within `timeoutMs`, or before Ctrl-C. */
export async function isAppRunning(
  dataDir: string,
  timeoutMs: number,
  shutdown: Shutdown,
): Promise<boolean> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await sleep(POLL_MS)) {
    const client = await connectToApp(dataDir).catch(() => null);
    client?.close();
    if (client !== null) return true;
    if (shutdown.isRequested || performance.now() >= deadlineMs) return false;
  }
}

/**
 * Does what the app does when it quits: stops the local nodes, unless the settings keep them running. Electron cannot
 * do that after Ctrl-C on Windows, or anywhere before its window has started.
 */
export async function finishQuit(
  dataDir: string,
  shutdown: Shutdown,
  output: Output,
): Promise<void> {
  const { createApp } = await import('#services/app/app.ts');
  const logger = lineLogger('error', output.err);
  for (const deadlineMs = performance.now() + HOLDER_MS; ; await sleep(POLL_MS)) {
    // The nodes then belong to that app.
    if (await isAppRunning(dataDir, 0, shutdown)) return;
    try {
      const app = await createApp({ dataDir, hostKind: 'cli', logger });
      return await app.close(undefined, (result) => warnOfUntold(result, output));
    } catch (error) {
      if (!isInUse(error) || shutdown.isForced || performance.now() > deadlineMs) throw error;
    }
  }
}
