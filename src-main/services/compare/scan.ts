/** Reads the two sides of a comparison from etcd. */

import { successor } from '#base/bytes.ts';
import { crosses } from '#base/threshold.ts';
import type { SideName, StorePosition } from '#contract/compare/compare.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { compareMessage } from '#messages/compare.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { RemoteError } from '#remote/errors.ts';
import type { PlanEtcd } from '../keys/bulk/bulk-plan.ts';
import { listedRange } from '../keys/key-list.ts';
import { KeyLookup } from '../keys/key-lookup.ts';
import { type ScanPage, scanPages } from '../keys/paged-scan.ts';
import { isDistant } from '../shared/distance.ts';
import { failure } from '../shared/errors.ts';
import { mapAhead, readAhead } from '../shared/read-ahead.ts';
import { type Difference, type MergeBatch, mergeScans } from './merge.ts';
import { selectionPages } from './selection-pages.ts';

/** Limits the values in memory, because each can be as large as a whole request. */
const LOOKUP_KEYS = 128;
/** On a distant link, this many further lookups run while the last one found only small values. */
const LOOKUPS_AHEAD = 3;
const SMALL_VALUE_BYTES = 16 * 1024;

export interface ScanSide {
  etcd: PlanEtcd;
  /** The name of the cluster, for errors. */
  name: string;
  prefix: Uint8Array;
  /** Above 0. */
  revision: number;
}

export type Extent = Pick<StreamParsed<'compare.run'>, 'isKey' | 'within' | 'ignoredFields'>;

export interface ScanPlan extends Record<SideName, ScanSide>, Extent {
  isSameStore: boolean;
  /** Both sides are the same keys of one connection, so equal mod revisions imply equal values. */
  isHistory: boolean;
}

export async function locate(
  etcd: PlanEtcd,
  prefix: Uint8Array,
  signal: AbortSignal,
): Promise<StorePosition> {
  const { key } = listedRange({ prefix });
  const { header } = await etcd.range({ key, countOnly: true }, { signal });
  return { etcdId: (header?.clusterId ?? 0n).toString(16), revision: header?.revision ?? 0 };
}

/** Yields the differences with their values. Throws Compacted, naming the side. */
export async function* scanDifferences(
  plan: ScanPlan,
  signal: AbortSignal,
): AsyncGenerator<MergeBatch<KeyValue>, undefined> {
  const { isHistory, isSameStore } = plan;
  const scan = (side: ScanSide) => ({
    prefix: side.prefix,
    pages: readAhead(pagesOf(side, plan, signal)),
  });
  const scans = { left: scan(plan.left), right: scan(plan.right) };
  if (!isHistory) return yield* mergeScans(scans, { isSame: isSameValue, isSameStore });
  const isSame = (left: KeyValue, right: KeyValue) => left.modRevision === right.modRevision;
  let rewritten = 0;
  let areSmall = false;
  const ahead = () => (areSmall && isDistant(plan.left.etcd) ? LOOKUPS_AHEAD : 0);
  const lookups = inLookups(mergeScans(scans, { isSame, isSameStore }));
  const batches = mapAhead(lookups, ahead, async (batch) => {
    return { ...batch, differences: await withValues(batch.differences, plan, signal) };
  });
  for await (const batch of batches) {
    const found = batch.differences;
    areSmall = found.every(({ left, right }) => isSmall(left) && isSmall(right));
    const differences = found.filter(
      ({ left, right }) => left === null || right === null || !isSameValue(left, right),
    );
    rewritten += found.length - differences.length;
    yield { ...batch, differences, same: batch.same + rewritten };
  }
}

async function* inLookups(
  batches: AsyncGenerator<MergeBatch<KeyValue>>,
): AsyncGenerator<MergeBatch<KeyValue>, undefined> {
  for await (const batch of batches) {
    for (let at = 0; at === 0 || at < batch.differences.length; at += LOOKUP_KEYS) {
      yield { ...batch, differences: batch.differences.slice(at, at + LOOKUP_KEYS) };
    }
  }
}

function isSmall(row: KeyValue | null): boolean {
  return row === null || !crosses('compare: large values', row.value.length > SMALL_VALUE_BYTES);
}

function isSameValue(left: KeyValue, right: KeyValue): boolean {
  return left.value.equals(right.value);
}

async function* pagesOf(
  side: ScanSide,
  { isKey, isHistory, within, left }: ScanPlan,
  signal: AbortSignal,
): AsyncGenerator<Pick<ScanPage, 'rows' | 'remaining'>, undefined> {
  const { etcd, prefix, revision } = side;
  const rangeEnd = isKey ? successor(prefix) : undefined;
  const options = { prefix, rangeEnd, revision, keysOnly: isHistory, mayMix: false };
  try {
    if (within === undefined) return yield* scanPages(etcd, options, signal);
    const selected = { from: left.prefix, to: prefix, revision, keysOnly: isHistory };
    yield* selectionPages(etcd, within, selected, signal);
  } catch (error) {
    throw explained(error, side);
  }
}

async function withValues(
  differences: readonly Difference<KeyValue>[],
  plan: ScanPlan,
  signal: AbortSignal,
): Promise<Difference<KeyValue>[]> {
  const read = async (name: SideName) => {
    const side = plan[name];
    const keys = differences.flatMap((difference) => difference[name]?.key ?? []);
    const lookup = new KeyLookup(side.etcd, { keysOnly: false });
    try {
      return (await lookup.find(keys, side.revision, { signal })).values();
    } catch (error) {
      throw explained(error, side);
    }
  };
  const [lefts, rights] = await Promise.all([read('left'), read('right')]);
  return differences.map(({ name, left, right }) => ({
    name,
    left: left && (lefts.next().value ?? null),
    right: right && (rights.next().value ?? null),
  }));
}

/** Adds the cluster and the revision to a Compacted error. */
export function explained(error: unknown, side: Pick<ScanSide, 'name' | 'revision'>): unknown {
  if (!(error instanceof RemoteError) || error.code !== 'Compacted') return error;
  const message = compareMessage('compacted', { name: side.name, revision: side.revision });
  return failure('Compacted', message, compareMessage('compactedHint'));
}
