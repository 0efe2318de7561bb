import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';

/** After the start, the cluster that the user opens has the app to itself for this long. */
const HEAD_START_MS = 2_000;
const STEP_MS = 400;

/** Returns false if the cluster needed no check, which then delays no other. */
type Check = () => boolean;

/** Spaces the checks of clusters that are not in use, because each opens connections and may prompt for a login. */
export class CheckQueue implements Disposable {
  readonly #clock: Clock;
  /** By cluster id, in the order in which they run. */
  readonly #waiting = new Map<string, Check>();
  #cancelTimer: (() => void) | null = null;
  #hasStarted = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A cluster that is already waiting keeps its position. */
  add(id: string, check: Check): void {
    this.#waiting.set(id, check);
    this.#cancelTimer ??= this.#clock.setTimer(this.#hasStarted ? 0 : HEAD_START_MS, () =>
      this.#runNext(),
    );
  }

  dispose(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#waiting.clear();
  }

  #runNext(): void {
    this.#hasStarted = true;
    for (const [id, check] of this.#waiting) {
      this.#waiting.delete(id);
      if (!check()) continue;
      this.#cancelTimer = this.#clock.setTimer(STEP_MS, () => this.#runNext());
      return;
    }
    this.#cancelTimer = null;
  }
}
