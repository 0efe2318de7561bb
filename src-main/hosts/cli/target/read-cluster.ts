/** Decides whether a reading command needs an app, and loads only the code for the chosen route. */
import { productOf } from '#contract/clusters/store-address.ts';
import { mapAhead } from '#services/shared/read-ahead.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { Output } from '../output/output.ts';
import { addressOf } from './address.ts';
import type { ClusterFlags, Target } from './cluster.ts';
import { promptedPassword } from './credentials.ts';
import { defaultCluster } from './default-cluster.ts';
import type { DirectRead } from './direct.ts';
import { etcdCredentials } from './inherited.ts';
import { isAnySaved } from './saved-addresses.ts';

/** About as much as the app queues for a stream. */
const BUFFERED_PAGES = 32;

/** Keeps reading while a pager or a slow pipe waits, so that a compaction meanwhile does not fail a modest scan. */
export function bufferPages<T>(pages: AsyncGenerator<T>): AsyncGenerator<T, undefined> {
  return mapAhead(
    pages,
    () => BUFFERED_PAGES,
    (page) => page,
  );
}

/** One read in two forms, which must have the same output. */
export interface Read<T> {
  /** Null if the command's flags need the services of an app. */
  direct: DirectRead<T> | null;
  throughApp(target: Target): Promise<T>;
}

/** Like `withCluster`, but an unsaved etcd is read directly. An app then starts only to explain a failure. */
export async function readCluster<T>(
  given: ClusterFlags,
  output: Output,
  { direct, throughApp }: Read<T>,
): Promise<T> {
  const withApp = async (flags: ClusterFlags, work: Read<T>['throughApp']): Promise<T> => {
    const { withCluster } = await import('./cluster.ts');
    return withCluster(flags, output, work);
  };
  const endpoints = direct && (await findUnsavedEndpoints(given));
  if (direct === null || endpoints === null) return withApp(given, throughApp);
  process.noDeprecation = true;
  const flags = { ...given, ...(await promptedPassword(given, given.env ?? process.env, output)) };
  const credentials = etcdCredentials(flags, endpoints);
  const { readDirectly } = await import('./direct.ts');
  const target = { endpoints, credentials, isScan: flags.isScan === true };
  // A failed read is not repeated, because part of its output may have been written.
  return readDirectly(target, output, direct).catch((error: unknown) =>
    withApp(flags, () => Promise.reject(error)),
  );
}

/** Returns null if the flags need an app. Throws UsageError. */
async function findUnsavedEndpoints(flags: ClusterFlags): Promise<string[] | null> {
  const { cluster, snapshot, commandTimeout, dialTimeout, dataDir = defaultDataDir() } = flags;
  if ((cluster ?? snapshot ?? commandTimeout ?? dialTimeout) !== undefined) return null;
  if ((defaultCluster(flags) ?? productOf(flags.endpoints ?? '')) !== undefined) return null;
  const addresses = await addressOf(flags, flags.env ?? process.env);
  return addresses === null || (await isAnySaved(addresses, dataDir)) ? null : addresses.endpoints;
}
