/**
 * Decides which credentials a cluster receives. A shell often has ETCDCTL_ variables that are meant for another one, so
 * their login goes only to the cluster that the variables name or, if they name none, to that of the command.
 */

import { resolve } from 'node:path';
import { shownName } from '#common/escapes.ts';
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ContractClient } from '../../control/client.ts';
import { UsageError } from '../output/output.ts';
import { canPrompt } from '../prompt.ts';
import {
  type CredentialFlags,
  type Credentials,
  credentialsOf,
  requireTls,
} from './credentials.ts';
import { NoPasswordError } from './password-prompt.ts';
import { type Destination, findOtherNaming, namesAnyCluster } from './shell-cluster.ts';

const TLS_VARIABLES = ['CACERT', 'CERT', 'KEY', 'INSECURE_SKIP_TLS_VERIFY'];
const LOGIN_VARIABLES = ['USER', 'PASSWORD', 'CERT', 'KEY', 'AUTH_JWT_TOKEN'];

type SavedIdentity = Pick<ClusterSummary, 'user' | 'tls' | 'certificates'>;

export interface LoginFlags extends CredentialFlags {
  /** The ETCDCTL_ variables. Defaults to those of the process. */
  env?: NodeJS.ProcessEnv;
  /** Replaces `env` if its variables name this cluster. */
  envIfNamed?: NodeJS.ProcessEnv;
}

interface SavedDestination extends Pick<Destination, 'clusters' | 'source'> {
  client: ContractClient;
  cluster: ClusterSummary;
}

/** Returns the credentials of a command for an etcd without a saved login. Throws UsageError. */
export async function etcdCredentials(
  flags: LoginFlags,
  destination: Destination,
): Promise<Credentials> {
  return credentialsOf(flags, await applicableEnv(flags, destination));
}

/** Returns the credentials of a command for a saved cluster. They include a password that it lacks. Throws UsageError. */
export async function savedCredentials(
  flags: LoginFlags,
  { client, cluster, ...naming }: SavedDestination,
): Promise<Credentials> {
  const { product, user } = cluster;
  if (product !== undefined) {
    const { storeCredentials } = await import('./store.ts');
    return storeCredentials(product, { ...flags, savedStore: cluster });
  }
  const env = await applicableEnv(flags, { ...destinationOf(cluster), ...naming }, cluster);
  const password = flags.password ?? env.ETCDCTL_PASSWORD;
  const hasIdentity = flags.user ?? flags.cert ?? (env.ETCDCTL_USER || env.ETCDCTL_CERT);
  const mayGetPassword = user !== undefined && !hasIdentity && (password || canPrompt());
  if (!mayGetPassword || !(await lacksPassword(client, cluster))) return credentialsOf(flags, env);
  if (!password) throw noSavedPassword(user, cluster.name);
  return credentialsOf({ ...flags, user, password }, env);
}

export function noSavedPassword(user: string, connection: string): NoPasswordError {
  return new NoPasswordError(user, 'type it, or set ETCDCTL_PASSWORD', shownName(connection));
}

export async function lacksPassword(
  client: ContractClient,
  cluster: ClusterSummary,
): Promise<boolean> {
  if (cluster.kind !== 'remote' || cluster.user === undefined) return false;
  return !(await client.call('profiles.get', { clusterId: cluster.id })).hasPassword;
}

export function destinationOf({
  id,
  endpoints,
  via,
}: ClusterSummary): Omit<Destination, 'clusters'> {
  return { id, endpoints, isTunnelled: via !== undefined };
}

/** Returns ETCDCTL_PASSWORD, unless it is for another cluster. */
export async function inheritedPassword(destination: Destination): Promise<string | undefined> {
  const { env } = process;
  const applies = env.ETCDCTL_PASSWORD && (await findOtherNaming(env, destination)) === undefined;
  return applies ? env.ETCDCTL_PASSWORD : undefined;
}

/**
 * Returns the environment without the variables that cannot apply. A user or token that cannot log in is kept, and
 * so rejected later, if the command would otherwise run with the permissions of another saved identity. Throws
 * UsageError if the login is for another cluster, and the saved login would take its place.
 */
export async function applicableEnv(
  flags: LoginFlags,
  destination: Destination,
  saved?: SavedIdentity,
): Promise<NodeJS.ProcessEnv> {
  requireTls(flags, destination.endpoints);
  const { env: own = process.env, envIfNamed = {} } = flags;
  const isNamed =
    namesAnyCluster(envIfNamed) && (await findOtherNaming(envIfNamed, destination)) === undefined;
  const env = isNamed ? envIfNamed : own;
  const kept = destination.endpoints.some(hasTlsScheme) ? { ...env } : without(env, TLS_VARIABLES);
  const user = flags.user ?? env.ETCDCTL_USER;
  if (saved === undefined || isAnonymous(saved)) delete kept.ETCDCTL_AUTH_JWT_TOKEN;
  const hasPassword = flags.password || env.ETCDCTL_PASSWORD || user?.includes(':');
  if (saved !== undefined && !hasPassword && (isAnonymous(saved) || user === userOf(saved))) {
    delete kept.ETCDCTL_USER;
  }
  // The check may need a DNS query, so it runs only if there is a login to protect.
  const hasLogin = LOGIN_VARIABLES.some((name) => kept[`ETCDCTL_${name}`]);
  const other = hasLogin && !isNamed ? await findOtherNaming(env, destination) : undefined;
  if (other === undefined) return kept;
  if (saved !== undefined) requireOwnLogin(kept, other, flags, saved);
  return without(kept, LOGIN_VARIABLES);
}

/** Returns the environment for a new cluster, which no variable can name yet. */
export function withoutBoundLogin(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return without(env, namesAnyCluster(env) ? LOGIN_VARIABLES : []);
}

function without(env: NodeJS.ProcessEnv, names: readonly string[]): NodeJS.ProcessEnv {
  const kept = { ...env };
  for (const name of names) delete kept[`ETCDCTL_${name}`];
  return kept;
}

/** Throws UsageError if the saved login would take the place of the one that `variable` binds to another cluster. */
function requireOwnLogin(
  env: NodeJS.ProcessEnv,
  variable: string,
  flags: CredentialFlags,
  saved: SavedIdentity,
): void {
  if (isAnonymous(saved) || flags.user || flags.cert) return;
  const savedCert = saved.tls?.cert?.kind === 'file' ? saved.tls.cert.path : undefined;
  const hasOtherCert =
    env.ETCDCTL_CERT && (saved.user !== undefined || resolve(env.ETCDCTL_CERT) !== savedCert);
  if (env.ETCDCTL_USER || env.ETCDCTL_AUTH_JWT_TOKEN || hasOtherCert) {
    throw new UsageError(
      `the login in the ETCDCTL_ variables is for the cluster in ${variable}, not for this one`,
      'pass --user or --cert, or unset those variables to use the saved login',
    );
  }
}

/** Returns whether the app connects without a user and without a client certificate. */
export function isAnonymous(saved: SavedIdentity): boolean {
  return userOf(saved) === undefined && !saved.tls?.cert;
}

/** The app's certificate for a secured local cluster identifies root. */
function userOf({ user, certificates }: SavedIdentity): string | undefined {
  return user ?? (certificates && 'root');
}
