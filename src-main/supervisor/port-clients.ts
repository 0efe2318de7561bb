import { basename } from 'node:path';
import type { ConnectedProgram } from '../contract/clusters/local.ts';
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
  for (const pid of inodes.size === 0 ? [] : await processIds()) {
    const held = await heldSockets(pid, inodes);
    for (const inode of held) inodes.delete(inode);
    if (held.length === 0 || pid === process.pid) continue;
    programs.push({ pid, name: programName(await argumentsOf(pid)), connections: held.length });
  }
  if (inodes.size > 0) programs.push({ pid: null, name: '', connections: inodes.size });
  return programs;
}

/**
 * Returns a name such as "etcdctl" or "node server.js". Other arguments are omitted because they may contain passwords.
 */
function programName([program = '', script = '']: readonly string[]): string {
  const isScript = /^[^-].*\.[a-z]{2,4}$/i.test(script);
  return [program, ...(isScript ? [script] : [])].map((path) => basename(path)).join(' ');
}
