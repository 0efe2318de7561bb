/** Implements `raftdeck clusters set` and `reset`. */
import { flagName, flagValue } from '#common/clusters/node-flags.ts';
import type { SeedFile } from '#contract/clusters/setup.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ContractClient } from '../../control/client.ts';
import { withDataFolder, withSharedFolder } from '../data-folder.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { requireConsent } from '../prompt.ts';
import { raise, Shutdown } from '../shutdown.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';
import { warnIfExposed } from './client-host.ts';
import {
  type ChangeableFlags,
  type SeedFlags,
  savedFlagsOf,
  seedOf,
  warnOfIgnoredFlags,
} from './cluster-options.ts';
import { overviewOf, runningEndpoints, waitForStart } from './cluster-state.ts';
import { type CommonOptions, printStatus, warnAboutLogin } from './clusters.ts';
import { findLocal } from './find-cluster.ts';
import { reportSeed, reportStart, savedTarget } from './start-report.ts';

const AUTH_DISABLED = `Warning: the reset turned off authentication, so clients that log in may fail.
hint: run "etcdctl user add root" and "etcdctl auth enable" again, or seed from a snapshot that has the users
`;

export interface SetOptions extends CommonOptions, ChangeableFlags {
  removeFlag?: string[];
}

/** Without an option, only prints the settings. */
export async function setCluster(
  wanted: string,
  options: SetOptions,
  output: Output,
): Promise<number> {
  const { port, removeFlag = [] } = options;
  if (port === 0)
    throw new UsageError('--port cannot be 0', 'give the port that clients should use');
  const added = savedFlagsOf(options);
  const changesFlags = added.length + removeFlag.length > 0;
  const { id, endpoints, setup } = await withDataFolder(options, async (client) => {
    const cluster = await findLocal(client, wanted);
    if (port === undefined && !changesFlags) return cluster;
    const flags = changesFlags ? [...keptFlags(cluster, removeFlag), ...added] : undefined;
    const changed = await client.call('clusters.configure', { clusterId: cluster.id, port, flags });
    warnOfIgnoredFlags(changed.ignoredFlags, output);
    reportStart(changed, savedTarget(cluster.id, options), output);
    await afterRestart(client, cluster.id, wanted);
    return changed;
  });
  const compaction = setup?.autoCompaction;
  const hasQuota = flagValue(setup?.flags ?? [], 'quota-backend-bytes') === undefined;
  const lines = [
    `Endpoints: ${endpoints.join()}`,
    `Quota:     ${hasQuota ? `${setup?.quotaBytes} bytes` : 'none'}`,
    `Retention: ${compaction ? `${compaction.retention} (${compaction.mode})` : 'all history'}`,
    `Flags:     ${setup?.flags.join(' ') || 'none'}`,
    `Seed:      ${setup?.seed?.path ?? 'none'}`,
  ];
  output.out(`${options.json ? JSON.stringify({ id, endpoints, ...setup }) : lines.join('\n')}\n`);
  return EXIT_OK;
}

function keptFlags({ id, setup }: ClusterSummary, removed: readonly string[]): string[] {
  const flags = setup?.flags ?? [];
  const names = removed.map(flagName);
  const missing = names.find((name) => !flags.map(flagName).includes(name));
  if (missing === undefined) return flags.filter((flag) => !names.includes(flagName(flag)));
  const hint = /^(auto-compaction|quota)-/.test(missing)
    ? 'for the default, use --auto-compaction-retention 0 or --node-flag quota-backend-bytes=0'
    : `its flags are: ${flags.join(' ') || 'none'}`;
  throw new UsageError(`${id} has no flag --${missing} to remove`, hint);
}

export interface ResetOptions extends CommonOptions, SeedFlags {
  empty?: true;
  entry?: string;
  raiseRevision?: boolean;
  yes?: true;
}

export async function resetCluster(
  wanted: string,
  options: ResetOptions,
  output: Output,
): Promise<number> {
  // The folder is not locked while the prompt waits.
  const cluster = await withSharedFolder(options, (client) => findLocal(client, wanted));
  const { id } = cluster;
  const from = sourceOf(cluster, options);
  const result = from === null ? 'leaves it empty' : `loads ${from.path}`;
  const effect = `${id} deletes its keys, history, leases and users, and ${result}`;
  const { raiseRevision = true } = options;
  const question = `This deletes all data of ${id}.`;
  await requireConsent({ plan: `Resetting ${effect}.\n`, question }, options, output);
  const reset = async (client: ContractClient) => {
    const input = { clusterId: id, from, raiseRevision };
    const { loadedSeed, hasDisabledAuth } = await client.call('clusters.reset', input);
    reportSeed(loadedSeed, output);
    if (hasDisabledAuth) output.err(AUTH_DISABLED);
    const after = await afterRestart(client, id, wanted);
    if (from !== null && runningEndpoints(after).length > 0)
      await warnAboutLogin(client, id, output);
    return after;
  };
  const overview = await withDataFolderUntilSignal(options, reset);
  if ('signal' in overview) return reportInterruption(cluster, overview, options, output);
  // The users that protected an open cluster have been deleted.
  warnIfExposed(overview.cluster, output);
  printStatus(overview, options, output);
  return EXIT_OK;
}

interface Interruption {
  signal: NodeJS.Signals;
  /** False if the work continues in the open app. */
  hasEnded: boolean;
}

/** After a signal, the folder is closed in order, which also stops a trial node. A second signal exits immediately. */
async function withDataFolderUntilSignal<T>(
  options: CommonOptions,
  work: (client: ContractClient) => Promise<T>,
): Promise<T | Interruption> {
  const shutdown = new Shutdown();
  void shutdown.forced.then(() => process.exit(EXIT_FAILURE));
  return withDataFolder(options, async (client, isOwn) => {
    if (shutdown.isRequested) return { signal: await shutdown.requested, hasEnded: true };
    const interrupted = shutdown.requested.then((signal) => ({ signal, hasEnded: isOwn }));
    return Promise.race([work(client), interrupted]);
  }).finally(() => shutdown.dispose());
}

/** Prints which data the cluster has now, and exits by the signal. */
async function reportInterruption(
  { id, dataId }: ClusterSummary,
  { signal, hasEnded }: Interruption,
  options: CommonOptions,
  output: Output,
): Promise<number> {
  const command = (verb: string) => suggest(['clusters', verb, id], dataDirFlag(options));
  if (hasEnded) {
    const now = await withSharedFolder(options, (client) => findLocal(client, id));
    const data = now.dataId === dataId ? 'keeps its old data' : 'already has the new data';
    output.err(`The reset was interrupted. ${id} ${data}, and its nodes may be stopped.\n`);
    output.err(`hint: to start them, run: ${command('start')}\n`);
  } else {
    output.err(`The command was interrupted, but the open app continues to reset ${id}.\n`);
    output.err(`hint: to see the result, run: ${command('status')}\n`);
  }
  raise(signal);
  return EXIT_FAILURE;
}

/** Returns the file that a reset loads, or null. Without `--seed`, the other options describe the saved seed. */
export function sourceOf(
  { setup }: Pick<ClusterSummary, 'setup'>,
  options: ResetOptions,
): SeedFile | null {
  const { empty, entry, seed, seedFormat, seedEncoding } = options;
  const saved = empty || seed !== undefined ? undefined : setup?.seed;
  const file = saved
    ? { ...saved, format: seedFormat ?? saved.format, encoding: seedEncoding ?? saved.encoding }
    : seedOf(options);
  if (file !== undefined) return { ...file, ...(entry && { entry }) };
  if (entry === undefined) return null;
  throw new UsageError('--entry selects a database in an archive', 'add --seed FILE');
}

/** A stopped cluster stays stopped. */
async function afterRestart(
  client: ContractClient,
  id: string,
  name: string,
): Promise<ClusterOverview> {
  const overview = await overviewOf(client, id);
  return runningEndpoints(overview).length === 0 ? overview : waitForStart(client, id, name);
}
