import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { InternalRequestBody, StateMachine } from '../../apply/types.ts';
import { nodeError } from '../../errors.ts';
import type { LeaseClock } from '../../lease/expiry.ts';
import type { OnExpired } from '../../lease/types.ts';

/**
 * The minimum interval between expiry checks, and the limits per check (etcd: 500 ms, 1,000 revocations per second).
 */
const INTERVAL_MS = 200;
const MAX_REVOKES_PER_INTERVAL = 500;
const MAX_CHECKPOINTS_PER_INTERVAL = 1_000;

/** Proposes a request as the leader of `term`. Rejects with NotLeader if this member no longer is. */
export type ProposeInTerm = (
  request: InternalRequestBody,
  term: number,
) => Promise<{ response: unknown; revision: number }>;

/**
 * Revokes expired leases. The leader proposes the revocations, so that all members delete the same keys. It proposes
 * them only in its own term, because a paused leader must not revoke a lease that its successor has renewed.
 */
export class LeaseKeeper {
  /** The number of expired leases that this member has revoked. */
  expired = 0;
  onExpired: OnExpired = () => {};
  readonly #clock: Clock;
  readonly #leases: LeaseClock;
  readonly #propose: ProposeInTerm;
  readonly #logger: Logger;
  /** Leases whose revocation is proposed but not applied yet. */
  readonly #revoking = new Set<bigint>();
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #timer: { atMs: number; cancel(): void } | undefined;
  /** The term in which this member is the leader, or undefined. */
  #term: number | undefined;

  constructor(clock: Clock, leases: LeaseClock, propose: ProposeInTerm, logger: Logger) {
    this.#clock = clock;
    this.#leases = leases;
    this.#propose = propose;
    this.#logger = logger;
    leases.onSooner = () => this.#schedule();
  }

  get leading(): boolean {
    return this.#term !== undefined;
  }

  leadsIn(term: number): boolean {
    return this.#term === term;
  }

  /** Call this on becoming leader. Every lease restarts with its remaining TTL plus `extendMs`. */
  promote(term: number, state: StateMachine, extendMs: number): void {
    if (this.#term === term) return;
    this.demote();
    this.#term = term;
    this.#leases.promote(state.leases(), extendMs);
    this.#schedule();
  }

  demote(): void {
    this.#term = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#leases.demote();
    this.#revoking.clear();
  }

  /** Resets the lease's checkpoint before the lease is renewed. */
  async clearCheckpoint(id: bigint): Promise<void> {
    const term = this.#term;
    if (term === undefined) throw nodeError('NotLeader');
    const checkpoints = [{ ID: id, remainingTTL: 0 }];
    await this.#propose({ $case: 'leaseCheckpoint', value: { checkpoints } }, term);
  }

  /** Sets a timer for the next due lease. Without leases there is no timer. */
  #schedule(): void {
    const atMs = Math.max(this.#leases.nextDueMs, this.#checkedAtMs + INTERVAL_MS);
    if (this.#term === undefined || atMs === Infinity) return;
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    const cancel = this.#clock.setTimer(Math.max(0, atMs - this.#clock.nowMs()), () =>
      this.#check(),
    );
    this.#timer = { atMs, cancel };
  }

  #check(): void {
    this.#checkedAtMs = this.#clock.nowMs();
    if (this.#term === undefined) return;
    this.#revokeExpired(this.#term);
    this.#checkpoint(this.#term);
    this.#timer = undefined;
    this.#schedule();
  }

  #revokeExpired(term: number): void {
    for (const id of this.#leases.expired(MAX_REVOKES_PER_INTERVAL)) {
      if (this.#revoking.has(id)) continue;
      this.#revoking.add(id);
      const lease = this.#leases.describe(id);
      this.#propose({ $case: 'leaseRevoke', value: { ID: id } }, term)
        .then((applied) => {
          this.expired++;
          this.onExpired(lease, applied);
        })
        .catch((error: unknown) =>
          // The lease is already revoked, or the next check proposes it again.
          this.#logger.debug('lease not revoked', {
            lease: id.toString(16),
            reason: errorMessage(error),
          }),
        )
        .finally(() => this.#revoking.delete(id));
    }
  }

  #checkpoint(term: number): void {
    const checkpoints = this.#leases.checkpointsDue(MAX_CHECKPOINTS_PER_INTERVAL);
    if (checkpoints.length === 0) return;
    const request = { $case: 'leaseCheckpoint' as const, value: { checkpoints } };
    this.#propose(request, term).catch((error: unknown) =>
      this.#logger.debug('leases not checkpointed', { reason: errorMessage(error) }),
    );
  }
}
