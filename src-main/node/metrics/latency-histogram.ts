/** A latency histogram for Prometheus. */
export class LatencyHistogram {
  /** Ascending upper bounds in milliseconds. Larger values go into an overflow bucket. */
  readonly boundsMs: readonly number[];
  /** One non-cumulative count per bound, plus the overflow bucket. */
  readonly #counts: Float64Array;
  #sumMs = 0;
  #sumOfSquares = 0;
  #newestMs = 0;
  #leastMs = Number.POSITIVE_INFINITY;
  #mostMs = 0;

  constructor(boundsMs: readonly number[]) {
    this.boundsMs = boundsMs;
    this.#counts = new Float64Array(boundsMs.length + 1);
  }

  get counts(): Readonly<ArrayLike<number>> {
    return this.#counts;
  }

  get sumMs(): number {
    return this.#sumMs;
  }

  observe(ms: number): void {
    let bucket = 0;
    while (bucket < this.boundsMs.length && ms > (this.boundsMs[bucket] as number)) bucket++;
    this.#counts[bucket] = (this.#counts[bucket] as number) + 1;
    this.#sumMs += ms;
    this.#sumOfSquares += ms * ms;
    this.#newestMs = ms;
    if (ms < this.#leastMs) this.#leastMs = ms;
    if (ms > this.#mostMs) this.#mostMs = ms;
  }

  /** Returns statistics in milliseconds, all zero if there are no observations. */
  summary() {
    const count = this.#counts.reduce((sum, one) => sum + one, 0);
    const average = count === 0 ? 0 : this.#sumMs / count;
    const variance = count === 0 ? 0 : this.#sumOfSquares / count - average ** 2;
    return {
      count,
      average,
      newest: this.#newestMs,
      deviation: Math.sqrt(Math.max(variance, 0)),
      least: count === 0 ? 0 : this.#leastMs,
      most: this.#mostMs,
    };
  }
}

/** Creates a histogram in which each bucket's bound is twice the previous one. */
export function doublingHistogram(firstMs: number, buckets: number): LatencyHistogram {
  return new LatencyHistogram(Array.from({ length: buckets }, (_, i) => firstMs * 2 ** i));
}

/** etcd's buckets for gRPC calls, which are Prometheus' defaults: 5 ms to 10 s. */
export function callHistogram(): LatencyHistogram {
  return new LatencyHistogram([5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000]);
}

/** etcd's buckets for disk latency: 1 ms to 8 s. */
export function diskHistogram(): LatencyHistogram {
  return doublingHistogram(1, 14);
}

/** etcd's buckets for peer round trips: 0.1 ms to 3 s. */
export function networkHistogram(): LatencyHistogram {
  return doublingHistogram(0.1, 16);
}
