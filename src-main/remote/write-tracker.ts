/**
 * Counts the writes that a piece of work sends to etcd. An error cannot state the outcome of that work by itself: it may
 * have been reworded, or come from a read that followed a successful write.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { WriteOutcome } from '#contract/errors.ts';
import {
  type AlarmRequest,
  AlarmRequest_AlarmAction,
  type TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import { type Method, methodName } from './call-parts.ts';
import { toRemoteError } from './errors.ts';

/** The calls that change nothing. Every other call counts as a write. */
const READS =
  /^(Range|Status|Hash|HashKV|Check|Authenticate|AuthStatus|LeaseTimeToLive|LeaseLeases|(Member|User|Role|Version)(List|Get))$/;

const current = new AsyncLocalStorage<WriteTracker | undefined>();

export class WriteTracker {
  /** The writes that are in flight or have no conclusive response. */
  #unknown = 0;
  #applied = 0;
  /** The writes that were applied, but whose response could not be used. */
  #unreadable = 0;

  /** Runs `work`, and tracks the writes of everything that it starts. */
  run<T>(work: () => T): T {
    return current.run(this, work);
  }

  /** The outcome of the work, given that it has failed. Work that stopped after a write may be incomplete. */
  get outcome(): WriteOutcome {
    if (this.#unknown + this.#applied > 0 || this.#unreadable > 1) return 'unknown';
    return this.#unreadable === 1 ? 'applied' : 'notApplied';
  }

  async record<Request, Response>(
    name: string,
    request: Request,
    send: () => Promise<Response>,
  ): Promise<Response> {
    this.#unknown++;
    try {
      const response = await send();
      this.#unknown--;
      if (name !== 'Txn' || hasWritten(request as TxnRequest, response as TxnResponse)) {
        this.#applied++;
      }
      return response;
    } catch (error) {
      const { outcome, aftermath } = toRemoteError(error, { endpoint: '', method: name });
      if (outcome !== 'unknown' || aftermath === 'applied') this.#unknown--;
      if (aftermath === 'applied') this.#unreadable++;
      throw error;
    }
  }
}

/** Sends a request, and records it if it is a write of tracked work. */
export function trackWrite<Request, Response>(
  method: Method<Request, Response>,
  request: Request,
  send: () => Promise<Response>,
): Promise<Response> {
  const tracker = current.getStore();
  if (tracker === undefined) return send();
  const name = methodName(method);
  return isRead(name, request) ? send() : tracker.record(name, request, send);
}

/** Runs auxiliary writes that must not count towards the outcome of the tracked work. */
export function untracked<T>(work: () => T): T {
  return current.getStore() === undefined ? work() : current.run(undefined, work);
}

function isRead(name: string, request: unknown): boolean {
  if (name === 'Alarm') return (request as AlarmRequest).action === AlarmRequest_AlarmAction.GET;
  return READS.test(name);
}

/** A transaction whose comparison failed usually runs a branch that only reads. */
function hasWritten({ success, failure }: TxnRequest, { succeeded }: TxnResponse): boolean {
  return (succeeded ? success : failure).some(({ request }) => request?.$case !== 'requestRange');
}
