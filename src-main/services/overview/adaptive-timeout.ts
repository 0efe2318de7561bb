/** The timeout is this multiple of the slowest recent response. */
const HEADROOM = 3;
/** Each faster response reduces the weight of a slow one by this factor. */
const DECAY = 0.8;

/** A timeout that grows while responses are slow, so that a slow server is not taken for a dead one. */
export class AdaptiveTimeout {
  readonly #minMs: number;
  readonly #maxMs: number;
  #slowestMs = 0;

  constructor(minMs: number, maxMs: number) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
  }

  get ms(): number {
    return Math.min(this.#maxMs, Math.max(this.#minMs, Math.round(HEADROOM * this.#slowestMs)));
  }

  observe(tookMs: number): void {
    this.#slowestMs = Math.max(tookMs, DECAY * this.#slowestMs);
  }
}
