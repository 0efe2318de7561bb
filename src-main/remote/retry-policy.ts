/**
 * The one policy for connecting and retrying: how long an attempt may take, how long to wait before the next one, and
 * which errors are worth another attempt.
 */
import type { Clock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { RemoteError } from './errors.ts';

/**
 * How long a nearby peer may stay silent during an attempt to connect or to open a stream. Together with the longest
 * delay of `stream`, it must stay below the five seconds in which the app recovers from an outage.
 */
export const ATTEMPT_TIMEOUT_MS = 3_000;
/** The limit for a step that is slow on some healthy networks, such as a DNS lookup or a login through a jump host. */
export const SLOW_STEP_TIMEOUT_MS = 15_000;
/** How long to wait for a member that may be hung if other members can be tried. */
export const FAIL_OVER_MS = 1_500;

/** The delays after the first, second and later failures in a row. The last one repeats. */
const DELAYS_MS = {
  /** Dialling an address for a waiting call. A restarted node is found within half a second. */
  dial: [100, 200, 400, 500],
  /** Reopening a stream, or repeating a request. */
  stream: [50, 100, 200, 400, 800, 1_000],
  /** Repeating a request that a rate limit has rejected. */
  rateLimit: [100, 200, 400, 800, 1_600, 3_200, 6_400],
  /** Repeating the download of a snapshot, which starts from its first byte each time. */
  download: [250, 1_000, 4_000],
  /** Polling an unreachable cluster that nothing uses. */
  unused: [20_000, 65_000, 150_000, 300_000],
  /** Three attempts, and then minutes, because bastions ban an address after five failures in ten minutes. */
  login: [2_000, 4_000, 300_000, 900_000],
} as const satisfies Record<string, readonly number[]>;
/** Each delay is shortened by a random share of up to this, so that clients do not retry in step. */
const JITTER = 0.2;

export type RetryKind = keyof typeof DELAYS_MS;

/** Counts consecutive failures, and computes when the next attempt is due. It owns no timer. */
export class Backoff {
  readonly #delaysMs: readonly number[];
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #random: () => number;
  #failures = 0;
  #failedAtMs = 0;
  #delayMs = 0;

  constructor(kind: RetryKind, clock: Pick<Clock, 'nowMs'>, random: () => number = Math.random) {
    this.#delaysMs = DELAYS_MS[kind];
    this.#clock = clock;
    this.#random = random;
  }

  /** The number of failures since the last success. */
  get failures(): number {
    return this.#failures;
  }

  /** Whether every delay has been used, for a caller that gives up instead of repeating the last one. */
  get isExhausted(): boolean {
    return this.#failures >= this.#delaysMs.length;
  }

  /** The time until the next attempt is due, or 0. A wall clock that has been set back ends the wait. */
  get leftMs(): number {
    const elapsedMs = this.#clock.nowMs() - this.#failedAtMs;
    return elapsedMs < 0 ? 0 : Math.max(0, this.#delayMs - elapsedMs);
  }

  /** Records a failure, and returns the delay before the next attempt. */
  fail(): number {
    const fullMs = this.#delaysMs[Math.min(this.#failures, this.#delaysMs.length - 1)] ?? 0;
    this.#failures += 1;
    this.#failedAtMs = this.#clock.nowMs();
    this.#delayMs = Math.round(fullMs * (1 - JITTER * this.#random()));
    return this.#delayMs;
  }

  /** Allows one attempt now. If it fails too, the delays continue to grow. */
  skip(): void {
    this.#delayMs = 0;
  }

  /** Records a success. */
  reset(): void {
    this.#failures = 0;
    this.#delayMs = 0;
  }
}

/** A tunnel's host or proxy has rejected the login. */
export class LoginRejected extends CodedError<ContractErrorCode> {}

export type ErrorClass =
  /** The request was not executed, and the cause is temporary. Any request may be repeated. */
  | 'unsent'
  /** The request was not executed, and repeating it would fail in the same way. */
  | 'rejected'
  /** The request may have been executed. Only a read or a conditional write may be repeated. */
  | 'unknown';

const TEMPORARY: readonly ContractErrorCode[] = ['Unavailable', 'NoLeader', 'Timeout'];

/** Classifies the error of a call. An error that does not come from a call counts as rejected, so it is not retried. */
export function classifyError(error: unknown): ErrorClass {
  if (!(error instanceof RemoteError)) return 'rejected';
  if (error.outcome === 'unknown') return 'unknown';
  return TEMPORARY.includes(error.code) && !isRejectedLogin(error) ? 'unsent' : 'rejected';
}

/**
 * Returns whether etcd or a tunnel has rejected the login. A stream that must outlive such an error may keep reopening,
 * because LoginGate decides when the credentials are sent again.
 */
export function isRejectedLogin(error: unknown): boolean {
  if (!(error instanceof CodedError)) return false;
  if (error instanceof LoginRejected || error.code === 'Unauthenticated') return true;
  return isRejectedLogin(error.cause);
}

/** Waits for `delayMs`, or until `signal` is aborted. It leaves no timer behind, and never rejects. */
export function pause(delayMs: number, clock: Clock, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const finish = (): void => {
      cancelTimer();
      signal?.removeEventListener('abort', finish);
      resolve();
    };
    const cancelTimer = clock.setTimer(delayMs, finish);
    signal?.addEventListener('abort', finish);
  });
}
