/** Simulates a cluster whose clients renew their leases, behind a link with a round trip and a bandwidth. */
import { setImmediate } from 'node:timers/promises';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MAX_FORWARDED } from '#remote/lease-queries.ts';

const STEP_MS = 50;
const ROUND_TRIP_MS = 100;
const BYTES_PER_MS = 5_000;
/** Approximate wire sizes of a listed ID, and of a response without keys. */
const ID_BYTES = 12;
const RESPONSE_BYTES = 100;

export interface FleetClient {
  ttl: number;
  renewEveryMs: number;
  /** The client renews at this time, and at every multiple of its interval before and after. */
  phaseMs: number;
  stopsAtMs: number;
  keys: string[];
}

export function expiryOf(client: FleetClient, nowMs: number): number {
  const { ttl, renewEveryMs, phaseMs, stopsAtMs } = client;
  const renewals = Math.floor((Math.min(nowMs, stopsAtMs) - phaseMs) / renewEveryMs);
  return phaseMs + renewals * renewEveryMs + ttl * 1_000;
}

/** The lease of a client has the client's index plus one as its ID. */
export class LeaseFleet {
  readonly clock = new FakeClock();
  readonly etcd: EtcdConnection;
  /** The number of requests in each second. */
  readonly requests: number[] = [];
  /** False stands for a connection that leaves every request of a burst to ordinary calls. */
  hasBursts = true;
  readonly #clients: readonly FleetClient[];
  readonly #arrivals = new Map<number, Promise<void>>();
  #linkFreeAtMs = 0;

  constructor(clients: readonly FleetClient[]) {
    this.#clients = clients;
    this.etcd = {
      roundTripMs: ROUND_TRIP_MS,
      leases: () => this.#list(),
      leaseTimeToLive: (id: bigint, withKeys: boolean) => this.#read(id, withKeys),
      leaseBurst: async (ids: readonly bigint[]) => {
        if (!this.hasBursts || ids.length <= MAX_FORWARDED) return [];
        return Promise.all(ids.map((id) => this.#read(id, true)));
      },
      range: () => this.#respond({ kvs: [] }, RESPONSE_BYTES),
    } as unknown as EtcdConnection;
  }

  /** Advances the time to `endMs`, and delivers the responses on the way. */
  async runUntil(endMs: number): Promise<void> {
    await setImmediate();
    while (this.clock.nowMs() < endMs) {
      this.clock.advance(STEP_MS);
      await setImmediate();
    }
  }

  #list() {
    const nowMs = this.clock.nowMs();
    const leases = this.#clients.flatMap((client, index) =>
      expiryOf(client, nowMs) > nowMs ? { ID: BigInt(index + 1) } : [],
    );
    return this.#respond({ leases }, leases.length * ID_BYTES);
  }

  #read(ID: bigint, withKeys: boolean) {
    const client = this.#clients[Number(ID) - 1] as FleetClient;
    const leftMs = expiryOf(client, this.clock.nowMs()) - this.clock.nowMs();
    if (leftMs <= 0) return this.#respond({ ID, TTL: -1, grantedTTL: 0, keys: [] }, RESPONSE_BYTES);
    const keys = withKeys ? client.keys.map((key) => Buffer.from(key)) : [];
    const bytes = keys.reduce((sum, { length }) => sum + length, RESPONSE_BYTES);
    const TTL = Math.floor(leftMs / 1_000);
    return this.#respond({ ID, TTL, grantedTTL: client.ttl, keys }, bytes);
  }

  /** Responses that arrive in the same step share a timer, because the fake clock is slow with thousands. */
  async #respond<T>(response: T, bytes: number): Promise<T> {
    const nowMs = this.clock.nowMs();
    const second = Math.floor(nowMs / 1_000);
    this.requests[second] = (this.requests[second] ?? 0) + 1;
    this.#linkFreeAtMs = Math.max(this.#linkFreeAtMs, nowMs) + bytes / BYTES_PER_MS;
    const atMs = Math.round((this.#linkFreeAtMs + ROUND_TRIP_MS) / STEP_MS) * STEP_MS;
    const arrival =
      this.#arrivals.get(atMs) ??
      new Promise<void>((resolve) => this.clock.setTimer(atMs - nowMs, resolve));
    this.#arrivals.set(atMs, arrival);
    await arrival;
    return response;
  }
}
