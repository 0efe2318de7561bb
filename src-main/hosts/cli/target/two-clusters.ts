/** Connects a command to a second cluster, which the --to-… flags name, and reads keys from either. */
import { PassThrough } from 'node:stream';
import { CodedError } from '#base/errors.ts';
import type { CompareRows } from '#contract/compare/compare.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { type Output, UsageError } from '../output/output.ts';
import { type ClusterFlags, type Target, withCluster } from './cluster.ts';
import { consulVariables } from './consul-variables.ts';

/** Matches the credentials in a hint, which apply only to the first cluster. */
const FIRST_CREDENTIALS = /--(user|cacert|cert)\b|ETCDCTL_(USER|PASSWORD)/;

export interface SecondClusterFlags extends ClusterFlags {
  toCluster?: string;
  toEndpoints?: string;
  /** A snapshot file to read instead of a second cluster. */
  toSnapshot?: string;
  json?: true;
  toUser?: string;
  toPassword?: string;
  toCacert?: string;
  toCert?: string;
  toKey?: string;
  toInsecureSkipTlsVerify?: true;
}

/** Returns whether the flags name a second cluster. Throws UsageError for credentials without one. */
export function hasSecondCluster(flags: SecondClusterFlags): boolean {
  if ((flags.toCluster ?? flags.toEndpoints ?? flags.toSnapshot) !== undefined) return true;
  if (Object.keys(credentialsOf(flags)).length === 0) return false;
  const hint = 'add --to-cluster or --to-endpoints';
  throw new UsageError('credentials were given for a second cluster, but no cluster', hint);
}

/**
 * Runs `work` with both clusters, which are one connection if no second cluster is named. The second never receives the
 * first one's credentials, so the ETCDCTL_ variables apply to it only if the variables name it, and the CONSUL_ ones
 * only if the first is not Consul.
 */
export function withBothClusters<T>(
  flags: SecondClusterFlags,
  { keeps }: { keeps: boolean },
  output: Output,
  work: (first: Target, second: Target) => Promise<T>,
): Promise<T> {
  if (!hasSecondCluster(flags)) {
    return withCluster({ ...flags, keeps }, output, (target) => work(target, target));
  }
  const second = { ...secondFlags(flags), keeps };
  return withCluster(flags, output, (source) => {
    const consul = consulVariables(process.env);
    const isTaken = source.product === 'consul' && Object.keys(consul).length > 0;
    const env = { ...second.env, ...(isTaken ? {} : consul) };
    return withCluster({ ...second, env, deadlines: source.deadlines }, output, (target) => {
      if (isTaken && target.product === 'consul') {
        const names = Object.keys(consul).join(', ');
        output.err(`Warning: the second Consul uses only the --to- flags, and not ${names}.\n`);
      }
      return work(source, target);
    });
  }).catch(addSecondFlags);
}

/** Runs `work` on the cluster that a file is compared with, which either set of flags may name. */
export function withOnlyCluster<T>(
  flags: SecondClusterFlags,
  output: Output,
  work: (target: Target) => Promise<T>,
): Promise<T> {
  if (!hasSecondCluster(flags)) return withCluster(flags, output, work);
  const second = secondFlags(flags);
  const env = { ...second.env, ...consulVariables(process.env) };
  const timeout = defined({ commandTimeout: flags.commandTimeout });
  return withCluster({ ...second, ...timeout, env }, output, work).catch(addSecondFlags);
}

/** Throws the error again. If its hint is about credentials, it then also names the flags of the second cluster. */
function addSecondFlags(error: unknown): never {
  const isFailure = error instanceof CodedError && !(error instanceof UsageError);
  if (!isFailure || !FIRST_CREDENTIALS.test(error.hint ?? '')) throw error;
  const hint = `${String(error.hint).replace(/\.$/, '')}; for the second cluster, use --to-user, --to-cacert, --to-cert and --to-key instead`;
  throw new CodedError(error.code, error.message, { cause: error, hint });
}

/** Converts the --to-… flags to the ordinary ones. Throws UsageError. */
function secondFlags(flags: SecondClusterFlags): ClusterFlags {
  const { json, dataDir, confirm, distinctFrom, dryRun, dialTimeout } = flags;
  const env = flags.toUser ? { ETCDCTL_PASSWORD: process.env.RAFTDECK_TO_PASSWORD } : {};
  const second: ClusterFlags = {
    ...defined({
      cluster: flags.toCluster,
      endpoints: flags.toEndpoints,
      snapshot: flags.toSnapshot,
    }),
    ...defined({ json, dataDir, confirm, distinctFrom, dryRun, dialTimeout }),
    ...credentialsOf(flags),
    env,
  };
  if (!flags.toUser && !flags.toCert) second.envIfNamed = process.env;
  if (flags.toUser?.includes(':')) second.env = {};
  else if (flags.toUser && !(flags.toPassword || env.ETCDCTL_PASSWORD)) {
    const hint = 'set RAFTDECK_TO_PASSWORD, or add :password';
    throw new UsageError(`there is no password for ${flags.toUser}`, hint);
  }
  return second;
}

function credentialsOf(flags: SecondClusterFlags): ClusterFlags {
  return defined({
    user: flags.toUser,
    password: flags.toPassword,
    cacert: flags.toCacert,
    cert: flags.toCert,
    key: flags.toKey,
    insecureSkipTlsVerify: flags.toInsecureSkipTlsVerify,
  });
}

function defined<T extends object>(fields: T): { [K in keyof T]?: NonNullable<T[K]> } {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]?: NonNullable<T[K]> };
}

/** Yields the keys of a scope page by page. The app reads ahead only as far as the stream's credits allow. */
export function readRows(
  { client, clusterId }: Target,
  scope: BulkScope,
  revision: number,
  onPartial?: () => void,
): AsyncIterableIterator<CompareRows> {
  const pages = new PassThrough({ objectMode: true, highWaterMark: 1 });
  const take = (page: CompareRows): Promise<boolean> => {
    if (page.isPartial) onPartial?.();
    return new Promise((resolve) => pages.write(page, (error) => resolve(error != null)));
  };
  // The reader receives the error through the iterator, which may not have started yet.
  pages.on('error', () => {});
  client.follow('compare.rows', { clusterId, scope, revision }, take).then(
    () => pages.end(),
    (error: Error) => pages.destroy(error),
  );
  return pages[Symbol.asyncIterator]();
}
