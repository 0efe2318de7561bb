import { errorMessage } from '#base/errors.ts';

/** The owner of an event. A dead process receives no events, and a paused one receives them when it resumes. */
export interface Owner {
  readonly alive: boolean;
  readonly paused: boolean;
  /** Stores an event that became due during the pause. */
  defer(event: SimEvent): void;
}

export interface SimEvent {
  atMs: number;
  /** Breaks ties: first scheduled, first run. */
  sequence: number;
  owner: Owner | undefined;
  /** The connection whose order the event keeps. Undefined for local or independent events. */
  lane: object | undefined;
  /** Undefined once it ran or was cancelled. */
  callback: (() => void) | undefined;
}

/** The number of events per phase of the real event loop. Microtasks drain after each event. */
const EVENTS_PER_PHASE = 256;

/**
 * Virtual time and the single queue of all future events. No time passes during an event, and nothing outside the queue
 * causes one, so a run depends only on its seed.
 */
export class World {
  nowMs = 0;
  /** Events run so far. */
  steps = 0;
  /** Called after each event and its microtasks. */
  afterStep: (owner: Owner | undefined) => void = () => {};
  /** Called when an event throws, which would have crashed its process. */
  onError: (error: unknown, owner: Owner | undefined) => void = (error) => {
    throw error;
  };
  readonly #heap: SimEvent[] = [];
  #sequence = 0;

  /** Runs `callback` after `delayMs`. Returns a function that cancels it. */
  after(delayMs: number, callback: () => void, owner?: Owner, lane?: object): () => void {
    const event: SimEvent = {
      atMs: this.nowMs + Math.max(delayMs, 0),
      sequence: this.#sequence++,
      owner,
      lane,
      callback,
    };
    this.#push(event);
    return () => {
      event.callback = undefined;
    };
  }

  /** Requeues a deferred event to run after `delayMs`. */
  again(event: SimEvent, delayMs: number): void {
    event.atMs = this.nowMs + delayMs;
    event.sequence = this.#sequence++;
    this.#push(event);
  }

  /** Resolves after `delayMs`, or never if the owner dies first. */
  sleep(delayMs: number, owner?: Owner): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve, owner));
  }

  /** Runs events until `done` returns true or the time would pass `untilMs`. */
  async run(untilMs: number, done: () => boolean): Promise<void> {
    let running = true;
    const step = () => {
      if (!running) return;
      if (done()) running = false;
      else running = this.#step(untilMs);
    };
    while (running) {
      await new Promise<void>((resolve) => {
        // Node drains the microtasks between two immediates of one phase.
        for (let i = 1; i < EVENTS_PER_PHASE; i++) setImmediate(step);
        setImmediate(() => {
          step();
          resolve();
        });
      });
    }
  }

  /** Returns false if there is nothing left to run. */
  #step(untilMs: number): boolean {
    // The previous event's microtasks have finished by now.
    if (this.steps > 0) this.afterStep(this.#last);
    for (;;) {
      const event = this.#heap[0];
      if (event === undefined || event.atMs > untilMs) {
        this.nowMs = Math.max(this.nowMs, untilMs);
        return false;
      }
      this.#pop();
      const { callback, owner } = event;
      if (callback === undefined || owner?.alive === false) continue;
      if (owner?.paused === true) {
        owner.defer(event);
        continue;
      }
      this.nowMs = event.atMs;
      event.callback = undefined;
      this.steps++;
      this.#last = owner;
      try {
        callback();
      } catch (error) {
        this.onError(error, owner);
      }
      return true;
    }
  }

  #last: Owner | undefined;

  #push(event: SimEvent): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = heap[parent] as SimEvent;
      if (!isBefore(event, above)) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop() as SimEvent;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, heap[child] as SimEvent)) child++;
      const below = heap[child] as SimEvent;
      if (!isBefore(below, last)) break;
      heap[at] = below;
      at = child;
    }
    heap[at] = last;
  }
}

function isBefore(a: SimEvent, b: SimEvent): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence);
}

/** Formats an error for a trace. */
export function describeError(error: unknown): string {
  const stack = error instanceof Error ? error.stack : undefined;
  return stack ?? errorMessage(error);
}
