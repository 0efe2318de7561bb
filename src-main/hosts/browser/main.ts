/**
 * Serves the app from a loopback web server, for dev containers, remote machines and browser tests.
 *
 * Protocol: the address has a token (`/?token=…`), which the first request exchanges for an HttpOnly cookie. Browsers
 * are also sent to the secret path that the cookie is bound to. The client then opens a WebSocket at `ws` relative to
 * that path. Each binary message is one ClientFrame or ServerFrame of contract/wire.ts in MessagePack, encoded with
 * `ignoreUndefined`. Bytes are Uint8Array. The client chooses the ids, which calls and streams share. A stream sends
 * one `items` frame per credit.
 *
 * The policy in ../security/policy.ts forbids inline scripts, `style="…"` attributes (Svelte's `style:name` directives
 * work), data from other origins, and Trusted Types policies other than Svelte's.
 */

import { join } from 'node:path';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import { createApp } from '#services/app/app.ts';
import { packageRoot } from '#services/app/package-root.ts';
import type { Engine } from '#supervisor/definition.ts';
import { ControlServer } from '../control/server.ts';
import { streamLogger } from '../security/logger.ts';
import { StaticFiles } from '../security/static-files.ts';
import { listenAgain } from './last-port.ts';
import { openUrl } from './open-url.ts';
import { BrowserServer } from './server.ts';

export interface BrowserHostOptions {
  /** Absent or 0: the previous port, or a free one. */
  port?: number;
  /** Whether to open the address. The caller knows whether there is a display. */
  open: boolean;
  /** Opens the address. The default is a tab of the default browser. */
  show?: (url: string) => unknown;
  /** See AppOptions. */
  onBusy?: (message: string) => boolean;
  /** Whether this machine has a file manager that can show a folder. */
  hasDesktop?: boolean;
  /** An absolute path. */
  dataDir: string;
  /** The engine of new local clusters. The default is the bundled node. */
  engine?: Engine;
}

export interface BrowserHost {
  /** Includes the token. */
  url: string;
  /** Closes the sessions and stops the local nodes. */
  close(onStopped?: (result: Withdrawal) => void): Promise<void>;
}

/**
 * Serves the app on 127.0.0.1 and starts the clusters that should run; the first run creates the three-node cluster
 * `dev`. Resolves as soon as the UI can be opened. Throws PortInUse, DataDirForeign, DataDirUnwritable, DataDirInUse.
 */
export async function startBrowserHost(options: BrowserHostOptions): Promise<BrowserHost> {
  const { dataDir, engine } = options;
  const logger = streamLogger('warn', process.stderr);
  const app = await createApp({
    dataDir,
    hostKind: 'browser',
    logger,
    ...(engine === undefined ? {} : { engine }),
    ...(options.onBusy === undefined ? {} : { onBusy: options.onBusy }),
    ...(options.hasDesktop === true ? { showFolder: openUrl } : {}),
  });
  const rendererDir = join(packageRoot(), 'dist', 'renderer');
  const server = new BrowserServer(app, new StaticFiles(rendererDir), logger);
  let url: string;
  try {
    const listen = (port: number) => server.listen(port);
    url = await (options.port ? listen(options.port) : listenAgain(listen, dataDir));
  } catch (error) {
    await app.close();
    throw error;
  }
  const address = () => ({ url, urlToOpen: server.addressToOpen() });
  const control = await ControlServer.open(app, dataDir, logger, address);
  app.startDefault().catch((error: unknown) => {
    logger.error('the local clusters did not start', { error: String(error) });
  });
  const { show = openUrl } = options;
  if (options.open) show(server.addressToOpen());
  return {
    url,
    async close(onStopped) {
      await server.close();
      await control?.close();
      await app.close(undefined, onStopped);
    },
  };
}
