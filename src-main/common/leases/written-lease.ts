/** Decides the lease of a key that a copy, a move, an import, a seed, a restore, a revert or an undo writes. */

/** 0n or null stands for no lease. */
type LeaseId = bigint | string | null;

interface LeaseFacts<Id extends LeaseId> {
  /** The written value had a lease, or was an ephemeral node or a locked key of another store. */
  hadLease: boolean;
  /** That lease, if the value returns to its own key and the lease still lives in this cluster. */
  liveLease: Id;
  /** The ID of that lease, if the value returns to its own key. It lives if the key still has it. */
  formerLease?: Id;
  /** The lease of the key that is overwritten. */
  currentLease: Id;
}

export interface WrittenLease<Id extends LeaseId> {
  lease: Id;
  /**
   * The value does not get its lease back, so it is left out unless the user includes such keys. Otherwise a lock would
   * be held for ever, or a former leader's value would stay on the lease of the new leader.
   */
  needsConsent: boolean;
}

/** An overwritten key keeps its own lease, and any other key gets its former lease back if that still lives. */
export function writtenLease<Id extends LeaseId>({
  hadLease,
  liveLease,
  formerLease,
  currentLease,
}: LeaseFacts<Id>): WrittenLease<Id> {
  if (currentLease && currentLease === formerLease)
    return { lease: currentLease, needsConsent: false };
  const lease = currentLease || liveLease;
  return { lease, needsConsent: hadLease && (!liveLease || lease !== liveLease) };
}
