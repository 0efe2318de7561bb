/** After a stall, the renewals that have waited get at least this long to reach the leader. */
const MIN_GRACE_MS = 1_000;
/** A renewal can wait for a write to be applied, then for a slower member, and then for the disk. */
const STALLS_PER_RENEWAL = 3;
const MAX_DELAY_MS = 60_000;

/**
 * Postpones expiry while a member's own work keeps it from handling renewals. The delay is bounded by the length of the
 * stalls, so the lease of a dead client also ends under a constant load.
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

/** Postpones a lease only for the stalls that can have held up its renewal. */
export class MemberStalls {
  readonly #ofCluster = new StallGrace();
  readonly #ofAnyMember = new StallGrace();
  readonly #byMember = new Map<number, StallGrace>();

  /** Without a `member`, the stall holds up the clients of all members. */
  note(nowMs: number, stalledMs: number, member: number | undefined): void {
    this.#ofAnyMember.note(nowMs, stalledMs);
    const grace = member === undefined ? this.#ofCluster : this.#graceOf(member);
    grace.note(nowMs, stalledMs);
  }

  /** `member` is the one that the lease's client uses, or undefined if that may be any. */
  endOf(expiresMs: number, member: number | undefined): number {
    const own = member === undefined ? this.#ofAnyMember : this.#byMember.get(member);
    return Math.max(this.#ofCluster.endOf(expiresMs), own?.endOf(expiresMs) ?? expiresMs);
  }

  #graceOf(member: number): StallGrace {
    const grace = this.#byMember.get(member) ?? new StallGrace();
    this.#byMember.set(member, grace);
    return grace;
  }
}
