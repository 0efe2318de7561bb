import { compareBytes, nameOf, successor } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { hasCode } from '#base/errors.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { clusterReplaced, RemoteError } from '#remote/errors.ts';
import { revisionNow } from '../keys.ts';
import { historyBounds } from '../revisions/history-bounds.ts';
import { type ReplayPlan, replay } from '../revisions/replay.ts';
import { estimateReplay, guardReplay } from '../revisions/replay-guard.ts';
import type { ReplayPolicy } from '../revisions/replay-policy.ts';
import type { OperationFile } from './operation-file.ts';
import { isTransient, type RetryOptions, withRetries } from './retry.ts';
import { MAX_REVISIONS_SEARCHED, readEachRevision } from './txn-outcome.ts';

/** A range with more keys is not read at every revision. */
const MAX_KEYS_READ = 128;

interface Search extends Omit<ReplayPlan, 'onEvent'> {
  signal: AbortSignal;
  onEvent(deletion: { key: Buffer; modRevision: number }): void;
}

/** The keys that an operation deleted, and that other clients then re-created and deleted again. */
export interface LaterDeletions {
  /** The revision of each key's last deletion. */
  revisions: ReadonlyMap<string, number>;
  /** False if the history could not show all of them. The undo then restores the others, and reports that. */
  isComplete: boolean;
}

/** The revisions of an operation, and the range of keys that it deleted. */
interface Deleted {
  revisions: ReadonlySet<number>;
  /** The revision before the operation's first transaction. */
  before: number;
  first: Buffer;
  last: Buffer;
}

/**
 * Searches the history, which alone reveals such keys. A search that fails is only incomplete, because it must not
 * block a recovery. Throws if the undo could not write either, and Expensive if the policy leaves that choice to the caller.
 */
export async function deletedSince(
  etcd: EtcdConnection,
  journal: OperationFile,
  retry: RetryOptions & { signal: AbortSignal; clock: Clock },
  policy: ReplayPolicy = {},
  isUndoneStep: (key: Buffer, revision: number) => boolean = () => false,
): Promise<LaterDeletions> {
  const revisions = new Map<string, number>();
  const own = await deletedBy(journal);
  if (own === null) return { revisions, isComplete: true };
  const { signal, clock } = retry;
  const onEvent: Search['onEvent'] = ({ key, modRevision }) => {
    if (own.revisions.has(modRevision) || isUndoneStep(key, modRevision)) return;
    revisions.set(nameOf(key), modRevision);
  };
  let isComplete = false;
  try {
    const search = () => searchAfter(etcd, own, { onEvent, signal, clock, policy });
    isComplete = await withRetries(search, retry);
  } catch (error) {
    const isChoice = hasCode(error, 'Expensive') && !policy.skips;
    if (signal.aborted || isChoice || isReplacement(error)) throw error;
    // This read fails too if the cluster is unreachable, and not only its watches.
    if (isTransient(error)) await revisionNow(etcd, own.first, { signal });
  }
  if (revisions.size > 0) await dropEarlier(revisions, journal);
  return { revisions, isComplete };
}

/** The journal has only an upper bound for a lost deletion whose history was compacted, so the search can find that too. */
async function dropEarlier(revisions: Map<string, number>, journal: OperationFile): Promise<void> {
  for await (const { steps, revision } of journal.done()) {
    for (const { key, put } of steps.flatMap(({ changes }) => changes)) {
      const name = nameOf(key);
      if (put === null && (revisions.get(name) ?? 0) <= revision) revisions.delete(name);
    }
  }
}

function isReplacement(error: unknown): boolean {
  return error instanceof RemoteError && error.message === clusterReplaced().message;
}

/** Chooses how to search. Like the two methods below, it returns whether the search was complete. */
async function searchAfter(
  etcd: EtcdConnection,
  own: Deleted,
  options: Pick<Search, 'onEvent' | 'signal' | 'clock' | 'policy'>,
): Promise<boolean> {
  const { signal, policy } = options;
  const newest = await revisionNow(etcd, own.first, { signal });
  // The search starts at the first write of another client.
  let from = own.before + 1;
  while (own.revisions.has(from)) from += 1;
  if (from > newest) return true;
  const span = { key: own.first, from, newest };
  const range = { key: own.first, rangeEnd: successor(own.last) };
  const search = { ...options, range, from, last: newest };
  // A snapshot is out of proportion for one key, as in the undo of an edit.
  const isSmall = own.first.equals(own.last) && newest - from < MAX_REVISIONS_SEARCHED;
  if (isSmall && (await estimateReplay(etcd, span, { signal })) !== null) {
    return readDeletions(etcd, search);
  }
  return guardReplay(etcd, span, { signal, policy }, async (source) => {
    if (source === etcd) return replayDeletions(etcd, search);
    // This read fails on the copy of a member that lags, which would miss deletions.
    const { header } = await source.range({ key: own.first, revision: newest, countOnly: true });
    return replayDeletions(source, { ...search, last: header?.revision ?? newest });
  });
}

async function replayDeletions(etcd: EtcdConnection, search: Search): Promise<boolean> {
  try {
    const end = await replay(etcd, { ...search, only: 'delete', accepts: ['compacted'] });
    if (end.kind === 'compacted') await replayDeletions(etcd, { ...search, from: end.revision });
    return end.kind === 'done';
  } catch (error) {
    const isUnproven = hasCode(error, 'Unsupported');
    if (!isUnproven) throw error;
    return search.last - search.from < MAX_REVISIONS_SEARCHED && readDeletions(etcd, search);
  }
}

/** Reads the range at every revision that is not compacted. It stops if the range has too many keys. */
async function readDeletions(
  etcd: EtcdConnection,
  { range, from, last, signal, onEvent }: Search,
): Promise<boolean> {
  const request = { ...range, limit: MAX_KEYS_READ + 1 };
  let existing = new Map<string, Buffer>();
  for (let after = from - 1; ;) {
    try {
      for await (const page of readEachRevision(etcd, request, after, last)) {
        signal.throwIfAborted();
        for (const { revision, rows } of page) {
          if (rows.length > MAX_KEYS_READ) return false;
          const present = new Map(rows.map(({ key }) => [nameOf(key), key]));
          for (const [name, key] of existing) {
            if (!present.has(name)) onEvent({ key, modRevision: revision });
          }
          existing = present;
        }
      }
      return after < from;
    } catch (error) {
      if (!(error instanceof RemoteError) || error.code !== 'Compacted') throw error;
      const { compactedAt } = await historyBounds(etcd, null, { signal }, range.key);
      if (compactedAt <= after + 1) throw error;
      after = compactedAt - 1;
    }
  }
}

async function deletedBy(journal: OperationFile): Promise<Deleted | null> {
  const revisions = new Set<number>();
  let first: Buffer | null = null;
  let last: Buffer | null = null;
  for await (const { steps, revision } of journal.done()) {
    revisions.add(revision);
    for (const { key, put } of steps.flatMap(({ changes }) => changes)) {
      if (put !== null) continue;
      if (first === null || compareBytes(key, first) < 0) first = key;
      if (last === null || compareBytes(key, last) > 0) last = key;
    }
  }
  if (first === null || last === null) return null;
  return { revisions, before: Math.min(...revisions) - 1, first, last };
}
