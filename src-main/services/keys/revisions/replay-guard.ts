/** Decides whether a replay of the history is safe for the server, and what happens if it is not. */
import { systemClock } from '#base/clock.ts';
import { CodedError, errorText } from '#base/errors.ts';
import { crosses } from '#base/threshold.ts';
import { formatSize } from '#common/sizes.ts';
import { historyMessage } from '#messages/history.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { Backoff, classifyError, pause } from '#remote/retry-policy.ts';
import { failure } from '../../shared/errors.ts';
import { revisionNow } from '../keys.ts';
import { historyBounds } from './history-bounds.ts';
import {
  boundCost,
  CHEAP_REVISIONS,
  loadsAllHistory,
  QUICK_REVISIONS,
  type ReplayCost,
  readStoreSize,
} from './replay-cost.ts';
import type { ReplayPolicy, StoreCopy } from './replay-policy.ts';

/** The revisions from `from` to the current one, which a replay loads however early it stops. */
export interface ReplaySpan {
  /** A key that the user has permission to read. */
  key: Buffer;
  from: number;
  /** The store's current revision, if the caller has just read it. */
  newest?: number;
}

export interface ReplayOptions extends CallOptions {
  policy?: ReplayPolicy | undefined;
  /** Receives the progress of a copy's download. */
  onCopied?: (bytes: number, totalBytes: number) => void;
}

/** Runs a replay on the server if that is cheap, and otherwise follows the policy. Throws Expensive. */
export async function guardReplay<T>(
  etcd: EtcdConnection,
  span: ReplaySpan,
  { policy: { openCopy, refuses } = {}, onCopied, ...options }: ReplayOptions,
  replay: (source: EtcdConnection) => Promise<T>,
): Promise<T> {
  const hasChoice = refuses || openCopy !== undefined;
  const cost = hasChoice ? await estimateReplay(etcd, span, options) : null;
  if (cost === null) return replay(etcd);
  // A snapshot needs root, free disk space and a server that can send one.
  let copyError: unknown;
  const recordError = (error: unknown): void => {
    copyError = error;
  };
  const { signal = new AbortController().signal } = options;
  const copy =
    openCopy &&
    (await openWithRetries(() => openCopy(signal, onCopied), signal).catch(recordError));
  if (copy) return replay(copy.etcd).finally(() => copy.close());
  signal.throwIfAborted();
  if (refuses) throw refusalOf(cost, copyError);
  return replay(etcd);
}

/** Repeats an interrupted download, so that a short outage does not lead to the replay that the copy is to prevent. */
async function openWithRetries(
  openCopy: () => Promise<StoreCopy>,
  signal: AbortSignal,
): Promise<StoreCopy> {
  const backoff = new Backoff('download', systemClock);
  for (;;) {
    try {
      return await openCopy();
    } catch (error) {
      // During an outage the download finds no member, which is not the error of a call.
      const isUnavailable = error instanceof CodedError && error.code === 'Unavailable';
      const isTemporary = isUnavailable || classifyError(error) !== 'rejected';
      if (!isTemporary || backoff.isExhausted) throw error;
    }
    await pause(backoff.fail(), systemClock, signal);
    signal.throwIfAborted();
  }
}

/**
 * Returns the cost of an expensive replay, or null for a cheap one. etcd does not report the size of a span of
 * revisions, so this is an upper bound. Throws RemoteError if it needs the current revision and cannot read it.
 */
export async function estimateReplay(
  etcd: EtcdConnection,
  { key, from, newest: known }: ReplaySpan,
  options: CallOptions,
): Promise<ReplayCost | null> {
  if (known !== undefined && known - from < CHEAP_REVISIONS) return null;
  const [newest, { databaseBytes }] = await Promise.all([
    known ?? revisionNow(etcd, key, options),
    readStoreSize(etcd, options),
  ]);
  if (boundCost(newest - from + 1, databaseBytes) === null) return null;
  if (!(await loadsAllHistory(etcd))) return null;
  const { compactedAt } = await historyBounds(etcd, null, options, key);
  return boundCost(newest - Math.max(from, compactedAt) + 1, databaseBytes);
}

/** Returns whether a replay is slow even if its values are small. It matters to a job that has a quicker method. */
export async function isLongReplay(
  etcd: EtcdConnection,
  { from, newest }: Pick<Required<ReplaySpan>, 'from' | 'newest'>,
): Promise<boolean> {
  return crosses('replay: long history', newest - from >= QUICK_REVISIONS) && loadsAllHistory(etcd);
}

export function refusalOfLong(revisions: number): Error {
  return failure('Expensive', historyMessage('longReplay', { n: revisions.toLocaleString('en') }));
}

/** `copyError` is the reason why a snapshot could not be read instead. */
export function refusalOf({ revisions, maxMemoryBytes }: ReplayCost, copyError?: unknown): Error {
  const n = revisions.toLocaleString('en');
  const cost =
    maxMemoryBytes === null
      ? historyMessage('expensiveUnknown', { n })
      : historyMessage('expensive', { n, size: formatSize(maxMemoryBytes) });
  if (copyError === undefined) return failure('Expensive', cost);
  return failure('Expensive', historyMessage('noSnapshot', { cost, reason: errorText(copyError) }));
}
