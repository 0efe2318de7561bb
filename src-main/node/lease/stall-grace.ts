/** After a stall, the renewals that have waited get at least this long to reach the leader. */
const MIN_GRACE_MS = 1_000;
/** A renewal can wait for a write to be applied, then for a slower member, and then for the disk. */
const STALLS_PER_RENEWAL = 3;
const MAX_DELAY_MS = 60_000;

/**
 * Postpones expiry while a member's own work keeps it from handling renewals. The delay is bounded by the length of the
 * stalls, so the lease of a dead client also ends under a constant load.
 *
 * A busy voter postpones every lease, even if the quorum does not need it. It cannot know whose renewals wait in its
 * sockets, and a client need not renew through the member that served it last.
 */
export class StallGrace {
  #untilMs = Number.NEGATIVE_INFINITY;
  #longestStallMs = 0;

  /** Records a stall that has lasted `stalledMs` so far. */
  note(nowMs: number, stalledMs: number): void {
    if (nowMs > this.#untilMs) this.#longestStallMs = 0;
    this.#longestStallMs = Math.max(this.#longestStallMs, stalledMs);
    const graceMs = Math.min(MIN_GRACE_MS + stalledMs, MAX_DELAY_MS);
    this.#untilMs = Math.max(this.#untilMs, nowMs + graceMs);
  }

  /** Returns when a lease with this deadline ends, as far as is known now. */
  endOf(expiresMs: number): number {
    const delayMs = Math.min(
      MIN_GRACE_MS + STALLS_PER_RENEWAL * this.#longestStallMs,
      MAX_DELAY_MS,
    );
    return Math.max(expiresMs, Math.min(this.#untilMs, expiresMs + delayMs));
  }
}
