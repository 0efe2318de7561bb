import type { MethodImplementation } from './service.ts';
import { RpcStatus } from './status.ts';

/** The counters of one method since this process started. */
export interface MethodCount {
  readonly method: MethodImplementation;
  started: number;
  /** Message and byte counts. */
  received: number;
  receivedBytes: number;
  sent: number;
  sentBytes: number;
  /** Finished calls, indexed by status code. */
  readonly ended: Float64Array;
}

const STATUSES = Object.keys(RpcStatus).length;

export class CallCounts {
  readonly #counts: MethodCount[] = [];

  get methods(): readonly Readonly<MethodCount>[] {
    return this.#counts;
  }

  /** Returns the counters of a method, which all transports share. */
  of(method: MethodImplementation): MethodCount {
    const known = this.#counts.find((count) => count.method.path === method.path);
    if (known !== undefined) return known;
    const count = {
      ...{ method, started: 0, received: 0, receivedBytes: 0, sent: 0, sentBytes: 0 },
      ended: new Float64Array(STATUSES),
    };
    this.#counts.push(count);
    return count;
  }
}
