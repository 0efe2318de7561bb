import { assert } from '#base/assert.ts';
import {
  currentLease,
  currentMod,
  currentOf,
  currentSub,
  numbersOf,
} from '../storage/schema/current.ts';
import { historyKey, isSignpost } from '../storage/schema/history.ts';
import { encodeDelete, encodePut, revisionKey, versionOf } from '../storage/schema/revisions.ts';
import { leaseKeyKey, PRESENT } from '../storage/schema/small-tables.ts';
import type { StateStore } from '../storage/types.ts';
import { KeyCounts } from './key-counts.ts';
import { headName, KeyHeads } from './key-heads.ts';
import { ListCache } from './list-cache.ts';
import type { Schedule } from './schedule.ts';
import type { KvOperations } from './types.ts';
import { newestVersion } from './versions.ts';
import { WorkMeter } from './work-meter.ts';

/** One key change in the open transaction, for the watch hub. */
export interface Change {
  key: Buffer;
  /** The version that a put created; undefined for a delete. */
  version: Buffer | undefined;
  /** The key's previous row in `current`; undefined if the key was created. */
  previous: Buffer | undefined;
}

export type Counts = Pick<KeyCounts, 'total' | 'reset' | 'added' | 'removed' | 'count'>;

/** The hooks for keys that are stored in a database, of which the store holds only a loaded subset. */
export interface ExternalKeys {
  counts: Counts;
  /** Counters that several states may share. */
  operations: KvOperations;
  /** Returns the state as of a committed revision. */
  past(revision: number): KvState;
}

/**
 * Reads the current keys and writes new revisions. All changes between two commits are sub-revisions of the next main
 * revision, and are immediately visible to reads.
 */
export class KvState {
  readonly store: StateStore;
  readonly counts: Counts;
  readonly past: ExternalKeys['past'] | undefined;
  /** The last committed main revision. It never decreases. */
  revision = 1;
  /** Reads below this revision are rejected. As in etcd, it is -1 before the first compaction. */
  compactRevision = -1;
  /** Changes are recorded for the watch hub only while it has synced watchers. */
  recordChanges = false;
  readonly operations: KvOperations;
  readonly lists: ListCache = new ListCache();
  readonly meter: WorkMeter = new WorkMeter();
  readonly #heads = new KeyHeads();
  #changes: Change[] = [];
  /** The number of changes in the open transaction, which is also the next sub-revision. */
  #sub = 0;

  constructor(store: StateStore, schedule: Schedule, later = schedule, external?: ExternalKeys) {
    this.store = store;
    this.counts = external?.counts ?? new KeyCounts(store, this.meter, schedule, later);
    this.past = external?.past;
    this.operations = external?.operations ?? { put: 0, delete: 0, range: 0, txn: 0 };
  }

  /** The revision that reads see. It includes the open transaction once that has a change. */
  get head(): number {
    return this.#sub > 0 ? this.revision + 1 : this.revision;
  }

  /** Changes up to here can be read from the store. */
  get replayableTo(): number {
    return this.revision;
  }

  get openChanges(): number {
    return this.#sub;
  }

  currentRow(key: Uint8Array): Buffer | undefined {
    return this.store.get('current', key);
  }

  /** Returns the full version, including the value, for a row of `current`. */
  versionOf(row: Buffer): Buffer {
    const version = newestVersion(this.store, row);
    this.meter.spend(version.length);
    return version;
  }

  /** Writes a key. Returns the replaced row of `current` if `wantsPrevious` is set. */
  put(key: Buffer, value: Uint8Array, lease: bigint, wantsPrevious = false): Buffer | undefined {
    const { store } = this;
    const name = headName(key);
    let head = this.#heads.get(name);
    let previous: Buffer | undefined;
    if (head === undefined || wantsPrevious || this.recordChanges) {
      previous = store.get('current', key);
      head = previous === undefined ? undefined : numbersOf(previous);
    }
    this.operations.put++;
    this.meter.spend(value.length);
    const main = this.revision + 1;
    const sub = this.#sub++;
    const isNew = head === undefined;
    // The cached object is updated in place, because the garbage collector would have to copy a new one for each put.
    const numbers = head ?? { createRevision: main, modRevision: 0, sub: 0, version: 0, lease: 0n };
    const replaced = { main: numbers.modRevision, sub: numbers.sub, lease: numbers.lease };
    numbers.modRevision = main;
    numbers.sub = sub;
    numbers.version++;
    numbers.lease = lease;
    this.#heads.set(name, numbers);
    this.lists.changed(key);
    const event = encodePut(key, value, numbers, replaced.main, replaced.sub);
    const version = versionOf(event);
    store.put('revisions', revisionKey(main, sub), event);
    store.put('current', key, currentOf(version));
    if (isSignpost(numbers.version, value.length)) {
      store.put('history', historyKey(key, main, sub), PRESENT);
    }
    if (isNew) this.counts.added(key);
    this.#moveLease(key, replaced.lease, lease);
    if (this.recordChanges) this.#changes.push({ key, version, previous });
    return previous;
  }

  /** `previous` is the key's row in `current`. */
  delete(key: Buffer, previous: Buffer): void {
    const { store } = this;
    const main = this.revision + 1;
    const sub = this.#sub++;
    const event = encodeDelete(key, currentMod(previous), currentSub(previous));
    store.put('revisions', revisionKey(main, sub), event);
    store.delete('current', key);
    this.#heads.delete(headName(key));
    this.lists.changed(key);
    store.put('history', historyKey(key, main, sub), PRESENT);
    this.counts.removed(key);
    this.meter.spend(0);
    this.#moveLease(key, currentLease(previous), 0n);
    if (this.recordChanges) this.#changes.push({ key, version: undefined, previous });
  }

  /** Ends the transaction. It creates a revision only if something changed. */
  commit(): Change[] {
    if (this.#sub > 0) this.revision++;
    this.#sub = 0;
    const changes = this.#changes;
    if (changes.length > 0) this.#changes = [];
    return changes;
  }

  /** Sets the state that was read from meta, after opening the store or importing a snapshot. */
  reset(revision: number, compactRevision: number, keyCount: number): void {
    assert(this.#sub === 0, 'a transaction is open');
    this.revision = revision;
    this.compactRevision = compactRevision;
    this.counts.reset(keyCount);
    this.clearCaches();
  }

  clearCaches(): void {
    this.#heads.clear();
    this.lists.clear();
  }

  #moveLease(key: Buffer, from: bigint, to: bigint): void {
    if (from === to) return;
    if (from !== 0n) this.store.delete('leaseKeys', leaseKeyKey(from, key));
    if (to !== 0n) this.store.put('leaseKeys', leaseKeyKey(to, key), PRESENT);
  }
}
