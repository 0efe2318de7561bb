import { type KeyRange, keyOf, nameOf, prefixEnd } from '#base/bytes.ts';
import { type Clock, systemClock } from '#base/clock.ts';
import { hasCode } from '#base/errors.ts';
import type { CallParsed } from '#contract/calls.ts';
import { type DeletedKey, type DeletedKeys, MAX_DELETED_KEYS } from '#contract/keys/deleted.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { KeyLookup } from '../key-lookup.ts';
import { FIRST_KEY, revisionNow } from '../keys.ts';
import { replayDeletions } from './deletion-search.ts';
import { historyBounds } from './history-bounds.ts';
import { KeyListing } from './key-listing.ts';
import { findNetDeletions } from './net-deletions.ts';
import type { ReplayOptions } from './replay-guard.ts';
import { ANY_RANGE_REVISIONS } from './replay-meter.ts';

/** Deleted keys held in memory during the replay. The oldest deletions are dropped first. */
const MAX_REMEMBERED = 20_000;
/** Keys per lookup. */
const LOOK_UPS = 128;
/** After this time, the search by lists ends with what it has found. */
const LISTS_TIMEOUT_MS = 15_000;

/** Returns the deleted keys below a prefix, newest deletion first. Keys that exist again are omitted. */
export async function listDeletedKeys(
  etcd: EtcdConnection,
  input: CallParsed<'keys.deleted'>,
  { policy, ...options }: ReplayOptions,
  clock?: Clock,
): Promise<DeletedKeys> {
  const prefix = Buffer.from(input.prefix);
  const key = prefix.length === 0 ? FIRST_KEY : prefix;
  /** Ordered by each key's last deletion. */
  const deleted = new Map<string, DeletedKey>();
  let isWhole = true;
  const remember = ({ key: gone, modRevision }: KeyValue) => {
    const name = gone.toString('latin1');
    deleted.delete(name);
    deleted.set(name, { key: gone, deletedRevision: modRevision });
    if (deleted.size <= MAX_REMEMBERED) return;
    deleted.delete(deleted.keys().next().value as string);
    isWhole = false;
  };
  const below = { key, rangeEnd: prefixEnd(prefix) };
  const { compactedAt, since, isComplete } = await replayDeletions(
    etcd,
    below,
    remember,
    { ...options, policy },
    clock,
  ).catch((error: unknown) => {
    // A user who may read only this exact key is denied the prefix, so fall back to the key.
    if (!hasCode(error, 'PermissionDenied') || prefix.length === 0) throw error;
    const withoutCopy = { ...policy, openCopy: undefined };
    return replayDeletions(etcd, { key }, remember, { ...options, policy: withoutCopy }, clock);
  });
  const newest = [...deleted.values()].filter((one) => one.deletedRevision >= since).reverse();
  // A server that was too slow for the usual span is spared the lists.
  const isCut =
    since > Math.max(1, compactedAt) &&
    (await revisionNow(etcd, key, options)) - since + 1 >= ANY_RANGE_REVISIONS;
  if (isCut && newest.length <= MAX_DELETED_KEYS) {
    const range = { key, end: below.rangeEnd };
    const known = new Set(newest.map((one) => nameOf(one.key)));
    const older = await findOlder(etcd, range, since - 1, options, clock);
    for (const one of older) if (!known.has(nameOf(one.key))) newest.push(one);
  }
  const lookup = new KeyLookup(etcd, { keysOnly: true });
  const keys: DeletedKey[] = [];
  let at = 0;
  for (; at < newest.length && keys.length <= MAX_DELETED_KEYS; at += LOOK_UPS) {
    const some = newest.slice(at, at + LOOK_UPS);
    const names = some.map((one) => one.key);
    const present = await lookup.find(names, 0, options);
    // A key deleted at the compact revision cannot be restored, because its last value is compacted.
    const isGone = (one: DeletedKey, i: number) =>
      present[i] === null && one.deletedRevision > compactedAt;
    keys.push(...some.filter(isGone));
  }
  const isAll = at >= newest.length && keys.length <= MAX_DELETED_KEYS;
  return {
    keys: keys.slice(0, MAX_DELETED_KEYS),
    compactedAt,
    isComplete: isComplete && isWhole && isAll,
  };
}

/** Finds deletions up to a revision from lists of keys, newest first. It can miss a key that lived only briefly. */
async function findOlder(
  etcd: EtcdConnection,
  range: KeyRange,
  upTo: number,
  options: ReplayOptions,
  clock: Clock = systemClock,
): Promise<DeletedKey[]> {
  const deadline = new AbortController();
  const cancelTimer = clock.setTimer(LISTS_TIMEOUT_MS, () => deadline.abort());
  const signal = AbortSignal.any([deadline.signal, options.signal ?? deadline.signal]);
  const listing = new KeyListing(etcd, [range], signal);
  const found = new Map<string, DeletedKey>();
  try {
    const { compactedAt } = await historyBounds(etcd, null, { signal }, range.key);
    const remaining = await listing.list(range, upTo);
    const query = { range, remaining, after: Math.max(1, compactedAt), upTo };
    for await (const batch of findNetDeletions(listing, { ...query, select: (keys) => keys })) {
      for (const { revision, keys } of batch) {
        for (const { name } of keys) {
          if (!found.has(name)) found.set(name, { key: keyOf(name), deletedRevision: revision });
        }
      }
      if (found.size > MAX_DELETED_KEYS) break;
    }
  } catch {
    // The result is marked as incomplete in any case, so a failure must not hide the deletions that were found.
    options.signal?.throwIfAborted();
  } finally {
    cancelTimer();
  }
  return [...found.values()];
}
