import { basename } from 'node:path';
import type { ConnectedProgram } from '#contract/clusters/local.ts';
import { argumentsOf, heldSockets, hexPort, processIds, socketRows } from './proc-net.ts';

/** tcp(7) state TCP_ESTABLISHED as /proc/net/tcp prints it. */
const ESTABLISHED_STATE = '01';

/** Lists the other local processes that are connected to these ports. Returns null except on Linux. */
export async function findPortClients(
  ports: readonly number[],
): Promise<ConnectedProgram[] | null> {
  if (process.platform !== 'linux') return null;
  const ends = ports.map(hexPort);
  const isClient = ([, , to = '', state]: string[]) =>
    state === ESTABLISHED_STATE && ends.some((end) => to.endsWith(end));
  const rows = (await socketRows()).filter(isClient);
  const inodes = new Set(rows.flatMap((columns) => columns[9] ?? []));
  const programs: ConnectedProgram[] = [];
  for (const { pid, name, held } of await findHolders(inodes)) {
    if (pid !== process.pid) programs.push({ pid, name, connections: held.length });
  }
  if (inodes.size > 0) programs.push({ pid: null, name: '', connections: inodes.size });
  return programs;
}

export interface PortPair {
  clientPort: number;
  serverPort: number;
}

export interface NamedProcess {
  pid: number;
  name: string;
}

/** Returns the local process at the client end of each connection, where it is visible. That requires Linux. */
export async function findConnectionOwners(
  connections: readonly PortPair[],
): Promise<(NamedProcess | undefined)[]> {
  if (process.platform !== 'linux' || connections.length === 0) return [];
  const byPorts = new Map<string, string | undefined>();
  for (const [, from = '', to = '', state, ...rest] of await socketRows()) {
    if (state === ESTABLISHED_STATE) byPorts.set(from.slice(-5) + to.slice(-5), rest[5]);
  }
  const inodes = connections.map(({ clientPort, serverPort }) =>
    byPorts.get(hexPort(clientPort) + hexPort(serverPort)),
  );
  const owners = new Map<string | undefined, NamedProcess>();
  for (const { pid, name, held } of await findHolders(
    new Set(inodes.flatMap((one) => one ?? [])),
  )) {
    for (const inode of held) owners.set(inode, { pid, name });
  }
  return inodes.map((inode) => owners.get(inode));
}

/** Removes the sockets that it finds from `inodes`. It starts with the newest processes, which clients mostly are. */
async function findHolders(inodes: Set<string>): Promise<(NamedProcess & { held: string[] })[]> {
  const holders: (NamedProcess & { held: string[] })[] = [];
  for (const pid of inodes.size === 0 ? [] : (await processIds()).sort((a, b) => b - a)) {
    const held = await heldSockets(pid, inodes);
    if (held.length === 0) continue;
    for (const inode of held) inodes.delete(inode);
    holders.unshift({ pid, name: programName(await argumentsOf(pid)), held });
    if (inodes.size === 0) break;
  }
  return holders;
}

/**
 * Returns a name such as "etcdctl" or "node server.js". Other arguments are omitted because they may contain passwords.
 */
function programName([program = '', script = '']: readonly string[]): string {
  const isScript = /^[^-].*\.[a-z]{2,4}$/i.test(script);
  return [program, ...(isScript ? [script] : [])].map((path) => basename(path)).join(' ');
}
