/**
 * Serves the contract to the command line, over a WebSocket on a local socket. The socket's path and token are stored
 * in the data folder.
 */

import { timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { App } from '#services/app/app.ts';
import { createSocketServer, serveClient } from '../browser/client.ts';
import type { ControlAddress } from './address.ts';
import type { AppAddress } from './browser-address.ts';
import { newAddress, removeAddress, writeAddress } from './own-address.ts';

const MAX_CLIENTS = 256;

export class ControlServer {
  readonly #app: App;
  readonly #dataDir: string;
  readonly #address: ControlAddress;
  readonly #logger: Logger;
  readonly #http: Server;
  readonly #sockets = createSocketServer();

  private constructor(
    app: App,
    dataDir: string,
    address: ControlAddress,
    logger: Logger,
    page: (() => AppAddress) | undefined,
  ) {
    this.#app = app;
    this.#dataDir = dataDir;
    this.#address = address;
    this.#logger = logger;
    this.#http = createServer((request, response) => {
      if (page === undefined || !this.#isAllowed(request)) response.writeHead(404).end();
      else response.end(JSON.stringify(page()));
    });
    this.#http.on('upgrade', (request, socket, head) => this.#onUpgrade(request, socket, head));
  }

  /**
   * Returns null if it cannot listen. The app then still works, and commands report that it does not respond. `page`
   * returns the app's browser address.
   */
  static async open(
    app: App,
    dataDir: string,
    logger: Logger,
    page?: () => AppAddress,
  ): Promise<ControlServer | null> {
    try {
      const address = await newAddress(dataDir);
      const server = new ControlServer(app, dataDir, address, logger, page);
      await server.#listen();
      await writeAddress(dataDir, address);
      return server;
    } catch (error) {
      const fields = { error: errorMessage(error) };
      logger.warn('the command line cannot reach this app', fields);
      return null;
    }
  }

  /** Disconnects the clients. Call it before the data folder is unlocked. */
  async close(): Promise<void> {
    await removeAddress(this.#dataDir, this.#address);
    for (const client of this.#sockets.clients) client.terminate();
    this.#http.closeAllConnections();
    await new Promise<void>((resolve) => this.#http.close(() => resolve()));
  }

  async #listen(): Promise<void> {
    await once(this.#http.listen(this.#address.path), 'listening');
  }

  #onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    if (!this.#isAllowed(request) || this.#sockets.clients.size >= MAX_CLIENTS) {
      socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
      return;
    }
    this.#sockets.handleUpgrade(request, socket, head, (client) =>
      serveClient(client, this.#app, this.#logger),
    );
  }

  #isAllowed(request: IncomingMessage): boolean {
    const given = Buffer.from(request.headers.authorization ?? '');
    const wanted = Buffer.from(`Bearer ${this.#address.token}`);
    return given.length === wanted.length && timingSafeEqual(given, wanted);
  }
}
