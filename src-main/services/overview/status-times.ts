import type { MemberFacts } from './overview-model.ts';

/** Observations that are further apart than this are not continuous. It exceeds the poll interval of a cluster in use. */
export const MAX_POLL_GAP_MS = 6_000;
/** A member that was frozen reports its old leader until it has heard from the others. */
const CATCH_UP_MS = 2_000;

/** One moment on both clocks. The monotonic clock may stand still while the machine sleeps. */
export interface Moment {
  wallMs: number;
  /** On the same clock as `MemberFacts.respondedAtMs`. */
  monotonicMs: number;
}

interface LastStatus {
  respondedAtMs: number;
  /** When the request was sent, in Unix milliseconds. The response was true at or after this time. */
  requestedAtMs: number;
  /** Responses to earlier requests may be stale, because the member was still catching up. */
  caughtUpAtMs: number;
  isSilent: boolean;
  clusterId: bigint | undefined;
  term: number;
  index: number;
}

/**
 * Dates each member's latest Status response. A cached response keeps the date it got when it was
 * first seen, so that it does not count as new after the machine has slept.
 */
export class StatusTimes {
  readonly #last = new Map<string | null, LastStatus>();

  /** Records new responses. Returns true if one of them proves that a member's data was replaced. */
  update(members: readonly MemberFacts[], now: Moment): boolean {
    let isReplaced = false;
    for (const { memberId, status, respondedAtMs, latencyMs } of members) {
      const last = this.#last.get(memberId);
      if (status === null || respondedAtMs === null) {
        if (last !== undefined) last.isSilent = true;
        continue;
      }
      if (last !== undefined && respondedAtMs <= last.respondedAtMs) continue;
      const { raftTerm: term, raftIndex: index, header, leader } = status;
      const requestedAtMs = now.wallMs - (now.monotonicMs - respondedAtMs) - (latencyMs ?? 0);
      let caughtUpAtMs = last?.caughtUpAtMs ?? Number.NEGATIVE_INFINITY;
      if (last !== undefined) {
        const wasUnreachable =
          last.isSilent || requestedAtMs - last.requestedAtMs > MAX_POLL_GAP_MS;
        if (wasUnreachable) caughtUpAtMs = requestedAtMs + CATCH_UP_MS;
        // A member's term never decreases, and neither does a leader's commit index within its term.
        const isIndexLower =
          leader === header?.memberId && term === last.term && index < last.index;
        isReplaced ||= term < last.term || isIndexLower || header?.clusterId !== last.clusterId;
      }
      const times = {
        respondedAtMs,
        requestedAtMs,
        caughtUpAtMs,
        isSilent: false,
      };
      this.#last.set(memberId, { ...times, clusterId: header?.clusterId, term, index });
    }
    return isReplaced;
  }

  /** Returns when the member's current response was requested, or null if it has none. */
  requestedAtMs({ memberId, status }: MemberFacts): number | null {
    return status === null ? null : (this.#last.get(memberId)?.requestedAtMs ?? null);
  }

  /** Like `requestedAtMs`, but null for a member that has only just come back and may be out of date. */
  trustedAtMs(member: MemberFacts): number | null {
    const atMs = this.requestedAtMs(member);
    const caughtUpAtMs = this.#last.get(member.memberId)?.caughtUpAtMs ?? 0;
    return atMs !== null && atMs >= caughtUpAtMs ? atMs : null;
  }
}
