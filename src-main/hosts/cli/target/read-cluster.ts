/** Decides whether a reading command needs an app, and loads only the code for the chosen route. */
import { productOf } from '#contract/clusters/store-address.ts';
import { mapAhead } from '#services/shared/read-ahead.ts';
import type { Output } from '../output/output.ts';
import type { ClusterFlags, Target } from './cluster.ts';
import type { DirectRead } from './direct.ts';
import { withPasswordPrompt } from './password-prompt.ts';
import { selectCluster } from './selection.ts';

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
  if (direct === null || needsApp(given)) return withApp(given, throughApp);
  process.noDeprecation = true;
  return withPasswordPrompt(given, output, async (flags) => {
    const selection = await selectCluster(flags, output);
    if (selection.kind !== 'addresses') return withApp(flags, throughApp);
    const { readDirectly } = await import('./direct.ts');
    // A failed read is not repeated, because part of its output may have been written.
    return readDirectly({ ...selection, isScan: flags.isScan === true }, output, direct).catch(
      (error: unknown) => withApp(flags, () => Promise.reject(error)),
    );
  });
}

function needsApp({
  snapshot,
  commandTimeout,
  dialTimeout,
  endpoints = '',
}: ClusterFlags): boolean {
  return (snapshot ?? commandTimeout ?? dialTimeout ?? productOf(endpoints)) !== undefined;
}
