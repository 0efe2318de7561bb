/**
 * Lets `raftdeck fault` and `raftdeck clusters pause-leases` reach the cluster of `raftdeck up`, which no app manages.
 * The running command writes the URL of its control server to a file in its folder, which only its user can read.
 */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { failure } from '#remote/failure.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { dataDirKind, UP_FOLDER } from '#supervisor/data-dir.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { readDefinition } from '#supervisor/definition.ts';
import { clientUrl } from '#supervisor/layout.ts';
import type { DataFolderOptions } from '../data-folder.ts';
import { callControl, serveCommands } from '../run/run-control.ts';

/** The name by which commands select the cluster. */
export const UP_CLUSTER = 'up';
const URL_FILE = 'control-url';

/** Serves the commands until the returned function is called. The caller must hold the folder's lock. */
export async function serveUp(supervisor: ClusterSupervisor): Promise<() => Promise<void>> {
  const url = await serveCommands(async (name, query) =>
    (await import('./up-commands.ts')).performOnUp(supervisor, name, query),
  );
  const file = join(supervisor.clusterDir, URL_FILE);
  await writeFile(file, `${url}\n`, { mode: 0o600 });
  return () => rm(file, { force: true });
}

/** Returns undefined if no `raftdeck up` runs in the folder. */
export async function callUp<Result>(
  folder: string,
  name: string,
  query: Record<string, string> = {},
): Promise<Result | undefined> {
  const url = await readFile(join(folder, URL_FILE), 'utf8').catch(() => undefined);
  return url === undefined ? undefined : callControl<Result>(url.trim(), name, query);
}

export async function upEndpoints(folder: string): Promise<string[]> {
  const definition = await readDefinition(folder);
  return definition?.nodes.map(clientUrl) ?? [];
}

export async function isUpFolder(dir: string): Promise<boolean> {
  return (await dataDirKind(dir)) === 'up';
}

/** Returns the folder of `raftdeck up` if a command's cluster is that one. A saved cluster of the same name comes first. */
export async function findUp(
  cluster: string,
  options: DataFolderOptions,
): Promise<string | undefined> {
  const dir = options.dataDir ?? defaultDataDir();
  if (await isUpFolder(dir)) {
    if (cluster === UP_CLUSTER) return dir;
    const hint = `the cluster of raftdeck up is called ${UP_CLUSTER}`;
    throw failure('NotFound', `there is no cluster ${cluster} in ${dir}`, hint);
  }
  const folder = join(dir, UP_FOLDER);
  if (cluster !== UP_CLUSTER || !(await isUpFolder(folder))) return undefined;
  const { withSharedFolder } = await import('../data-folder.ts');
  const saved = await withSharedFolder(options, (client) => client.call('clusters.list', {}));
  const isTaken = saved.some(
    ({ id, name, kind }) => kind !== 'remote' && [id, name].includes(UP_CLUSTER),
  );
  return isTaken ? undefined : folder;
}
