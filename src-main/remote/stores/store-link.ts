/** What the ZooKeeper and Consul clients share: connecting, failover between servers, and timeouts. */
import { once } from 'node:events';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { CodedError, errorMessage, hasCode } from '#base/errors.ts';
import { connectTls } from '#base/tls-client.ts';
import { untilAborted } from '#base/until-aborted.ts';
import { driverMessage } from '#messages/store-drivers.ts';
import { failure } from '../failure.ts';
import { tlsErrorKind } from '../tls/tls-errors.ts';
import type { StoreOptions, StoreServer } from './key-store.ts';

/** Neither store can page a list of keys, so this bounds the memory that one response takes. */
export const MAX_RESPONSE_BYTES = 256 * 2 ** 20;

const LOST_CODES = ['ECONNRESET', 'EPIPE', 'ERR_STREAM_DESTROYED'];

/** Returns whether another server, or a new connection, may succeed. */
export function isTransient(error: unknown): boolean {
  return hasCode(error, 'Unavailable', 'Timeout');
}

/** One server of a store. It opens connections, and builds the errors that name the server. */
export class StoreLink {
  /** The parameters of the messages that name this server. */
  readonly names: { store: string; address: string };
  readonly #server: StoreServer;
  readonly #options: StoreOptions;

  constructor(store: 'ZooKeeper' | 'Consul', server: StoreServer, options: StoreOptions) {
    const host = isIP(server.host) === 6 ? `[${server.host}]` : server.host;
    this.names = { store, address: `${host}:${server.port}` };
    this.#server = server;
    this.#options = options;
  }

  /** Opens a connection, with TLS if the options have it. */
  async open(signal: AbortSignal): Promise<Duplex> {
    signal.throwIfAborted();
    let socket: Duplex | undefined;
    let abandoned: unknown;
    const dial = async (): Promise<Duplex> => {
      socket = await this.#options.dial(this.#server).catch((error: unknown) => {
        throw this.broken(error);
      });
      // The owner of the connection reports its errors. This only prevents a crash until there is an owner.
      socket.on('error', () => {});
      if (abandoned !== undefined) return socket.destroy();
      return this.#options.tls === undefined ? socket : this.#secure(socket);
    };
    const timeout = new AbortController();
    const watchdog = this.watchdog((error) => timeout.abort(error));
    try {
      return await untilAborted(dial(), signal, timeout.signal);
    } catch (error) {
      abandoned = error;
      socket?.destroy();
      throw error;
    } finally {
      watchdog.stop();
    }
  }

  /** Calls back with a Timeout error unless it is fed or stopped in time. Feed it whenever data arrives. */
  watchdog(onTimeout: (error: CodedError) => void): Watchdog {
    const { timeoutMs } = this.#options;
    const message = () => driverMessage('timedOut', { ...this.names, seconds: timeoutMs / 1000 });
    let check: NodeJS.Immediate | undefined;
    // After a stall of the event loop, timers run before the data that has arrived is read.
    const timer = setTimeout(() => {
      check = setImmediate(() =>
        onTimeout(failure('Timeout', message(), driverMessage('timedOutHint'))),
      );
    }, timeoutMs);
    return {
      feed: () => {
        clearImmediate(check);
        timer.refresh();
      },
      stop: () => {
        clearImmediate(check);
        clearTimeout(timer);
      },
    };
  }

  /** Converts the error of a connection. A tunnel's own error already has a hint. */
  broken(error?: unknown): CodedError {
    if (error instanceof CodedError) return error;
    const { code } = (error ?? {}) as NodeJS.ErrnoException;
    if (code?.startsWith('ERR_SSL')) return this.#tlsFailed(error as Error);
    if (error === undefined || LOST_CODES.includes(code ?? '')) {
      return failure('Unavailable', driverMessage('lost', this.names), driverMessage('lostHint'));
    }
    const cause = code ?? errorMessage(error);
    const message = driverMessage('cannotConnect', { ...this.names, cause });
    return failure('Unavailable', message, driverMessage('cannotConnectHint'));
  }

  wrongProtocol(): CodedError {
    const message = driverMessage('wrongProtocol', this.names);
    return failure('Unavailable', message, driverMessage('wrongProtocolHint'));
  }

  tooLarge(): CodedError {
    const mebibytes = MAX_RESPONSE_BYTES / 2 ** 20;
    const message = driverMessage('tooLarge', { store: this.names.store, mebibytes });
    return failure('TooLarge', message, driverMessage('tooLargeHint'));
  }

  async #secure(socket: Duplex): Promise<Duplex> {
    const { servername = this.#server.host, ...options } = this.#options.tls ?? {};
    const secure = connectTls(servername, { ...options, socket });
    secure.on('error', () => {});
    await once(secure, 'secureConnect').catch((error: Error) => {
      throw error instanceof CodedError ? error : this.#tlsFailed(error);
    });
    return secure;
  }

  #tlsFailed(error: Error & { reason?: string; code?: string }): CodedError {
    const isPlain = tlsErrorKind(error) === 'notTls' || error.code === 'ECONNRESET';
    const message = driverMessage('tlsFailed', {
      ...this.names,
      cause: error.reason ?? error.message,
    });
    return failure(
      'Unavailable',
      message,
      driverMessage(isPlain ? 'notTlsHint' : 'certificatesHint'),
    );
  }
}

export interface Watchdog {
  feed(): void;
  stop(): void;
}

/** The servers of a store. It remembers the one that last worked. */
export class Failover {
  readonly #links: StoreLink[];
  #preferred = 0;

  constructor(store: 'ZooKeeper' | 'Consul', options: StoreOptions) {
    this.#links = options.servers.map((server) => new StoreLink(store, server, options));
  }

  /** Tries each server once. If none is reachable, throws the error of the first. */
  async run<T>(attempt: (link: StoreLink) => Promise<T>): Promise<T> {
    const errors: unknown[] = [];
    const first = this.#preferred;
    for (const offset of this.#links.keys()) {
      const index = (first + offset) % this.#links.length;
      try {
        const result = await attempt(this.#links[index] as StoreLink);
        this.#preferred = index;
        return result;
      } catch (error) {
        if (!isTransient(error)) throw error;
        errors.push(error);
      }
    }
    throw errors[0];
  }
}
