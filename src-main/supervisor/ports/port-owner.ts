import type { Socket } from 'node:net';
import {
  commandOf,
  heldSockets,
  hexPort,
  LISTEN_STATE,
  processIds,
  socketRows,
} from '#base/processes/proc-net.ts';

export interface PortOwner {
  pid: number;
  command: string;
}

/**
 * Returns the process that listens on a port, or null if it is not visible. That requires Linux, and the same user or
 * root.
 */
export async function findPortOwner(port: number): Promise<PortOwner | null> {
  if (process.platform !== 'linux') return null;
  const inodes = await listeningSockets(port);
  if (inodes.size === 0) return null;
  for (const pid of processIds()) {
    const held = await heldSockets(pid, inodes);
    if (held.length > 0) return { pid, command: await commandOf(pid) };
  }
  return null;
}

async function listeningSockets(port: number): Promise<Set<string>> {
  const isOnPort = ([, from, , state]: string[]) =>
    state === LISTEN_STATE && from?.endsWith(hexPort(port)) === true;
  return new Set((await socketRows()).filter(isOnPort).flatMap((columns) => columns[9] ?? []));
}

/** Returns the uid at the other end of a loopback connection, or null if it is unknown. */
export async function findPeerUser(
  socket: Pick<Socket, 'localPort' | 'remotePort'>,
): Promise<number | null> {
  const isPeer = ([, from, to]: string[]) =>
    from?.endsWith(hexPort(socket.remotePort)) === true && to?.endsWith(hexPort(socket.localPort));
  const uid = (await socketRows()).find(isPeer)?.[7];
  return uid === undefined ? null : Number(uid);
}
