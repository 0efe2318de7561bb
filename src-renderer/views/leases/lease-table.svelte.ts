import { leaseIdMatcher } from '#contract/leases/lease-id.ts';
import type { LeaseScope } from '#contract/leases/lease-scope.ts';
import type { LeaseChange, LeaseRow } from '#contract/leases/leases.ts';
import { displayBytes } from '#lib/bytes.ts';
import { MANY_LEASES } from '#lib/limits.ts';
import { typedWords } from '#lib/text/search-words.ts';
import {
  EXPIRING_MS,
  estimateEnd,
  NEAR_END_MS,
  RECENT_MS,
  remainingMs,
  signedSeconds,
} from './countdown.ts';
import { LeaseClock } from './lease-clock.svelte.ts';
import {
  countAll,
  type LeaseItem,
  observedState,
  orderBy,
  type ShownState,
  type SortColumn,
  unreadItem,
} from './lease-item.ts';
import { heldLayout, type Layout, NO_ROWS, sortedLayout } from './lease-layout.ts';

/** With `ended`, the view shows another list instead of this table. */
/** The filter finds this many of the values that rows have shown. Reading all values would load the cluster. */
const MAX_SHOWN_VALUES = 5_000;

export type Filter = 'all' | 'expiring' | 'noKeys' | 'ended';

/** How long an expired lease stays in the list, faded, so that the user can see which one it was. */
export const FADE_MS = 1_500;
/** The maximum number of expired leases that stay in a held list. */
const MAX_HELD_GONE = 500;
const MAX_LOAD_MS = 15_000;
/** The maximum number of selected leases, which is the limit of one revoke call. */
export const MAX_MARKED = 1_000;

/**
 * The leases of a cluster as a table with sorting, search, selection and a countdown between readings. Items are
 * immutable: a change replaces the item.
 */
export class LeaseTable {
  readonly clock = new LeaseClock();
  items = $state.raw<readonly LeaseItem[]>([]);
  /** The number of leases in the cluster. It exceeds the length of `items` if the list was truncated. */
  total = $state(0);
  /** Undefined unless the user may not list all leases. */
  scope = $state<LeaseScope | undefined>();
  /** The number of leases whose rows may be stale, because their reading is delayed. */
  unchecked = $state(0);
  /** The number of leases that have ended, but are not in the list of ended leases. */
  unlistedEnded = $state(0);
  loaded = $state(false);
  /** Whether every lease has been read at some time, which ends the first load. */
  hasReadAll = $state(false);
  /** Whether the list, or the name of a lease, is still that of an earlier visit. */
  showsEarlier = $state(false);
  query = $state('');
  readonly words = $derived(typedWords(this.query));
  /** The leases that the search of all keys has found, each with its matching key or ''. */
  found = $state.raw<ReadonlyMap<string, string>>(new Map());
  filter = $state<Filter>('all');
  /** The prefixes of the cluster's Kubernetes stores. */
  stores = $state.raw<readonly string[]>([]);
  /** The previews by key, oldest first. */
  readonly #shownValues = new Map<string, string>();
  /** The default is the key, or the ID if sorting by key would require reading thousands of leases. */
  readonly sort = $derived.by(() => this.chosenSort ?? (this.areMany ? 'id' : 'key'));
  chosenSort = $state<SortColumn | null>(null);
  descending = $state(false);
  marked = $state.raw<ReadonlySet<string>>(new Set());
  /** Why Select all has left out matching leases: they exceed the limit, or the list may not have them. */
  omission = $state<'limit' | 'unlisted' | null>(null);
  openId = $state<string | null>(null);
  /** The pointer is over the list. */
  isPointed = $state(false);
  /** The list has the keyboard's focus. */
  isFocused = $state(false);
  /** No row moves: expired leases keep their place, and new ones are added at the end. */
  readonly isHeld = $derived(this.isPointed || this.isFocused || this.openId !== null);

  areMany = $state(false);
  /** In a large cluster only the visible leases are read, until the sort order or the filter needs all of them. */
  readonly read = $derived.by((): 'all' | 'seen' =>
    this.areMany && (this.sort !== 'id' || this.filter !== 'all') ? 'all' : 'seen',
  );
  /** Whether only the visible leases are read, so that totals are unknown. */
  readonly isPart = $derived(this.areMany && this.read === 'seen');
  /** A lease that is off screen is read with its keys, because they cannot be read once it has ended. */
  readonly withKeys = $derived(!this.isPart);

  readonly counts = $derived(countAll(this.items, this.stores));
  /** Whether the cluster has more leases than the list. */
  readonly isCut = $derived(this.total > this.items.length && this.counts.living > 0);
  /** Whether the list may lack leases that the user is allowed to see. */
  readonly mayLackLeases = $derived(this.isCut || this.scope === 'someReadable');
  /** The number of listed leases that may be expiring unnoticed. After the first load, an unread lease is a new one. */
  readonly uncheckedCount = $derived.by(() => {
    if (this.clock.isFrozen) return 0;
    const { living, read } = this.counts;
    return Math.max(this.unchecked, this.hasReadAll ? 0 : living - read);
  });
  /** Whether the counts of states cover every lease, and are current. */
  readonly areStatesComplete = $derived(
    !this.isPart && !this.mayLackLeases && this.uncheckedCount === 0,
  );
  readonly expiringCount = $derived(this.items.filter((item) => this.#isExpiring(item)).length);
  readonly layout = $derived.by(() => this.#arrange());
  readonly visible = $derived(this.layout.rows);
  readonly open = $derived(this.#find(this.openId));
  readonly markedItems = $derived(
    [...this.marked].map((id) => this.#find(id)).filter((item) => item !== null),
  );

  readonly #byId = new Map<string, LeaseItem>();
  /** The IDs of the leases that are fading out. */
  readonly #gone = new Set<string>();
  /** The last sort result and its sort key. */
  #sorted: { by: string; items: readonly LeaseItem[] } = { by: '', items: [] };
  /** The last layout, and the choices of the user that it was made for. */
  #arranged = { choices: '', layout: NO_ROWS };
  /** Incremented to sort a held list once. */
  #releases = $state(0);
  /** The keys are still arriving for the first time, until this time at the latest. */
  #loadsUntilMs = 0;
  /** The items replaced or removed since the last sort, and the IDs added or updated. */
  readonly #stale = new Set<LeaseItem>();
  readonly #fresh = new Set<string>();

  /** The leases whose keys are known only from an earlier visit. */
  readonly #earlier = new Set<string>();
  /** False until the cluster's list has arrived. */
  #hasList = false;
  #earlierUntilMs = 0;

  /** Shows the leases of an earlier visit with their names. Their times and states are unknown by now. */
  showEarlier({ items, total }: Pick<LeaseTable, 'items' | 'total'>): void {
    for (const { row, name, goneAtMs } of items) {
      if (goneAtMs !== null) continue;
      const unread = unreadItem(row.id);
      const { keyCount, firstKey } = row;
      this.#set({ ...unread, name, row: { ...unread.row, keyCount, firstKey } });
      if (keyCount !== null) this.#earlier.add(row.id);
    }
    this.total = total;
    this.areMany = total > MANY_LEASES;
    this.loaded = true;
    this.showsEarlier = true;
    this.#publish();
  }

  /** Applies changes with a single sort and render. Existing rows keep their countdown, and removed rows fade out. */
  applyChanges(changes: readonly LeaseChange[], nowMs: number): void {
    let differs = !this.#hasList;
    if (!this.#hasList) this.#loadsUntilMs = this.#earlierUntilMs = nowMs + MAX_LOAD_MS;
    const keysReadBefore = this.counts.keysRead;
    for (const change of changes) differs = this.#applyChange(change, nowMs) || differs;
    const { total = this.total, scope, unchecked = 0, unlistedEnded = 0 } = changes.at(-1) ?? {};
    this.total = total;
    this.scope = scope;
    this.unchecked = unchecked;
    this.unlistedEnded = unlistedEnded;
    this.loaded = true;
    this.#hasList = true;
    this.clock.tick(nowMs);
    if (this.#settleEarlier(nowMs) || differs) this.#publish();
    const { read, keysRead, living } = this.counts;
    if (read === living) this.hasReadAll = true;
    // The keys arrive in batches, and even a held list must start in order.
    if (nowMs < this.#loadsUntilMs && keysRead > keysReadBefore) this.#releases += 1;
    if (keysRead === living || !this.withKeys) this.#loadsUntilMs = 0;
  }

  /** Advances the countdown. */
  tick(nowMs: number): void {
    this.clock.tick(nowMs);
    if (this.#gone.size > MAX_HELD_GONE && this.isHeld) this.sortAgain();
    const hasFaded = !this.isHeld && this.#dropGone(nowMs - FADE_MS);
    const hasSettled = this.#settleEarlier(nowMs);
    if (this.#age() || hasFaded || hasSettled) this.#publish();
  }

  /** Brings a held list up to date. */
  sortAgain(): void {
    this.#releases += 1;
    if (this.#dropGone(Number.POSITIVE_INFINITY)) this.#publish();
  }

  /** Removes leases that the user has revoked, even from a held list. */
  removeRevoked(ids: readonly string[]): void {
    for (const item of ids.map((id) => this.#byId.get(id))) {
      if (item?.goneAtMs !== null) continue;
      this.#fade(item, this.clock.nowMs);
      this.total -= 1;
    }
    this.sortAgain();
  }

  has(id: string): boolean {
    return this.#byId.has(id);
  }

  stateOf(item: LeaseItem): ShownState {
    return this.clock.shownState(observedState(item, this.stores));
  }

  /** Returns the time left, or null if it is unknown. */
  leftMs(item: LeaseItem): number | null {
    if (!item.isRead || item.isStale || item.goneAtMs !== null) return null;
    return this.clock.leftMs(item.endMs, item.row);
  }

  sortBy(column: SortColumn): void {
    this.descending = this.sort === column ? !this.descending : column === 'keyCount';
    this.chosenSort = column;
  }

  /** Toggles the selection of a lease. Returns false at the selection limit. */
  toggle(id: string): boolean {
    if (this.marked.size === 0) this.omission = null;
    const marked = new Set(this.marked);
    if (!marked.delete(id)) {
      if (marked.size >= MAX_MARKED) return false;
      marked.add(id);
    }
    this.marked = marked;
    return true;
  }

  /** Selects every listed row up to the limit, or clears the selection if they are all selected. */
  toggleAll(mayLackMatches = false): void {
    const ids = this.visible.filter((item) => item.goneAtMs === null).map((item) => item.row.id);
    const all = ids.slice(0, MAX_MARKED);
    this.marked = all.every((id) => this.marked.has(id)) ? new Set() : new Set(all);
    const unlisted = mayLackMatches ? 'unlisted' : null;
    this.omission = ids.length > all.length ? 'limit' : unlisted;
  }

  clearMarks(): void {
    this.marked = new Set();
  }

  #find(id: string | null): LeaseItem | null {
    // Reading `items` makes the caller reactive, because `#byId` is not.
    return this.items.length === 0 || id === null ? null : (this.#byId.get(id) ?? null);
  }

  /** Discards the earlier names that the first load will not replace. Returns whether any item changed. */
  #settleEarlier(nowMs: number): boolean {
    if (!this.showsEarlier || !this.#hasList) return false;
    if (this.#earlier.size > 0 && this.withKeys && nowMs < this.#earlierUntilMs) return false;
    for (const item of [...this.#earlier].flatMap((id) => this.#byId.get(id) ?? [])) {
      this.#set({ ...item, name: '', row: { ...item.row, keyCount: null, firstKey: null } });
    }
    this.#earlier.clear();
    this.showsEarlier = false;
    // Even a held list must start in order.
    this.#releases += 1;
    return true;
  }

  /** Marks items as stale and returns whether any changed. This runs on every tick, for up to 10,000 items. */
  #age(): boolean {
    const { nowMs } = this.clock;
    let hasAged = false;
    for (const item of this.items) {
      if (item.endMs - nowMs >= EXPIRING_MS || item.isStale || item.goneAtMs !== null) continue;
      // An overdue lease cannot have been renewed.
      if (item.row.state === 'overdue') continue;
      const { readAtMs, endMs } = item;
      if (nowMs - readAtMs <= RECENT_MS && endMs - readAtMs <= NEAR_END_MS) continue;
      this.#set({ ...item, isStale: true });
      hasAged = true;
    }
    return hasAged;
  }

  /** Returns whether a lease is about to lose its keys, unless a client renews it unexpectedly. */
  #isExpiring(item: LeaseItem): boolean {
    if (!item.isRead) return false;
    const state = observedState(item, this.stores);
    if (state === 'timer') return false;
    if (state === 'late') return !this.clock.isPaused && !this.clock.isFrozen;
    if (state === 'stopped' || state === 'overdue')
      return state === 'overdue' || !this.clock.isPaused;
    if (state === 'renewing' || state === 'keptAlive' || this.clock.isPaused) return false;
    return this.leftMs(item) !== null && item.endMs - this.clock.nowMs < EXPIRING_MS;
  }

  /** Applies one change and returns whether any item changed. */
  #applyChange(change: LeaseChange, nowMs: number): boolean {
    let differs = false;
    if (change.reset) this.areMany = change.total > MANY_LEASES;
    const added = change.added === '' ? [] : change.added.split(' ');
    if (change.reset && this.#byId.size > 0) {
      const ids = new Set(added);
      const isCut = change.total > ids.size;
      for (const item of this.#byId.values()) {
        if (ids.has(item.row.id)) continue;
        differs = true;
        // The lease may be missing only because the list is truncated.
        const mayLive = item.goneAtMs === null && remainingMs(item.endMs, nowMs) > FADE_MS;
        // A lease of an earlier visit did not expire just now, so it does not fade out.
        if (!this.#hasList || (isCut && mayLive)) this.#delete(item.row.id);
        else this.#fade(item, nowMs);
      }
      if (isCut || !this.#hasList) this.#releases += 1;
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
      this.#set(unreadItem(id));
      // The row has lost its place.
      if (known !== undefined) this.#releases += 1;
      differs = true;
    }
    for (const row of change.rows) differs = this.#takeRow(row, nowMs) || differs;
    return differs;
  }

  #takeRow(read: LeaseRow, nowMs: number): boolean {
    const known = this.#byId.get(read.id);
    if (known === undefined) return false;
    if (read.ttl < 0) {
      this.#fade(known, nowMs);
      return true;
    }
    // A reopened stream sends the times before the keys, and the row must keep its name meanwhile.
    const { keyCount, firstKey, folder } = known.row;
    const row =
      read.keyCount === null ? { ...read, keyCount, firstKey, ...(folder && { folder }) } : read;
    if (read.keyCount !== null) this.#earlier.delete(read.id);
    const key = read.folder ?? read.steadyKey ?? read.firstKey;
    const name = read.keyCount === null ? known.name : displayBytes(key ?? new Uint8Array());
    const endMs = this.clock.isFrozen
      ? Number.POSITIVE_INFINITY
      : estimateEnd(known.isRead ? known.endMs : null, signedSeconds(row), nowMs);
    this.#gone.delete(row.id);
    this.#set({ row, name, isRead: true, endMs, readAtMs: nowMs, isStale: false, goneAtMs: null });
    return true;
  }

  #fade(item: LeaseItem, nowMs: number): void {
    if (item.goneAtMs !== null) return;
    this.#gone.add(item.row.id);
    this.#earlier.delete(item.row.id);
    this.#set({ ...item, goneAtMs: nowMs });
  }

  /** Removes the leases that were gone at this time, and returns whether there were any. */
  #dropGone(atMs: number): boolean {
    const ids = [...this.#gone].filter((id) => (this.#byId.get(id)?.goneAtMs ?? 0) <= atMs);
    for (const id of ids) this.#delete(id);
    return ids.length > 0;
  }

  #publish(): void {
    this.items = [...this.#byId.values()];
    if (this.marked.size === 0) return;
    // Leases that are gone would be counted, and then fail to revoke.
    const marked = [...this.marked].filter((id) => this.#byId.get(id)?.goneAtMs === null);
    if (marked.length < this.marked.size) this.marked = new Set(marked);
  }

  #arrange(): Layout {
    const { sort, isHeld } = this;
    const named = this.#namer();
    const wanted = this.#wanted(named);
    const choices = [sort, this.descending, this.filter, this.#releases, this.query].join();
    const before = this.#arranged;
    const current = (item: LeaseItem) => {
      const latest = this.#byId.get(item.row.id) ?? item;
      return named(latest) ?? latest;
    };
    const layout =
      isHeld && choices === before.choices
        ? heldLayout(wanted, sort, before.layout, current)
        : sortedLayout(wanted, sort, before.layout);
    this.#arranged = { choices, layout };
    return layout;
  }

  rememberValue(key: Uint8Array, text: string): void {
    const [oldest = ''] = this.#shownValues.set(displayBytes(key), text).keys();
    if (this.#shownValues.size > MAX_SHOWN_VALUES) this.#shownValues.delete(oldest);
  }

  /** Returns a function that labels a lease with the key that matches the search, or returns null if it does not match. */
  #namer(): (item: LeaseItem) => LeaseItem | null {
    if (this.words.length === 0) return (item) => item;
    const { found } = this;
    const terms = this.words.map((word) => ({
      text: word.toLowerCase(),
      matchesId: leaseIdMatcher(word),
    }));
    return (item) => {
      const { id } = item.row;
      const name = `${item.name}\n${this.#shownValues.get(item.name) ?? ''}`.toLowerCase();
      if (terms.every(({ text, matchesId }) => name.includes(text) || matchesId(id))) return item;
      const key = found.get(id);
      return key === undefined ? null : { ...item, name: key || item.name };
    };
  }

  /** Returns the leases that pass the filter and the search, in order. */
  #wanted(named: (item: LeaseItem) => LeaseItem | null): readonly LeaseItem[] {
    let items = this.#sort();
    if (this.filter === 'noKeys') items = items.filter(({ row }) => row.keyCount === 0);
    if (this.filter === 'expiring') items = items.filter((item) => this.#isExpiring(item));
    if (this.words.length === 0) return items;
    const matching = items.flatMap((item) => named(item) ?? []);
    return this.sort === 'key' ? matching.sort(orderBy('key', this.descending)) : matching;
  }

  /** Returns all items in order. Only changed items are sorted, and then merged into the previous result. */
  #sort(): readonly LeaseItem[] {
    const { items, sort, descending } = this;
    const inOrder = orderBy(sort, descending);
    const by = `${sort} ${descending}`;
    if (this.#sorted.by !== by) {
      this.#sorted = { by, items: items.toSorted(inOrder) };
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
    this.#earlier.delete(id);
    this.#gone.delete(id);
  }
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
