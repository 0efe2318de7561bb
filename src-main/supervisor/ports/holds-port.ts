/**
 * Inspects processes for evidence that a node listens on its port. The inspection misses a node behind a forwarded port, or
 * after a change of group, so the result false alone must not keep a node from starting. See server-identity.ts.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readlink, realpath, stat } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import { processTree } from '#base/fs/process-stat.ts';
import {
  argumentsOf,
  fileIdentity,
  hasOpen,
  heldSockets,
  listLocks,
  openFilesOf,
  processIds,
} from '#base/processes/proc-net.ts';
import { LOOPBACK, PID_FILE } from '../layout.ts';
import { findPortOwner, listeningSockets } from './port-owner.ts';

const LSOF_TIMEOUT_MS = 5_000;
/** etcd keeps this file of its data folder open. */
export const DATABASE_FILE = 'member/snap/db';
/** Finds an absolute data folder in arguments that are separated by NUL. */
const DATA_DIR_ARGUMENT = /\0--?data-dir[=\0](\/[^\0]*)/;
/** Finds the data folder in the path of one of its files. */
const DATA_DIR_OF_FILE = /^(\/.*)\/member\//;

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

/**
 * Returns whether the server on a node's port uses a copy of the node's data, or a running node's of another data folder.
 * For another user's server, only its lock and its arguments show that: those that it shows, or those of a process that
 * names the port.
 */
export async function servesOtherData(
  { port, dataDir }: NodeOnPort,
  shownArguments: string[],
  platform: NodeJS.Platform = process.platform,
): Promise<boolean> {
  const clientUrl = new RegExp(`(^|,)https?://${LOOPBACK}:${port}(,|$)`);
  const commands = [shownArguments];
  for (const pid of processIds()) {
    const args = await argumentsOf(pid);
    if (args.some((arg) => clientUrl.test(arg))) commands.push(args);
  }
  const files = await filesOfServer(port, platform);
  const opened = files.flatMap((file) => DATA_DIR_OF_FILE.exec(file)?.[1] ?? []);
  for (const dir of new Set([...commands.flatMap(dataDirsIn), ...opened])) {
    if (await isOtherData(dir, dataDir)) return true;
  }
  return locksOtherDatabase(dataDir, shownArguments);
}

/**
 * Returns whether the server has locked another database than the node's. A missing lock alone shows nothing, because the
 * server may run in a virtual machine. If the server shows no arguments, as with TLS, any etcd may be the server.
 */
async function locksOtherDatabase(dataDir: string, shownArguments: string[]): Promise<boolean> {
  const mayBeServer = ([program = '', ...args]: string[]) =>
    shownArguments.length === 0
      ? basename(program).startsWith('etcd')
      : [program, ...args].join('\0') === `${shownArguments.join('\0')}\0`;
  let hasOtherLock = false;
  for (const { pid, isOnFile } of (await listLocks(join(dataDir, DATABASE_FILE))) ?? []) {
    if (isOnFile) return false;
    hasOtherLock ||= mayBeServer(await argumentsOf(pid));
  }
  return hasOtherLock;
}

/** A wrapper may mount the node's folder at another path, or keep all data elsewhere. */
async function isOtherData(dir: string, ownDir: string): Promise<boolean> {
  const [data, ownData, parent, nodeDir] = await Promise.all(
    [join(dir, 'member'), join(ownDir, 'member'), dirname(dir), dirname(ownDir)].map(fileIdentity),
  );
  if (data !== null && ownData !== null) return data !== ownData;
  if (parent !== null && parent === nodeDir) return false;
  return basename(dirname(dirname(dir))) === 'nodes' && mayBeRunning(dirname(dir));
}

/** The folder of another user's node is unreadable. */
function mayBeRunning(nodeDir: string): Promise<boolean> {
  return stat(join(nodeDir, PID_FILE)).then(
    () => true,
    (error: unknown) => systemErrorCode(error) === 'EACCES',
  );
}

function dataDirsIn(args: string[]): string[] {
  return DATA_DIR_ARGUMENT.exec(args.join('\0'))?.slice(1) ?? [];
}

async function filesOfServer(port: number, platform: NodeJS.Platform): Promise<string[]> {
  if (platform === 'linux') {
    const owner = await findPortOwner(port);
    return owner === null ? [] : openFilesOf(owner.pid);
  }
  const [server] = (await lsof('-t', `-iTCP:${port}`, '-sTCP:LISTEN')) ?? [];
  const fields = server === undefined ? null : await lsof('-Fn', `-p${server}`);
  return (fields ?? []).map((field) => field.slice(1));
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
    const [named] = dataDirsIn(await argumentsOf(other));
    if (named !== undefined && (await resolved(named)) === own) found.add(other);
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
function lsof(...filters: string[]): Promise<string[] | null> {
  const args = ['-nPw', '-a', ...filters];
  return new Promise((resolve) => {
    execFile('lsof', args, { timeout: LSOF_TIMEOUT_MS }, (error, stdout, stderr) => {
      if (stdout !== '') resolve(stdout.trim().split('\n'));
      else resolve(error?.code === 1 && stderr === '' ? [] : null);
    });
  });
}
