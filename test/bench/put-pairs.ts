import { PutRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';

/** etcd's default limits are 128 operations and 1.5 MiB per request. */
const KEYS_PER_TXN = 125;
const BYTES_PER_TXN = 1_000_000;
const TXNS_IN_FLIGHT = 8;

export type Pair = [key: string, value: string];

/** Puts `count` keys in concurrent transactions. All values must be about as long as the first. */
export async function putPairs(
  etcd: EtcdConnection,
  count: number,
  pairOf: (i: number) => Pair,
): Promise<void> {
  const size = Math.min(KEYS_PER_TXN, Math.floor(BYTES_PER_TXN / pairOf(0)[1].length));
  const starts = Array.from({ length: Math.ceil(count / size) }, (_, i) => i * size);
  await inParallel(starts, TXNS_IN_FLIGHT, async (start) => {
    const success = Array.from({ length: Math.min(size, count - start) }, (_, i) => {
      const [key, value] = pairOf(start + i);
      const put = { ...PutRequest.create(), key: Buffer.from(key), value: Buffer.from(value) };
      return { request: { $case: 'requestPut' as const, value: put } };
    });
    await etcd.txn({ success });
  });
}
