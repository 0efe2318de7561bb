/** A larger batch holds several requests. Its sync runs on a thread, so that further requests can be read meanwhile. */
const MAX_BYTES = 2 * 1024;
/** The longest sync that may block the event loop. After a slower one, syncs move to a thread. */
const MAX_MS = 2;
/** The number of syncs that run on a thread after a slow one. Each consecutive slow sync doubles it. */
const MIN_BACKOFF_SYNCS = 4;
/** With this limit, a permanently slow disk blocks the event loop once per 1,000 syncs. */
const MAX_BACKOFF_SYNCS = 1_024;

/**
 * Decides whether a log sync runs on the main thread or in the thread pool. The pool keeps the event loop free, but the
 * round trip needs two wake-ups, which on a busy machine cost more than a fast disk's sync. A single put therefore
 * completes sooner on the main thread. Only syncs there measure the disk's speed, because the time in the pool includes
 * the wake-ups.
 */
export class SyncPolicy {
  #bytes = 0;
  /** The number of syncs that must still run on a thread. */
  #backoff = 0;
  /** The value of that counter after the next slow sync. */
  #nextBackoff = MIN_BACKOFF_SYNCS;

  wrote(bytes: number): void {
    this.#bytes += bytes;
  }

  /** Whether the next sync should run synchronously on the main thread. */
  get isInline(): boolean {
    return this.#backoff === 0 && this.#bytes <= MAX_BYTES;
  }

  /** Records the duration of a completed sync. */
  synced(ms: number): void {
    const wasInline = this.isInline;
    this.#bytes = 0;
    if (!wasInline) {
      if (this.#backoff > 0) this.#backoff--;
    } else if (ms > MAX_MS) {
      this.#backoff = this.#nextBackoff;
      this.#nextBackoff = Math.min(2 * this.#nextBackoff, MAX_BACKOFF_SYNCS);
    } else {
      this.#nextBackoff = MIN_BACKOFF_SYNCS;
    }
  }
}
