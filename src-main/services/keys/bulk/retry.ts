/** Retries transient errors, so that a leader change or a dropped connection only delays a bulk operation. */
import { type Clock, systemClock } from '#base/clock.ts';
import { Backoff, classifyError, pause } from '#remote/retry-policy.ts';
import type { PlanEtcd } from './bulk-plan.ts';

/** An election takes seconds, and a node restart takes longer. */
export const RETRY_FOR_MS = 60_000;

export interface RetryOptions {
  signal?: AbortSignal;
  retryForMs?: number;
  clock?: Clock;
}

/** Retries `work` until it succeeds, fails permanently or runs out of time. Cancellation allows one last attempt. */
export async function withRetries<T>(
  work: () => Promise<T>,
  { signal, retryForMs = RETRY_FOR_MS, clock = systemClock }: RetryOptions,
): Promise<T> {
  const deadline = clock.nowMs() + retryForMs;
  const backoff = new Backoff('stream', clock);
  for (let isLast = false; ;) {
    try {
      return await work();
    } catch (error) {
      if (isLast || !isTransient(error)) throw error;
    }
    await pause(backoff.fail(), clock, signal);
    isLast = signal?.aborted === true || clock.nowMs() >= deadline;
  }
}

export function isTransient(error: unknown): boolean {
  return classifyError(error) !== 'rejected';
}

/** Wraps a connection so that its reads are retried. */
export function retryingReader(etcd: PlanEtcd, retry: RetryOptions): PlanEtcd {
  return {
    range: (...request) => withRetries(() => etcd.range(...request), retry),
    txn: (...request) => withRetries(() => etcd.txn(...request), retry),
    leaseTimeToLive: (...request) => withRetries(() => etcd.leaseTimeToLive(...request), retry),
    ...(etcd.mayBe === undefined ? {} : { mayBe: etcd.mayBe.bind(etcd) }),
    // A scan continues a failed stream with `range`.
    ...(etcd.rangeStream === undefined ? {} : { rangeStream: etcd.rangeStream.bind(etcd) }),
    get roundTripMs() {
      return etcd.roundTripMs ?? null;
    },
  };
}
