import type { Output } from '../../output/output.ts';

const SHOW_EVERY_MS = 100;

/** A progress line that is redrawn in place. It prints nothing unless stderr is a terminal. */
export class StatusLine {
  readonly #output: Output;
  #shownAtMs = Number.NEGATIVE_INFINITY;

  constructor(output: Output) {
    this.#output = output;
  }

  show(what: string, done: number, total: number | undefined): void {
    if (!process.stderr.isTTY || performance.now() - this.#shownAtMs < SHOW_EVERY_MS) return;
    this.#shownAtMs = performance.now();
    const share = total ? `, ${Math.floor((100 * done) / total)} %` : '';
    this.#output.progress?.(what + share);
  }

  clear(): void {
    if (this.#shownAtMs > 0) this.#output.progress?.('');
  }
}
