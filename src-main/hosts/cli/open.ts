/** Implements `raftdeck open FILE`. */

import { resolve } from 'node:path';
import { sleep, systemClock } from '#base/clock.ts';
import { expandHome } from '#base/fs/home.ts';
import { findSnapshotArtifact } from '#base/test-artifacts.ts';
import { openFile } from '#services/snapshots/files.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { openAppWindow } from '../browser/app-window.ts';
import { runningAddress } from '../control/browser-address.ts';
import { type AppOptions, runApp } from './app.ts';
import { connectToCurrentApp } from './app-version.ts';
import { hasDisplay } from './display.ts';
import { EXIT_OK, type Output, printError } from './output/output.ts';
import { openSnapshotFile, type SnapshotFlags } from './target/snapshot.ts';

const RETRY_MS = 200;

/** Shows the snapshot in the running app. If there is none, it starts the app and runs until that quits. */
export async function openSnapshot(
  file: string,
  options: AppOptions & SnapshotFlags,
  output: Output,
): Promise<number> {
  const dataDir = options.dataDir ?? defaultDataDir();
  // A mistyped name must not start the app.
  await (await openFile(findSnapshotArtifact(resolve(expandHome(file))))).close();
  if (await showInApp(file, options, dataDir, output)) {
    const address = await runningAddress(dataDir);
    if (address !== null) output.out(`Raftdeck is at ${address.url}\n`);
    if (address !== null && hasDisplay(process.platform, process.env)) {
      await openAppWindow(address.urlToOpen);
    }
    return EXIT_OK;
  }
  let isRunning = true;
  const showOnceStarted = async () => {
    while (isRunning && !(await showInApp(file, options, dataDir, output))) {
      await sleep(RETRY_MS, systemClock);
    }
  };
  void showOnceStarted().catch((error: unknown) => printError(output, error));
  return runApp(options, output).finally(() => {
    isRunning = false;
  });
}

/** Returns false if no app with a window runs on the data folder. */
async function showInApp(
  file: string,
  { entry }: SnapshotFlags,
  dataDir: string,
  output: Output,
): Promise<boolean> {
  const client = await connectToCurrentApp(dataDir);
  if (client === null) return false;
  try {
    if ((await client.call('app.info', {})).host === 'cli') return false;
    await openSnapshotFile(client, { file, entry, show: true }, output);
    output.err(`Opened ${file} in Raftdeck.\n`);
    return true;
  } finally {
    client.close();
  }
}
