import { hasCode } from '#base/errors.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { inParallel } from '../shared/parallel.ts';

const CONCURRENT_READS = 32;

/** Finds the leases that a key can be attached to. It reads each lease once, so a preview and its run agree. */
export class UsableLeases {
  readonly #etcd: Pick<EtcdConnection, 'leaseTimeToLive'>;
  readonly #access: KeyAccess;
  readonly #isUsable = new Map<bigint, boolean>([[0n, true]]);

  constructor(etcd: Pick<EtcdConnection, 'leaseTimeToLive'>, access = new KeyAccess(null)) {
    this.#etcd = etcd;
    this.#access = access;
  }

  async read(leases: readonly bigint[]): Promise<void> {
    const unknown = [...new Set(leases)].filter((lease) => !this.#isUsable.has(lease));
    await inParallel(unknown, CONCURRENT_READS, async (lease) => {
      this.#isUsable.set(lease, await this.#check(lease));
    });
  }

  get all(): bigint[] {
    return [...this.#isUsable.keys()].filter((lease) => lease !== 0n && this.has(lease));
  }

  has(lease: bigint): boolean {
    return this.#isUsable.get(lease) ?? false;
  }

  /** etcd attaches a key only if the user may write all keys of the lease, and lists those only if the user may read them. */
  async #check(lease: bigint): Promise<boolean> {
    try {
      const response = await this.#etcd.leaseTimeToLive(lease, this.#access.isRestricted);
      return (
        leaseTimeOf(response) !== null && response.keys.every((key) => this.#access.canWrite(key))
      );
    } catch (error) {
      if (hasCode(error, 'PermissionDenied')) return false;
      throw error;
    }
  }
}
