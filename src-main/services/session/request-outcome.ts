/** Decides what a client is told about the outcome of a call or stream that has failed. */
import { type Effect, isWrite } from '#contract/define.ts';
import type { ContractError } from '#contract/errors.ts';
import { RemoteError } from '#remote/errors.ts';
import { WriteTracker } from '#remote/write-tracker.ts';
import { isUnexpected } from '../shared/errors.ts';

/**
 * The requests that change a cluster only through calls that the tracker sees. The others also change processes or
 * files, or renew a lease on a stream, so the absence of a write to etcd proves nothing.
 */
const FULLY_TRACKED =
  /^(keys|users|compare|history)\.|^leases\.(grant|revoke)$|^storage\.(compact|defragment|disarm)$/;

export class RequestOutcome {
  readonly #effect: Effect;
  /** Null unless the request is fully tracked. */
  readonly #writes: WriteTracker | null;
  #hasStarted = false;

  constructor(name: string, effect: Effect) {
    this.#effect = effect;
    this.#writes = isWrite(this.#effect) && FULLY_TRACKED.test(name) ? new WriteTracker() : null;
  }

  /** Runs the request's handler. */
  track<T>(handler: () => T): T {
    this.#hasStarted = true;
    return this.#writes === null ? handler() : this.#writes.run(handler);
  }

  /** Returns the outcome after `error`, if one can be stated. The handler of a cancelled call may still be running. */
  of(error: unknown, isCancelled = false): Pick<ContractError, 'outcome'> {
    if (!isWrite(this.#effect)) return {};
    if (!this.#hasStarted) return { outcome: 'notApplied' };
    if (isCancelled || isUnexpected(error)) return { outcome: 'unknown' };
    if (this.#writes !== null) return { outcome: this.#writes.outcome };
    return isUnconfirmed(error) ? { outcome: 'unknown' } : {};
  }
}

/** Returns whether the error, or one that it wraps, is a request to etcd without a conclusive response. */
function isUnconfirmed(error: unknown): boolean {
  if (error instanceof RemoteError) return error.outcome === 'unknown';
  return error instanceof Error && isUnconfirmed(error.cause);
}
