/**
 * Reads the leases of keys without their values. etcd 3.7 serves `keys_only` from an index that has no leases, and
 * loads the stored keys only if it has to sort by value.
 */
import { successor } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { type RangeRequest, RangeRequest_SortTarget, type RangeResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';

/**
 * Use this instead of plain `keysOnly` for one key or for a range without a limit. A limit would apply after the sort
 * by value, and select the wrong keys.
 */
export const KEYS_WITH_LEASES = {
  keysOnly: true,
  sortTarget: RangeRequest_SortTarget.VALUE,
} as const satisfies Partial<RangeRequest>;

export interface LeaseReader<Options> {
  range(request: Partial<RangeRequest>, options: Options): Promise<RangeResponse>;
  /** If absent, the server version is unknown and the leases are always read. */
  mayBe?: EtcdConnection['mayBe'];
}

/** Fills in the leases of keys from one `keysOnly` response. `at` must match the request of that response. */
export async function withLeases<Options>(
  etcd: LeaseReader<Options>,
  kvs: readonly KeyValue[],
  at: { revision: number; serializable?: boolean },
  options: Options,
): Promise<readonly KeyValue[]> {
  const first = kvs[0];
  const last = kvs.at(-1);
  if (first === undefined || last === undefined) return kvs;
  if (kvs.some(({ lease }) => lease !== 0n)) return kvs;
  if (etcd.mayBe !== undefined && !(await etcd.mayBe('keysOnlyWithoutLease'))) return kvs;
  const span = { key: first.key, rangeEnd: successor(last.key) };
  const found = await etcd.range({ ...span, ...at, ...KEYS_WITH_LEASES }, options);
  const leases = new Map(found.kvs.map(({ key, lease }) => [key.toString('latin1'), lease]));
  return kvs.map((kv) => ({ ...kv, lease: leases.get(kv.key.toString('latin1')) ?? 0n }));
}
