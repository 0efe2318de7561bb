/** Builds the items of `leases.follow` for tests. */
import type { LeaseChange, LeaseRow } from '#contract/leases/leases.ts';
import { utf8Encode } from '#lib/bytes.ts';

export function leaseRow(id: string, ttl: number, part: Partial<LeaseRow> = {}): LeaseRow {
  const state = part.overdueSeconds === undefined ? 'unobserved' : 'overdue';
  return { id, ttl, grantedTtl: 60, keyCount: 0, firstKey: null, keepAlive: false, state, ...part };
}

export function withKey(key: string, keyCount = 1): Partial<LeaseRow> {
  return { firstKey: utf8Encode(key), keyCount };
}

/** Returns the full list that starts a stream. */
export function leaseList(rows: LeaseRow[], total = rows.length): LeaseChange {
  return { reset: true, added: rows.map(({ id }) => id).join(' '), removed: [], rows, total };
}

export function leaseChange(part: Partial<LeaseChange>): LeaseChange {
  return { reset: false, added: '', removed: [], rows: [], total: 0, ...part };
}
