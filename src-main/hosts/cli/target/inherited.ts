/** Selects the ETCDCTL_ variables that apply to a cluster. A shell often has some that are meant for another one. */

import { resolve } from 'node:path';
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { ProfileView } from '#contract/clusters/profiles.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { UsageError } from '../output/output.ts';
import {
  type CredentialFlags,
  type Credentials,
  credentialsOf,
  requireTls,
} from './credentials.ts';
import { isSameSocket } from './saved-addresses.ts';

const TLS_VARIABLES = ['CACERT', 'CERT', 'KEY', 'INSECURE_SKIP_TLS_VERIFY'];
const LOGIN_VARIABLES = ['USER', 'PASSWORD', 'CERT', 'KEY', 'AUTH_JWT_TOKEN'];

type SavedIdentity = Pick<ClusterSummary, 'user' | 'tls' | 'certificates' | 'via'>;

/** Returns the credentials of a command for these etcd endpoints. Throws UsageError. */
export function etcdCredentials(
  flags: CredentialFlags & { env?: NodeJS.ProcessEnv; envIfNamed?: NodeJS.ProcessEnv },
  endpoints: readonly string[],
  saved?: SavedIdentity,
): Credentials {
  requireTls(flags, endpoints);
  const { env = process.env, envIfNamed = {} } = flags;
  const isNamed =
    envIfNamed.ETCDCTL_ENDPOINTS &&
    !namesOtherCluster(envIfNamed, endpoints, saved?.via !== undefined);
  return credentialsOf(flags, applicableEnv(isNamed ? envIfNamed : env, flags, endpoints, saved));
}

/**
 * Returns the environment without the variables that cannot apply. A user or token that cannot log in is kept, and
 * so rejected later, if the command would otherwise run with the permissions of another saved identity. Throws
 * UsageError if the login is for another cluster, and the command cannot do without it.
 */
export function applicableEnv(
  env: NodeJS.ProcessEnv,
  flags: CredentialFlags,
  endpoints: readonly string[],
  saved?: SavedIdentity,
): NodeJS.ProcessEnv {
  const kept = { ...env };
  if (!endpoints.some(hasTlsScheme)) {
    for (const name of TLS_VARIABLES) delete kept[`ETCDCTL_${name}`];
  }
  const user = flags.user ?? env.ETCDCTL_USER;
  if (!user) delete kept.ETCDCTL_PASSWORD;
  if (saved === undefined || isAnonymous(saved)) delete kept.ETCDCTL_AUTH_JWT_TOKEN;
  const hasPassword = flags.password || env.ETCDCTL_PASSWORD || user?.includes(':');
  if (saved !== undefined && !hasPassword && (isAnonymous(saved) || user === userOf(saved))) {
    delete kept.ETCDCTL_USER;
  }
  if (!namesOtherCluster(env, endpoints, saved?.via !== undefined)) return kept;
  requireOwnLogin(kept, flags, saved);
  return withoutLogin(kept);
}

/**
 * Returns whether ETCDCTL_ENDPOINTS is set, and has none of these addresses. Behind a tunnel, the same address leads to
 * another server.
 */
function namesOtherCluster(
  env: NodeJS.ProcessEnv,
  endpoints: readonly string[],
  isTunnelled: boolean,
): boolean {
  if (!env.ETCDCTL_ENDPOINTS) return false;
  const isNamed = (url: string): boolean => {
    try {
      return endpoints.some((own) => isSameSocket(own, url.trim()));
    } catch {
      // An invalid address names no cluster.
      return false;
    }
  };
  return isTunnelled || !env.ETCDCTL_ENDPOINTS.split(',').some(isNamed);
}

/** Returns ETCDCTL_PASSWORD, unless it is for another cluster than this connection. */
export function inheritedPassword({
  endpoints,
  via,
}: Pick<ProfileView, 'endpoints' | 'via'>): string | undefined {
  const { env } = process;
  return namesOtherCluster(env, endpoints, via !== null)
    ? undefined
    : env.ETCDCTL_PASSWORD || undefined;
}

export function withoutLogin(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = { ...env };
  for (const name of LOGIN_VARIABLES) delete kept[`ETCDCTL_${name}`];
  return kept;
}

/** Throws UsageError if, without the variables, a user would lack its password or the saved login would take their place. */
function requireOwnLogin(
  env: NodeJS.ProcessEnv,
  flags: CredentialFlags,
  saved?: SavedIdentity,
): void {
  const message =
    'the login in the ETCDCTL_ variables is for the cluster in ETCDCTL_ENDPOINTS, not for this one';
  const needsPassword = flags.user?.includes(':') === false && !flags.password;
  if (needsPassword && env.ETCDCTL_PASSWORD) {
    throw new UsageError(message, 'add --password, or unset ETCDCTL_PASSWORD to be prompted');
  }
  if (saved === undefined || isAnonymous(saved) || flags.user || flags.cert) return;
  const savedCert = saved.tls?.cert?.kind === 'file' ? saved.tls.cert.path : undefined;
  const hasOtherCert =
    env.ETCDCTL_CERT && (saved.user !== undefined || resolve(env.ETCDCTL_CERT) !== savedCert);
  if (env.ETCDCTL_USER || env.ETCDCTL_AUTH_JWT_TOKEN || hasOtherCert) {
    throw new UsageError(
      message,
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
