/**
 * Inspects processes for evidence that a node listens on its port. The inspection misses a node behind a forwarded port, or
 * after a change of group, so the result false alone must not keep a node from starting. See server-identity.ts.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readlink, realpath } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { isAbsolute, join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import { processTree } from '#base/fs/process-stat.ts';
import { argumentsOf, hasOpen, heldSockets, processIds } from '#base/processes/proc-net.ts';
import { LOOPBACK } from '../layout.ts';
import { findPortOwner, listeningSockets } from './port-owner.ts';

const LSOF_TIMEOUT_MS = 5_000;
/** etcd keeps this file of its data folder open. */
export const DATABASE_FILE = 'member/snap/db';
/** Finds the data folders in arguments that are separated by NUL. */
const DATA_DIR_ARGUMENT = /\0--?data-dir[=\0]([^\0]*)/g;

export interface NodeOnPort {
  pid: number;
  port: number;
  dataDir: string;
}

/** Returns whether a node listens on its port, or null if the system cannot show that, as on Windows. */
export async function holdsPort(
  node: NodeOnPort,
  platform: NodeJS.Platform = process.platform,
): Promise<boolean | null> {
  const { pid, port } = node;
  if (platform === 'win32') return null;
  if (platform !== 'linux') return holdsPortByLsof(node);
  const inodes = await listeningSockets(port);
  if ((await heldSockets(pid, inodes)).length > 0) return true;
  let isHidden = false;
  for (const member of await processesOf(node)) {
    if ((await heldSockets(member, inodes)).length > 0) return true;
    // A container's port is published by a proxy or a NAT rule, which does not show where it leads.
    if (await isInOtherNetwork(member)) return null;
    isHidden ||= await hidesSockets(member);
  }
  const owner = await findPortOwner(port);
  // A wrapper may also pass the data folder in a variable or a file, or mount it at another path.
  if (owner !== null) return hasOpen(owner.pid, join(node.dataDir, DATABASE_FILE));
  return isHidden || (inodes.size === 0 && !(await listsSockets())) ? null : false;
}

export function dataDirsIn(args: string[]): string[] {
  return [...args.join('\0').matchAll(DATA_DIR_ARGUMENT)].map(([, dir = '']) => dir);
}

async function isInOtherNetwork(pid: number): Promise<boolean> {
  const networkOf = (id: number) => readlink(`/proc/${id}/ns/net`).catch(() => null);
  const [own, other] = await Promise.all([networkOf(process.pid), networkOf(pid)]);
  return own !== null && other !== null && own !== other;
}

/**
 * An etcd binary may be a wrapper script. Its server is then a child, or, if a container runtime or a service manager
 * starts it, any process that has the node's data folder.
 */
async function processesOf({ pid, dataDir }: NodeOnPort): Promise<Set<number>> {
  const found = processTree(pid);
  const resolved = (path: string) => realpath(path).catch(() => path);
  const own = await resolved(dataDir);
  for (const other of processIds()) {
    const named = dataDirsIn(await argumentsOf(other)).filter((dir) => isAbsolute(dir));
    if ((await Promise.all(named.map(resolved))).includes(own)) found.add(other);
  }
  return found;
}

/** Returns whether the system lists a socket that certainly listens. WSL 1 and some sandboxes list none. */
async function listsSockets(): Promise<boolean> {
  const server = createServer();
  try {
    await once(server.listen(0, LOOPBACK), 'listening');
    return (await listeningSockets((server.address() as AddressInfo).port)).size > 0;
  } catch {
    return false;
  } finally {
    server.close();
  }
}

/** The sockets of a program with file capabilities, or of another user, cannot be listed. */
async function hidesSockets(pid: number): Promise<boolean> {
  const isDenied = await readdir(`/proc/${pid}/fd`).then(
    () => false,
    (error: unknown) => systemErrorCode(error) === 'EACCES',
  );
  // Access to an exiting process is denied too. It has no command line, and will not serve.
  return isDenied && (await argumentsOf(pid)).join('') !== '';
}

/** The server is in the process group that the node leads, or has the node's database open. */
async function holdsPortByLsof({ pid, port, dataDir }: NodeOnPort): Promise<boolean | null> {
  const listening = ['-t', `-iTCP:${port}`, '-sTCP:LISTEN'];
  const inGroup = await lsof(`-g${pid}`, ...listening);
  if (inGroup === null) return null;
  if (inGroup.length > 0) return true;
  const servers = (await lsof(...listening)) ?? [];
  if (servers.length === 0) return false;
  const users = await lsof('-t', `-p${servers.join()}`, '--', join(dataDir, DATABASE_FILE));
  return users !== null && users.length > 0;
}

/** Returns the lines about what matches all filters, or null after an error. lsof exits with 1 and prints nothing if nothing does. */
export function lsof(...filters: string[]): Promise<string[] | null> {
  const args = ['-nPw', '-a', ...filters];
  return new Promise((resolve) => {
    execFile('lsof', args, { timeout: LSOF_TIMEOUT_MS }, (error, stdout, stderr) => {
      if (stdout !== '') resolve(stdout.trim().split('\n'));
      else resolve(error?.code === 1 && stderr === '' ? [] : null);
    });
  });
}
