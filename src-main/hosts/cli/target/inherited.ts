/** Selects the ETCDCTL_ variables that apply to a cluster. A shell often has some that are meant for another one. */
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import {
  type CredentialFlags,
  type Credentials,
  credentialsOf,
  requireTls,
} from './credentials.ts';

const TLS_VARIABLES = ['CACERT', 'CERT', 'KEY', 'INSECURE_SKIP_TLS_VERIFY'];

type SavedIdentity = Pick<ClusterSummary, 'user' | 'tls' | 'certificates'>;

/** Returns the credentials of a command for these etcd endpoints. Throws UsageError. */
export function etcdCredentials(
  flags: CredentialFlags & { env?: NodeJS.ProcessEnv },
  endpoints: readonly string[],
  saved?: SavedIdentity,
): Credentials {
  requireTls(flags, endpoints);
  return credentialsOf(flags, applicableEnv(flags.env ?? process.env, flags, endpoints, saved));
}

/**
 * Returns the environment without the variables that cannot apply. A user or token that cannot log in is kept, and
 * so rejected later, if the command would otherwise run with the permissions of another saved identity.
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
  return kept;
}

/** Returns whether the app connects without a user and without a client certificate. */
export function isAnonymous(saved: SavedIdentity): boolean {
  return userOf(saved) === undefined && !saved.tls?.cert;
}

/** The app's certificate for a secured local cluster identifies root. */
function userOf({ user, certificates }: SavedIdentity): string | undefined {
  return user ?? (certificates && 'root');
}
