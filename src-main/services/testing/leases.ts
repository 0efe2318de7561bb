import type { LeaseChange, LeaseRow } from '#contract/leases/leases.ts';

export interface FollowedLeases {
  /** The row of each listed lease, or null if only its id is known. */
  leases: Map<string, LeaseRow | null>;
  total: number;
}

/** Returns the state that the renderer would have after these items of `leases.follow`. */
export function followedLeases(changes: readonly LeaseChange[]): FollowedLeases {
  const leases = new Map<string, LeaseRow | null>();
  let total = 0;
  for (const change of changes) {
    if (change.reset) leases.clear();
    for (const id of change.added.split(' ').filter((id) => id !== '')) leases.set(id, null);
    for (const id of change.removed) leases.delete(id);
    for (const row of change.rows) leases.set(row.id, row);
    total = change.total;
  }
  return { leases, total };
}
