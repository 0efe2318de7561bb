import type { Owner, SimEvent, World } from './world.ts';

/** The points at which a process can be crashed. */
export type CrashStep = 'write' | 'sync' | 'synced' | 'send' | 'apply' | 'flush' | 'import';

/** One process of a member. Its pending work dies with it. */
export class SimProcess implements Owner {
  alive = true;
  paused = false;
  readonly #world: World;
  readonly #onCrash: (power: boolean) => void;
  /** The extra delay for one connection's frames after a pause, because sockets are read in any order. */
  laneDelayMs: () => number = () => 0;
  #deferred: SimEvent[] = [];
  #armed: { step: CrashStep; left: number; power: boolean } | undefined;

  constructor(world: World, onCrash: (power: boolean) => void) {
    this.#world = world;
    this.#onCrash = onCrash;
  }

  defer(event: SimEvent): void {
    this.#deferred.push(event);
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
    const delays = new Map<object, number>();
    for (const event of this.#deferred.splice(0)) {
      const { lane } = event;
      if (lane !== undefined && !delays.has(lane)) delays.set(lane, this.laneDelayMs());
      this.#world.again(event, lane === undefined ? 0 : (delays.get(lane) ?? 0));
    }
  }

  /** Crashes the process, or cuts its power, when it passes this step for the `count`th time. */
  armCrash(step: CrashStep, count: number, power: boolean): void {
    this.#armed = { step, left: count, power };
  }

  disarm(): void {
    this.#armed = undefined;
  }

  /**
   * Records that the process passes a step. Returns false if it is dead, after which nothing that it does may have an
   * effect.
   */
  passes(step: CrashStep): boolean {
    const armed = this.#armed;
    if (this.alive && armed?.step === step && --armed.left <= 0) {
      this.#armed = undefined;
      this.#onCrash(armed.power);
    }
    return this.alive;
  }
}

/** Returns a promise that never settles, for the work of a dead process. */
export function never<T>(): Promise<T> {
  return new Promise<T>(() => {});
}
