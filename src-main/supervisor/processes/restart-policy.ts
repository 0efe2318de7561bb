import type { Random } from '#base/prng.ts';

export interface RestartLimits {
  /** Delay before the first restart. */
  baseDelayMs: number;
  /** The delay doubles with each failure, up to this limit. */
  maxDelayMs: number;
  /** The random share of the delay, so that nodes that crashed together do not restart together. */
  jitter: number;
  /** The failure count is reset if a node served this long. */
  healthyAfterMs: number;
  /** A node is not restarted after this many consecutive failures. */
  maxQuickFailures: number;
}

export const DEFAULT_RESTART_LIMITS: RestartLimits = {
  baseDelayMs: 200,
  maxDelayMs: 5_000,
  jitter: 0.2,
  healthyAfterMs: 5_000,
  maxQuickFailures: 5,
};

export type RestartDecision =
  | { restart: true; delayMs: number }
  /** `failures` counts the consecutive crashes without a healthy period. */
  | { restart: false; failures: number };

/** Decides whether and when a crashed node is started again. */
export class RestartPolicy {
  readonly #limits: RestartLimits;
  readonly #random: Random;
  #failures = 0;

  constructor(limits: RestartLimits, random: Random) {
    this.#limits = limits;
    this.#random = random;
  }

  /** Records a crash. `servedMs` is how long the node served, or 0 if it never did. */
  onCrash(servedMs: number): RestartDecision {
    const { baseDelayMs, maxDelayMs, jitter, healthyAfterMs, maxQuickFailures } = this.#limits;
    if (servedMs >= healthyAfterMs) this.#failures = 0;
    this.#failures += 1;
    if (this.#failures >= maxQuickFailures) return { restart: false, failures: this.#failures };
    const delayMs = Math.min(maxDelayMs, baseDelayMs * 2 ** (this.#failures - 1));
    const steps = 1_000;
    const spread = (this.#random.below(steps + 1) / steps - 0.5) * jitter;
    return { restart: true, delayMs: Math.round(delayMs * (1 + spread)) };
  }

  /** Resets the failure count, for a start that the user requested. */
  reset(): void {
    this.#failures = 0;
  }
}
