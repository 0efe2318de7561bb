/** Grants, finds and releases the company's leases. A lease's ID shows that it is the company's, and who holds it. */
import type { Random } from '#base/prng.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { LeaseHolder } from './company.ts';
import { countDeleted, createOp, deleteUnchangedOp, readKey } from './company-keys.ts';

/** An ID consists of these 32 bits, 24 random bits, and 8 bits for the index of the holder. */
const ID_TAG = 0x54eca2c0n;

export interface HeldLease {
  id: bigint;
  /** The index in `Company.holders`. */
  holder: number;
}

export class CompanyLeases {
  readonly #etcd: EtcdConnection;
  readonly #holders: readonly LeaseHolder[];

  constructor(etcd: EtcdConnection, holders: readonly LeaseHolder[]) {
    this.#etcd = etcd;
    this.#holders = holders;
  }

  /** Grants a lease to a holder, and creates the holder's keys on it. */
  async grant(holder: number, ttlSeconds: number, random: Random): Promise<HeldLease> {
    const id = (ID_TAG << 32n) | BigInt(random.below(2 ** 24) * 256 + holder);
    await this.#etcd.leaseGrant({ ID: id, TTL: ttlSeconds });
    const success = this.keysOf({ id, holder }).map(({ key, value }) => createOp(key, value, id));
    const { responses } = await this.#etcd.txn({ success });
    const first = responses[0]?.response;
    if (first?.$case !== 'responseTxn' || first.value.succeeded) return { id, holder };
    // The name follows from the ID, and is taken. A later run would not take over a lease without keys.
    await this.#etcd.leaseRevoke(id);
    return this.grant(holder, ttlSeconds, random);
  }

  keysOf({ id, holder }: HeldLease): { key: string; value: string }[] {
    return this.#holders[holder]?.keysOn(id) ?? [];
  }

  /** Returns the company's leases in the cluster, including those of an earlier run. */
  async list(): Promise<HeldLease[]> {
    const { leases } = await this.#etcd.leases();
    return leases
      .map(({ ID }) => ({ id: ID, holder: Number(ID & 0xffn) }))
      .filter(({ id, holder }) => id >> 32n === ID_TAG && holder < this.#holders.length);
  }

  async hasKeys({ id }: HeldLease): Promise<boolean> {
    return (await this.#etcd.leaseTimeToLive(id, true)).keys.length > 0;
  }

  /**
   * Deletes the holder's keys and returns their number. The lease is revoked only if that leaves it empty. Otherwise
   * another client has edited or attached a key, and the lease is left to expire.
   */
  async release(lease: HeldLease): Promise<number> {
    const found = await Promise.all(this.keysOf(lease).map(({ key }) => readKey(this.#etcd, key)));
    const success = found.flatMap((kv) =>
      kv?.lease === lease.id && kv.version === 1 ? deleteUnchangedOp(kv) : [],
    );
    const responses = success.length === 0 ? [] : (await this.#etcd.txn({ success })).responses;
    if (!(await this.hasKeys(lease))) {
      await this.#etcd.leaseRevoke(lease.id).catch((error: unknown) => {
        if (!(error instanceof RemoteError && error.code === 'NotFound')) throw error;
      });
    }
    return countDeleted(responses);
  }

  /** Counts the holders' keys that another client has edited, and those of them that are still on the holder's lease. */
  async countEdited(): Promise<{ edited: number; expiring: number }> {
    const leases = await this.list();
    const names = new Set(leases.flatMap((lease) => this.keysOf(lease).map(({ key }) => key)));
    const found = await Promise.all([...names].map((name) => readKey(this.#etcd, name)));
    const edited = found.filter((kv) => kv !== undefined && kv.version > 1);
    const expiring = edited.filter((kv) => leases.some(({ id }) => id === kv?.lease));
    return { edited: edited.length, expiring: expiring.length };
  }

  /** Releases all of the company's leases, and returns the number of deleted keys. */
  async releaseAll(): Promise<number> {
    const counts = await Promise.all((await this.list()).map((lease) => this.release(lease)));
    return counts.reduce((sum, count) => sum + count, 0);
  }
}
