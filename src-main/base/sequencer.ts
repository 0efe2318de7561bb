/** Runs actions one after the other, in the order of their coming. One that fails holds up nobody. */
export class Sequencer {
  #last: Promise<unknown> = Promise.resolve();

  /** Resolves once all that have come so far are through. */
  get idle(): Promise<unknown> {
    return this.#last;
  }

  take<T>(action: () => Promise<T>): Promise<T> {
    const result = this.#last.then(action);
    this.#last = result.catch(() => {});
    return result;
  }
}
