import { compareBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { LeaseTimeToLiveResponse } from '../../proto/etcd/rpc.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { RemoteError } from '../../remote/errors.ts';

/** From so many keys on the list of them is long, and read seldom. */
const MANY_KEYS = 1_000;
const MANY_KEYS_EVERY_MS = 60_000;
/** A million keys keep a node busy for seconds: they are read in so small a part of the time. */
const SHARE = 0.01;
/** Who got no answer may only have waited for the list of another: each has a turn of its own, so far apart. */
const TURN_MS = 10_000;

/** To sort more would keep the app busy for seconds. */
const MAX_SORTED = 200_000;

/** etcd names the keys of a lease in another order each time. */
export function inOrder(lease: LeaseTimeToLiveResponse): LeaseTimeToLiveResponse {
  if (lease.keys.length > MAX_SORTED) return lease;
  return { ...lease, keys: lease.keys.toSorted(compareBytes) };
}

/** Reads single leases, with their keys where that is allowed and not too much to ask. */
export class LeaseReader {
  readonly #etcd: Pick<EtcdConnection, 'leaseTimeToLive'>;
  readonly #clock: Clock;
  /** When long lists may be read again. */
  readonly #dueAtMs = new Map<bigint, number>();
  readonly #underWay = new Map<bigint, Promise<LeaseTimeToLiveResponse>>();
  #lastTurnMs = 0;

  constructor(etcd: Pick<EtcdConnection, 'leaseTimeToLive'>, clock: Clock) {
    this.#etcd = etcd;
    this.#clock = clock;
  }

  async read(id: bigint, keys: boolean) {
    const startedMs = this.#clock.nowMs();
    if (keys && startedMs >= (this.#dueAtMs.get(id) ?? 0)) {
      try {
        const response = await this.#withKeys(id);
        if (response.keys.length >= MANY_KEYS) this.#putOff(id, startedMs);
        else this.#dueAtMs.delete(id);
        return { response, hasKeys: true };
      } catch (error) {
        // Whoever may not read all keys of a lease may still know its time; and who waited in vain asks for less.
        const code = error instanceof RemoteError ? error.code : null;
        if (code === 'Timeout' && !this.#dueAtMs.has(id)) this.#lineUp(id);
        else if (code === 'Timeout') this.#putOff(id, startedMs);
        else if (code !== 'PermissionDenied') throw error;
      }
    }
    return { response: await this.#etcd.leaseTimeToLive(id, false), hasKeys: false };
  }

  /** Who asks while a list is on its way gets the same one. */
  #withKeys(id: bigint): Promise<LeaseTimeToLiveResponse> {
    const reading =
      this.#underWay.get(id) ??
      this.#etcd
        .leaseTimeToLive(id, true)
        .then(inOrder)
        .finally(() => this.#underWay.delete(id));
    this.#underWay.set(id, reading);
    return reading;
  }

  #lineUp(id: bigint): void {
    this.#lastTurnMs = Math.max(this.#lastTurnMs, this.#clock.nowMs()) + TURN_MS;
    this.#dueAtMs.set(id, this.#lastTurnMs);
  }

  #putOff(id: bigint, startedMs: number): void {
    const now = this.#clock.nowMs();
    this.#dueAtMs.set(id, now + Math.max(MANY_KEYS_EVERY_MS, (now - startedMs) / SHARE));
  }
}
