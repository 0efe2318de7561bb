/** Retries transient errors, so that a leader change or a dropped connection only delays a bulk operation. */
import { type Clock, systemClock } from '#base/clock.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { RemoteError } from '#remote/errors.ts';
import type { PlanEtcd } from './bulk-plan.ts';

/** An election takes seconds, and a node restart takes longer. */
export const RETRY_FOR_MS = 60_000;
const RETRY_DELAY_MS = 250;
const TRANSIENT_CODES: ReadonlySet<ContractErrorCode> = new Set([
  'Unavailable',
  'NoLeader',
  'Timeout',
]);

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
  for (let isLast = false; ; ) {
    try {
      return await work();
    } catch (error) {
      if (isLast || !isTransient(error)) throw error;
    }
    await pause(clock, signal);
    isLast = signal?.aborted === true || clock.nowMs() >= deadline;
  }
}

/** Waits before the next attempt, or until `signal` is aborted. */
function pause(clock: Clock, signal: AbortSignal | undefined): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const finish = () => {
      cancelTimer();
      signal?.removeEventListener('abort', finish);
      resolve();
    };
    const cancelTimer = clock.setTimer(RETRY_DELAY_MS, finish);
    signal?.addEventListener('abort', finish);
  });
}

export function isTransient(error: unknown): boolean {
  return (
    error instanceof RemoteError && (error.outcome === 'unknown' || TRANSIENT_CODES.has(error.code))
  );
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
