import { RpcError, RpcStatus } from '../../rpc/status.ts';
import { apiError, grpcError } from '../errors.ts';

/**
 * The maximum number of waiting Lock, Campaign and Observe calls per node. Each holds a watcher and an open call;
 * further calls fail with TooManyRequests. It is well below the limit on pending proposals, so that all can leave their
 * queues concurrently.
 */
export const MAX_WAITING_CALLS = 10_000;

/** Tracks the calls that wait for other clients, and aborts them when the node stops. */
export class WaitingCalls {
  readonly #limit: number;
  readonly #stopping: AbortSignal | undefined;
  readonly #ends = new Set<() => void>();

  constructor(limit: number, stopping: AbortSignal | undefined) {
    this.#limit = limit;
    this.#stopping = stopping;
    stopping?.addEventListener('abort', () => {
      for (const end of this.#ends) end();
    });
  }

  /** Runs `wait` with a signal that aborts when the call ends or the node stops. */
  async hold<T>(callSignal: AbortSignal, wait: (signal: AbortSignal) => Promise<T>): Promise<T> {
    if (this.#ends.size >= this.#limit) throw apiError('TooManyRequests');
    const controller = new AbortController();
    const end = (): void => controller.abort();
    if (callSignal.aborted || this.#stopping?.aborted === true) end();
    callSignal.addEventListener('abort', end);
    this.#ends.add(end);
    try {
      return await wait(controller.signal);
    } catch (error) {
      // UNAVAILABLE makes the client try another member.
      if (this.#stopping?.aborted === true && !callSignal.aborted) {
        throw new RpcError(RpcStatus.UNAVAILABLE, grpcError('Stopped').message, { cause: error });
      }
      throw error;
    } finally {
      this.#ends.delete(end);
      callSignal.removeEventListener('abort', end);
    }
  }
}
