import { prefixEnd } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { CallParsed } from '#contract/calls.ts';
import { type DeletedKey, type KeyTrash, MAX_TRASH } from '#contract/keys/trash.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { KeyLookup } from '../key-lookup.ts';
import { FIRST_KEY } from '../keys.ts';
import { replayDeletions } from './deletion-search.ts';
import type { ReplayOptions } from './replay-guard.ts';

/** Deleted keys held in memory during the replay. The oldest deletions are dropped first. */
const MAX_REMEMBERED = 20_000;
/** Keys per lookup. */
const LOOK_UPS = 128;

/** Returns the deleted keys below a prefix, newest deletion first. Keys that exist again are omitted. */
export async function keyTrash(
  etcd: EtcdConnection,
  input: CallParsed<'keys.trash'>,
  { policy, ...options }: ReplayOptions,
  clock?: Clock,
): Promise<KeyTrash> {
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
    const isDenied = error instanceof CodedError && error.code === 'PermissionDenied';
    if (!isDenied || prefix.length === 0) throw error;
    const withoutCopy = { ...policy, openCopy: undefined };
    return replayDeletions(etcd, { key }, remember, { ...options, policy: withoutCopy }, clock);
  });
  const newest = [...deleted.values()].filter((one) => one.deletedRevision >= since).reverse();
  const lookup = new KeyLookup(etcd, { keysOnly: true });
  const keys: DeletedKey[] = [];
  let at = 0;
  for (; at < newest.length && keys.length <= MAX_TRASH; at += LOOK_UPS) {
    const some = newest.slice(at, at + LOOK_UPS);
    const names = some.map((one) => one.key);
    const present = await lookup.find(names, 0, options);
    // A key deleted at the compact revision cannot be restored, because its last value is compacted.
    const isGone = (one: DeletedKey, i: number) =>
      present[i] === null && one.deletedRevision > compactedAt;
    keys.push(...some.filter(isGone));
  }
  const isAll = at >= newest.length && keys.length <= MAX_TRASH;
  return {
    keys: keys.slice(0, MAX_TRASH),
    compactedAt,
    isComplete: isComplete && isWhole && isAll,
  };
}
