/** Decides whether a replay of the history is safe for the server, and what happens if it is not. */
import type { KeyRange } from '#base/bytes.ts';
import { systemClock } from '#base/clock.ts';
import { errorText, hasCode } from '#base/errors.ts';
import { groupDigits } from '#base/group-digits.ts';
import { crosses } from '#base/threshold.ts';
import { formatSize } from '#common/sizes.ts';
import { historyMessage } from '#messages/history.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { Backoff, classifyError, pause } from '#remote/retry-policy.ts';
import { REVISIONS_PER_ROUND } from '#remote/watch/watch-catch-up.ts';
import { failure } from '../../shared/errors.ts';
import { FIRST_KEY, revisionNow } from '../keys.ts';
import { historyBounds } from './history-bounds.ts';
import { KeyListing } from './key-listing.ts';
import {
  boundCost,
  CHEAP_REVISIONS,
  loadsAllHistory,
  MAX_REVISIONS,
  type ReplayCost,
  readStoreSize,
} from './replay-cost.ts';
import { ANY_RANGE_REVISIONS, ReplayMeter } from './replay-meter.ts';
import type { ReplayPolicy, StoreCopy } from './replay-policy.ts';
import { SMALL_DATABASE_BYTES } from './store-growth.ts';

/** A range with more keys may have been loaded in large transactions, which a replay would receive in one response. */
const MAX_METERED_KEYS = 10_000;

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
      const isTemporary = hasCode(error, 'Unavailable') || classifyError(error) !== 'rejected';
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

export interface WantedReplay {
  ranges: readonly [KeyRange, ...KeyRange[]];
  /** The replay would cover the revisions above `after`, up to and including `upTo`. */
  after: number;
  upTo: number;
  newest: number;
  onlyDeletions: boolean;
  /** Returns a revision after which few bytes are known to have been written, or infinity. */
  findCheapStart?: () => Promise<number>;
}

export interface CheapReplay {
  /** The replay may start after this revision. It is `upTo` if no part of the span is cheap. */
  after: number;
  /** If set, the replay is cheap only while this meter stays within its limit. */
  meter?: ReplayMeter | undefined;
}

/**
 * Decides how much of a span can be replayed without asking the user, for a job that has another method for the rest.
 * The memory bound limits the start, and the meter limits the rounds, which depend on how busy the ranges were.
 */
export async function planCheapReplay(
  etcd: EtcdConnection,
  wanted: WantedReplay,
  options: CallOptions,
): Promise<CheapReplay> {
  const { ranges, upTo, newest, onlyDeletions } = wanted;
  const isRecent = newest - wanted.after <= CHEAP_REVISIONS;
  if (isRecent || !(await loadsAllHistory(etcd))) return { after: wanted.after };
  const after = Math.min(upTo, await findSafeStart(etcd, wanted, options));
  if (upTo - after <= REVISIONS_PER_ROUND) return { after };
  const anyRangeAfter = newest - ANY_RANGE_REVISIONS;
  const isLong =
    crosses('replay: long history', after < anyRangeAfter) &&
    (await historyBounds(etcd, null, options, ranges[0].key)).compactedAt < anyRangeAfter;
  if (onlyDeletions && !isLong) return { after };
  if (await isTooLargeToMeter(etcd, wanted, options)) return { after: upTo };
  // Every revision changes some key, so no meter is needed to see that all keys are busy.
  const isAllKeys = ranges[0].key.equals(FIRST_KEY) && ranges[0].end.equals(FIRST_KEY);
  return isAllKeys && isLong ? { after: upTo } : { after, meter: new ReplayMeter(newest) };
}

/** Returns the oldest wanted revision after which a replay stays within the memory bound, or infinity. */
export async function findSafeStart(
  etcd: EtcdConnection,
  { ranges: [{ key }], after: wanted, newest, findCheapStart }: WantedReplay,
  options: CallOptions,
): Promise<number> {
  const isSafe = async (after: number): Promise<boolean> =>
    (await estimateReplay(etcd, { key, from: after + 1, newest }, options)) === null;
  if (newest - wanted <= CHEAP_REVISIONS) return wanted;
  const observed = (await findCheapStart?.()) ?? Number.POSITIVE_INFINITY;
  if (observed <= wanted || (await isSafe(wanted))) return wanted;
  const latest = newest - MAX_REVISIONS;
  return latest > wanted && (await isSafe(latest)) ? latest : observed;
}

async function isTooLargeToMeter(
  etcd: EtcdConnection,
  { ranges, newest }: WantedReplay,
  { signal = new AbortController().signal }: CallOptions,
): Promise<boolean> {
  const { databaseBytes } = await readStoreSize(etcd, { signal });
  if (databaseBytes !== null && databaseBytes <= SMALL_DATABASE_BYTES) return false;
  const all = { key: FIRST_KEY, end: FIRST_KEY };
  return (await new KeyListing(etcd, ranges, signal).count(all, newest)) > MAX_METERED_KEYS;
}

export function refusalOfLong(revisions: number): Error {
  return failure('Expensive', historyMessage('longReplay', { n: groupDigits(revisions) }));
}

/** `copyError` is the reason why a snapshot could not be read instead. */
export function refusalOf({ revisions, maxMemoryBytes }: ReplayCost, copyError?: unknown): Error {
  const n = groupDigits(revisions);
  const cost =
    maxMemoryBytes === null
      ? historyMessage('expensiveUnknown', { n })
      : historyMessage('expensive', { n, size: formatSize(maxMemoryBytes) });
  if (copyError === undefined) return failure('Expensive', cost);
  return failure('Expensive', historyMessage('noSnapshot', { cost, reason: errorText(copyError) }));
}
