import type { Clock } from '#base/clock.ts';
import type { SimProcess } from '../sim-process.ts';
import type { World } from '../world.ts';

/** A member's clock, with an arbitrary offset and drift. It keeps running while the process is paused. */
export class SimClock implements Clock {
  readonly #world: World;
  readonly #process: SimProcess;
  /** The clock's rate relative to true time. */
  readonly #rate: number;
  readonly #offsetMs: number;

  constructor(world: World, process: SimProcess, rate: number, offsetMs: number) {
    this.#world = world;
    this.#process = process;
    this.#rate = rate;
    this.#offsetMs = offsetMs;
  }

  nowMs(): number {
    return this.#offsetMs + (this.#world.nowMs + this.#process.aheadMs) * this.#rate;
  }

  setTimer(delayMs: number, callback: () => void): () => void {
    if (!this.#process.alive) return () => {};
    return this.#world.after(this.#process.aheadMs + delayMs / this.#rate, callback, this.#process);
  }
}
