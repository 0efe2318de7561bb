/** Locates the operations of commands that have a connection of their own. */
import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { parseEndpoint } from '#remote/endpoint.ts';
import { prepareDataDir } from '#supervisor/data-dir.ts';

/** On a saved cluster, the ids of operations with other credentials start above this, so an id identifies its list. */
const SEPARATE_IDS = 100_000;

/** Returns the folder of an unsaved cluster. Existing folders depend on this hash, so it must not change. */
export async function addressList(dataDir: string, endpoints: readonly string[]): Promise<string> {
  const sockets = endpoints.map((url) =>
    parseEndpoint(url).address.replace(/^(localhost|\[::1\]):/i, '127.0.0.1:'),
  );
  const hash = createHash('sha256').update(sockets.sort().join()).digest('hex');
  // The marker file lets the app accept this data folder later.
  await prepareDataDir(dataDir, 'app');
  return listIn(join(dataDir, 'addresses', hash.slice(0, 16)));
}

/** Returns the folder for a saved cluster with other credentials: the separate list, unless the app's list has `id`. */
export async function savedList(dataDir: string, clusterId: string, id?: string): Promise<string> {
  if (isInAppList(id)) return appList(dataDir, clusterId);
  await prepareDataDir(dataDir, 'app');
  const folder = await separateList(dataDir, clusterId);
  const { OperationFolder } = await import('#services/keys/bulk/operation-folder.ts');
  await new OperationFolder(folder).numberFrom(SEPARATE_IDS);
  return folder;
}

function isInAppList(id: string | undefined): boolean {
  return Number(id?.slice(1)) < SEPARATE_IDS;
}

/** Returns a sentence about the list of a saved cluster that the command does not show, or undefined if it is empty. */
export async function describeOtherList(
  dataDir: string,
  clusterId: string,
  hasOwnCredentials: boolean,
): Promise<string | undefined> {
  const folder = hasOwnCredentials
    ? appList(dataDir, clusterId)
    : await separateList(dataDir, clusterId);
  const names = await readdir(folder).catch(() => []);
  const numbers = names.flatMap((name) => /^b(\d+)\.journal$/.exec(name)?.[1] ?? []).map(Number);
  if (numbers.length === 0) return undefined;
  const latest = `b${Math.max(...numbers)}`;
  return hasOwnCredentials
    ? `The saved connection has its own list of operations, up to ${latest}. To see it, omit the credentials; undo and resume find its ids with any credentials.`
    : `Commands with other credentials have their own list of operations, up to ${latest}. To use it, pass those credentials again.`;
}

function appList(dataDir: string, clusterId: string): string {
  return join(dataDir, 'operations', clusterId);
}

/** It is inside the app's list, so that removing the cluster deletes it. */
function separateList(dataDir: string, clusterId: string): Promise<string> {
  return listIn(join(appList(dataDir, clusterId), 'command-line'));
}

/** Up to 0.6.0, `dir` was a data folder with one connection, whose random id names the list. */
async function listIn(dir: string): Promise<string> {
  const parent = join(dir, 'operations');
  const names = await readdir(parent).catch(() => []);
  return join(parent, names.sort().find((name) => /^r-[0-9a-f]+$/.test(name)) ?? 'list');
}
