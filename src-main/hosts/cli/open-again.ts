/** Shows the running app when the user starts it a second time. */
import { runningAddress } from '../control/browser-address.ts';
import { connectToApp } from '../control/client.ts';
import { incompatibleApp } from './app-version.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from './output/output.ts';

export interface OpenRequest {
  /** An absolute path. */
  dataDir: string;
  /** Absent or 0 means any port. */
  port?: number;
  /** Opens an address. If absent, the address is only printed. */
  show?: (url: string) => Promise<void> | void;
  /** The caller opens an Electron window, whose single-instance lock raises the running window. */
  isWindow?: boolean;
}

/** Resolves with the exit code, or with null if no app that can be shown runs on this folder. */
export async function openAgain(request: OpenRequest, output: Output): Promise<number | null> {
  const client = await connectToApp(request.dataDir);
  if (client === null) return null;
  try {
    // The app may be exiting.
    const info = await client.call('app.info', {}).catch(() => null);
    // An app of another version is still shown, so that the user can quit it. A command is waited for instead.
    const mismatch = info !== null && info.host !== 'cli' ? incompatibleApp(info) : null;
    if (mismatch !== null) output.err(`Warning: ${mismatch.message}; ${mismatch.hint}.\n`);
    if (info?.host === 'electron' && request.show !== undefined && request.isWindow !== true) {
      await client.call('app.showWindow', {});
      output.err('Raftdeck is already open.\n');
      return EXIT_OK;
    }
  } finally {
    client.close();
  }
  const address = await runningAddress(request.dataDir);
  if (address === null) return null;
  output.out(`Raftdeck is at ${address.url}\n`);
  const isElsewhere = Boolean(request.port) && new URL(address.url).port !== String(request.port);
  const where = isElsewhere ? `, not on port ${request.port}` : '';
  output.err(`It is already running${where}. Stop it in the terminal that started it.\n`);
  await request.show?.(address.urlToOpen);
  return isElsewhere ? EXIT_FAILURE : EXIT_OK;
}
