import {
  type BidiDescriptor,
  type BidiHandler,
  bidi,
  type CallContext,
  type MethodImplementation,
  type ServerStreamDescriptor,
  type ServerStreamHandler,
  serverStream,
  type UnaryDescriptor,
  type UnaryHandler,
  unary,
} from '../rpc/service.ts';
import type { Backend } from './backend.ts';
import { type ApiDeps, DEFAULT_LEADER_CHECK_INTERVAL_MS } from './deps.ts';
import { apiError, notServedError, toRpcError } from './errors.ts';

/** The metadata key of clients that prefer failing to waiting for a leader (rpctypes.MetadataRequireLeaderKey). */
const REQUIRE_LEADER_KEY = 'hasleader';

/**
 * A stream that requires a leader is closed after this many consecutive checks without one, so it survives a normal
 * election.
 */
const MAX_LEADERLESS_CHECKS = 3;

/**
 * Defines the methods of etcd's services. Each checks that this member can serve the call and has a leader if the client
 * requires one, and maps errors to gRPC.
 */
export class Guard {
  readonly #backend: Backend;
  readonly #deps: ApiDeps;

  constructor(backend: Backend, deps: ApiDeps) {
    this.#backend = backend;
    this.#deps = deps;
  }

  /** `forLearners` selects the requests that a learner may serve; the default is none. */
  unary<Request, Response>(
    descriptor: UnaryDescriptor<Request, Response>,
    handler: UnaryHandler<Request, Response>,
    forLearners: (request: Request) => boolean = () => false,
  ): MethodImplementation {
    return unary(descriptor, (request, context) => {
      try {
        this.#checkServing(forLearners(request), context);
        checkLeader(this.#backend, context);
        return handler(request, context).catch(rethrow);
      } catch (error) {
        return Promise.reject(toRpcError(error));
      }
    });
  }

  /** Snapshot is the only stream that a learner serves, as in etcd since 3.4.28. */
  serverStream<Request, Response>(
    descriptor: ServerStreamDescriptor<Request, Response>,
    handler: ServerStreamHandler<Request, Response>,
    forLearners = false,
  ): MethodImplementation {
    return serverStream(descriptor, (request, responses, context) =>
      this.#stream(context, () => handler(request, responses, context), forLearners),
    );
  }

  bidi<Request, Response>(
    descriptor: BidiDescriptor<Request, Response>,
    handler: BidiHandler<Request, Response>,
  ): MethodImplementation {
    return bidi(descriptor, (requests, responses, context) =>
      this.#stream(context, () => handler(requests, responses, context)),
    );
  }

  async #stream(
    context: CallContext,
    run: () => Promise<void>,
    forLearners = false,
  ): Promise<void> {
    try {
      this.#checkServing(forLearners, context);
      checkLeader(this.#backend, context);
      if (!requiresLeader(context)) return await run();
      await this.#whileLed(run);
    } catch (error) {
      throw toRpcError(error);
    }
  }

  /**
   * A learner may lack part of the state, so it serves only requests that accept stale data, as etcd's interceptor
   * does.
   */
  #checkServing(forLearners: boolean, context: CallContext): void {
    if (!this.#backend.isCapable) throw notServedError('NotCapable', context);
    if (!forLearners && this.#backend.isLearner) {
      throw notServedError('NotSupportedForLearner', context);
    }
  }

  /** Rejects if the member stays leaderless. The transport then aborts the handler's signal. */
  #whileLed(run: () => Promise<void>): Promise<void> {
    const { clock, leaderCheckIntervalMs = DEFAULT_LEADER_CHECK_INTERVAL_MS } = this.#deps;
    return new Promise((resolve, reject) => {
      let leaderless = 0;
      const check = (): void => {
        leaderless = this.#backend.status().leader === 0n ? leaderless + 1 : 0;
        if (leaderless >= MAX_LEADERLESS_CHECKS) reject(apiError('NoLeader'));
        else cancel = clock.setTimer(leaderCheckIntervalMs, check);
      };
      let cancel = clock.setTimer(leaderCheckIntervalMs, check);
      run()
        .then(resolve, reject)
        .finally(() => cancel());
    });
  }
}

/** Throws NoLeader if the client requires a leader and this member has none. */
export function checkLeader(backend: Backend, context: CallContext): void {
  if (requiresLeader(context) && backend.status().leader === 0n) throw apiError('NoLeader');
}

function rethrow(error: unknown): never {
  throw toRpcError(error);
}

function requiresLeader(context: CallContext): boolean {
  return context.metadata.get(REQUIRE_LEADER_KEY) === 'true';
}

/** Resolves when the call ends. */
export function callEnd(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}
