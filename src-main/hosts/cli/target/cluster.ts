/** Connects a command to the cluster that it names, with the credentials that it gives. */

import { CodedError } from '#base/errors.ts';
import { shownName } from '#common/escapes.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { productOf, type StoreProduct } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { CallError, type ContractClient } from '../../control/client.ts';
import { currentOverview, runningEndpoints } from '../clusters/cluster-state.ts';
import { withDataFolder } from '../data-folder.ts';
import { Deadline } from '../deadline.ts';
import { explainDenial } from '../keys/denial-hint.ts';
import { warnBeforeWrites } from '../keys/kubernetes-warning.ts';
import type { Output } from '../output/output.ts';
import { completeHint, dataDirFlag, suggest } from '../suggested-command.ts';
import { credentialRoute, tlsOf } from './credentials.ts';
import { reportIdentity } from './identity-notices.ts';
import type { OwnConnection, OwnConnectionOptions } from './own-connection.ts';
import { withPasswordPrompt } from './password-prompt.ts';
import { type Route, routeArguments } from './route.ts';
import { separateAccess } from './saved-access.ts';
import {
  type AtAddresses,
  type AtSaved,
  type InDataFolder,
  type SelectionFlags,
  selectCluster,
} from './selection.ts';
import type { SnapshotFlags } from './snapshot.ts';
import type { StoreFlags } from './store.ts';

// A get or a put on a saved cluster needs only the static imports of this file.
const operationLists = () => import('./operation-lists.ts');

export interface ClusterFlags
  extends OwnConnectionOptions,
    SelectionFlags,
    SnapshotFlags,
    StoreFlags {
  /** A snapshot file to read instead of a cluster. */
  snapshot?: string;
  /** The command only reads a range of keys, so a denial lists what the user can read. */
  isScan?: boolean;
  /** Called with the saved cluster that the flags select, before connecting to it. */
  onSaved?: (cluster: ClusterSummary) => void;
  /** The command reports the cluster's identity itself, before its work instead of afterwards. */
  reportsIdentity?: boolean;
  /** See `AccessRequest`. */
  skipsLoginTest?: boolean;
  /** The command may add or remove nodes, so on a local cluster it needs the data folder's lock. */
  changesNodes?: boolean;
  /** The operation that the command works on, which selects the list. */
  operationId?: string | undefined;
}

export interface Target {
  client: ContractClient;
  clusterId: string;
  /** The arguments that select the same cluster and user in another command, each after a space. */
  again: string;
  /** The same as data. It is absent for a snapshot, and for a store that is not saved. */
  route?: Route;
  /** The addresses of an unsaved cluster. Its operations are stored under exactly these addresses. */
  byAddress?: string;
  /** Set for ZooKeeper and Consul. */
  product?: StoreProduct | undefined;
  /** See `describeOtherList`. It is set for a saved cluster. */
  otherList?: () => Promise<string | undefined>;
  /** The command's time limits, which also apply to a second cluster. */
  deadlines?: ClusterFlags['deadlines'];
}

/** Names the cluster in a question. An unsaved one is named by its first address. */
export function clusterName({ route, byAddress, clusterId }: Target): string {
  const [address] = byAddress?.split(',') ?? [];
  return address?.replace(/^https?:\/\//, '') ?? shownName(route?.protectedAs?.name ?? clusterId);
}

interface Command<T> {
  flags: ClusterFlags;
  output: Output;
  work: (target: Target) => Promise<T>;
  /** When the wait for a server ends, on the clock of `performance.now()`. Undefined without --dial-timeout. */
  dialDeadlineMs: number | undefined;
}

/** The rest of a command. It runs after the client of the data folder is closed. */
type Rest<T> = () => T | Promise<T>;

/** Runs `work` on the cluster that the flags name, else the variables, else on the only saved one. */
export async function withCluster<T>(
  given: ClusterFlags,
  output: Output,
  work: (target: Target) => Promise<T>,
): Promise<T> {
  // Deprecation warnings about bundled packages are of no use to the user.
  process.noDeprecation = true;
  if (given.snapshot !== undefined) {
    const { withSnapshot } = await import('./snapshot.ts');
    return withSnapshot(given.snapshot, given, output, work);
  }
  return withPasswordPrompt(given, output, (flags) => connect(flags, output, work));
}

async function connect<T>(
  given: ClusterFlags,
  output: Output,
  work: (target: Target) => Promise<T>,
): Promise<T> {
  const flags = { ...given, deadlines: deadlinesOf(given) };
  const dialDeadlineMs = flags.dialTimeout && performance.now() + flags.dialTimeout;
  const command = { flags, output, work, dialDeadlineMs };
  if (flags.endpoints !== undefined && productOf(flags.endpoints) !== undefined) {
    const { storeAccess } = await import('./store.ts');
    const access = storeAccess(flags.endpoints, flags);
    // A store cannot be written, so it has no operations to keep.
    const connection = { access, protectedAs: undefined };
    const naming = {
      again: '',
      byAddress: access.endpoints.join(),
      product: productOf(flags.endpoints),
    };
    return onOwnConnection(connection, naming, command);
  }
  const selection = await selectCluster(flags, output);
  if (selection.kind === 'addresses') return atAddresses(selection, command);
  return inDataFolder(selection, true, command);
}

function deadlinesOf({
  deadlines = [],
  commandTimeout,
  runsUntilStopped,
}: ClusterFlags): readonly Deadline[] {
  if (commandTimeout === undefined || runsUntilStopped) return deadlines;
  const hint =
    'raise --command-timeout; a write may have been applied, so check before you repeat it';
  return [...deadlines, new Deadline(commandTimeout, 'the command', hint)];
}

async function inDataFolder<T>(
  pending: InDataFolder,
  isShared: boolean,
  command: Command<T>,
): Promise<T> {
  const { flags } = command;
  const rest = await withDataFolder(
    { ...flags, isShared },
    async (client, isOwn): Promise<Rest<T>> => {
      const selection = await pending.select(client);
      if (selection.kind === 'addresses') return () => atAddresses(selection, command);
      const changesNodes = flags.changesNodes && can(selection.cluster, 'processes');
      if (isOwn && isShared && changesNodes) return () => inDataFolder(pending, false, command);
      return onSaved(selection, client, isOwn, command);
    },
  );
  return rest();
}

async function onSaved<T>(
  { cluster, credentials: given }: AtSaved,
  client: ContractClient,
  isOwn: boolean,
  command: Command<T>,
): Promise<Rest<T>> {
  const { flags, output } = command;
  const { id, name, product } = cluster;
  flags.onSaved?.(cluster);
  const endpoints = can(cluster, 'processes')
    ? runningEndpoints(await currentOverview(client, id))
    : cluster.endpoints;
  if (endpoints.length === 0) {
    const start = suggest(['clusters', 'start', flags.cluster ?? id], dataDirFlag(flags));
    const hint = `to start it, run: ${start}`;
    throw failure('Unavailable', `${id} is stopped`, hint);
  }
  if (cluster.skipsTlsVerification && given.ca === undefined && given.skipVerify === undefined) {
    output.err(`Warning: the connection ${name} does not verify the server's TLS certificate.\n`);
  }
  const route = {
    cluster: flags.cluster ?? id,
    dataDir: flags.dataDir,
    protectedAs: cluster,
    ...credentialRoute(flags, given),
  };
  const again = routeArguments(route);
  // The test of a given login needs the server.
  if (given.user !== undefined && !flags.skipsLoginTest)
    await dial({ client, clusterId: id, product }, command);
  const request = { client, given, isOwn, output, usesOperations: flags.keeps === true };
  const access = await separateAccess({
    ...request,
    skipsLoginTest: flags.skipsLoginTest,
    cluster: { ...cluster, endpoints },
  });
  const otherList = async () =>
    (await operationLists()).describeOtherList(
      flags.dataDir ?? defaultDataDir(),
      id,
      access !== null,
    );
  const naming = { again, route, product, otherList };
  if (access !== null) {
    const findList = product
      ? undefined
      : async (dataDir: string) =>
          (await operationLists()).savedList(dataDir, id, flags.operationId);
    return () => onOwnConnection({ access, protectedAs: cluster, findList }, naming, command);
  }
  // A command is the user's own retry, so it must not fail with a rejection that the open app got minutes ago.
  if (!isOwn && cluster.kind === 'remote') await client.call('clusters.retry', { clusterId: id });
  const result = await workAndReport({ client, clusterId: id, ...naming }, command);
  return () => result;
}

function atAddresses<T>(
  { endpoints, credentials: given, protectedAs }: AtAddresses,
  command: Command<T>,
): Promise<T> {
  const { flags } = command;
  const access = { endpoints, tls: tlsOf(given), user: given.user };
  const route = {
    endpoints: flags.endpoints,
    addresses: endpoints,
    dataDir: flags.dataDir,
    protectedAs,
    ...credentialRoute(flags, given),
  };
  const again = routeArguments(route);
  const findList = async (dataDir: string) =>
    (await operationLists()).addressList(dataDir, endpoints);
  const connection = { access, protectedAs, findList };
  return onOwnConnection(connection, { again, route, byAddress: endpoints.join(',') }, command);
}

async function onOwnConnection<T>(
  connection: OwnConnection,
  naming: Omit<Target, 'client' | 'clusterId'>,
  command: Command<T>,
): Promise<T> {
  const { withOwnConnection } = await import('./own-connection.ts');
  return withOwnConnection(connection, command.flags, (client, clusterId) =>
    workAndReport({ client, clusterId, ...naming }, command),
  );
}

async function dial<T>(
  { client, clusterId, product }: Pick<Target, 'client' | 'clusterId' | 'product'>,
  { dialDeadlineMs }: Command<T>,
): Promise<void> {
  if (dialDeadlineMs === undefined || product !== undefined) return;
  const { waitForServer } = await import('./server-start.ts');
  await waitForServer(client, clusterId, dialDeadlineMs);
}

async function workAndReport<T>(target: Target, command: Command<T>): Promise<T> {
  const { work, output, flags } = command;
  // A notice that cannot be fetched must not change the outcome of the command.
  const report = async () => {
    if (flags.reportsIdentity) return;
    await reportIdentity(target.client, target.clusterId, output).catch(() => {});
  };
  warnBeforeWrites(target.client, output);
  const explain = async (error: unknown): Promise<never> => {
    if (error instanceof CallError && error.messageId === 'remote.noSpace') {
      const hint = `to free space, run: ${suggest(['storage', 'reclaim'], target.again)}`;
      throw new CodedError(error.code, error.message, { cause: error, hint });
    }
    if (error instanceof CodedError && error.hint !== undefined) {
      const hint = completeHint(error.hint, target.again);
      if (hint !== error.hint)
        throw new CodedError(error.code, error.message, { cause: error, hint });
    }
    throw target.product ? error : await explainDenial(error, target, flags.isScan === true);
  };
  try {
    await dial(target, command);
    if (target.product) await (await import('../keys/store-reads.ts')).prepareStore(target);
    const result = await work({ ...target, deadlines: flags.deadlines });
    // A command may have taken the failed requests for a problem of the cluster.
    if (flags.commandTimeout !== undefined && !flags.runsUntilStopped)
      target.client.throwIfFailed();
    return result;
  } catch (error) {
    return await explain(error);
  } finally {
    await report();
  }
}
