import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { CodedError, systemErrorCode } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { App } from '#services/app/app.ts';
import { findPeerUser } from '#supervisor/ports/port-owner.ts';
import { securityHeaders } from '../security/policy.ts';
import type { StaticFiles } from '../security/static-files.ts';
import { Access, isLoopbackHost, isSameOrigin } from './access.ts';
import { createSocketServer, serveClient } from './client.ts';
import { enterPage, NOT_BUILT_PAGE, UNAUTHORIZED_PAGE } from './pages.ts';

const HOST = '127.0.0.1';
export const SOCKET_PATH = '/ws';
/** Each tab or other client has its own session. */
const MAX_CLIENTS = 32;
const HTML = 'text/html; charset=utf-8';
const TEXT = 'text/plain; charset=utf-8';

interface HttpResponse {
  status: number;
  type: string;
  body: Buffer | string;
  headers?: Record<string, string>;
}

/** The loopback server. It serves static files and one WebSocket per tab to clients that have the token. */
export class BrowserServer {
  readonly #app: App;
  readonly #files: StaticFiles;
  readonly #logger: Logger;
  readonly #access = new Access();
  readonly #http: Server;
  readonly #sockets = createSocketServer();

  constructor(app: App, files: StaticFiles, logger: Logger) {
    this.#app = app;
    this.#files = files;
    this.#logger = logger;
    this.#http = createServer((request, response) => void this.#onRequest(request, response));
    this.#http.on('upgrade', (request, socket, head) => this.#onUpgrade(request, socket, head));
    this.#http.on('clientError', (_, socket) => {
      if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n');
    });
  }

  /** Resolves with the address to open. Throws PortInUse. */
  listen(port: number): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#http.once('error', (error) => reject(listenError(error, port)));
      this.#http.listen(port, HOST, () => {
        resolve(this.#address(this.#access.token));
      });
    });
  }

  /**
   * Returns an address that is safe on a command line, which other users can read: it works once, and only for this
   * user.
   */
  addressToOpen(): string {
    return this.#address(this.#access.newTicket());
  }

  close(): Promise<void> {
    for (const client of this.#sockets.clients) client.terminate();
    this.#http.closeAllConnections();
    return new Promise((resolve) => this.#http.close(() => resolve()));
  }

  #address(token: string): string {
    const { port } = this.#http.address() as AddressInfo;
    return `http://${HOST}:${port}/?token=${token}`;
  }

  async #onRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let result: HttpResponse;
    try {
      result = await this.#respond(request);
    } catch (error) {
      this.#logger.error('request failed', { error: String(error) });
      result = text(500, 'Internal error');
    }
    response.writeHead(result.status, {
      ...securityHeaders("'self'"),
      'Cache-Control': 'no-store',
      'Content-Type': result.type,
      'Content-Length': Buffer.byteLength(result.body),
      ...result.headers,
    });
    response.end(request.method === 'HEAD' ? undefined : result.body);
  }

  async #respond(request: IncomingMessage): Promise<HttpResponse> {
    const { host, origin, cookie } = request.headers;
    if (!isLoopbackHost(host)) return text(403, 'Wrong host: open 127.0.0.1 or localhost');
    if (origin !== undefined && !isSameOrigin(origin, host)) return text(403, 'Wrong origin');
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      return { ...text(405, 'Only GET and HEAD'), headers: { Allow: 'GET, HEAD' } };
    }
    // `new URL` would resolve "/../" before it could be rejected.
    const [pathname = '/', query = ''] = (request.url ?? '/').split(/\?(.*)/s);
    if (pathname === '/' && (await this.#isAuthorized(request, query))) {
      // Clients other than browsers expect the app at the root.
      const isBrowser = request.headers['sec-fetch-mode'] !== undefined;
      const home = isBrowser ? this.#access.home : '/';
      const headers = { 'Set-Cookie': this.#access.cookieHeader(home) };
      const entry = { status: 200, type: HTML, body: enterPage(home), headers };
      // An address that no site has linked to keeps the cookie across a redirect, which saves loading a page.
      const isDirect = isBrowser && request.headers['sec-fetch-site'] === 'none';
      return isDirect ? { ...entry, status: 303, headers: { ...headers, Location: home } } : entry;
    }
    if (!this.#access.hasCookie(cookie))
      return { status: 401, type: HTML, body: UNAUTHORIZED_PAGE };
    const path = this.#fromHome(pathname);
    const file = await this.#files.read(path);
    if (file !== null) return { status: 200, type: file.type, body: file.content };
    return path === '/'
      ? { status: 503, type: HTML, body: NOT_BUILT_PAGE }
      : text(404, 'Not found');
  }

  async #isAuthorized({ method, socket }: IncomingMessage, query: string): Promise<boolean> {
    const token = new URLSearchParams(query).get('token');
    if (this.#access.isToken(token)) return true;
    // A HEAD request must not consume the ticket.
    if (method !== 'GET') return false;
    return this.#access.takeTicket(token, async () => {
      const user = await findPeerUser(socket);
      return user === null || user === 0 || user === process.getuid?.();
    });
  }

  #fromHome(pathname: string): string {
    const { home } = this.#access;
    return pathname.startsWith(home) ? pathname.slice(home.length - 1) : pathname;
  }

  #onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    // The client may disconnect during the handshake.
    socket.on('error', () => socket.destroy());
    const refused = this.#refusal(request);
    if (refused !== null) {
      const reason = refused === 401 ? 'Unauthorized' : refused === 404 ? 'Not Found' : 'Forbidden';
      socket.end(`HTTP/1.1 ${refused} ${reason}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
      return;
    }
    this.#sockets.handleUpgrade(request, socket, head, (client) =>
      serveClient(client, this.#app, this.#logger),
    );
  }

  #refusal(request: IncomingMessage): 401 | 403 | 404 | null {
    const { host, origin, cookie } = request.headers;
    if (!isLoopbackHost(host) || !isSameOrigin(origin, host)) return 403;
    if (!this.#access.hasCookie(cookie)) return 401;
    if (this.#fromHome(request.url ?? '') !== SOCKET_PATH) return 404;
    return this.#sockets.clients.size >= MAX_CLIENTS ? 403 : null;
  }
}

function text(status: number, body: string): HttpResponse {
  return { status, type: TEXT, body: `${body}\n` };
}

function listenError(error: Error, port: number): Error {
  if (systemErrorCode(error) !== 'EADDRINUSE') return error;
  return new CodedError<ContractErrorCode>('PortInUse', `port ${port} is already in use`, {
    cause: error,
    hint: 'choose another port with --port, or omit the flag to use a free port',
  });
}
