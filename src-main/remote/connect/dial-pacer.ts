import type { Clock } from '#base/clock.ts';
import { Emitter } from '#base/emitter.ts';
import { untilAborted } from '#base/until-aborted.ts';
import type { RemoteError } from '../errors.ts';
import { Backoff, pause } from '../retry-policy.ts';

/** Resolves with the failure, or with null if it connected or was cancelled. It never rejects. */
type Attempt = () => Promise<RemoteError | null>;

interface FailingAddress {
  failure: RemoteError;
  backoff: Backoff;
  /** The attempt that is waiting or dialling on behalf of all callers. */
  shared: Promise<RemoteError | null> | null;
  /** Ends the wait of that attempt. */
  endWait: () => void;
}

/** Spaces the attempts of all connections to one cluster, so that a failing address gets only one at a time. */
export class DialPacer {
  /** Fires when an address that had failed accepts a connection. */
  readonly recoveries = new Emitter<void>();
  /** Fires when an address no longer counts as failing, because it has recovered or was reset. */
  readonly clearances = new Emitter<void>();
  readonly #clock: Clock;
  readonly #failing = new Map<string, FailingAddress>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns why the last attempt failed, or null if it succeeded. */
  lastFailure(url: string): RemoteError | null {
    return this.#failing.get(url)?.failure ?? null;
  }

  /** Runs `attempt` when it is due, or returns the failure of another caller's attempt. Returns null once aborted. */
  async run(url: string, signal: AbortSignal, attempt: Attempt): Promise<RemoteError | null> {
    if (signal.aborted) return null;
    const address = this.#failing.get(url);
    if (address === undefined) return this.#record(url, attempt);
    if (address.shared !== null) {
      const failure = await untilAborted(address.shared, signal).catch(() => null);
      return failure ?? this.run(url, signal, attempt);
    }
    address.shared = this.#runWhenDue(url, address, signal, attempt).finally(() => {
      address.shared = null;
    });
    return address.shared;
  }

  recordSuccess(url: string): void {
    if (this.#forget(url)) this.recoveries.emit();
  }

  /** Lets every address be dialled immediately. */
  reset(): void {
    for (const url of [...this.#failing.keys()]) this.#forget(url);
  }

  #forget(url: string): boolean {
    const address = this.#failing.get(url);
    if (address === undefined) return false;
    address.endWait();
    this.#failing.delete(url);
    this.clearances.emit();
    return true;
  }

  async #runWhenDue(
    url: string,
    address: FailingAddress,
    signal: AbortSignal,
    attempt: Attempt,
  ): Promise<RemoteError | null> {
    const { leftMs } = address.backoff;
    const wait = new AbortController();
    address.endWait = () => wait.abort();
    if (leftMs > 0) await pause(leftMs, this.#clock, AbortSignal.any([signal, wait.signal]));
    return signal.aborted ? null : this.#record(url, attempt);
  }

  async #record(url: string, attempt: Attempt): Promise<RemoteError | null> {
    const failure = await attempt();
    if (failure === null) return null;
    const address = this.#failing.getOrInsertComputed(url, () => ({
      failure,
      backoff: new Backoff('dial', this.#clock),
      shared: null,
      endWait: () => {},
    }));
    address.failure = failure;
    // Concurrent attempts count once, and one that has timed out has already waited.
    if (address.backoff.leftMs === 0 && failure.code !== 'Timeout') address.backoff.fail();
    return failure;
  }
}
