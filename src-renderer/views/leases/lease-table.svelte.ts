import { leaseIdMatcher } from '#contract/leases/lease-id.ts';
import type { LeaseChange, LeaseRow } from '#contract/leases/leases.ts';
import { displayBytes } from '#lib/bytes.ts';
import { MANY_LEASES } from '#lib/limits.ts';
import {
  EXPIRING_MS,
  estimateEnd,
  NEAR_END_MS,
  RECENT_MS,
  remainingMs,
  secondsOverdue,
  signedSeconds,
} from './countdown.ts';

export type SortColumn = 'ttl' | 'granted' | 'id' | 'keys';
export type Filter = 'all' | 'expiring' | 'noKeys';

/** How long an expired lease stays in the list, faded, so that the user can see which one it was. */
export const FADE_MS = 1_500;
/** Readings are rounded to seconds, so only a larger step of the expiry time proves a renewal. */
const RENEWAL_MS = 2_000;
const FINE_MS = 60_000;
/** The maximum number of selected leases, which is the limit of one revoke call. */
export const MAX_MARKED = 1_000;

export interface LeaseItem {
  row: LeaseRow;
  /** False while only the ID is known. */
  isRead: boolean;
  /** The expiry time on the local clock, or infinity if it is unknown. */
  endMs: number;
  readAtMs: number;
  /** Whether the lease is expiring according to an old reading, although it may have been renewed since. */
  isStale: boolean;
  /** When the lease was found to be gone, or null while it exists. */
  goneAtMs: number | null;
  /** When the lease was last seen to refill, and its expiry time then or at its first reading. */
  renewal?: { atMs: number | null; endMs: number };
}

/**
 * The leases of a cluster as a table with sorting, search, selection and a countdown between readings. Items are
 * immutable: a change replaces the item.
 */
export class LeaseTable {
  items = $state.raw<readonly LeaseItem[]>([]);
  /** The number of leases in the cluster. It exceeds the length of `items` if the list was truncated. */
  total = $state(0);
  loaded = $state(false);
  nowMs = $state(0);
  query = $state('');
  filter = $state<Filter>('all');
  /** The default is remaining time, or ID if sorting by time would require reading thousands of leases. */
  readonly sort = $derived.by(() => this.chosenSort ?? (this.#areMany ? 'id' : 'ttl'));
  /** The leases of a snapshot never expire. */
  isFrozen = false;
  chosenSort = $state<SortColumn | null>(null);
  descending = $state(false);
  marked = $state.raw<ReadonlySet<string>>(new Set());
  openId = $state<string | null>(null);

  /** The leases that have any key starting with the query. */
  readonly #found: () => ReadonlyMap<string, unknown>;
  #areMany = $state(false);
  /** In a large cluster only the visible leases are read, until the sort order or the filter needs all of them. */
  readonly read = $derived.by((): 'all' | 'seen' =>
    this.#areMany && (this.sort !== 'id' || this.filter !== 'all') ? 'all' : 'seen',
  );
  /** Whether only the visible leases are read, so that totals are unknown. */
  readonly isPart = $derived(this.#areMany && this.read === 'seen');

  /** The number of leases that a substring search on the first key misses, because their keys have not been read. */
  readonly unsearchedCount = $derived.by(() =>
    /^-?(0x)?[0-9a-f]*$/i.test(this.query.trim()) ? 0 : this.livingCount - this.keysReadCount,
  );

  readonly #counts = $derived(countAll(this.items));
  readonly keyCount = $derived(this.#counts.keys);
  readonly noKeysCount = $derived(this.#counts.noKeys);
  /** The number of live leases, of those whose TTL has been read, and of those whose keys have been read. */
  readonly livingCount = $derived(this.#counts.living);
  readonly readCount = $derived(this.#counts.read);
  readonly keysReadCount = $derived(this.#counts.keysRead);
  /** Counts expiring leases. Stale leases are counted separately because they may have been renewed. */
  readonly #ending = $derived(this.#countEnding());
  readonly expiringCount = $derived(this.#ending.expiring);
  readonly overdueCount = $derived(this.#counts.overdue);
  readonly staleCount = $derived(this.#ending.stale);
  readonly visible = $derived.by(() => this.#visible());
  readonly open = $derived(this.#find(this.openId));
  readonly markedItems = $derived(
    [...this.marked].map((id) => this.#find(id)).filter((item) => item !== null),
  );

  readonly #byId = new Map<string, LeaseItem>();
  /** The IDs of the leases that are fading out. */
  readonly #gone = new Set<string>();
  /** The last sort result and its sort key. */
  #sorted: { by: string; items: readonly LeaseItem[] } = { by: '', items: [] };
  /** The items replaced or removed since the last sort, and the IDs added or updated. */
  readonly #stale = new Set<LeaseItem>();
  readonly #fresh = new Set<string>();

  constructor(found: () => ReadonlyMap<string, unknown> = () => new Map()) {
    this.#found = found;
  }

  /** Applies a change. Existing rows keep their countdown, and removed rows fade out. */
  take(change: LeaseChange, nowMs: number): void {
    this.takeAll([change], nowMs);
  }

  /** Applies several changes with a single sort and render. */
  takeAll(changes: readonly LeaseChange[], nowMs: number): void {
    let differs = !this.loaded;
    for (const change of changes) differs = this.#take(change, nowMs) || differs;
    this.total = changes[changes.length - 1]?.total ?? this.total;
    this.loaded = true;
    this.nowMs = nowMs;
    this.#dropFaded(nowMs);
    if (differs) this.#publish();
  }

  /** Advances the countdown. */
  tick(nowMs: number): void {
    this.nowMs = nowMs;
    const hasFaded = this.#dropFaded(nowMs);
    if (this.#age(nowMs) || hasFaded) this.#publish();
  }

  has(id: string): boolean {
    return this.#byId.has(id);
  }

  keyCountOf(id: string): number | null {
    return this.#byId.get(id)?.row.keyCount ?? null;
  }

  /**
   * Returns the remaining time. Above a minute it is rounded to seconds, so that rows re-render only when their text
   * changes.
   */
  leftMs(item: LeaseItem): number {
    if (item.goneAtMs !== null) return 0;
    const leftMs = remainingMs(item.endMs, this.nowMs);
    return leftMs < FINE_MS ? leftMs : Math.ceil(leftMs / 1_000) * 1_000;
  }

  /** Returns for how many whole seconds a lease has been overdue, or null if it is not. */
  overdueSeconds(item: LeaseItem): number | null {
    return isOverdue(item) ? secondsOverdue(item.endMs, this.nowMs) : null;
  }

  sortBy(column: SortColumn): void {
    this.descending = this.sort === column ? !this.descending : column === 'keys';
    this.chosenSort = column;
  }

  /** Toggles the selection of a lease. Returns false at the selection limit. */
  toggle(id: string): boolean {
    const marked = new Set(this.marked);
    if (!marked.delete(id)) {
      if (marked.size >= MAX_MARKED) return false;
      marked.add(id);
    }
    this.marked = marked;
    return true;
  }

  /** Selects every listed row up to the limit, or clears the selection if they are all selected. */
  toggleAll(): void {
    const ids = this.visible.filter((item) => item.goneAtMs === null).map((item) => item.row.id);
    const all = ids.slice(0, MAX_MARKED);
    this.marked = all.every((id) => this.marked.has(id)) ? new Set() : new Set(all);
  }

  clearMarks(): void {
    this.marked = new Set();
  }

  #find(id: string | null): LeaseItem | null {
    // Reading `items` makes the caller reactive, because `#byId` is not.
    return this.items.length === 0 || id === null ? null : (this.#byId.get(id) ?? null);
  }

  /** Marks items as stale and returns whether any changed. This runs on every tick, for up to 10,000 items. */
  #age(nowMs: number): boolean {
    let hasAged = false;
    for (const item of this.items) {
      if (item.endMs - nowMs >= EXPIRING_MS || item.isStale || item.goneAtMs !== null) continue;
      // An overdue lease cannot have been renewed.
      if (isOverdue(item)) continue;
      const { readAtMs, endMs } = item;
      if (nowMs - readAtMs <= RECENT_MS && endMs - readAtMs <= NEAR_END_MS) continue;
      this.#set({ ...item, isStale: true });
      hasAged = true;
    }
    return hasAged;
  }

  #isExpiring(item: LeaseItem): boolean {
    return !item.isStale && remainingMs(item.endMs, this.nowMs) < EXPIRING_MS;
  }

  #countEnding(): { expiring: number; stale: number } {
    const { nowMs } = this;
    const ending = { expiring: 0, stale: 0 };
    for (const item of this.items) {
      if (item.endMs - nowMs >= EXPIRING_MS || item.goneAtMs !== null) continue;
      if (item.isStale) ending.stale += 1;
      else if (!isOverdue(item)) ending.expiring += 1;
    }
    return ending;
  }

  /** Applies one change and returns whether any item changed. */
  #take(change: LeaseChange, nowMs: number): boolean {
    let differs = false;
    if (change.reset) this.#areMany = change.total > MANY_LEASES;
    const added = change.added === '' ? [] : change.added.split(' ');
    if (change.reset && this.#byId.size > 0) {
      const ids = new Set(added);
      const isCut = change.total > ids.size;
      for (const item of this.#byId.values()) {
        if (ids.has(item.row.id)) continue;
        differs = true;
        // The lease may be missing only because the list is truncated.
        const mayLive = item.goneAtMs === null && remainingMs(item.endMs, nowMs) > FADE_MS;
        if (isCut && mayLive) this.#delete(item.row.id);
        else this.#fade(item, nowMs);
      }
    }
    for (const id of change.removed) {
      const item = this.#byId.get(id);
      if (item !== undefined) this.#fade(item, nowMs);
      differs = true;
    }
    for (const id of added) {
      const known = this.#byId.get(id);
      if (known !== undefined && known.goneAtMs === null) continue;
      this.#gone.delete(id);
      this.#set(unread(id));
      differs = true;
    }
    for (const row of change.rows) differs = this.#takeRow(row, nowMs) || differs;
    return differs;
  }

  #takeRow(row: LeaseRow, nowMs: number): boolean {
    const known = this.#byId.get(row.id);
    if (known === undefined) return false;
    if (row.ttl < 0) {
      this.#fade({ ...known, row }, nowMs);
      return true;
    }
    const before = known.isRead ? known.endMs : null;
    const endMs = this.isFrozen
      ? Number.POSITIVE_INFINITY
      : estimateEnd(before, signedSeconds(row), nowMs);
    const last = known.renewal ?? { atMs: null, endMs };
    const renewal = endMs - last.endMs > RENEWAL_MS ? { atMs: nowMs, endMs } : last;
    this.#gone.delete(row.id);
    this.#set({
      row,
      isRead: true,
      endMs,
      readAtMs: nowMs,
      isStale: false,
      goneAtMs: null,
      renewal,
    });
    return true;
  }

  #fade(item: LeaseItem, nowMs: number): void {
    const { id } = item.row;
    if (item.goneAtMs !== null) return;
    this.#gone.add(id);
    // Keep the row's sort position while it fades.
    const endMs = item.isRead ? item.endMs : nowMs;
    this.#set({ ...item, isRead: true, endMs, goneAtMs: nowMs });
  }

  #dropFaded(nowMs: number): boolean {
    let dropped = false;
    for (const id of this.#gone) {
      const goneAtMs = this.#byId.get(id)?.goneAtMs ?? null;
      if (goneAtMs !== null && nowMs - goneAtMs < FADE_MS) continue;
      this.#gone.delete(id);
      this.#delete(id);
      dropped = true;
    }
    return dropped;
  }

  #publish(): void {
    this.items = [...this.#byId.values()];
    this.#dropLost();
  }

  /** Deselects leases that are gone, because they would be counted and then fail to revoke. */
  #dropLost(): void {
    if (this.marked.size === 0) return;
    const marked = [...this.marked].filter((id) => this.#byId.get(id)?.goneAtMs === null);
    if (marked.length < this.marked.size) this.marked = new Set(marked);
  }

  #visible(): readonly LeaseItem[] {
    const sorted = this.#sort();
    const typed = this.query.trim();
    const matchesId = leaseIdMatcher(typed);
    const { filter } = this;
    if (typed === '' && filter === 'all') return sorted;
    const found = this.#found();
    return sorted.filter((item) => {
      if (filter === 'noKeys' && item.row.keyCount !== 0) return false;
      if (filter === 'expiring' && item.goneAtMs === null && !this.#isExpiring(item)) return false;
      const { firstKey } = item.row;
      if (typed === '' || matchesId(item.row.id) || found.has(item.row.id)) return true;
      return firstKey !== null && displayBytes(firstKey).includes(typed);
    });
  }

  /** Returns all items in order. Only changed items are sorted, and then merged into the previous result. */
  #sort(): readonly LeaseItem[] {
    const { items, sort, descending } = this;
    const sign = descending ? -1 : 1;
    const inOrder = (a: LeaseItem, b: LeaseItem) => sign * compare(a, b, sort) || compareTies(a, b);
    const by = `${sort} ${sign}`;
    if (this.#sorted.by !== by) {
      this.#sorted = { by, items: [...items].sort(inOrder) };
    } else if (this.#stale.size + this.#fresh.size > 0) {
      const kept = this.#sorted.items.filter((item) => !this.#stale.has(item));
      const fresh = [...this.#fresh].map((id) => this.#byId.get(id)).filter((i) => i !== undefined);
      this.#sorted = { by, items: merge(kept, fresh.sort(inOrder), inOrder) };
    }
    this.#stale.clear();
    this.#fresh.clear();
    return this.#sorted.items;
  }

  #set(item: LeaseItem): void {
    const { id } = item.row;
    const before = this.#byId.get(id);
    if (before !== undefined) this.#stale.add(before);
    this.#fresh.add(id);
    this.#byId.set(id, item);
  }

  #delete(id: string): void {
    const before = this.#byId.get(id);
    if (before !== undefined) this.#stale.add(before);
    this.#byId.delete(id);
    this.#fresh.delete(id);
  }
}

function isOverdue({ row, goneAtMs }: LeaseItem): boolean {
  return goneAtMs === null && row.overdueSeconds !== undefined;
}

function merge<T>(a: readonly T[], b: readonly T[], inOrder: (a: T, b: T) => number): T[] {
  const merged: T[] = [];
  let next = 0;
  for (const item of a) {
    for (let other = b[next]; other !== undefined && inOrder(other, item) < 0; other = b[next]) {
      merged.push(other);
      next += 1;
    }
    merged.push(item);
  }
  return merged.concat(b.slice(next));
}

function unread(id: string): LeaseItem {
  const row = { id, ttl: 0, grantedTtl: 0, keyCount: null, firstKey: null, keepAlive: false };
  return {
    row,
    isRead: false,
    endMs: Number.POSITIVE_INFINITY,
    readAtMs: 0,
    isStale: false,
    goneAtMs: null,
  };
}

function countAll(items: readonly LeaseItem[]) {
  const counts = { living: 0, read: 0, keysRead: 0, keys: 0, noKeys: 0, overdue: 0 };
  for (const { row, isRead, goneAtMs } of items) {
    if (goneAtMs !== null) continue;
    counts.living += 1;
    if (isRead) counts.read += 1;
    if (row.overdueSeconds !== undefined) counts.overdue += 1;
    if (row.keyCount === null) continue;
    counts.keysRead += 1;
    counts.keys += row.keyCount;
    if (row.keyCount === 0) counts.noKeys += 1;
  }
  return counts;
}

/** IDs are hex without leading zeros, so a longer ID is larger. */
function compareIds(a: string, b: string): number {
  return a.length - b.length || (a < b ? -1 : a > b ? 1 : 0);
}

function knownEnd({ endMs, isStale }: LeaseItem): number {
  return isStale ? Number.POSITIVE_INFINITY : endMs;
}

/** Unread leases sort last and keep the server's order. */
function compareTies(a: LeaseItem, b: LeaseItem): number {
  if (a.isRead && b.isRead) return compareIds(a.row.id, b.row.id);
  return Number(b.isRead) - Number(a.isRead);
}

function compare(a: LeaseItem, b: LeaseItem, column: SortColumn): number {
  switch (column) {
    case 'ttl':
      // Subtracting two infinite values would give NaN.
      return knownEnd(a) === knownEnd(b) ? 0 : knownEnd(a) - knownEnd(b);
    case 'granted':
      return a.row.grantedTtl - b.row.grantedTtl;
    case 'keys':
      return (a.row.keyCount ?? -1) - (b.row.keyCount ?? -1);
    case 'id':
      return compareIds(a.row.id, b.row.id);
  }
}
