// @module-tag integration
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { sleep } from '#base/clock.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import {
  LeaseLeasesResponse,
  LeaseTimeToLiveResponse,
  type RangeRequest,
  RangeResponse,
} from '#proto/etcd/rpc.ts';
import { RemoteError } from '#remote/errors.ts';
import { LeaseLister } from './lease-lister.ts';
import { LeaseObserver } from './lease-observer.ts';
import { type LeaseFollower, REQUESTS_PER_SECOND, WatchedLeases } from './watched-leases.ts';

const ONE_WAY_MS = 50;

interface Lease {
  key: string;
  ttl: number;
  grantedAtMs: number;
  /** The client renews three times per TTL until then. */
  diesAtMs: number;
}

/** A model of etcd's leases behind a link of 100 ms. It removes a lease the moment it expires, the hardest case. */
class Cluster {
  readonly clock = new FakeClock();
  readonly observer = new LeaseObserver(this.clock, undefined, () => this.clock.nowMs());
  readonly requestsAtMs: number[] = [];
  deniesKeys = false;
  keysPerLease = 1;
  value = Buffer.alloc(100);
  loadedValues = 0;
  readonly #watched: WatchedLeases = new WatchedLeases(
    this,
    this.clock,
    this.observer,
    new LeaseLister(this as never, this.clock),
  );
  readonly #leases = new Map<bigint, Lease>();
  readonly #followers = new Map<LeaseFollower, string>();
  #lastId = 0n;

  watch(prefix: string): LeaseFollower {
    const key = Buffer.from(prefix);
    const follower = this.#watched.follow({ key, rangeEnd: prefixEnd(key) });
    follower.take({ kind: 'opened', revision: 1, node: 'n1' });
    this.#followers.set(follower, prefix);
    return follower;
  }

  register(key: string, ttl: number, livesMs = Number.POSITIVE_INFINITY): bigint {
    const id = ++this.#lastId;
    const nowMs = this.clock.nowMs();
    const lease = { key, ttl, grantedAtMs: nowMs, diesAtMs: nowMs + livesMs };
    this.#leases.set(id, lease);
    this.#emit(key, { lease: id.toString(16) });
    if (Number.isFinite(livesMs)) {
      this.clock.setTimer(expiryOf(lease, lease.diesAtMs) - nowMs, () => this.revoke(id));
    }
    return id;
  }

  revoke(id: bigint): void {
    this.#emit(this.#leases.get(id)?.key ?? '', { lease: null, prevLease: id.toString(16) });
    this.#leases.delete(id);
  }

  causeOf(id: bigint): string {
    return this.observer.ended.get(id.toString(16))?.cause ?? 'ended';
  }

  async run(ms: number): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += ONE_WAY_MS) {
      this.clock.advance(ONE_WAY_MS);
      await setImmediate();
    }
  }

  leases(): Promise<LeaseLeasesResponse> {
    const leases = [...this.#leases.keys()].map((ID) => ({ ID }));
    return this.#serve(() => ({ ...LeaseLeasesResponse.create(), leases }));
  }

  leaseTimeToLive(id: bigint, withKeys: boolean): Promise<LeaseTimeToLiveResponse> {
    return this.#serve(() => {
      if (withKeys && this.deniesKeys) {
        const rule = { outcome: 'refused', elsewhere: false, endpoint: '' } as const;
        throw new RemoteError({ ...rule, code: 'PermissionDenied' }, 'permission denied');
      }
      const [lease, nowMs] = [this.#leases.get(id), this.clock.nowMs()];
      if (lease === undefined) return LeaseTimeToLiveResponse.create({ TTL: -1 });
      return LeaseTimeToLiveResponse.create({
        TTL: Math.trunc((expiryOf(lease, nowMs) - nowMs) / 1_000),
        grantedTTL: lease.ttl,
        keys: new Array(withKeys ? this.keysPerLease : 0).fill(Buffer.from(lease.key)),
      });
    });
  }

  range({ key, rangeEnd, limit }: Partial<RangeRequest>): Promise<RangeResponse> {
    return this.#serve(() => {
      const [from, end] = [String(key), String(rangeEnd)];
      const all = [...this.#leases].filter(([, one]) => one.key >= from && one.key < end);
      const kvs = all
        .sort(([, a], [, b]) => Number(a.key > b.key) - Number(a.key < b.key))
        .slice(0, limit)
        .map(([lease, one]) =>
          KeyValue.create({ key: Buffer.from(one.key), lease, value: this.value }),
        );
      this.loadedValues += kvs.length;
      return RangeResponse.create({ kvs, count: all.length, more: kvs.length < all.length });
    });
  }

  async #serve<T>(respond: () => T): Promise<T> {
    this.requestsAtMs.push(this.clock.nowMs());
    await sleep(ONE_WAY_MS, this.clock);
    const response = respond();
    await sleep(ONE_WAY_MS, this.clock);
    return response;
  }

  #emit(key: string, event: Pick<WatchEventView, 'lease' | 'prevLease'>): void {
    const events = [event as WatchEventView];
    for (const [follower, prefix] of this.#followers) {
      if (key.startsWith(prefix)) follower.take({ kind: 'events', events });
    }
  }
}

function expiryOf({ ttl, grantedAtMs, diesAtMs }: Lease, nowMs: number): number {
  const aliveMs = Math.min(nowMs, diesAtMs) - grantedAtMs;
  return grantedAtMs + aliveMs - (aliveMs % (ttl * 337)) + ttl * 1_000;
}

it.each([
  [3, 30],
  [10, 300],
  [30, 1_000],
])('proves the cause for keys older than the watch: TTL %i, %i leases', async (ttl, count) => {
  const cluster = new Cluster();
  const [dying, revoked]: [bigint[], bigint[]] = [[], []];
  for (let i = 0; i < count; i++) {
    cluster.clock.advance(37);
    const livesMs = 60_000 + (30_000 * i) / count - cluster.clock.nowMs();
    const id = cluster.register(`/svc/${i}`, ttl, i % 5 === 0 ? livesMs : undefined);
    if (i % 5 === 0) dying.push(id);
    if (i % 5 !== 1) continue;
    revoked.push(id);
    cluster.clock.setTimer(livesMs, () => cluster.revoke(id));
  }
  cluster.watch('/svc/');
  await cluster.run(100_000);
  expect(dying.filter((id) => cluster.causeOf(id) !== 'expired')).toEqual([]);
  expect(revoked.filter((id) => cluster.causeOf(id) !== 'revoked')).toEqual([]);
});

it('keeps its budget with 50,000 leases, serves the smallest watch, and names no wrong cause', async () => {
  const cluster = new Cluster();
  const ids = Array.from({ length: 50_000 }, (_, i) =>
    cluster.register('/pods/a', 5, i < 2_000 && i % 20 === 0 ? 20_000 : undefined),
  );
  for (const prefix of ['/', '/pods/', '/svc/']) cluster.watch(prefix);
  await cluster.run(20_000);
  const instance = cluster.register('/svc/a', 5, 4_000);
  const revoked = ids.filter((_, i) => i < 2_000 && i % 20 === 1);
  for (const id of revoked) cluster.revoke(id);
  await cluster.run(15_000);
  expect(cluster.causeOf(instance)).toBe('expired');
  expect(revoked.map((id) => cluster.causeOf(id))).not.toContain('expired');
  expect(revoked.map((id) => cluster.causeOf(id - 1n))).not.toContain('revoked');
  const times = cluster.requestsAtMs;
  const spansMs = times.slice(REQUESTS_PER_SECOND).map((atMs, i) => atMs - (times[i] ?? 0));
  expect(Math.min(...spansMs)).toBe(1_000);
});

it('finds the leases of a small range without reading the other leases', async () => {
  const cluster = new Cluster();
  for (let i = 0; i < 5_000; i++) cluster.register(`/pods/${i}`, 5);
  const ids = Array.from({ length: 20 }, (_, i) => cluster.register(`/svc/${i}`, 5, 0));
  cluster.watch('/svc/');
  await cluster.run(9_000);
  expect(ids.filter((id) => cluster.causeOf(id) !== 'expired')).toEqual([]);
  expect(cluster.requestsAtMs.length).toBeLessThan(200);
});

it.each([
  ['many keys', 3_000, 100],
  ['large values', 600, 1_000_000],
])('searches the leases instead of a range with %s', async (_, count, bytes) => {
  const cluster = new Cluster();
  cluster.value = Buffer.alloc(bytes);
  const id = cluster.register('/svc/z', 5, 0);
  for (let i = 0; i < count; i++) cluster.register(`/svc/${i}`, 600);
  cluster.watch('/svc/');
  await cluster.run(6_000);
  expect(cluster.causeOf(id)).toBe('expired');
  expect(cluster.loadedValues).toBeLessThan(10);
});

it('reads an unrelated lease once for all watches, and again for a later watch', async () => {
  const cluster = new Cluster();
  const id = cluster.register('/other/a', 5, 15_000);
  for (const prefix of ['/a/', '/b/']) cluster.watch(prefix);
  await cluster.run(9_000);
  expect(cluster.requestsAtMs).toHaveLength(2);
  cluster.watch('/other/');
  await cluster.run(12_000);
  expect(cluster.causeOf(id)).toBe('expired');
});

it('slows the search if leases have long lists of keys', async () => {
  const cluster = new Cluster();
  cluster.keysPerLease = 4_000;
  for (let i = 0; i < 200; i++) cluster.register('/events/a', 3_600);
  cluster.watch('/svc/');
  await cluster.run(4_000);
  expect(cluster.requestsAtMs.length).toBeLessThan(30);
});

it('observes the lease of a put even if the user may not list its keys', async () => {
  const cluster = new Cluster();
  cluster.deniesKeys = true;
  cluster.watch('/svc/');
  const id = cluster.register('/svc/a', 5, 0);
  await cluster.run(6_000);
  expect(cluster.causeOf(id)).toBe('expired');
});

it('sends nothing during an outage or after the last watch, and names no cause across an outage', async () => {
  const cluster = new Cluster();
  const id = cluster.register('/svc/a', 600);
  const follower = cluster.watch('/svc/');
  await cluster.run(1_000);
  follower.take({ kind: 'reconnecting', nextRevision: 2, error: 'reset' });
  await cluster.run(20_000);
  expect(cluster.requestsAtMs).toHaveLength(2);
  cluster.observer.noteEnd(id);
  expect(cluster.causeOf(id)).toBe('ended');
  follower.dispose();
  expect(cluster.clock.pendingTimers).toBe(0);
});
