/** Helpers for the tests of key stores. */
import { once } from 'node:events';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { onTestFinished } from 'vitest';
import { hostAndPort } from '../../endpoint.ts';
import type { KeyStore, StoreOptions, StoreServer } from '../key-store.ts';

export const signal: AbortSignal = new AbortController().signal;

/** Returns options for these addresses. As in an SSH tunnel, a connection is a plain stream rather than a socket. */
export function optionsFor(...addresses: string[]): StoreOptions & { sockets: Socket[] } {
  const sockets: Socket[] = [];
  const dial = async ({ host, port }: StoreServer): Promise<Duplex> => {
    const socket = connect({ host, port, noDelay: true });
    await once(socket, 'connect');
    sockets.push(socket);
    const stream = new Duplex({
      read: () => {},
      write: (chunk, _, done) => socket.write(chunk, done),
      final: (done) => socket.end(done),
      destroy: (error, done) => done(socket.destroy() && error),
    });
    socket.on('data', (chunk) => stream.push(chunk));
    socket.on('error', (error) => stream.destroy(error));
    socket.on('close', () => stream.push(null));
    return stream;
  };
  return { servers: addresses.map(hostAndPort), dial, timeoutMs: 60_000, sockets };
}

export function closedAfterTest<T extends KeyStore>(store: T): T {
  onTestFinished(() => store.close());
  return store;
}

/** Listens on a free port until the test finishes. Returns host:port. */
export async function listening(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  server.on('connection', (socket) => socket.on('error', () => {}));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns the complete listing of a prefix, sorted. */
export async function listed(
  store: KeyStore,
  prefix: string | Buffer = '',
): Promise<{ keys: string[]; unreadable: string[] }> {
  const [keys, unreadable]: [string[], string[]] = [[], []];
  for await (const batch of store.list(Buffer.from(prefix), signal)) {
    for (const key of batch.keys) keys.push(key.toString());
    for (const key of batch.unreadable) unreadable.push(key.toString());
  }
  return { keys: keys.sort(), unreadable: unreadable.sort() };
}

/** Returns each key's value as Latin-1 text, or why it has none. */
export async function values(store: KeyStore, ...keys: string[]): Promise<string[]> {
  const results = await store.read(
    keys.map((key) => Buffer.from(key)),
    { signal },
  );
  return results.map((result) =>
    typeof result === 'string' ? result : result.value.toString('latin1'),
  );
}
