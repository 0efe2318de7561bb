import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { type BindAddress, listenOn } from '#base/listen.ts';
import type { Logger } from '#base/logger.ts';

export interface ListenAddress extends BindAddress {
  /** Whether the address uses TLS. An address that is listed both with and without TLS serves both. */
  secure?: boolean;
}

/**
 * Creates a TLS server. It calls `serve` for each accepted client after the handshake, with the common name of its
 * certificate if that was verified.
 */
export type SecureServer = (
  serve: (socket: TLSSocket, commonName: string | undefined) => void,
) => Server;

/** The servers that accepted sockets are handed to. Bytes that were read to detect the protocol are put back first. */
export interface ConnectionHandlers {
  http2(socket: Socket, commonName: string | undefined): void;
  http1(socket: Socket): void;
}

/** The start of every HTTP/2 connection (RFC 9113, 3.4). No HTTP/1.1 method starts with these letters. */
const HTTP2_PREFACE_START = Buffer.from('PRI ');

/** The first byte of a TLS connection: the record type of a handshake. */
const TLS_HANDSHAKE = 0x16;

/** A client that sends nothing for this long is disconnected. Until then it costs one file descriptor. */
const SNIFF_TIMEOUT_MS = 30_000;

/** Listens on several addresses, and distinguishes HTTP/2 from HTTP/1.1 by ALPN or else by the first bytes. */
export class SniffingListener {
  readonly #handlers: ConnectionHandlers;
  readonly #logger: Logger;
  readonly #secureServer: SecureServer | undefined;
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  /** Sockets whose protocol is not known yet. */
  readonly #undecided = new Set<Socket>();

  constructor(handlers: ConnectionHandlers, logger: Logger, secureServer?: SecureServer) {
    this.#handlers = handlers;
    this.#logger = logger;
    this.#secureServer = secureServer;
  }

  /** Binds all addresses or none. Throws CodedError<ListenErrorCode>. */
  async listen(addresses: readonly ListenAddress[]): Promise<ListenAddress[]> {
    const bound: ListenAddress[] = [];
    try {
      for (const address of addresses) {
        const same = addresses.filter(
          (other) => other === address || isSameAddress(address, other),
        );
        const earlier = bound[addresses.findIndex((other) => same.includes(other))];
        bound.push(earlier ?? (await this.#bind(address, same)));
      }
    } catch (error) {
      this.stopAccepting();
      throw error;
    }
    return bound;
  }

  /** Closes the ports and the sockets whose protocol is still unknown. Other sockets stay open. */
  stopAccepting(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const socket of this.#undecided) socket.destroy();
  }

  /** Resolves once every accepted socket is closed. */
  async allClosed(): Promise<void> {
    while (this.#sockets.size > 0) {
      const [socket] = this.#sockets;
      await new Promise<void>((resolve) => socket?.once('close', () => resolve()));
    }
  }

  /** Closes every socket except that of one peer ("address:port"), and returns their number. */
  destroySockets(exceptPeer?: string): number {
    const doomed = [...this.#sockets].filter(
      ({ remoteAddress, remotePort }) => `${remoteAddress}:${remotePort}` !== exceptPeer,
    );
    for (const socket of doomed) socket.destroy();
    return doomed.length;
  }

  #createServer(addresses: readonly ListenAddress[]): Server {
    const tls = addresses.some(({ secure }) => secure) ? this.#createTlsServer() : undefined;
    if (tls !== undefined && addresses.every(({ secure }) => secure)) return tls;
    return createServer({ noDelay: true }, (socket) => this.#sniff(socket, undefined, tls));
  }

  #createTlsServer(): Server {
    if (this.#secureServer === undefined) throw new Error('TLS is not configured');
    return this.#secureServer((socket, commonName) => {
      if (socket.alpnProtocol === 'h2') this.#handlers.http2(socket, commonName);
      else if (socket.alpnProtocol) this.#handlers.http1(socket);
      else this.#sniff(socket, commonName);
    });
  }

  /** `same` has all the entries for this address. */
  async #bind(address: ListenAddress, same: readonly ListenAddress[]): Promise<ListenAddress> {
    const { host, port } = address;
    const server = this.#createServer(same).prependListener('connection', (socket) =>
      this.#track(socket),
    );
    await listenOn(server, address);
    this.#servers.push(server);
    server.on('error', (error) =>
      this.#logger.error('accepting connections failed', { host, port, error: error.message }),
    );
    const bound = server.address();
    return { host, port: typeof bound === 'object' && bound ? bound.port : port };
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    // A connection reset is harmless, but without an error listener it would crash the process.
    socket.on('error', (error) =>
      this.#logger.debug('client connection failed', { error: error.message }),
    );
  }

  /** On a port that serves both http and https, `tls` takes the connections that start with a handshake. */
  #sniff(socket: Socket, commonName?: string, tls?: Server): void {
    this.#undecided.add(socket);
    const timeout = setTimeout(() => socket.destroy(), SNIFF_TIMEOUT_MS);
    timeout.unref();
    const decided = (): void => {
      clearTimeout(timeout);
      this.#undecided.delete(socket);
    };
    socket.once('close', decided);
    // Keep the bytes here until the protocol is known. Putting them back would make the socket readable again
    // immediately and cause a busy loop.
    let seen: Buffer = Buffer.alloc(0);
    const onReadable = (): void => {
      const bytes: Buffer | null = socket.read();
      if (bytes === null) return;
      seen = Buffer.concat([seen, bytes]);
      const start = HTTP2_PREFACE_START.subarray(0, seen.length);
      const matches = seen.subarray(0, start.length).equals(start);
      if (matches && seen.length < HTTP2_PREFACE_START.length) return;
      socket.unshift(seen);
      socket.off('readable', onReadable);
      socket.off('close', decided);
      decided();
      if (matches) this.#handlers.http2(socket, commonName);
      else if (tls !== undefined && seen[0] === TLS_HANDSHAKE) tls.emit('connection', socket);
      else this.#handlers.http1(socket);
    };
    socket.on('readable', onReadable);
  }
}

/** Port 0 selects a new port each time. */
function isSameAddress(a: ListenAddress, b: ListenAddress): boolean {
  if (a.path !== undefined || b.path !== undefined) return a.path === b.path;
  return a.host === b.host && a.port === b.port && a.port !== 0;
}
