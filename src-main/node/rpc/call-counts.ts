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
  readonly durations: Durations | undefined;
}

interface Durations {
  observe(ms: number): void;
}

/** Counts the end of a call. `startedMs` is a performance.now() timestamp. */
export function countEnd(
  { ended, durations }: MethodCount,
  status: RpcStatus,
  startedMs: number,
): void {
  ended[status] = (ended[status] as number) + 1;
  durations?.observe(performance.now() - startedMs);
}

const STATUSES = Object.keys(RpcStatus).length;

export class CallCounts {
  readonly #counts: MethodCount[] = [];
  readonly #durationsOf: ((path: string) => Durations) | undefined;

  /** `durationsOf` is called once for each method. */
  constructor(durationsOf?: (path: string) => Durations) {
    this.#durationsOf = durationsOf;
  }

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
      durations: this.#durationsOf?.(method.path),
    };
    this.#counts.push(count);
    return count;
  }
}
