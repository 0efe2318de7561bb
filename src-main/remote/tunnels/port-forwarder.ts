import { randomUUID } from 'node:crypto';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import type { Disposable } from '#base/disposable.ts';
import { CodedError } from '#base/errors.ts';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { makeSocketFolder } from '#base/fs/socket-folder.ts';
import { hostAndPort, isSocketPath } from '../endpoint.ts';
import { socketNeedsSsh, type Tunnel } from './tunnel.ts';

interface Listener {
  server: Server;
  path: string;
  /** The most recent connection. */
  socket: Socket | null;
  /** The most recent error of the listener or the tunnel. */
  failure: unknown;
}

/**
 * Gives each tunnelled member a local socket, because gRPC can only dial an address. Only the current user can open the
 * socket.
 */
export class PortForwarder implements Disposable {
  readonly #tunnel: Tunnel;
  readonly #listeners = new Map<string, Listener>();
  readonly #sockets = new Set<Socket>();
  #dir: string | null = null;

  constructor(tunnel: Tunnel) {
    this.#tunnel = tunnel;
  }

  /** Returns the path of the local socket for an endpoint's address. */
  path(address: string): string {
    return this.#tunnel.socketPath ?? this.#listener(address).path;
  }

  /** Opens a connection through the tunnel, without a local socket. Throws the tunnel's error. */
  async open(address: string, signal?: AbortSignal): Promise<Duplex> {
    const stream = await this.#connect(address, signal);
    // The connection may have failed during a login. `pipeline` would replace that error with its own.
    if (stream.errored !== null) throw stream.errored;
    return stream;
  }

  #connect(address: string, signal: AbortSignal | undefined): Promise<Duplex> {
    if (isSocketPath(address)) {
      return this.#tunnel.openSocket?.(address, signal) ?? Promise.reject(socketNeedsSsh(address));
    }
    const { host, port } = hostAndPort(address);
    return this.#tunnel.open(host, port, signal);
  }

  allowRetry(): void {
    this.#tunnel.allowRetry?.();
  }

  /** Returns the tunnel's error if the tunnel is the reason why a member is unreachable, or null. */
  failure(address: string): unknown {
    const { socket, failure = null } = this.#listeners.get(address) ?? {};
    // Some tunnels report a failure late, so a connection counts as working only if data came back.
    return socket?.bytesWritten ? null : failure;
  }

  dispose(): void {
    for (const { server } of this.#listeners.values()) server.close();
    for (const socket of this.#sockets) socket.destroy();
    this.#listeners.clear();
    if (this.#dir !== null) cleanUpSync(this.#dir);
    this.#dir = null;
    this.#tunnel.dispose();
  }

  #listener(address: string): Listener {
    const known = this.#listeners.get(address);
    if (known !== undefined) return known;
    const server = createServer((socket) => void this.#forward(socket, address, listener));
    const listener: Listener = { server, path: this.#path(), socket: null, failure: null };
    this.#listeners.set(address, listener);
    server.on('error', (error) => {
      listener.failure = error;
    });
    server.listen(listener.path);
    return listener;
  }

  #path(): string {
    const name = randomUUID();
    if (process.platform === 'win32') return `\\\\.\\pipe\\raftdeck-${name}`;
    this.#dir ??= makeSocketFolder('raftdeck-');
    // A socket path is limited to about 100 characters.
    return join(this.#dir, name.slice(0, 8));
  }

  async #forward(socket: Socket, address: string, listener: Listener): Promise<void> {
    this.#sockets.add(socket);
    listener.socket = socket;
    socket.on('error', () => {});
    const abandoned = new AbortController();
    // Only a socket that is being read notices that its client has given up.
    const early: Buffer[] = [];
    const collect = (chunk: Buffer) => void early.push(chunk);
    const abandon = () => abandoned.abort();
    socket.on('data', collect).once('close', abandon);
    socket.once('close', () => this.#sockets.delete(socket));
    try {
      const upstream = await this.open(address, abandoned.signal);
      socket.off('data', collect).off('close', abandon);
      if (!socket.readable) {
        upstream.destroy();
        return;
      }
      for (const chunk of early) upstream.write(chunk);
      pipeline(socket, upstream, socket, (error) => {
        if (error instanceof CodedError) listener.failure = error;
      });
      // A silent upstream would never confirm the end of the stream.
      socket.once('close', () => upstream.destroy());
      upstream.once('data', () => {
        listener.failure = null;
      });
    } catch (error) {
      if (!abandoned.signal.aborted) listener.failure = error;
      socket.destroy();
    }
  }
}
