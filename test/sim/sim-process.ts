import type { Owner, SimEvent, World } from './world.ts';

/** The points at which a process can be crashed. */
export type CrashStep = 'write' | 'sync' | 'synced' | 'send' | 'apply' | 'flush' | 'import';

/** One process of a member. Its pending work dies with it. */
export class SimProcess implements Owner {
  alive = true;
  /** How long the next entry holds the thread. */
  nextApplyMs = 0;
  /** Freezes the process inside that entry, as SIGSTOP does, once no more than `workLeftMs` of its work remains. */
  nextFreeze: { durationMs: number; workLeftMs: number } | undefined;
  #isFrozen = false;
  /** Set while work holds the thread. The process's own time is then ahead of the world's. */
  #busyUntilMs: number | undefined;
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

  get paused(): boolean {
    return this.#isFrozen || this.#busyUntilMs !== undefined;
  }

  /** The time that has passed inside the current event. */
  get aheadMs(): number {
    return Math.max(0, (this.#busyUntilMs ?? 0) - this.#world.nowMs);
  }

  /** Lets time pass inside the current event. The process gets no other event until the world has caught up. */
  work(durationMs: number): void {
    const untilMs = this.#world.nowMs + this.aheadMs + durationMs;
    this.#busyUntilMs = untilMs;
    this.#world.after(this.aheadMs, () => {
      if (this.#busyUntilMs !== untilMs) return;
      this.#busyUntilMs = undefined;
      // As in Node, the sockets are read before a task that a timer schedules.
      for (const event of this.#deferred.splice(0)) this.#world.again(event, 0);
    });
  }

  defer(event: SimEvent): void {
    this.#deferred.push(event);
  }

  pause(): void {
    this.#isFrozen = true;
  }

  resume(): void {
    this.#isFrozen = false;
    if (this.paused) return;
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
