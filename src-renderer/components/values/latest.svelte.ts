interface Work<T> {
  result: Promise<T>;
  subject: string | null;
}

/**
 * The result of asynchronous work that depends on reactive state. Create it during component initialisation. `start`
 * must read its inputs before it first awaits. A result is dropped as soon as an input changes, so revealed text never
 * appears under another key.
 *
 * For live data, `subject` names what the work is about, such as a key. The previous result then stays until the next
 * one arrives, if both have the same subject. Return null for a result that must not stay, such as a revealed Secret.
 */
export class Latest<T> {
  readonly #pending: Work<T>;
  #settled = $state.raw<{ of: Work<T>; value?: T; error?: unknown } | null>(null);

  constructor(start: () => Promise<T>, subject: () => string | null = () => null) {
    this.#pending = $derived({ result: start(), subject: subject() });
    $effect(() => {
      const of = this.#pending;
      const settle = (result: { value: T } | { error: unknown }) => {
        if (isCurrent) this.#settled = { of, ...result };
      };
      let isCurrent = true;
      of.result.then(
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
    return this.#isShown ? this.#settled?.value : undefined;
  }

  get error(): unknown {
    return this.#isShown ? this.#settled?.error : undefined;
  }

  get #isShown(): boolean {
    const [pending, settled] = [this.#pending, this.#settled?.of];
    return (
      settled === pending || (pending.subject !== null && settled?.subject === pending.subject)
    );
  }
}
