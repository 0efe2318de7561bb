/** Adds what only the keys can show to a client's watches and leases. */
import { equalBytes, idToHex } from '#base/bytes.ts';
import type { ClientDetail } from '#contract/clients/rows.ts';
import { lockNameOf } from '#contract/leases/lock-keys.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { readQueue } from '../leases/lock-queue.ts';
import { type Holdings, lockKeysOf } from './directory.ts';

/** The maximum number of ranges, and of locks, that are read for one client. */
const MAX_READS = 20;
const LIMITS = { timeoutMs: 1_000 };

/** A read that fails leaves its fact unknown, because the rest is useful without a quorum. */
export async function clientDetail(
  etcd: EtcdConnection,
  { watches, leases }: Holdings,
): Promise<ClientDetail> {
  const quick: Pick<EtcdConnection, 'range'> = { range: (request) => etcd.range(request, LIMITS) };
  const silent = new Set(watches.filter(({ events }) => events === 0).slice(0, MAX_READS));
  const watchViews = watches.map(async (watch) => {
    const { key, rangeEnd, node, events } = watch;
    const found = silent.has(watch)
      ? await quick.range({ key, rangeEnd, countOnly: true }).catch(() => null)
      : null;
    return { key, rangeEnd, node, events, isEmpty: found?.count === 0 };
  });
  const locks = leases.flatMap(lockKeysOf).map(async (key, index) => {
    const name = lockNameOf(key);
    const queue = index < MAX_READS ? await readQueue(quick, name).catch(() => null) : null;
    const holder = queue?.contenders[0];
    return { name, isHolder: holder === undefined ? null : equalBytes(holder.key, key) };
  });
  return {
    watches: await Promise.all(watchViews),
    locks: await Promise.all(locks),
    leases: leases.map(({ id, ttl, sinceMs, isRenewed, keys, keyCount }) => ({
      id: idToHex(id),
      ttl,
      sinceMs,
      isRenewed,
      keys,
      keyCount,
    })),
  };
}
