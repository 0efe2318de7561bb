import { type Event, EventKind, Role } from '#proto/raftdeck/inspect.ts';

/** When a leader was elected and when the previous one was lost, in Unix milliseconds. */
export interface Election {
  term: number;
  wonAtMs: number;
  /** When the winner gave up on the previous leader; null if it knew none. */
  lostAtMs: number | null;
  /** When the winner last heard from the previous leader; null if it does not report that. */
  heardAtMs: number | null;
}

/** Finds the election of this term in the winner's Raft events; null if it is not among them. */
export function electionIn(events: readonly Event[], wantedTerm: number): Election | null {
  let lost: Pick<Election, 'lostAtMs' | 'heardAtMs'> = { lostAtMs: null, heardAtMs: null };
  for (const { kind, role, term, atMs, heardMs } of events) {
    if (kind === EventKind.LEADER_KNOWN) lost = { lostAtMs: null, heardAtMs: null };
    if (kind === EventKind.LEADER_LOST) lost = { lostAtMs: atMs, heardAtMs: heardMs || null };
    if (kind === EventKind.ROLE && role === Role.LEADER && term === wantedTerm) {
      return { term, wonAtMs: atMs, ...lost };
    }
  }
  return null;
}

/**
 * Refines when the previous leader was lost: when its process exited or when the winner gave up on it, whichever is
 * earlier. A partitioned winner gave up long before the others, so the leader's own last report is the lower bound.
 */
export function sinceLost(
  { lostAtMs, heardAtMs, ...election }: Election,
  seen: { noLeaderSinceMs: number | null; ledUntilMs: number | null },
): Election {
  const known = [lostAtMs, seen.noLeaderSinceMs].filter((atMs) => atMs !== null);
  const earliestMs = Math.max(Math.min(...known), seen.ledUntilMs ?? 0);
  const isKnown = known.length > 0 && earliestMs <= election.wonAtMs;
  // A partitioned winner missed later leaders, so its time of last contact is meaningless.
  const wasCutOff = isKnown && lostAtMs !== null && lostAtMs < (seen.ledUntilMs ?? 0);
  return {
    ...election,
    lostAtMs: isKnown ? Math.round(earliestMs) : lostAtMs,
    heardAtMs: wasCutOff ? null : heardAtMs,
  };
}
