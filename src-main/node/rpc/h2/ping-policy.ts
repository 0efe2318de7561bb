/** The minimum interval on a connection without open calls. */
const IDLE_MIN_INTERVAL_MS = 2 * 60 * 60_000;
const MAX_STRIKES = 2;

/** Detects a client that sends more PINGs than etcd permits, by grpc-go's keepalive enforcement policy (gRFC A8). */
export class PingPolicy {
  readonly minIntervalMs: number;
  #lastPingMs = Number.NEGATIVE_INFINITY;
  #strikes = 0;
  #hasResponded = false;

  constructor(minIntervalMs: number) {
    this.minIntervalMs = minIntervalMs;
  }

  /** Any part of a response permits the next PING and clears the strikes. */
  onResponse(): void {
    this.#hasResponded = true;
  }

  /** Returns true if the connection must be closed. */
  onPing(nowMs: number, hasOpenCalls: boolean): boolean {
    const minIntervalMs = hasOpenCalls ? this.minIntervalMs : IDLE_MIN_INTERVAL_MS;
    if (this.#hasResponded) this.#strikes = 0;
    else if (nowMs - this.#lastPingMs < minIntervalMs) this.#strikes++;
    this.#hasResponded = false;
    this.#lastPingMs = nowMs;
    return this.#strikes > MAX_STRIKES;
  }
}
