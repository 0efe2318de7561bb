/**
 * Limits, per time window, frames that cause work without making progress. The useful traffic that normally accompanies
 * such frames earns credit, up to one budget.
 */
export class FloodGuard {
  readonly #budget: number;
  readonly #windowMs: number;
  readonly #nowMs: () => number;
  #windowStartMs: number;
  /** Negative when credit was earned, but never below -budget. */
  #spent = 0;

  constructor(budget: number, windowMs: number, nowMs: () => number) {
    this.#budget = budget;
    this.#windowMs = windowMs;
    this.#nowMs = nowMs;
    this.#windowStartMs = nowMs();
  }

  /** Returns false once the budget of this window is exceeded. */
  spend(): boolean {
    this.#spent += 1;
    if (this.#spent <= this.#budget) return true;
    // The clock is read only over budget, so the guard costs nothing in normal operation.
    const now = this.#nowMs();
    if (now - this.#windowStartMs < this.#windowMs) return false;
    this.#windowStartMs = now;
    this.#spent = 1;
    return true;
  }

  earn(): void {
    if (this.#spent > -this.#budget) this.#spent -= 1;
  }
}
