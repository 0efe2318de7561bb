export interface Flushable {
  flush(): void;
}

/**
 * Calls `flush` at the end of the event-loop tick, after all input has been handled, so that responses that are ready
 * together are sent together. Each `schedule` causes one flush.
 */
export class FlushScheduler {
  #dirty: Flushable[] = [];

  schedule(flushable: Flushable): void {
    this.#dirty.push(flushable);
    if (this.#dirty.length === 1) setImmediate(() => this.#run());
  }

  #run(): void {
    const dirty = this.#dirty;
    this.#dirty = [];
    for (const flushable of dirty) flushable.flush();
  }
}
