import type { ClientDuplexStream } from '@grpc/grpc-js';
import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { CodedError, hasCode } from '#base/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import {
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  LeaseService,
} from '#proto/etcd/rpc.ts';
import type { EndpointChannel } from './channel.ts';
import type { EtcdConnection } from './connection.ts';
import { toRemoteError } from './errors.ts';
import { failure } from './failure.ts';
import { Backoff, FAIL_OVER_MS } from './retry-policy.ts';

type KeepAliveStream = ClientDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>;

/** Like etcd's client, the keeper renews after a third of the TTL, which leaves time for two retries. */
const RENEWALS_PER_TTL = 3;
const MIN_INTERVAL_MS = 250;
/** The maximum number of leases that are kept alive. */
export const MAX_KEPT_ALIVE = 1_000;

interface KeptAlive {
  nextAtMs: number;
  /** The time of the pending request, or null if there is none. */
  waitingSinceMs: number | null;
}

/**
 * Renews a lease once and returns its remaining seconds. Throws NotFound if the lease is gone. The last endpoint is
 * tried twice, because etcd's gRPC proxy ignores a renewal that directly follows the end of another.
 */
export async function renewOnce(
  connection: EtcdConnection,
  id: bigint,
  timeoutMs = 5_000,
): Promise<number> {
  const channels = connection.candidates();
  let last: unknown = failure('Unavailable', remoteMessage('noEndpoint'));
  const attempts = [...channels, ...channels.slice(-1)];
  for (const [i, channel] of attempts.entries()) {
    const context = { endpoint: channel.endpoint.address, method: 'LeaseKeepAlive' };
    const stream = channel.duplex(LeaseService.leaseKeepAlive, { requireLeader: true });
    const isLast = i === attempts.length - 1;
    try {
      const attemptMs = connection.allowingForDistance(isLast ? timeoutMs : FAIL_OVER_MS);
      const { TTL } = await renew(channel, stream, id, attemptMs);
      if (TTL > 0) return TTL;
      throw failure('NotFound', remoteMessage('leaseGone'));
    } catch (error) {
      if (hasCode(error, 'NotFound')) throw error;
      // A renewal is idempotent, so it is safe to retry after any outcome.
      connection.report(channel, false);
      last = error instanceof CodedError ? error : toRemoteError(error, context);
    } finally {
      stream.cancel();
    }
  }
  throw last;
}

function renew(channel: EndpointChannel, stream: KeepAliveStream, id: bigint, timeoutMs: number) {
  return new Promise<LeaseKeepAliveResponse>((resolve, reject) => {
    const late = () => reject(failure('Timeout', remoteMessage('renewalTimeout')));
    const cancelTimer = channel.setDeadline(timeoutMs, late);
    const settle = (end: () => void) => {
      cancelTimer();
      end();
    };
    stream.on('data', (response: LeaseKeepAliveResponse) => settle(() => resolve(response)));
    stream.on('error', (error) => settle(() => reject(error)));
    stream.on('end', () => settle(() => reject(new Error(String(remoteMessage('streamEnded'))))));
    stream.write({ ID: id });
  });
}

/** Keeps leases alive over one stream until they are removed, expire or are revoked. */
export class LeaseKeeper implements Disposable {
  readonly #connection: EtcdConnection;
  readonly #onGone: (id: bigint) => void;
  readonly #clock: Clock;
  readonly #keptAlive = new Map<bigint, KeptAlive>();
  readonly #backoff: Backoff;
  #stream: KeepAliveStream | null = null;
  #cancelTimer: (() => void) | null = null;
  #disposed = false;

  constructor(
    connection: EtcdConnection,
    onGone: (id: bigint) => void,
    clock: Clock = systemClock,
  ) {
    this.#connection = connection;
    this.#onGone = onGone;
    this.#clock = clock;
    this.#backoff = new Backoff('stream', clock);
  }

  has(id: bigint): boolean {
    return this.#keptAlive.has(id);
  }

  /** Starts renewing a lease. Throws FailedPrecondition at the limit of MAX_KEPT_ALIVE. */
  add(id: bigint): void {
    if (this.#keptAlive.has(id)) return;
    if (this.#keptAlive.size >= MAX_KEPT_ALIVE) {
      throw failure(
        'FailedPrecondition',
        remoteMessage('tooManyLeases', { count: MAX_KEPT_ALIVE }),
      );
    }
    this.#keptAlive.set(id, { nextAtMs: this.#clock.nowMs(), waitingSinceMs: null });
    this.#schedule();
  }

  remove(id: bigint): void {
    this.#keptAlive.delete(id);
    if (this.#keptAlive.size === 0) this.#drop();
    this.#schedule();
  }

  dispose(): void {
    this.#disposed = true;
    this.#keptAlive.clear();
    this.#cancelTimer?.();
    this.#drop();
  }

  #schedule(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    if (this.#disposed || this.#keptAlive.size === 0) return;
    const timeoutMs = this.#connection.allowingForDistance(FAIL_OVER_MS);
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const lease of this.#keptAlive.values()) {
      const dueAtMs =
        lease.waitingSinceMs === null ? lease.nextAtMs : lease.waitingSinceMs + timeoutMs;
      nextAtMs = Math.min(nextAtMs, dueAtMs);
    }
    const delayMs = Math.max(0, nextAtMs - this.#clock.nowMs());
    this.#cancelTimer = this.#clock.setTimer(delayMs, () => this.#renewDue());
  }

  #renewDue(): void {
    const now = this.#clock.nowMs();
    const timeoutMs = this.#connection.allowingForDistance(FAIL_OVER_MS);
    const lost = [...this.#keptAlive.values()].some(
      (lease) => lease.waitingSinceMs !== null && now - lease.waitingSinceMs >= timeoutMs,
    );
    if (lost) this.#restart(0);
    const stream = this.#stream ?? this.#open();
    if (stream !== null) {
      for (const [id, lease] of this.#keptAlive) {
        if (lease.waitingSinceMs !== null || lease.nextAtMs > now) continue;
        lease.waitingSinceMs = now;
        stream.write({ ID: id });
      }
    }
    this.#schedule();
  }

  #open(): KeepAliveStream | null {
    const channel = this.#connection.candidates()[0];
    if (channel === undefined) return null;
    const stream = channel.duplex(LeaseService.leaseKeepAlive, { requireLeader: true });
    this.#stream = stream;
    const broken = () => {
      if (this.#stream !== stream) return;
      this.#connection.report(channel, false);
      this.#restart(this.#backoff.fail());
      this.#schedule();
    };
    stream.on('data', (response: LeaseKeepAliveResponse) => this.#onResponse(response));
    stream.on('error', broken);
    stream.on('end', broken);
    return stream;
  }

  #onResponse(response: LeaseKeepAliveResponse): void {
    this.#backoff.reset();
    const lease = this.#keptAlive.get(response.ID);
    if (lease === undefined) return;
    if (response.TTL <= 0) {
      this.remove(response.ID);
      this.#onGone(response.ID);
      return;
    }
    lease.waitingSinceMs = null;
    const intervalMs = Math.max(MIN_INTERVAL_MS, (response.TTL * 1_000) / RENEWALS_PER_TTL);
    lease.nextAtMs = this.#clock.nowMs() + intervalMs;
    this.#schedule();
  }

  /** Drops the stream and schedules the pending renewals for a new one. */
  #restart(delayMs: number): void {
    this.#drop();
    const now = this.#clock.nowMs();
    for (const lease of this.#keptAlive.values()) {
      if (lease.waitingSinceMs === null) continue;
      lease.waitingSinceMs = null;
      lease.nextAtMs = now + delayMs;
    }
  }

  #drop(): void {
    const stream = this.#stream;
    this.#stream = null;
    if (stream === null) return;
    stream.removeAllListeners();
    stream.on('error', () => {});
    stream.cancel();
  }
}
