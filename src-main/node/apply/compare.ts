import { compareBytes } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  type Compare,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
} from '#proto/etcd/rpc.ts';
import { isEmptyRange, keyRangeOf, userKeyBounds } from '../mvcc/key-range.ts';
import type { KeySource } from '../mvcc/key-source.ts';
import type { KvState } from '../mvcc/kv-state.ts';
import type { Steps } from '../mvcc/pacer.ts';
import { newestVersion } from '../mvcc/versions.ts';
import {
  currentCreate,
  currentLease,
  currentMod,
  currentVersion,
  keyNumbersOf,
  versionValue,
} from '../storage/schema/current.ts';

type Counterexample = { found: KeyValue | undefined } | undefined;

/**
 * Evaluates a comparison as etcd does (server/etcdserver/apply.go). A range matches if every key in it does. For a
 * missing key, numbers compare as zero and a value comparison always fails. Returns undefined if the comparison
 * holds, and otherwise the key that failed it.
 */
export function counterexample(kv: KvState, compare: Compare): Counterexample {
  // Most comparisons name one key, and a lookup is cheaper than a scan.
  if (compare.rangeEnd.length > 0) return kv.meter.run(compareSteps(kv, compare));
  return checkRow(kv, compare, compare.key, kv.currentRow(compare.key));
}

/** Like `counterexample`, in steps. */
export function* compareSteps(kv: KeySource, compare: Compare): Steps<Counterexample> {
  const range = keyRangeOf(compare.key, compare.rangeEnd);
  const { targetUnion: wanted } = compare;
  let found = false;
  if (!isEmptyRange(range)) {
    for (const { key, value } of kv.store.range('current', userKeyBounds(range))) {
      found = true;
      const failure = checkRow(kv, compare, key, value);
      if (failure !== undefined) return failure;
      yield wanted?.$case === 'value' ? wanted.value.length : 0;
    }
  }
  return found ? undefined : checkRow(kv, compare, compare.key, undefined);
}

/** `row` is the key's row in `current`, if the key exists. The result holds copies, because the store reuses its buffers. */
function checkRow(
  kv: KeySource,
  compare: Compare,
  key: Buffer,
  row: Buffer | undefined,
): Counterexample {
  const isValue = compare.target === Target.VALUE;
  if (row === undefined) {
    return !isValue && holds(compare, orderOf(compare, row)) ? undefined : { found: undefined };
  }
  const compared = isValue ? newestVersion(kv.store, row) : row;
  if (holds(compare, orderOf(compare, compared))) return undefined;
  const found = keyNumbersOf(Buffer.from(key), compared);
  if (isValue) found.value = Buffer.from(versionValue(compared));
  return { found };
}

export function holds({ result }: Compare, order: number): boolean {
  switch (result) {
    case Result.EQUAL:
      return order === 0;
    case Result.NOT_EQUAL:
      return order !== 0;
    case Result.GREATER:
      return order > 0;
    case Result.LESS:
      return order < 0;
    default:
      return true;
  }
}

/**
 * Returns the sign of the actual value compared with the expected one. For a value comparison, `row` must be the full
 * version. A target union of the wrong kind counts as zero.
 */
function orderOf({ target, targetUnion: union }: Compare, row: Buffer | undefined): number {
  switch (target) {
    case Target.VERSION:
      return sign(row && currentVersion(row), union?.$case === 'version' ? union.value : 0n);
    case Target.CREATE:
      return sign(row && currentCreate(row), union?.$case === 'createRevision' ? union.value : 0n);
    case Target.MOD:
      return sign(row && currentMod(row), union?.$case === 'modRevision' ? union.value : 0n);
    case Target.LEASE:
      return sign(row && currentLease(row), union?.$case === 'lease' ? union.value : 0n);
    case Target.VALUE: {
      const wanted = union?.$case === 'value' ? union.value : EMPTY;
      return compareBytes(row === undefined ? EMPTY : versionValue(row), wanted);
    }
    default:
      return 0;
  }
}

const EMPTY: Buffer = Buffer.alloc(0);

/** JavaScript compares a number and a bigint by their mathematical values. */
export function sign(actual: number | bigint | undefined, wanted: bigint): number {
  const value = actual ?? 0;
  if (value < wanted) return -1;
  return value > wanted ? 1 : 0;
}
