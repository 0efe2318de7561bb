/** Applies the credentials of a command to a saved cluster, without changing the login of a running app. */

import { isDeepStrictEqual } from 'node:util';
import { type CodedError, errorMessage } from '#base/errors.ts';
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { AccessInput, ProfileView } from '#contract/clusters/profiles.ts';
import { withStoreTls } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { withDataFolder } from '../data-folder.ts';
import { Deadline } from '../deadline.ts';
import { type Output, UsageError } from '../output/output.ts';
import { type Credentials, type Login, tlsOf } from './credentials.ts';
import { lacksPassword } from './login.ts';

const SAVE_TIMEOUT_MS = 5_000;

const UNKNOWN_PASSWORD_HINT =
  'set ETCDCTL_PASSWORD unless a variable names another cluster, or RAFTDECK_PASSPHRASE_FILE if a passphrase locks it';

export interface AccessRequest {
  client: ContractClient;
  cluster: ClusterSummary;
  given: Credentials;
  /** This process is the app. */
  isOwn: boolean;
  /** The command reads or adds to the list of operations. */
  usesOperations: boolean;
  /** A given user gets a separate connection without a test of the login, which waits for every member. */
  skipsLoginTest?: boolean | undefined;
  output: Output;
}

/**
 * Returns null if the app's connection uses the given credentials, and otherwise the settings for a separate
 * connection. Throws UsageError, Unauthenticated.
 */
export async function separateAccess(request: AccessRequest): Promise<AccessInput | null> {
  const { client, given, isOwn } = request;
  const { user } = given;
  const cluster = { ...request.cluster, endpoints: await usableEndpoints(request) };
  if (cluster.product !== undefined) return storeAccess(request);
  const access = await mergedAccess(client, cluster, given);
  if (request.skipsLoginTest && user !== undefined && !needsSavedSecret(access)) return access;
  if (isSameTls(cluster, given)) {
    if (user !== undefined && (await canShareLogin(request, access, user))) return null;
    // A certificate without a user is the identity, so the saved user must not log in on top of it.
    if (user === undefined && (given.cert === undefined || cluster.user === undefined)) {
      if (isOwn && (await lacksPassword(client, cluster))) throw unknownPassword(cluster);
      return null;
    }
  }
  if (user === undefined && given.cert === undefined && cluster.user !== undefined) {
    throw unknownPassword(cluster, 'other TLS settings than the saved ones also need --user');
  }
  return withoutSavedSecret(access, cluster);
}

/** A separate connection cannot check whether a server is a local node's etcd, so the app does that before any login. */
async function usableEndpoints({
  client,
  cluster,
  given,
  skipsLoginTest,
}: AccessRequest): Promise<string[]> {
  let { endpoints } = cluster;
  const hasCredentials = given.user !== undefined || tlsOf(given) !== undefined;
  if (cluster.engine !== 'binary' || !hasCredentials || skipsLoginTest) return endpoints;
  await client.follow('clusters.clientAccess', { clusterId: cluster.id }, (item) => {
    if (item.kind === 'opened') endpoints = item.access.endpoints;
    return true;
  });
  return endpoints;
}

/** Throws UsageError if a separate connection would need a secret that only the app has. */
function withoutSavedSecret(access: AccessInput, cluster: ClusterSummary): AccessInput {
  if (needsSavedSecret(access)) {
    throw new UsageError(
      `cannot use other credentials for ${cluster.name}: only the app can read its pasted certificates or proxy password`,
      'omit the credentials, pass files in --cacert, --cert and --key, or save a second connection in the app',
    );
  }
  return access;
}

/** A ZooKeeper or Consul connection is shared unless the command has credentials of its own. */
async function storeAccess({
  client,
  cluster,
  given,
  isOwn,
}: AccessRequest): Promise<AccessInput | null> {
  const hasTls = tlsOf(given) !== undefined;
  if (given.user === undefined && cluster.user !== undefined) {
    const hint = `set ${cluster.product === 'consul' ? 'CONSUL_HTTP_TOKEN' : '--user'}, or RAFTDECK_PASSPHRASE_FILE if a passphrase locks it`;
    if (hasTls || (isOwn && (await lacksPassword(client, cluster))))
      throw unknownPassword(cluster, hint);
  }
  if (given.user === undefined && !hasTls) return null;
  const access = await mergedAccess(client, cluster, given);
  const endpoints = access.endpoints.map((url) => (hasTls ? withStoreTls(url, true) : url));
  return withoutSavedSecret({ ...access, endpoints }, cluster);
}

/** Returns whether the app's connection is equivalent to logging in as `user`. Throws if that login fails. */
async function canShareLogin(
  { client, cluster, isOwn, usesOperations, output }: AccessRequest,
  access: AccessInput,
  user: Login,
): Promise<boolean> {
  const { id: clusterId, name, kind } = cluster;
  const login = await testLogin(client, clusterId, access);
  if (login === 'authOff') {
    output.err(`Authentication is disabled on ${name}, so it ignores the user.\n`);
    return true;
  }
  const isSavedUser = kind === 'remote' && user.name === cluster.user;
  if (login !== 'accepted' && (isSavedUser || login.code === 'Unauthenticated')) throw login;
  if (!isSavedUser) return false;
  if (isOwn && (await lacksPassword(client, cluster))) {
    await client.call('users.logIn', { clusterId, ...user });
    if (process.env.RAFTDECK_PASSPHRASE_FILE) await savePassword(client, clusterId, user, output);
    return true;
  }
  // Without a password, the app tests its saved one.
  const saved = await testLogin(client, clusterId, { ...access, user: { name: user.name } });
  if (saved === 'accepted') return true;
  if (!usesOperations) return false;
  // A separate connection has its own list of operations, in which the same id would mean something else.
  throw failure(
    'Unauthenticated',
    `the app runs operations on ${name} and has no valid password for ${user.name}`,
    'log in to this cluster in the app, then run the command again',
  );
}

/** Saves a missing password for later commands. That needs the folder's lock, without which the command only warns. */
async function savePassword(
  client: ContractClient,
  clusterId: string,
  user: Login,
  output: Output,
): Promise<void> {
  const { dataDir } = await client.call('app.info', {});
  const deadlines = [new Deadline(SAVE_TIMEOUT_MS, 'saving', '')];
  await withDataFolder({ dataDir, deadlines }, (holder) =>
    holder.call('users.logIn', { clusterId, ...user }),
  ).catch((error: unknown) =>
    output.err(`Warning: the password was not saved: ${errorMessage(error)}.\n`),
  );
}

export function unknownPassword(
  { user }: ClusterSummary,
  hint: string = UNKNOWN_PASSWORD_HINT,
): CodedError<ContractErrorCode> {
  return failure('Unauthenticated', `the password of ${user} is not known`, hint);
}

/** Tests a login on a temporary connection, which can use the saved secrets of `clusterId`. */
export async function testLogin(
  client: ContractClient,
  clusterId: string,
  access: AccessInput,
): Promise<'accepted' | 'authOff' | CodedError<ContractErrorCode>> {
  const tests = await client.call('clusters.testEndpoints', { ...access, clusterId });
  const passed = tests.find(({ ok }) => ok);
  if (passed !== undefined) return passed.problem === 'authOff' ? 'authOff' : 'accepted';
  const refused = tests.find(({ problem }) => problem === 'authFailed');
  const message = (refused ?? tests[0])?.error ?? 'the cluster did not respond';
  if (refused === undefined) return failure('Unavailable', message);
  const hint = 'check --user, ETCDCTL_USER and ETCDCTL_PASSWORD';
  return failure('Unauthenticated', message, hint);
}

function isSameTls({ tls, endpoints }: ClusterSummary, given: Credentials): boolean {
  if (!endpoints.some(hasTlsScheme)) return true;
  const isSameFile = (part: 'ca' | 'cert' | 'key') =>
    given[part] === undefined || isDeepStrictEqual(given[part], tls?.[part]);
  const hasSameFiles = isSameFile('ca') && isSameFile('cert') && isSameFile('key');
  const saved = tls?.skipVerify === true;
  return hasSameFiles && skipsVerification(given, saved) === saved;
}

/** A given CA turns verification on, because it would have no effect otherwise. */
function skipsVerification({ skipVerify, ca }: Partial<Credentials>, saved: boolean): boolean {
  return skipVerify ?? (ca === undefined && saved);
}

/** Returns the saved route and TLS settings, with each given credential in place of the saved one. */
export async function mergedAccess(
  client: ContractClient,
  cluster: ClusterSummary,
  given: Partial<Credentials>,
): Promise<AccessInput> {
  const { id: clusterId, kind, endpoints, tls, certificates } = cluster;
  const profile: Partial<ProfileView> =
    kind === 'remote' ? await client.call('profiles.get', { clusterId }) : {};
  // The app's certificate for a local cluster identifies root. A named user gets the anonymous one.
  const anonymous = certificates &&
    given.user && { kind: 'file' as const, path: certificates.program };
  const saved = {
    cert: anonymous ?? tls?.cert ?? undefined,
    key: anonymous ?? tls?.key ?? undefined,
  };
  const { cert, key } = given.cert === undefined ? saved : given;
  return {
    endpoints,
    etcdClusterId: cluster.etcdClusterId,
    user: given.user,
    tls: {
      ca: given.ca ?? tls?.ca ?? undefined,
      cert,
      key,
      passphrase: given.passphrase,
      serverName: given.serverName ?? tls?.serverName ?? undefined,
      skipVerify: skipsVerification(given, tls?.skipVerify === true),
    },
    via: profile.via ?? undefined,
    keepAliveSeconds: profile.keepAliveSeconds ?? undefined,
    timeoutSeconds: profile.timeoutSeconds ?? undefined,
    metricsEndpoints: profile.metricsEndpoints,
  };
}

function needsSavedSecret({ tls, via }: AccessInput): boolean {
  const isPasted = [tls?.ca, tls?.cert, tls?.key].some((part) => part?.kind === 'kept');
  return isPasted || (via?.kind === 'proxy' && via.url.includes('@'));
}
