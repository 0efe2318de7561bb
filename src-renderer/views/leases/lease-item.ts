/** One lease of the list: its state, its place in each order, and the totals of many. */
import type { LeaseState } from '#contract/leases/lease-state.ts';
import type { LeaseRow } from '#contract/leases/leases.ts';

export type SortColumn = 'key' | 'ttl' | 'granted' | 'keyCount' | 'id';

/** An observed state, or the reason that it does not apply. */
export type ShownState =
  LeaseState | 'late' | 'timer' | 'keptAlive' | 'gone' | 'frozen' | 'paused' | 'halted';

export interface LeaseItem {
  row: LeaseRow;
  /** The key or shared folder that labels the lease, as display text; empty if it has none, or its keys have not been read. */
  name: string;
  /** False while only the ID is known. */
  isRead: boolean;
  /** The expiry time on the local clock, or infinity if it is unknown. */
  endMs: number;
  readAtMs: number;
  /** Whether the lease is expiring according to an old reading, although it may have been renewed since. */
  isStale: boolean;
  /** When the lease was found to be gone, or null while it exists. */
  goneAtMs: number | null;
}

export function unreadItem(id: string): LeaseItem {
  const unknown = { ttl: 0, grantedTtl: 0, keyCount: null, firstKey: null };
  return {
    row: { id, ...unknown, keepAlive: false, state: 'unobserved' },
    name: '',
    isRead: false,
    endMs: Number.POSITIVE_INFINITY,
    readAtMs: 0,
    isStale: false,
    goneAtMs: null,
  };
}

/** `stores` has the prefixes of Kubernetes, whose API server never renews a lease. */
export function observedState(
  { row, name, isStale, goneAtMs }: LeaseItem,
  stores: readonly string[],
): ShownState {
  if (goneAtMs !== null) return 'gone';
  if (row.state === 'overdue') return 'overdue';
  if (row.keepAlive) return 'keptAlive';
  // The API server moves its own key to a new lease every few seconds, and leaves the empty one to expire.
  const isTimer = stores.some((store) => row.keyCount === 0 || name.startsWith(store));
  if (isTimer && row.state !== 'renewing' && row.state !== 'stopped') return 'timer';
  // A late renewal is worth showing before the readings prove that the client has stopped.
  if (row.isLate && row.state !== 'stopped') return 'late';
  return isStale && !row.isLate ? 'unobserved' : row.state;
}

export function toneOf(state: ShownState): 'warn' | 'danger' | 'plain' {
  if (state === 'overdue') return 'danger';
  return state === 'stopped' ? 'warn' : 'plain';
}

/** Counts the existing leases: all, those whose time left and whose keys have been read, and so on. */
export function countAll(items: readonly LeaseItem[], stores: readonly string[]) {
  const counts = { living: 0, read: 0, keysRead: 0, keys: 0, noKeys: 0 };
  const states: Partial<Record<ShownState, number>> = {};
  for (const item of items) {
    const { row, isRead, goneAtMs } = item;
    if (goneAtMs !== null) continue;
    counts.living += 1;
    if (isRead) counts.read += 1;
    const state = observedState(item, stores);
    states[state] = (states[state] ?? 0) + 1;
    if (row.keyCount === null) continue;
    counts.keysRead += 1;
    counts.keys += row.keyCount;
    if (row.keyCount === 0) counts.noKeys += 1;
  }
  return { ...counts, states };
}

/** Returns whether the value that decides the lease's place in this order has been read. */
export function hasSortValue(item: LeaseItem, column: SortColumn): boolean {
  if (column === 'id' || item.goneAtMs !== null) return true;
  return column === 'key' || column === 'keyCount' ? item.row.keyCount !== null : item.isRead;
}

/** Returns the comparison for an order. Leases without a place come last in both directions. */
export function orderBy(column: SortColumn, isDescending: boolean) {
  const sign = isDescending ? -1 : 1;
  return (a: LeaseItem, b: LeaseItem): number =>
    Number(hasSortValue(b, column)) - Number(hasSortValue(a, column)) ||
    sign * compare(a, b, column) ||
    compareIds(a.row.id, b.row.id);
}

function compare(a: LeaseItem, b: LeaseItem, column: SortColumn): number {
  switch (column) {
    case 'key':
      return Number(a.name === '') - Number(b.name === '') || compareValues(a.name, b.name);
    case 'ttl':
      return compareValues(knownEnd(a), knownEnd(b));
    case 'granted':
      return a.row.grantedTtl - b.row.grantedTtl;
    case 'keyCount':
      return (a.row.keyCount ?? 0) - (b.row.keyCount ?? 0);
    case 'id':
      return compareIds(a.row.id, b.row.id);
  }
}

function compareValues<T extends string | number>(a: T, b: T): number {
  return Number(a > b) - Number(a < b);
}

/** IDs are hex without leading zeros, so a longer ID is larger. */
function compareIds(a: string, b: string): number {
  return a.length - b.length || compareValues(a, b);
}

function knownEnd({ endMs, isStale }: LeaseItem): number {
  return isStale ? Number.POSITIVE_INFINITY : endMs;
}
