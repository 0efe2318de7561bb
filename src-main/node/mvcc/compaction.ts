import { assert } from '#base/assert.ts';
import { nodeError } from '../errors.ts';
import { historyKey } from '../storage/schema/history.ts';
import {
  type CompactionMeta,
  decodeCompaction,
  encodeCompaction,
  META_COMPACTION,
} from '../storage/schema/meta.ts';
import {
  isDelete,
  previousMain,
  previousSub,
  type Revision,
  revisionKey,
  revisionMain,
  revisionSub,
  revisionUserKey,
} from '../storage/schema/revisions.ts';
import type { Row, RowStart, StateStore } from '../storage/types.ts';
import type { KvState } from './kv-state.ts';

/** The byte limit of one slice, in addition to the row limit, because LMDB reads entire rows. */
const SLICE_BYTES = 4 * 1024 * 1024;

/** The state before the first compaction. It is below 0, because etcd lets a client compact to 0 once. */
const NEVER_COMPACTED: CompactionMeta = {
  scheduled: -1,
  running: 0,
  finished: 0,
  cursorMain: 0,
  cursorSub: 0,
};

interface Waiter {
  revision: number;
  resolve(): void;
}

/** Rejects reads below the revision from now on. Throws Compacted or FutureRev, in etcd's order. */
export function compactTo(kv: KvState, revision: number): void {
  if (revision <= kv.compactRevision) throw nodeError('Compacted');
  if (revision > kv.revision) throw nodeError('FutureRev');
  kv.compactRevision = revision;
}

/**
 * Deletes compacted history. Scheduling is replicated and takes effect immediately: reads below the revision are
 * rejected. The rows are deleted later in slices, at each member's own pace, which affects only disk usage.
 *
 * A version is deleted if its key has a newer version at or below the revision. A tombstone is deleted if it is below
 * the revision; one exactly at the revision is kept for a watch that starts there, as in etcd 3.5.16 and later. Rows
 * that survived an earlier compaction need no rescan, because each newer row refers to the version that it replaced.
 */
export class Compactor {
  /** Counted since startup. */
  removedVersions = 0;
  readonly #store: StateStore;
  readonly #kv: KvState;
  #meta = NEVER_COMPACTED;
  #waiters: Waiter[] = [];

  constructor(store: StateStore, kv: KvState) {
    this.#store = store;
    this.#kv = kv;
  }

  load(): void {
    const row = this.#store.get('meta', META_COMPACTION);
    this.#meta = row === undefined ? NEVER_COMPACTED : decodeCompaction(row);
    this.#wake();
  }

  /** Reads below this revision are rejected. It is -1 before the first compaction. */
  get scheduled(): number {
    return this.#meta.scheduled;
  }

  get pending(): number | undefined {
    const { scheduled, finished } = this.#meta;
    return scheduled > finished ? scheduled : undefined;
  }

  /** Throws Compacted or FutureRev, in etcd's order, before anything is written. */
  schedule(revision: number): void {
    compactTo(this.#kv, revision);
    this.#meta = { ...this.#meta, scheduled: revision };
    this.#save();
  }

  /** Processes up to `maxRows` rows. Returns true if more remain. */
  slice(maxRows: number): boolean {
    assert(maxRows > 0, 'a slice must process at least one row');
    const { scheduled, finished, running } = this.#meta;
    if (scheduled <= finished) return false;
    if (running === 0) {
      this.#meta = { ...this.#meta, running: scheduled, cursorMain: 0, cursorSub: 0 };
    }
    const target = this.#meta.running;
    const { rows, end } = this.#read(target, maxRows);
    for (const row of rows) this.#clean(row, target);
    const last = rows[rows.length - 1];
    if (end) this.#meta = { ...this.#meta, running: 0, finished: target };
    else if (last !== undefined) {
      const cursor = { cursorMain: revisionMain(last.key), cursorSub: revisionSub(last.key) };
      this.#meta = { ...this.#meta, ...cursor };
    }
    this.#save();
    this.#wake();
    return this.pending !== undefined;
  }

  /** Resolves once everything up to the revision is removed. */
  whenFinished(revision: number): Promise<void> {
    if (revision <= this.#meta.finished) return Promise.resolve();
    if (revision > this.#meta.scheduled) return Promise.reject(nodeError('FutureRev'));
    return new Promise((resolve) => this.#waiters.push({ revision, resolve }));
  }

  /** Collects the next rows first, because the store cannot be modified during a scan. */
  #read(target: number, maxRows: number): { rows: Row[]; end: boolean } {
    const { cursorMain, cursorSub, finished } = this.#meta;
    const bounds =
      cursorMain > 0
        ? { gt: revisionKey(cursorMain, cursorSub), lt: revisionKey(target + 1, 0) }
        : // The last target's own row may be a tombstone that was kept.
          { gte: revisionKey(finished, 0), lt: revisionKey(target + 1, 0) };
    const rows: Row[] = [];
    let bytes = 0;
    const store = this.#store;
    for (const row of store.revisionHeaders?.(bounds) ?? store.range('revisions', bounds)) {
      rows.push(row);
      const value: RowStart = row.value;
      bytes += value.rowBytes ?? value.length;
      if (rows.length >= maxRows || bytes >= SLICE_BYTES) return { rows, end: false };
    }
    return { rows, end: true };
  }

  #clean({ key, value }: Row, target: number): void {
    const replaced = { main: previousMain(value), sub: previousSub(value) };
    if (replaced.main > 0) this.#remove(replaced);
    const at = { main: revisionMain(key), sub: revisionSub(key) };
    if (isDelete(value) && at.main < target) this.#remove(at);
    // No read can start at this row any more, so its history entry is obsolete. Most rows have none, but in format 1
    // all did.
    this.#store.delete('history', historyKey(revisionUserKey(value), at.main, at.sub));
  }

  #remove({ main, sub }: Revision): void {
    this.removedVersions++;
    this.#store.delete('revisions', revisionKey(main, sub));
  }

  #save(): void {
    this.#store.put('meta', META_COMPACTION, encodeCompaction(this.#meta));
  }

  #wake(): void {
    const { finished } = this.#meta;
    const done = this.#waiters.filter(({ revision }) => revision <= finished);
    if (done.length === 0) return;
    this.#waiters = this.#waiters.filter(({ revision }) => revision > finished);
    for (const waiter of done) waiter.resolve();
  }
}
