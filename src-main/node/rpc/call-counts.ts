import type { ResponseBytes } from './response-bytes.ts';
import type { CallContext, MethodImplementation } from './service.ts';
import { RpcError, RpcStatus } from './status.ts';

/** A call that has ended, as its client saw it. */
export interface CallEnd {
  method: MethodImplementation;
  context: CallContext;
  durationMs: number;
  /** Undefined for a bidirectional stream, and if the request was not received completely. */
  request: Uint8Array | undefined;
  /** Undefined for a stream that succeeded. */
  outcome: ResponseBytes | RpcError | undefined;
  /** The size of all responses of a stream. */
  streamedBytes: number;
}

/** Sees the calls of all transports while `isOn` is true. It must copy the bytes that it keeps, and must not throw. */
export interface CallObserver {
  readonly isOn: boolean;
  /** Called when a server stream starts. */
  opened(path: string, context: CallContext, request: Buffer): void;
  ended(end: CallEnd): void;
}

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
  readonly observer: CallObserver | undefined;
}

interface Durations {
  observe(ms: number): void;
}

/** Counts the end of a call and reports it to the observer. `startedMs` is a performance.now() timestamp. */
export function endCall(
  { method, ended, durations, observer }: MethodCount,
  context: CallContext,
  startedMs: number,
  request: CallEnd['request'],
  outcome: CallEnd['outcome'],
  streamedBytes: number,
): void {
  const status = outcome instanceof RpcError ? outcome.status : RpcStatus.OK;
  ended[status] = (ended[status] as number) + 1;
  const durationMs = performance.now() - startedMs;
  durations?.observe(durationMs);
  if (!observer?.isOn) return;
  observer.ended({ method, context, durationMs, request, outcome, streamedBytes });
}

const STATUSES = Object.keys(RpcStatus).length;

export class CallCounts {
  /** Set this before the first call of `of`. */
  observer: CallObserver | undefined;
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
      method,
      started: 0,
      received: 0,
      receivedBytes: 0,
      sent: 0,
      sentBytes: 0,
      ended: new Float64Array(STATUSES),
      durations: this.#durationsOf?.(method.path),
      observer: this.observer,
    };
    this.#counts.push(count);
    return count;
  }
}
