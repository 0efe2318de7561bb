/**
 * Connects a command to a cluster without the app's connection: to an unsaved cluster, or to a saved one with other
 * credentials. The command runs a private app that has this one cluster and stores no secrets.
 */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { skipSyncsIn } from '#base/fs/atomic-file.ts';
import { isDistinctFrom } from '#common/clusters/distinct.ts';
import { type AccessInput, MAX_TIMEOUT_SECONDS } from '#contract/clusters/profiles.ts';
import type { ClusterSummary, ProtectedCluster } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import { STAGING_FOLDER } from '#services/keys/bulk/staging-folder.ts';
import { ScratchFolder } from '#services/shared/scratch-folder.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { ContractClient } from '../../control/client.ts';
import { type DataFolderOptions, withDataFolder, withSharedFolder } from '../data-folder.ts';
import { reasonOf } from '../keys/bulk/reasons.ts';
import { EXIT_FAILURE } from '../output/output.ts';
import { beforeExit, Shutdown } from '../shutdown.ts';

const MAX_NAME_CHARS = 64;
/** The exit code of a failure would otherwise suggest that nothing was written. */
const INTERRUPTED_WRITE =
  'raftdeck: interrupted; the change may or may not have been applied\nhint: check the cluster before you run the command again\n';

export interface OwnConnection {
  access: AccessInput;
  /** The saved cluster whose read-only and confirmation settings apply. */
  protectedAs: ClusterSummary | undefined;
  /** Returns the folder for operations and their undo data. Absent if there can be none. */
  findList?: ((dataDir: string) => Promise<string>) | undefined;
}

export interface OwnConnectionOptions extends DataFolderOptions {
  /** Keep operations for later commands. Such a command handles signals itself while its operation runs. */
  keeps?: boolean;
  /** The command runs until a signal arrives, and handles that signal itself. */
  runsUntilStopped?: boolean;
  /** The command examines the addresses, so they may belong to different clusters. */
  mayConflict?: boolean;
  /** etcdctl's timeouts, in milliseconds. They also raise or lower the timeout of each request. */
  commandTimeout?: number;
  dialTimeout?: number;
}

export async function withOwnConnection<T>(
  given: OwnConnection,
  options: OwnConnectionOptions,
  work: (client: ContractClient, clusterId: string) => Promise<T>,
): Promise<T> {
  const connection = { ...given, access: withTimeout(given.access, options) };
  const protectedElsewhere = () => savedProtections(connection, options);
  let working: ContractClient | undefined;
  const warnOfWrite = async (): Promise<void> => {
    if (await working?.hasSentWrite()) process.stderr.write(INTERRUPTED_WRITE);
  };
  const operationsDir = options.keeps
    ? await connection.findList?.(options.dataDir ?? defaultDataDir())
    : undefined;
  const own = { keepsSecrets: false, operationsDir, protectedElsewhere };
  const inFolder = (dataDir: string) =>
    withDataFolder({ ...options, ...own, dataDir }, async (client) => {
      const clusterId = await configure(client, connection, options);
      working = client;
      try {
        return await work(client, clusterId);
      } catch (error) {
        throw await reasonOf(error, connection.access, client);
      }
    });
  const handlesSignals = options.runsUntilStopped === true || operationsDir !== undefined;
  return inTemporaryFolder(inFolder, { handlesSignals, onInterrupt: warnOfWrite, operationsDir });
}

function withTimeout(access: AccessInput, options: OwnConnectionOptions): AccessInput {
  const ms = Math.max(options.commandTimeout ?? 0, options.dialTimeout ?? 0);
  if (ms === 0) return access;
  return { ...access, timeoutSeconds: Math.min(Math.ceil(ms / 1_000), MAX_TIMEOUT_SECONDS) };
}

/** Opens the user's data folder only if it has protections, because that takes time. */
async function savedProtections(
  { protectedAs }: OwnConnection,
  { dataDir = defaultDataDir(), deadlines }: DataFolderOptions,
): Promise<ProtectedCluster[]> {
  // Imported lazily, because a command that uses the running app needs neither the schemas nor gRPC.
  const { mayHaveProtections } = await import('#services/session/protection.ts');
  const { readProfiles } = await import('#services/clusters/connections/profiles.ts');
  if (protectedAs?.isDistinct || !(await mayHaveProtections(dataDir))) return [];
  if ((await readProfiles(dataDir)) === null) {
    const message = `cannot check the protections, because the saved connections in ${dataDir} are damaged`;
    throw failure(
      'DataDir',
      message,
      'repair or delete remotes.json or sockets.json in that folder',
    );
  }
  const all = await withSharedFolder({ dataDir, deadlines }, (client) =>
    client.call('clusters.protected', {}),
  );
  return all.filter(({ id }) => !isDistinctFrom(protectedAs ?? {}, id));
}

/** Adds the cluster and its protections to the private app, and returns its id. */
async function configure(
  client: ContractClient,
  { access, protectedAs }: OwnConnection,
  { mayConflict }: OwnConnectionOptions,
): Promise<string> {
  const name = protectedAs?.name ?? nameOf(access.endpoints.join(','));
  const { id: clusterId } = await client.call('clusters.addRemote', {
    ...access,
    name,
    mayConflict,
  });
  const { guarded, readOnly } = protectedAs ?? {};
  if (guarded) await client.call('clusters.guard', { clusterId });
  if (readOnly) await client.call('clusters.setReadOnly', { clusterId, readOnly });
  return clusterId;
}

function nameOf(addresses: string): string {
  if (addresses.length <= MAX_NAME_CHARS) return addresses;
  return `${addresses.slice(0, MAX_NAME_CHARS - 1).replace(/,[^,]*$/, ',')}…`;
}

interface TemporaryFolderOptions {
  /** Otherwise the first signal makes the process exit, after `onInterrupt`. */
  handlesSignals?: boolean;
  onInterrupt?: () => Promise<void>;
  /** Takes the folder if the system has no writable temporary folder, as in some containers. */
  operationsDir?: string | undefined;
}

export async function inTemporaryFolder<T>(
  work: (dataDir: string) => Promise<T>,
  { handlesSignals, onInterrupt, operationsDir }: TemporaryFolderOptions = {},
): Promise<T> {
  const scratch = await new ScratchFolder().create().catch(async (error: unknown) => {
    if (operationsDir === undefined) throw error;
    const parent = join(operationsDir, STAGING_FOLDER);
    await mkdir(parent, { recursive: true, mode: 0o700 });
    return new ScratchFolder(parent).create();
  });
  // A new data folder must be empty, and the scratch folder has its guard.
  const dataDir = join(scratch.path, 'data');
  const removal = beforeExit(() => scratch.dispose());
  const unsynced = skipSyncsIn(dataDir);
  const shutdown = handlesSignals ? null : new Shutdown();
  void shutdown?.requested.then(async () => {
    await onInterrupt?.();
    process.exit(EXIT_FAILURE);
  });
  try {
    await mkdir(dataDir, { mode: 0o700 });
    return await work(dataDir);
  } finally {
    shutdown?.dispose();
    unsynced.dispose();
    await scratch.delete();
    removal.dispose();
  }
}
