/** Builds the notes of a record, and bounds their size. */
import { MAX_KEPT_BYTES } from '#base/request-record.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { Compare } from '#proto/etcd/rpc.ts';
import { type Effect, Notes, type FalseComparison as Recorded } from '#proto/raftdeck/recorder.ts';
import { type FalseComparison, type LostWrite, lostWrites } from '../apply/findings.ts';
import { missingPermissionOf } from '../errors.ts';
import type { MvccRange } from '../mvcc/types.ts';
import type { RpcError } from '../rpc/status.ts';

const MAX_COMPARISONS = 4;
const MAX_KEY_BYTES = 4 * 1024;
const MAX_ERROR_CHARS = 500;
/** The number of a lease's keys, or of a stream's watches, that are named. */
const MAX_NAMED = 32;
const ONE_KEY: Buffer = Buffer.alloc(0);

/** The names of etcd's keys are rarely this long, and a record must stay small. */
export function keptKey(key: Uint8Array): Buffer {
  return Buffer.from(key.subarray(0, MAX_KEY_BYTES));
}

export function keptKeys(keys: readonly Uint8Array[]): Buffer[] {
  return keys.slice(0, MAX_NAMED).map(keptKey);
}

export function effectOf(
  type: 'put' | 'delete' | 'watch' | 'unwatch',
  { key, end }: MvccRange,
): Effect {
  return { type, key: keptKey(key), rangeEnd: end === undefined ? ONE_KEY : keptKey(end) };
}

export function revocationNotes(keys: readonly Buffer[]): Notes {
  const named = keys.slice(0, MAX_NAMED);
  const effects = named.map((key) => effectOf('delete', { key, end: undefined }));
  return Notes.create({ effects, effectCount: keys.length });
}

export function endedWatchNotes(watches: Iterable<{ readonly spec: MvccRange }>): Notes {
  const effects: Effect[] = [];
  let effectCount = 0;
  for (const { spec } of watches) {
    if (effectCount++ < MAX_NAMED) effects.push(effectOf('unwatch', spec));
  }
  return Notes.create({ effects, effectCount });
}

export function lossNotes({ revision, changes }: LostWrite): Partial<Notes> {
  const effects = changes.slice(0, MAX_NAMED).map(({ type, range }) => effectOf(type, range));
  return { effects, effectCount: changes.length, revision, isResponseLost: true };
}

export function errorNotes(error: RpcError, others?: Notes): Notes {
  const missing = missingPermissionOf(error.cause);
  const lost = lostWrites.get(error.cause as object);
  return Notes.create({
    ...others,
    ...(lost && lossNotes(lost)),
    error: error.message.slice(0, MAX_ERROR_CHARS),
    missing: missing && {
      type: missing.type,
      key: keptKey(missing.key),
      rangeEnd: keptKey(missing.rangeEnd),
    },
  });
}

export function comparisonNotes(comparisons: readonly FalseComparison[]): Notes {
  return Notes.create({ comparisons: comparisons.slice(0, MAX_COMPARISONS).map(recorded) });
}

function recorded({ path, compare, found }: FalseComparison): Recorded {
  const kept = (value: Buffer) => value.subarray(0, MAX_KEPT_BYTES / 2);
  const expected = compare.targetUnion?.$case === 'value' ? compare.targetUnion.value : undefined;
  const short: Compare = {
    ...compare,
    key: keptKey(compare.key),
    rangeEnd: keptKey(compare.rangeEnd),
    targetUnion: expected ? { $case: 'value', value: kept(expected) } : compare.targetUnion,
  };
  const pair = found && { ...found, key: keptKey(found.key), value: kept(found.value) };
  return {
    path,
    compare: Buffer.from(Compare.encode(short).finish()),
    found: Buffer.from(pair === undefined ? [] : KeyValue.encode(pair).finish()),
    expectedBytes: expected?.length ?? 0,
    foundBytes: found?.value.length ?? 0,
  };
}
