/** A crashed renderer is reloaded without asking at most this many times within WINDOW_MS. */
const MAX_RELOADS = 3;
const WINDOW_MS = 60_000;

/** Decides whether to reload a crashed renderer, so that a crash loop ends in a prompt. */
export class PageRecovery {
  #reloadsAtMs: number[] = [];

  /** `reason` comes from Electron. A clean exit means that the window was closed. */
  next(reason: string, nowMs: number): 'reload' | 'ask' | 'nothing' {
    if (reason === 'clean-exit') return 'nothing';
    this.#reloadsAtMs = this.#reloadsAtMs.filter((atMs) => nowMs - atMs < WINDOW_MS);
    if (this.#reloadsAtMs.length >= MAX_RELOADS) return 'ask';
    this.#reloadsAtMs.push(nowMs);
    return 'reload';
  }
}
