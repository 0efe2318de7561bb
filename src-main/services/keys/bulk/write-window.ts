import { type Distance, isDistant } from '../../shared/distance.ts';
import { type BulkStep, requestBytes } from '../bulk-change.ts';

export const MAX_TXNS_IN_FLIGHT = 32;
export const MAX_BYTES_IN_FLIGHT = 8 * 1024 * 1024;
/** A round may take this many times as long as the fastest one. The extra time is what other calls have to wait. */
const MAX_SLOWDOWN = 4;
const MAX_EXTRA_MS = 400;

/**
 * Decides how many transactions are sent together, in one round. A nearby cluster gets one at a time. For a distant
 * one, the number starts at one and doubles, so that a missing permission or a server's limit shows early. Their size
 * follows the duration of the last round, so that they do not queue up on a thin link or a busy server.
 */
export class WriteWindow {
  readonly #link: Distance;
  /** Transactions that got a response since the start or the last failure. */
  #completed = 0;
  #maxBytes = MAX_BYTES_IN_FLIGHT;
  #fastestMs = Number.POSITIVE_INFINITY;

  constructor(link: Distance) {
    this.#link = link;
  }

  /** The most transactions in the next round. */
  get size(): number {
    return this.#limited(this.#completed);
  }

  /** The most transactions in the round after the next. */
  get laterSize(): number {
    return this.#limited(this.#completed + this.size);
  }

  /** Returns the leading transactions that fit into the next round, and at least one. */
  fit<T extends { steps: readonly BulkStep[] }>(txns: readonly T[]): T[] {
    let bytes = 0;
    return txns.slice(0, this.size).filter(({ steps }, index) => {
      bytes += requestBytes(steps);
      return index === 0 || bytes <= this.#maxBytes;
    });
  }

  /** Learns from a round in which every transaction got a response. */
  complete(txns: readonly { steps: readonly BulkStep[] }[], durationMs: number): void {
    const tookMs = Math.max(1, durationMs);
    this.#completed += txns.length;
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const allowedMs = Math.min(MAX_SLOWDOWN * this.#fastestMs, this.#fastestMs + MAX_EXTRA_MS);
    const bytes = requestBytes(txns.flatMap(({ steps }) => steps));
    const fitting = Math.min(MAX_BYTES_IN_FLIGHT, (bytes * allowedMs) / tookMs);
    // A small round that was quick does not show that a larger one would be slow.
    const keepsLimit = tookMs <= allowedMs && this.#completed > txns.length;
    this.#maxBytes = keepsLimit ? Math.max(this.#maxBytes, fitting) : fitting;
  }

  /** Returns to one transaction at a time, after a lost response or an unavailable cluster. */
  reset(): void {
    this.#completed = 0;
  }

  #limited(count: number): number {
    return isDistant(this.#link) ? Math.max(1, Math.min(count, MAX_TXNS_IN_FLIGHT)) : 1;
  }
}
