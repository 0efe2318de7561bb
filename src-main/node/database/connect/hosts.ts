import { lookup } from 'node:dns/promises';
import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { databaseMessage } from '#messages/database.ts';
import { isUnreachable, RefusedConnection } from '../errors.ts';
import type { Client } from './client.ts';
import { type Endpoint, logIn } from './login.ts';
import type { ConnectionSettings, Host } from './settings.ts';

/** libpq is compiled with one of these as its default. */
const SOCKET_FOLDERS = ['/var/run/postgresql', '/run/postgresql', '/tmp'];

/** Finds a usable server among the hosts of a connection string, and among the addresses of each host. */
export class Hosts {
  readonly #settings: ConnectionSettings;
  /** The host that worked last comes first, so that a dead one does not delay every connection. */
  #hosts: readonly Host[];

  constructor(settings: ConnectionSettings) {
    this.#settings = settings;
    const { hosts, load_balance_hosts } = settings;
    this.#hosts = load_balance_hosts === 'random' ? shuffled(hosts) : hosts;
  }

  /**
   * Returns a client of the first server that is reachable and passes `check`. As in libpq, a rejected login ends the search.
   */
  async connect(check: (client: Client) => Promise<void>): Promise<Client> {
    const failures = new Map<Host, unknown>();
    const skip = (host: Host, error: unknown): [] => {
      if (!isUnreachable(error)) throw error;
      // Prefers the error of an address that responded, because it is the most informative.
      if (!(failures.get(host) instanceof RefusedConnection)) failures.set(host, error);
      return [];
    };
    for (const host of this.#hosts) {
      for (const endpoint of await endpointsOf(host).catch((error) => skip(host, error))) {
        let client: Client | undefined;
        try {
          client = await logIn(this.#settings, endpoint);
          await check(client);
          this.#hosts = [host, ...this.#hosts.filter((other) => other !== host)];
          return client;
        } catch (error) {
          void client?.end();
          skip(host, error);
        }
      }
    }
    if (failures.size === 1) throw [...failures.values()][0];
    const reasons = [...failures].map(([{ name, address, port }, error]) => {
      const reason = error instanceof RefusedConnection ? error.reason : errorMessage(error);
      return `${name || address}:${port}: ${reason}`;
    });
    throw new RefusedConnection(
      databaseMessage('noUsableHost', { reasons: reasons.join(', ') }),
      databaseMessage('startPrimary'),
    );
  }
}

async function endpointsOf({ name, address, port }: Host): Promise<Endpoint[]> {
  if (address !== '') return [{ name: name || address, port, address: { host: address, port } }];
  const socketIn = (folder: string) => join(folder, `.s.PGSQL.${port}`);
  // Without a local socket the default is localhost, as on Windows.
  const host =
    name || (SOCKET_FOLDERS.find((folder) => existsSync(socketIn(folder))) ?? 'localhost');
  if (isAbsolute(host) || host.startsWith('@')) {
    const path = socketIn(host).replace(/^@/, '\0');
    return [{ name: SOCKET_FOLDERS.includes(host) ? 'localhost' : host, port, address: { path } }];
  }
  const found = await lookup(host, { all: true });
  return found.map((one) => ({ name: host, port, address: { host: one.address, port } }));
}

function shuffled<T>(items: readonly T[]): T[] {
  const ranked = items.map((item) => ({ item, rank: Math.random() }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
}
