/** Recognizes a copy of a node's data on the node's port. A copy shows the same token, member IDs and certificate as the node. */
import { realpath, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import { isWithin, locationIn, mountsOf } from '#base/processes/mounts.ts';
import {
  argumentsOf,
  fileIdentity,
  listLocks,
  openFilesOf,
  processIds,
} from '#base/processes/proc-net.ts';
import { LOOPBACK, PID_FILE } from '../layout.ts';
import { DATABASE_FILE, dataDirsIn, lsof, type NodeOnPort } from './holds-port.ts';
import { findPortOwner } from './port-owner.ts';

/** Finds the data folder in the path of one of its files. */
const DATA_DIR_OF_FILE = /^(\/.*)\/member\//;

/**
 * Returns whether the server on a node's port uses a copy of the node's data, or a running node's of another data folder.
 * The open files of another user's server are hidden, so its process is found by the arguments that it shows, or by the port.
 */
export async function servesOtherData(
  { port, dataDir }: NodeOnPort,
  shownArguments: string[],
  platform: NodeJS.Platform = process.platform,
): Promise<boolean> {
  const clientUrl = new RegExp(`(^|,)https?://${LOOPBACK}:${port}(,|$)`);
  const commands = [shownArguments];
  const servers: number[] = [];
  for (const pid of processIds()) {
    const args = await argumentsOf(pid);
    if (args.some((arg) => clientUrl.test(arg))) commands.push(args);
    if (args.join('\0') === `${shownArguments.join('\0')}\0`) servers.push(pid);
  }
  const isOwnFolder = await namesOwnFolder(servers, shownArguments, dataDir);
  if (isOwnFolder === true) return false;
  // If root runs etcd, the node's files can be compared neither with the server's nor with a lock.
  if (isOwnFolder === false && (await isDenied(join(dataDir, DATABASE_FILE)))) return true;
  const files = await filesOfServer(port, platform);
  const opened = files.flatMap((file) => DATA_DIR_OF_FILE.exec(file)?.[1] ?? []);
  for (const dir of new Set([...commands.flatMap((args) => dataDirIn(args) ?? []), ...opened])) {
    if (await isOtherData(dir, dataDir)) return true;
  }
  return locksOtherDatabase(servers, dataDir);
}

/** Returns whether the mounts of a server lead from its --data-dir to the node's folder, or null if that is not shown. */
async function namesOwnFolder(
  servers: number[],
  args: string[],
  dataDir: string,
): Promise<boolean | null> {
  const resolved = (path: string) => realpath(path).catch(() => path);
  const named = dataDirIn(args);
  const own = locationIn(await mountsOf(process.pid), await resolved(dataDir));
  if (named === null || own === null || servers.length === 0) return null;
  const tables = await Promise.all(servers.map(mountsOf));
  // A symbolic link on this system may not exist in a container.
  const paths = [named, await resolved(named)];
  const found = tables.flatMap((mounts) => paths.map((path) => locationIn(mounts, path)));
  if (found.includes(own)) return true;
  // A container may reach the mounted folder by a link of its own.
  if (tables.flat().some(({ location }) => location === own)) return null;
  // A folder inside the node's may be a wrapper's choice or a copy.
  return found.some((location) => location === null || isWithin(location, own)) ? null : false;
}

/** Returns the folder of the last --data-dir, which is the one that etcd uses, or null if it is missing or relative. */
function dataDirIn(args: string[]): string | null {
  const dir = dataDirsIn(args).at(-1) ?? '';
  return isAbsolute(dir) ? dir : null;
}

/** A missing lock on the node's database alone shows nothing, because the server may run in a virtual machine. */
async function locksOtherDatabase(servers: number[], dataDir: string): Promise<boolean> {
  const locks = (await listLocks(join(dataDir, DATABASE_FILE))) ?? [];
  const held = locks.filter(({ pid }) => servers.includes(pid));
  return held.length > 0 && !held.some(({ isOnFile }) => isOnFile);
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

function isDenied(path: string): Promise<boolean> {
  return stat(path).then(
    () => false,
    (error: unknown) => systemErrorCode(error) === 'EACCES',
  );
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
