import { asCallError, type ContractCallError } from './errors.ts';
import { Failure, report, type Write } from './failure.svelte.ts';

export type { Write } from './failure.svelte.ts';

/** `error` is null if the run was skipped, or replaced by a newer one. */
export type CallResult<T> = { ok: true; value: T } | { ok: false; error: ContractCallError | null };

/**
 * The reactive state of one action at a time, which may consist of several calls. A write outlives its dialog: if
 * nothing displays its failure, the failure becomes a toast. The methods read no reactive state, so an effect can call
 * them without depending on the call.
 */
export class Call {
  #isRunning = $state(false);
  readonly #failure = new Failure();
  /** Null unless an action is running. Only a read can be aborted. */
  #current: { abort: AbortController | null } | null = null;
  /** Attach it to the element that displays `error`. `CallError` does that. */
  readonly shown = this.#failure.shown;

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Why the last action failed. The next action clears it, and so does the toast that reports it. */
  get error(): ContractCallError | null {
    return this.#failure.error;
  }

  /** The text of `error`, or '' if there is none. For a write, it warns if the change was or may have been applied. */
  get errorText(): string {
    return this.#failure.text;
  }

  /** Runs a write, unless one is already running. */
  async write<T>(write: Write, work: () => Promise<T>): Promise<CallResult<T>> {
    if (this.#isWriting) return { ok: false, error: null };
    const run = this.#begin(null);
    try {
      const value = await work();
      this.#end(run);
      return { ok: true, value };
    } catch (thrown) {
      const error = asCallError(thrown);
      if (this.#end(run)) this.#failure.set(error, write);
      else report({ write, error });
      return { ok: false, error };
    }
  }

  /** Runs a read in place of the previous one, which is aborted. It is skipped while a write is running. */
  async read<T>(work: (signal: AbortSignal) => Promise<T>): Promise<CallResult<T>> {
    if (this.#isWriting) return { ok: false, error: null };
    const abort = new AbortController();
    const run = this.#begin(abort);
    try {
      const value = await work(abort.signal);
      return this.#end(run) ? { ok: true, value } : { ok: false, error: null };
    } catch (thrown) {
      if (!this.#end(run)) return { ok: false, error: null };
      const error = asCallError(thrown);
      this.#failure.set(error);
      return { ok: false, error };
    }
  }

  /**
   * Runs a read that the user did not request. It is skipped while anything else runs, and any action replaces it. It
   * does not count as running, keeps the error until it has a result, and never replaces the error of a write.
   */
  async poll<T>(work: (signal: AbortSignal) => Promise<T>): Promise<CallResult<T>> {
    if (this.#current !== null) return { ok: false, error: null };
    const run = { abort: new AbortController() };
    this.#current = run;
    const result = await work(run.abort.signal).then(
      (value) => ({ ok: true, value }) as const,
      (thrown: unknown) => ({ ok: false, error: asCallError(thrown) }) as const,
    );
    if (!this.#end(run)) return { ok: false, error: null };
    if (this.#failure.isOfWrite) return result;
    if (result.ok) this.#failure.clear();
    else this.#failure.set(result.error);
    return result;
  }

  /** Clears the error and aborts a read. A running write continues, and its failure becomes a toast. */
  reset(): void {
    this.#current?.abort?.abort();
    this.#current = null;
    this.#isRunning = false;
    this.#failure.clear();
  }

  get #isWriting(): boolean {
    return this.#current?.abort === null;
  }

  #begin(abort: AbortController | null): object {
    this.reset();
    this.#current = { abort };
    this.#isRunning = true;
    return this.#current;
  }

  /** Returns false if the run has been replaced. */
  #end(run: object): boolean {
    if (this.#current !== run) return false;
    this.#current = null;
    this.#isRunning = false;
    return true;
  }
}
