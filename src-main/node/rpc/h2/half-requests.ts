import { RpcError, RpcStatus } from '../status.ts';

/** A call whose request has arrived only in part. */
export interface HalfRequest {
  readonly peer: string;
  end(error: RpcError): void;
}

/**
 * Limits the memory for incomplete requests. Each is bounded by its size and its window, but a client can start
 * thousands on any number of connections. If the total exceeds the limit, the calls of the connection that holds the
 * most fail.
 */
export class HalfRequests {
  readonly #maxBytes: number;
  readonly #held = new Map<HalfRequest, number>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Sets the bytes that a call holds. Pass 0 once its request is complete or aborted. */
  hold(call: HalfRequest, bytes: number): void {
    this.#bytes += bytes - (this.#held.get(call) ?? 0);
    if (bytes === 0) this.#held.delete(call);
    else this.#held.set(call, bytes);
    if (this.#bytes > this.#maxBytes) this.#relieve();
  }

  #relieve(): void {
    const byPeer = new Map<string, number>();
    for (const [{ peer }, bytes] of this.#held) byPeer.set(peer, (byPeer.get(peer) ?? 0) + bytes);
    const [most] = [...byPeer].reduce((a, b) => (b[1] > a[1] ? b : a));
    const error = new RpcError(
      RpcStatus.RESOURCE_EXHAUSTED,
      'too many incomplete requests: send fewer large requests at a time',
    );
    for (const call of [...this.#held.keys()]) if (call.peer === most) call.end(error);
  }
}
