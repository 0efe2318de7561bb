/** Runs asynchronous actions one at a time, in order of arrival. A failed action does not block later actions. */
export class Sequencer {
  #last: Promise<unknown> = Promise.resolve();

  /** Resolves when all actions that are queued so far have finished. */
  get idle(): Promise<unknown> {
    return this.#last;
  }

  take<T>(action: () => Promise<T>): Promise<T> {
    const result = this.#last.then(action);
    this.#last = result.catch(() => {});
    return result;
  }
}
