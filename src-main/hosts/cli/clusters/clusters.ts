/** Implements `raftdeck clusters` and `raftdeck nodes`, which manage local clusters. */

import { resolve } from 'node:path';
import { hasCode } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { selectedBy } from '#common/clusters/names.ts';
import type { CallInput } from '#contract/calls.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { flawOf, writeSnapshot } from '../backup/write-snapshot.ts';
import { type DataFolderOptions, withDataFolder, withSharedFolder } from '../data-folder.ts';
import { EXIT_OK, EXIT_WARNING, jsonLine, type Output, UsageError } from '../output/output.ts';
import { requireConsent } from '../prompt.ts';
import { removedData } from '../removed-data.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';
import type { CredentialFlags } from '../target/credentials.ts';
import type { Route } from '../target/route.ts';
import { warnIfExposed } from './client-host.ts';
import {
  type ClusterFlags,
  engineOf,
  noteIgnoredVariables,
  savedFlagsOf,
  seedOf,
  warnOfIgnoredFlags,
} from './cluster-options.ts';
import { listJson, listTable, statusJson, statusTable } from './cluster-report.ts';
import { examined, overviewOf, waitForSecurity, waitForStart } from './cluster-state.ts';
import { findLocal } from './find-cluster.ts';
import { noteMissingGateway } from './gateway-note.ts';
import { reportSeed, reportStart, savedTarget } from './start-report.ts';
import { isUnused } from './unused-folder.ts';
import { warnOfUntold } from './up-pause.ts';

export interface CommonOptions extends DataFolderOptions {
  json?: true;
}

export interface ListOptions extends CommonOptions {
  /** Include saved remote connections. */
  all?: true;
}

export async function listClusters(options: ListOptions, output: Output): Promise<number> {
  const list = async (client: ContractClient) => {
    const clusters = await client.call('clusters.list', {});
    const shown = clusters.filter(({ kind }) => options.all || kind !== 'remote');
    return Promise.all(shown.map((cluster) => examined(client, cluster)));
  };
  const overviews = (await isUnused(options.dataDir)) ? [] : await withSharedFolder(options, list);
  if (options.json) output.out(jsonLine(listJson(overviews)));
  else if (overviews.length > 0) output.out(listTable(overviews));
  else {
    const command = suggest(['clusters', 'create', 'dev'], dataDirFlag(options));
    output.err(`No local clusters. To create one, run: ${command}\n`);
  }
  return EXIT_OK;
}

/** Runs `act` on a cluster and prints the resulting status. */
async function onCluster(
  wanted: string,
  options: CommonOptions,
  output: Output,
  act: (client: ContractClient, clusterId: string) => Promise<ClusterOverview>,
): Promise<number> {
  const overview = await withDataFolder(options, async (client) =>
    act(client, (await findLocal(client, wanted)).id),
  );
  printStatus(overview, options, output);
  return EXIT_OK;
}

export function printStatus(
  overview: ClusterOverview,
  options: CommonOptions,
  output: Output,
  given?: Route,
): void {
  const { cluster } = overview;
  const { dataDir } = options;
  const route = given ?? { cluster: cluster.id, dataDir, credentials: [], protectedAs: cluster };
  output.out(options.json ? jsonLine(statusJson(overview, route)) : statusTable(overview, route));
}

export interface StartOptions extends CommonOptions {
  otherPorts?: true;
  /** Replaces the stored client host. */
  clientHost?: string;
}

export function startCluster(
  cluster: string,
  options: StartOptions,
  output: Output,
): Promise<number> {
  return onCluster(cluster, options, output, async (client, clusterId) => {
    const { clientHost: host, otherPorts } = options;
    if (host !== undefined) await client.call('clusters.setClientHost', { clusterId, host });
    const started = await client.call('clusters.start', { clusterId, otherPorts });
    reportStart(started, savedTarget(clusterId, options), output);
    const overview = await waitForSecurity(client, clusterId, cluster);
    warnIfExposed(overview.cluster, output);
    return overview;
  });
}

export function stopCluster(
  cluster: string,
  options: CommonOptions,
  output: Output,
): Promise<number> {
  return onCluster(cluster, options, output, async (client, clusterId) => {
    const { throwAway } = await findLocal(client, cluster);
    if (throwAway) {
      const message = `${clusterId} is a temporary cluster, so stopping it would delete its data`;
      const command = suggest(['clusters', 'remove', cluster, '--yes'], dataDirFlag(client));
      const hint = `to stop and delete it, run: ${command}`;
      throw failure('FailedPrecondition', message, hint);
    }
    warnOfUntold(await client.call('clusters.stop', { clusterId }), output);
    return overviewOf(client, clusterId);
  });
}

export interface CreateOptions extends CommonOptions, ClusterFlags {
  nodes: number;
  start: boolean;
  /** The absolute path of a snapshot to restore. */
  restoreFrom?: string;
  entry?: string;
}

export async function createCluster(
  name: string,
  options: CreateOptions,
  output: Output,
): Promise<number> {
  const { start, restoreFrom } = options;
  const input = await creationInput(name, options);
  await noteIgnoredVariables(input.flags ?? [], output);
  const overview = await withDataFolder(options, async (client) => {
    const existing = selectedBy(await client.call('clusters.list', {}), name.trim());
    const { id, ignoredFlags, loadedSeed } = await client
      .call(
        'clusters.createLocal',
        restoreFrom === undefined ? input : { ...input, checkedOnly: true },
      )
      .catch((error: unknown) => {
        if (hasCode(error, 'PortInUse') && existing?.kind === 'local') {
          output.err(earlierClusterNote(`there is already a cluster ${name}`, name, options));
        }
        const hasNoChecksum = hasCode(error, 'Conflict');
        if (restoreFrom === undefined || !hasNoChecksum) throw error;
        output.err(`Warning: ${error.message}.\n`);
        return client.call('clusters.createLocal', input);
      });
    warnOfIgnoredFlags(ignoredFlags, output);
    noteMissingGateway(input, output);
    reportSeed(loadedSeed, output);
    if (existing !== undefined) {
      const fact = `this is a new cluster, with the id ${id}. ${name} still selects the earlier one`;
      output.err(earlierClusterNote(fact, name, options));
    }
    const made = await (start ? waitForStart(client, id, id) : overviewOf(client, id));
    if (start && (restoreFrom ?? input.seed) !== undefined)
      await warnAboutLogin(client, id, output);
    warnIfExposed(made.cluster, output);
    return made;
  });
  printStatus(overview, options, output);
  return EXIT_OK;
}

async function creationInput(
  name: string,
  options: CreateOptions,
): Promise<CallInput<'clusters.createLocal'>> {
  const { nodes, start, basePort, port, timing, clientHost, restoreFrom, entry } = options;
  if (basePort !== undefined && (basePort < 1_024 || basePort > 65_000)) {
    throw new UsageError(
      '--base-port must be an integer from 1024 to 65000',
      'use --port for another client port',
    );
  }
  const [flags, seed, engine] = [savedFlagsOf(options), seedOf(options), await engineOf(options)];
  return {
    name,
    nodes: nodes as CallInput<'clusters.createLocal'>['nodes'],
    start,
    ...(basePort ? { basePort } : {}),
    ...(port ? { port } : {}),
    ...(flags.length > 0 && { flags }),
    ...(seed && { seed }),
    ...(engine && { engine }),
    ...(timing && { timing }),
    ...(clientHost && { clientHost }),
    ...(restoreFrom && { restoreFrom, ...(entry && { restoreEntry: entry }) }),
    ...(options.tls && { secure: true }),
    ...(options.strictCapability && { strictCapability: true }),
    ...(options.enableV2 && { v2Api: true }),
  };
}

function earlierClusterNote(fact: string, name: string, options: CreateOptions): string {
  const command = (...args: string[]) => suggest(['clusters', ...args], dataDirFlag(options));
  const file = options.restoreFrom ?? options.seed;
  return [
    `Note: ${fact}.`,
    `hint: to start that one, run: ${command('start', name)}`,
    `hint: to replace its data, run: ${command('reset', name, ...(file ? ['--seed', file] : []))}`,
    '',
  ].join('\n');
}

/** Warns that the restored cluster requires a login. A snapshot includes users, whose passwords may be forgotten. */
export async function warnAboutLogin(
  client: ContractClient,
  id: string,
  output: Output,
): Promise<void> {
  try {
    await client.call('users.table', { clusterId: id });
  } catch (error) {
    // Other errors are reported by the commands that they affect.
    if (!hasCode(error, 'Unauthenticated')) return;
    output.err(`${id} has the users of the snapshot and requires a login.\n`);
    const command = suggest(['clusters', 'secure', id, '--yes'], dataDirFlag(client));
    output.err(`hint: if you do not have a password, "${command}" gives you access as root\n`);
  }
}

export interface RemoveOptions extends CommonOptions {
  yes?: true;
  keepData?: true;
}

/** Returns what `clusters remove` deletes, and the plan that describes it. */
async function planRemoval(client: ContractClient, wanted: string, { keepData }: RemoveOptions) {
  const { id, engine } = await findLocal(client, wanted);
  const isOnDatabase = engine === 'database';
  const deleteData = keepData !== true && !isOnDatabase;
  const { undoOperations, text } = await removedData(client, id);
  const what = deleteData
    ? 'deletes the data of its nodes, unless you add --keep-data'
    : `keeps its data${isOnDatabase ? ' in the database' : ''}`;
  const plan = `Removing ${id} stops it, removes it from the list and ${what}. It also deletes ${text}.\n`;
  return { id, isOnDatabase, deleteData, undoOperations, text, plan };
}

export async function removeCluster(
  wanted: string,
  options: RemoveOptions,
  output: Output,
): Promise<number> {
  // The folder is not locked while the prompt waits.
  const { id, isOnDatabase, deleteData, undoOperations, text, plan } = await withSharedFolder(
    options,
    (client) => planRemoval(client, wanted, options),
  );
  const question = `This removes ${id}${deleteData ? ' and all its data' : ''}.`;
  await requireConsent({ plan, question }, options, output);
  return withDataFolder(options, async (client) => {
    // The local files of a cluster on a database are only logs.
    const input = { clusterId: id, deleteData: deleteData || isOnDatabase };
    const { leftover, untoldClients } = await client.call('clusters.remove', input);
    warnOfUntold({ untoldClients }, output);
    let outcome = deleteData ? ' and its data' : ' and kept its data';
    if (leftover !== undefined) {
      outcome = ', but not all of its files';
      output.err(`Warning: files remain in ${leftover}. Raftdeck retries at its next start.\n`);
    }
    const result = {
      removed: id,
      dataDeleted: deleteData && leftover === undefined,
      leftover,
      undoOperations,
      untoldClients,
    };
    output.out(options.json ? jsonLine(result) : `Removed ${id}${outcome}\n`);
    if (!options.json) output.err(`Also deleted: ${text}.\n`);
    return EXIT_OK;
  });
}

export interface SnapshotOptions extends CommonOptions, CredentialFlags {
  node?: string;
}

export async function saveSnapshot(
  wanted: string,
  file: string,
  options: SnapshotOptions,
  output: Output,
): Promise<number> {
  const path = resolve(expandHome(file));
  const { node } = options;
  const { withCluster } = await import('../target/cluster.ts');
  const flags = { ...options, cluster: wanted, isLocalOnly: true };
  const download = await withCluster(flags, output, async ({ client, clusterId }) => {
    // A member can only be chosen once the members have responded.
    await overviewOf(client, clusterId);
    return writeSnapshot(client, { clusterId, ...(node === undefined ? {} : { node }) }, path);
  });
  const { saved } = download;
  const warning = flawOf(download) ?? undefined;
  if (warning !== undefined) output.err(`Warning: ${warning}.\n`);
  const summary = `Saved ${saved.bytes} bytes from ${saved.node} to ${path}\nSHA-256 ${saved.sha256}\n`;
  output.out(options.json ? jsonLine({ file: path, ...saved, warning }) : summary);
  // Saving a member without a quorum is a usual step of a recovery, so it only prints the warning.
  return download.contents === null ? EXIT_WARNING : EXIT_OK;
}

export type NodeVerb = 'start' | 'stop' | 'kill' | 'pause' | 'resume' | 'restart';

export function actOnNode(
  verb: NodeVerb,
  cluster: string,
  node: string,
  options: CommonOptions,
  output: Output,
): Promise<number> {
  return onCluster(cluster, options, output, async (client, clusterId) => {
    const result = await client.call(`nodes.${verb}`, { clusterId, node });
    if ('fullAlarm' in result) reportStart(result, savedTarget(clusterId, options), output);
    return overviewOf(client, clusterId);
  });
}
