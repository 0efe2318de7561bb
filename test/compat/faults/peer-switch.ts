import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { heldSockets, hexPort, socketRows } from '#base/processes/proc-net.ts';

/**
 * Relays in front of the peer ports of a cluster, which can isolate one member of any engine. They recognize a sender
 * by the process that holds its socket, because etcd's forwarded lease requests do not name their sender. As on a real
 * network, the traffic of an isolated member is neither refused nor closed. Needs Linux.
 */
export class PeerSwitch {
  readonly #servers: Server[] = [];
  readonly #relays = new Set<Relay>();
  #isolated: Isolated | undefined;

  /** Returns the URL at which the others reach a member. */
  readonly advertise = async (peerUrl: string): Promise<string> => {
    const server = createServer({ noDelay: true }, (near) => void this.#accept(near, peerUrl));
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };

  /** `peerUrl` is the URL that `advertise` returned for the member. */
  async isolate(pid: number, peerUrl: string): Promise<void> {
    const isolated = { pid, port: Number(new URL(peerUrl).port) };
    this.#isolated = isolated;
    for (const relay of await relaysOf(isolated, [...this.#relays])) relay.isHeld = true;
  }

  /** Closes the held connections, so that the members reconnect. */
  heal(): void {
    this.#isolated = undefined;
    for (const { near, isHeld } of this.#relays) if (isHeld) near.destroy();
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const { near } of this.#relays) near.destroy();
  }

  async #accept(near: Socket, peerUrl: string): Promise<void> {
    const relay = { near, isHeld: false };
    const far = connect({ host: '127.0.0.1', port: Number(new URL(peerUrl).port), noDelay: true });
    this.#relays.add(relay);
    near.on('error', () => {}).once('close', () => this.#relays.delete(relay));
    near.once('close', () => far.destroy());
    far.on('error', () => {}).once('close', () => near.destroy());
    if (this.#isolated !== undefined) {
      const held = await relaysOf(this.#isolated, [relay]);
      relay.isHeld = held.length > 0 && this.#isolated !== undefined;
    }
    near.on('data', (chunk) => relay.isHeld || far.write(chunk));
    far.on('data', (chunk) => relay.isHeld || near.write(chunk));
  }
}

interface Isolated {
  pid: number;
  /** The port of the relay in front of the member. */
  port: number;
}

interface Relay {
  /** The connection from the sender. */
  near: Socket;
  isHeld: boolean;
}

/** Returns the relays whose connection leads to the member, or was opened by it. */
async function relaysOf({ pid, port }: Isolated, relays: Relay[]): Promise<Relay[]> {
  const rows = await socketRows();
  const inodes = new Set(await heldSockets(pid, new Set(rows.map((row) => row[9] ?? ''))));
  const own = rows.filter((row) => inodes.has(row[9] ?? ''));
  return relays.filter(
    ({ near }) =>
      near.localPort === port ||
      own.some(
        ([, local, remote]) =>
          local?.endsWith(hexPort(near.remotePort)) && remote?.endsWith(hexPort(near.localPort)),
      ),
  );
}
