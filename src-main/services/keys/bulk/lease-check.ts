import type { EtcdConnection } from '#remote/connection.ts';
import { leaseTimeOf } from '../../shared/lease-time.ts';
import { inParallel } from '../../shared/parallel.ts';

const CONCURRENT_LEASE_READS = 32;

/** Checks whether leases are gone, with one request for each lease. An overdue lease still accepts keys. */
export class LeaseCheck {
  readonly #etcd: Pick<EtcdConnection, 'leaseTimeToLive'>;
  readonly #expired = new Map<bigint, boolean>([[0n, false]]);

  constructor(etcd: Pick<EtcdConnection, 'leaseTimeToLive'>) {
    this.#etcd = etcd;
  }

  async isExpired(lease: bigint): Promise<boolean> {
    const isExpired =
      this.#expired.get(lease) ??
      leaseTimeOf(await this.#etcd.leaseTimeToLive(lease, false)) === null;
    this.#expired.set(lease, isExpired);
    return isExpired;
  }

  async findExpired(leases: readonly bigint[]): Promise<Set<bigint>> {
    const expired = new Set<bigint>();
    await inParallel([...new Set(leases)], CONCURRENT_LEASE_READS, async (id) => {
      if (await this.isExpired(id)) expired.add(id);
    });
    return expired;
  }
}
