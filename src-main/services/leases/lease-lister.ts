/**
 * Lists the IDs of a cluster's leases. etcd denies that list unless the user may read every leased key, so a caller may
 * accept the leases of the readable keys instead.
 */
import type { Clock } from '#base/clock.ts';
import type { LeaseScope } from '#contract/leases/lease-scope.ts';
import type { ResponseHeader } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import type { Denial } from '#remote/probe-permissions.ts';
import { ClusterAccess } from '../users/access.ts';
import { LeaseObserver } from './lease-observer.ts';
import { isDenied, LeaseReader } from './lease-reader.ts';
import { ReadableLeases } from './readable-leases.ts';

export interface LeaseList {
  ids: readonly bigint[];
  header: ResponseHeader | undefined;
  /** Absent for a list of all leases. A lease that another list lacks may still exist. */
  scope?: LeaseScope;
}

export class LeaseLister {
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #access: ClusterAccess;
  readonly #denial: Denial;
  readonly #readable: ReadableLeases;
  #deniedWith: unknown;

  constructor(
    etcd: EtcdConnection,
    clock: Clock,
    observer = new LeaseObserver(clock),
    access = new ClusterAccess({ etcd, clock, name: () => null }),
  ) {
    this.#etcd = etcd;
    this.#clock = clock;
    this.#access = access;
    this.#denial = access.denial();
    this.#readable = new ReadableLeases(etcd, clock, observer, access);
  }

  /** The error with which etcd has denied the list of all leases, or null unless that still holds. */
  get denial(): unknown {
    return this.#denial.isActive ? this.#deniedWith : null;
  }

  /** Throws PermissionDenied, and then throws it again without a request until the permissions may have changed. */
  async listAll(options?: CallOptions): Promise<LeaseList> {
    if (this.denial !== null) throw this.#deniedWith;
    try {
      const { header, leases } = await this.#etcd.leases(options);
      const ids = leases.map(({ ID }) => ID);
      // Another client can cause a denial at any time, and the leases without keys must not seem to end then.
      if (this.#access.name !== null) this.#readable.startWith(ids);
      return { ids, header };
    } catch (error) {
      if (isDenied(error)) {
        // The first read of the permissions counts as a change, so it comes before the denial is noted.
        await this.#access.current();
        this.#deniedWith = error;
        this.#denial.note();
      }
      throw error;
    }
  }

  /** Returns all leases or, if that is denied, those of the readable keys. */
  list(): Promise<LeaseList> {
    return this.listAll().catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      return this.#readable.list();
    });
  }

  /** Lists a lease from now on even if it has no readable key, because the user has granted or opened it. */
  include(id: bigint): void {
    if (this.denial !== null) this.#readable.include(id);
  }

  /** Call it when a lease is found to have ended. */
  exclude(id: bigint): void {
    this.#readable.exclude(id);
  }

  /** Returns a reader that does not repeat a denied request either. */
  createReader(): LeaseReader {
    return new LeaseReader(this.#etcd, this.#clock, () => this.#access.denial());
  }
}
