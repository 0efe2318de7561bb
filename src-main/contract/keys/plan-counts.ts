// Separate from plan.ts, so that a client can use it without loading zod.

/** The counts of a plan without keys. A moved key counts once. */
export const NO_COUNTS = {
  /** Keys that get a value or another lease. */
  writes: 0,
  /** How many of those writes overwrite a value. */
  replaces: 0,
  deletes: 0,
  /** Keys that are already as the plan wants them. */
  same: 0,
  /** Keys that stay because the rules do not overwrite, delete or create them. */
  kept: 0,
  /** Keys that stay because `except` names them. */
  excepted: 0,
  /** Keys that have changed since the search, the reverted change or the undone operation. */
  skipped: 0,
  /** Keys that would lose a lease or not get theirs back, and so need the user's consent. */
  leased: 0,
  /** Equal to `leased` without that consent, and otherwise 0. */
  withheld: 0,
  /** The named keys that have a lease at present. */
  onLease: 0,
  /** Written keys that had a lease and will never expire. */
  permanent: 0,
  /** Individually named keys that do not exist. */
  missing: 0,
  /** Keys of a file that are not below the matched prefix. */
  outside: 0,
  /** Keys of a file that the user may not read, so that it is unknown whether they exist. They are all forbidden. */
  unreadable: 0,
  /** Keys of a revert that the user may not write. They count as written or deleted too, without `skipsUnwritable`. */
  unwritable: 0,
  /** Kubernetes objects that are marked for deletion. An import writes them, and `skipsTerminating` leaves them out. */
  terminating: 0,
  /** Written values that are encrypted, so that a mark for deletion would not be seen. */
  maybeTerminating: 0,
  /** Keys of a revert that have changed again: the skipped ones, and those in `except`. */
  changedAgain: 0,
  /** Reverted keys that keep an older selected change, because a change that is not reverted followed it. */
  partial: 0,
  /** Restored keys that may have been deleted again on purpose, because the later history is too expensive to read. */
  unchecked: 0,
  /** Keys in a transaction whose outcome is unknown. The undo determines it first. */
  uncertain: 0,
};

export type PlanCounts = typeof NO_COUNTS;
