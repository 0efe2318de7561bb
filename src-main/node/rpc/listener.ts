import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { CodedError, errorMessage } from '../../base/errors.ts';
import { listen } from '../../base/inherited-listeners.ts';
import type { Logger } from '../../base/logger.ts';

export interface ListenAddress {
  host: string;
  port: number;
  /** Whether the address uses TLS. */
  secure?: boolean;
  /** A local socket to listen on instead of the host and port. */
  path?: string;
}

/**
 * Creates a TLS server. It calls `serve` for each accepted client after the handshake, with the common name of its
 * certificate if that was verified.
 */
export type SecureServer = (
  serve: (socket: TLSSocket, commonName: string | undefined) => void,
) => Server;

export type ListenErrorCode = 'PortInUse' | 'ListenFailed';

/** The servers that accepted sockets are handed to. Bytes that were read to detect the protocol are put back first. */
export interface ConnectionHandlers {
  http2(socket: Socket, commonName: string | undefined): void;
  http1(socket: Socket): void;
}

/** The start of every HTTP/2 connection (RFC 9113, 3.4). No HTTP/1.1 method starts with these letters. */
const HTTP2_PREFACE_START = Buffer.from('PRI ');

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
      for (const address of addresses) bound.push(await this.#bind(address));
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

  #createServer(secure: boolean): Server {
    if (!secure) return createServer({ noDelay: true }, (socket) => this.#sniff(socket));
    if (this.#secureServer === undefined) throw new Error('TLS is not configured');
    return this.#secureServer((socket, commonName) => {
      if (socket.alpnProtocol === 'h2') this.#handlers.http2(socket, commonName);
      else if (socket.alpnProtocol) this.#handlers.http1(socket);
      else this.#sniff(socket, commonName);
    });
  }

  #bind({ host, port, path, secure = false }: ListenAddress): Promise<ListenAddress> {
    const server = this.#createServer(secure).prependListener('connection', (socket) =>
      this.#track(socket),
    );
    return new Promise((resolve, reject) => {
      server.once('error', (error) => reject(listenError(host, port, error)));
      // Bind exclusively, so that even a cluster worker cannot silently share the port.
      listen(server, path === undefined ? { host, port, exclusive: true } : { path }, () => {
        const address = server.address();
        this.#servers.push(server);
        server.removeAllListeners('error');
        server.on('error', (error) =>
          this.#logger.error('accepting connections failed', { host, port, error: error.message }),
        );
        resolve({ host, port: typeof address === 'object' && address ? address.port : port });
      });
    });
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    // A connection reset is harmless, but without an error listener it would crash the process.
    socket.on('error', (error) =>
      this.#logger.debug('client connection failed', { error: error.message }),
    );
  }

  #sniff(socket: Socket, commonName?: string): void {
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
      else this.#handlers.http1(socket);
    };
    socket.on('readable', onReadable);
  }
}

function listenError(host: string, port: number, error: NodeJS.ErrnoException): Error {
  if (error.code === 'EADDRINUSE') {
    return new CodedError<ListenErrorCode>('PortInUse', `port ${port} on ${host} is in use`, {
      hint: 'Stop the process that uses the port, or choose another port.',
      cause: error,
    });
  }
  const reason = errorMessage(error);
  return new CodedError<ListenErrorCode>(
    'ListenFailed',
    `cannot listen on ${host}:${port}: ${reason}`,
    { cause: error },
  );
}
