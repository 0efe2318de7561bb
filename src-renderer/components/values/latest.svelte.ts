/**
 * The result of asynchronous work that depends on reactive state. Create it during component initialisation. `start`
 * must read its inputs before it first awaits. A result is dropped as soon as an input changes, so revealed text never
 * appears under another key.
 */
export class Latest<T> {
  readonly #pending: Promise<T>;
  #settled = $state.raw<{ of: Promise<T>; value?: T; error?: unknown } | null>(null);

  constructor(start: () => Promise<T>) {
    this.#pending = $derived.by(start);
    $effect(() => {
      const of = this.#pending;
      const settle = (result: { value: T } | { error: unknown }) => {
        if (isCurrent) this.#settled = { of, ...result };
      };
      let isCurrent = true;
      of.then(
        (value) => settle({ value }),
        (error: unknown) => settle({ error }),
      );
      return () => {
        isCurrent = false;
      };
    });
  }

  /** Undefined while the work runs, or if it failed. */
  get value(): T | undefined {
    return this.#settled?.of === this.#pending ? this.#settled.value : undefined;
  }

  get error(): unknown {
    return this.#settled?.of === this.#pending ? this.#settled.error : undefined;
  }
}
