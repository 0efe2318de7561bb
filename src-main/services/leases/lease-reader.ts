import { compareBytes } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { LeaseTimeToLiveResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { Denial } from '#remote/probe-permissions.ts';

/** A lease may have a million keys, and the user has requested them. */
export const ALL_KEYS_TIMEOUT_MS = 30_000;
/** A lease with this many keys has its key list read less often. */
const MANY_KEYS = 1_000;
const MANY_KEYS_EVERY_MS = 60_000;
/** Listing a million keys keeps a node busy for seconds, so such reads get at most this share of the time. */
const SHARE = 0.01;
/**
 * A read that timed out may only have been queued behind another lease's list, so retries are spaced this far apart.
 */
const RETRY_SPACING_MS = 10_000;
/** Ended leases are never read again, so their denials are forgotten together with all others at this number. */
const MAX_DENIALS = 100_000;

export interface LeaseResponse {
  response: LeaseTimeToLiveResponse;
  hasKeys: boolean;
}

export function isDenied(error: unknown): boolean {
  return error instanceof RemoteError && error.code === 'PermissionDenied';
}

/** Sorting more keys would block the event loop for seconds. */
const MAX_SORTED = 200_000;

/** Sorts the keys of a lease, which etcd returns in a different order each time. */
export function inOrder(lease: LeaseTimeToLiveResponse): LeaseTimeToLiveResponse {
  if (lease.keys.length > MAX_SORTED) return lease;
  return { ...lease, keys: lease.keys.toSorted(compareBytes) };
}

/** Reading the age of a key costs a request, so it is done only for a lease with up to this many. */
const MAX_AGED_KEYS = 8;

/** Returns the key that was created first, or null if that is unknown. Of equally old keys, the longest says most. */
export async function oldestKey(
  etcd: Pick<EtcdConnection, 'range'>,
  keys: readonly Uint8Array[],
): Promise<Uint8Array | null> {
  if (keys.length > MAX_AGED_KEYS) return null;
  if (keys.length < 2) return keys[0] ?? null;
  try {
    const reads = keys.map((key) => etcd.range({ key: Buffer.from(key), keysOnly: true }));
    const ages = (await Promise.all(reads)).map(
      ({ kvs }) => kvs[0]?.createRevision ?? Number.POSITIVE_INFINITY,
    );
    const oldest = keys.filter((_, index) => ages[index] === Math.min(...ages));
    return oldest.reduce((longest, key) => (key.length > longest.length ? key : longest));
  } catch (error) {
    // The user may lack the permission, and any other key can label the lease.
    if (error instanceof RemoteError) return null;
    throw error;
  }
}

/** Reads single leases, including their keys if that is permitted and not too expensive. */
export class LeaseReader {
  readonly #etcd: Pick<EtcdConnection, 'leaseTimeToLive'>;
  readonly #clock: Clock;
  /** The earliest time at which each throttled key list may be read again. */
  readonly #dueAtMs = new Map<bigint, number>();
  readonly #inFlight = new Map<bigint, Promise<LeaseTimeToLiveResponse>>();
  /** The leases whose keys the user may not read. */
  readonly #denials = new Map<bigint, Denial | undefined>();
  readonly #createDenial: (() => Denial) | undefined;
  #lastRetryAtMs = 0;

  /** Without `createDenial`, a denied list of keys is requested again with every reading. */
  constructor(
    etcd: Pick<EtcdConnection, 'leaseTimeToLive'>,
    clock: Clock,
    createDenial?: () => Denial,
  ) {
    this.#etcd = etcd;
    this.#clock = clock;
    this.#createDenial = createDenial;
  }

  async read(id: bigint, keys: boolean): Promise<LeaseResponse> {
    const startedMs = this.#clock.nowMs();
    if (keys && startedMs >= (this.#dueAtMs.get(id) ?? 0) && !this.#denials.get(id)?.isActive) {
      try {
        return this.accept(id, await this.#withKeys(id), startedMs);
      } catch (error) {
        // After a permission error or a timeout, fall back to reading only the TTL.
        const code = error instanceof RemoteError ? error.code : null;
        if (code === 'Timeout' && !this.#dueAtMs.has(id)) this.#scheduleRetry(id);
        else if (code === 'Timeout') this.#throttle(id, startedMs);
        else if (code === 'PermissionDenied') this.#noteDenial(id);
        else throw error;
      }
    }
    return { response: await this.#etcd.leaseTimeToLive(id, false), hasKeys: false };
  }

  /** Sorts the keys of a response, and postpones the next read of a long list. */
  accept(id: bigint, response: LeaseTimeToLiveResponse, sentAtMs: number): LeaseResponse {
    if (response.keys.length >= MANY_KEYS) this.#throttle(id, sentAtMs);
    else this.#dueAtMs.delete(id);
    return { response: inOrder(response), hasKeys: true };
  }

  /** Concurrent calls for the same lease share one request. */
  #withKeys(id: bigint): Promise<LeaseTimeToLiveResponse> {
    return this.#inFlight.getOrInsertComputed(id, () =>
      this.#etcd.leaseTimeToLive(id, true).finally(() => this.#inFlight.delete(id)),
    );
  }

  #noteDenial(id: bigint): void {
    if (this.#denials.size >= MAX_DENIALS) this.#denials.clear();
    const denial = this.#createDenial?.();
    denial?.note();
    this.#denials.set(id, denial);
  }

  #scheduleRetry(id: bigint): void {
    this.#lastRetryAtMs = Math.max(this.#lastRetryAtMs, this.#clock.nowMs()) + RETRY_SPACING_MS;
    this.#dueAtMs.set(id, this.#lastRetryAtMs);
  }

  #throttle(id: bigint, startedMs: number): void {
    const now = this.#clock.nowMs();
    this.#dueAtMs.set(id, now + Math.max(MANY_KEYS_EVERY_MS, (now - startedMs) / SHARE));
  }
}
