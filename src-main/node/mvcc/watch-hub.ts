import { assert } from '#base/assert.ts';
import { revisionKey, revisionMain } from '../storage/schema/revisions.ts';
import { LiveChange, StoredChange } from './events.ts';
import { HubWatcher, type WatcherOwner, type WatcherState } from './hub-watcher.ts';
import type { Change, KvState } from './kv-state.ts';
import { isStoreClosed, type Schedule } from './schedule.ts';
import type { WatchBatch, Watcher, WatchHub, WatchSink, WatchSpec } from './types.ts';
import { WatcherIndex } from './watcher-index.ts';

/** The limits of one replay slice. A slice always finishes its current revision. */
const REPLAY_ROWS_PER_SLICE = 1_000;
const REPLAY_BYTES_PER_SLICE = 1024 * 1024;
/** The maximum number of watchers that share a slice, as in etcd. */
const REPLAY_WATCHERS_PER_SLICE = 512;

/** A slice that is inside a large revision continues in the next event-loop tick after this many rows or bytes. */
const REPLAY_ROWS_PER_TICK = 2 * REPLAY_ROWS_PER_SLICE;
const REPLAY_BYTES_PER_TICK = 4 * REPLAY_BYTES_PER_SLICE;

interface ReplaySlice {
  from: number;
  sharing: HubWatcher[];
  /** The revision of each watcher's last event. */
  lastEvents: Map<HubWatcher, number>;
  /** The next row to read, if the slice has stopped inside a revision. */
  resumeKey?: Buffer;
  compactRevision: number;
}

/**
 * Delivers changes to watchers. Synced watchers receive them as they are applied. Watchers that start in the past, or
 * whose sink was full, replay them from disk in bounded slices between requests. A slice starts at the revision of the
 * first watcher in the queue; others that need those revisions share it, and all then move to the back. A watcher that
 * is far behind therefore neither slows down the others nor uses memory.
 */
export class ReplayingWatchHub implements WatchHub, WatcherOwner {
  readonly #kv: KvState;
  readonly #schedule: Schedule;
  readonly #synced = new Set<HubWatcher>();
  /** The replay queue, in round-robin order. */
  readonly #unsynced = new Set<HubWatcher>();
  readonly #held = new Set<HubWatcher>();
  readonly #syncedIndex = new WatcherIndex<HubWatcher>();
  readonly #unsyncedIndex = new WatcherIndex<HubWatcher>();
  #delivered: number;
  #slice = 0;
  readonly #splitsRevisions: boolean;
  #unfinished: ReplaySlice | undefined;
  #scheduled = false;
  #stepping = false;

  /** `splitsRevisions` needs a store that keeps its rows from one event-loop tick to the next. */
  constructor(kv: KvState, schedule: Schedule, { splitsRevisions = false } = {}) {
    this.#splitsRevisions = splitsRevisions;
    this.#kv = kv;
    this.#schedule = schedule;
    this.#delivered = kv.revision;
  }

  get watcherCount(): number {
    return this.#synced.size + this.slowWatcherCount;
  }

  get slowWatcherCount(): number {
    return this.#unsynced.size + this.#held.size;
  }

  /** True if any watcher receives changes as they are applied. */
  get hasSynced(): boolean {
    return this.#synced.size > 0;
  }

  /** Every synced watcher has received its events up to this revision. */
  get deliveredRevision(): number {
    return this.#delivered;
  }

  watch(spec: WatchSpec, sink: WatchSink): Watcher {
    const next = this.#kv.revision + 1;
    const start = spec.startRevision > 0 ? spec.startRevision : next;
    const watcher = new HubWatcher(this, spec, sink, start);
    this.#enter(watcher, start >= next ? 'synced' : 'unsynced');
    return watcher;
  }

  /** Delivers the changes of a revision that was just committed. */
  publish(revision: number, changes: readonly Change[]): void {
    const [only] = changes;
    if (changes.length === 1 && only !== undefined) this.#publishOne(revision, only);
    else this.#publishAll(revision, changes);
    this.#delivered = revision;
  }

  /** The usual case: one event, so all watchers get the same batch. */
  #publishOne(revision: number, change: Change): void {
    const live = new LiveChange(this.#kv, change, revision);
    const touched: HubWatcher[] = [];
    this.#syncedIndex.at(change.key, (watcher) => {
      if (watcher.nextRevision <= revision && watcher.wants(live)) touched.push(watcher);
    });
    for (const watcher of touched) {
      // An earlier sink may have cancelled this watcher.
      if (watcher.state !== 'synced') continue;
      watcher.nextRevision = revision + 1;
      this.#deliver(watcher, live.batch(watcher.prevKv));
    }
  }

  #publishAll(revision: number, changes: readonly Change[]): void {
    const touched: HubWatcher[] = [];
    for (const change of changes) {
      this.#kv.meter.spend(0);
      const live = new LiveChange(this.#kv, change, revision);
      this.#syncedIndex.at(change.key, (watcher) => {
        if (watcher.nextRevision > revision) return;
        if (watcher.offer(live) === 1) touched.push(watcher);
      });
    }
    for (const watcher of touched) {
      const events = watcher.take();
      if (watcher.state !== 'synced') continue;
      watcher.nextRevision = revision + 1;
      this.#deliver(watcher, { revision, events });
      this.#kv.meter.spend(0, events.length);
    }
  }

  /**
   * Handles the revision jump of an imported snapshot. Watchers replay what they missed, or are cancelled as compacted.
   */
  reload(): void {
    this.#abandonSlice();
    for (const watcher of [...this.#synced]) {
      watcher.nextRevision = Math.max(watcher.nextRevision, this.#delivered + 1);
      this.#move(watcher, 'unsynced');
    }
    this.#delivered = this.#kv.revision;
  }

  /** Pauses the current watchers as if their clients were slow, and returns them so that they can be resumed. */
  holdAll(): Watcher[] {
    this.reload();
    const watchers = [...this.#unsynced];
    for (const watcher of watchers) this.#move(watcher, 'held');
    return watchers;
  }

  resumed(watcher: HubWatcher): void {
    if (watcher.state === 'held') this.#move(watcher, 'unsynced');
    else watcher.resumeAsked = true;
  }

  cancelled(watcher: HubWatcher): void {
    this.#move(watcher, 'closed');
  }

  /** Replays one slice. Returns true if more remains. */
  step(): boolean {
    assert(!this.#stepping, 'a sink must not step the hub');
    this.#stepping = true;
    try {
      const slice = this.#nextSlice();
      if (slice !== undefined) this.#replay(slice);
    } finally {
      this.#stepping = false;
    }
    return this.#unsynced.size > 0 || this.#unfinished !== undefined;
  }

  /** An unfinished slice starts again if a compaction may have removed some of its rows. */
  #nextSlice(): ReplaySlice | undefined {
    const { compactRevision } = this.#kv;
    const open = this.#unfinished;
    if (open && (compactRevision === open.compactRevision || compactRevision < open.from))
      return open;
    this.#abandonSlice();
    const from = this.#nextToReplay()?.nextRevision;
    if (from === undefined) return undefined;
    return { from, sharing: this.#startSlice(from), lastEvents: new Map(), compactRevision };
  }

  #abandonSlice(): void {
    for (const watcher of this.#unfinished?.sharing ?? []) watcher.take();
    this.#unfinished = undefined;
  }

  /** Returns the first watcher that needs replay, after removing those that are caught up or compacted. */
  #nextToReplay(): HubWatcher | undefined {
    for (const watcher of this.#unsynced) {
      const { compactRevision, revision } = this.#kv;
      if (watcher.nextRevision < compactRevision) {
        this.#move(watcher, 'closed');
        watcher.sink.compacted(compactRevision);
      } else if (watcher.nextRevision > revision) this.#move(watcher, 'synced');
      else return watcher;
    }
    return undefined;
  }

  #replay(slice: ReplaySlice): void {
    const { sharing, lastEvents } = slice;
    const upTo = this.#read(slice);
    this.#unfinished = upTo === undefined ? slice : undefined;
    if (upTo === undefined) return;
    for (const watcher of sharing) {
      const events = watcher.take();
      // A sink may have cancelled another watcher. A watcher that starts after this slice keeps its place in the queue.
      if (watcher.state !== 'unsynced' || watcher.nextRevision > upTo) continue;
      watcher.nextRevision = upTo + 1;
      this.#unsynced.delete(watcher);
      this.#unsynced.add(watcher);
      const revision = lastEvents.get(watcher);
      if (revision !== undefined) this.#deliver(watcher, { revision, events });
      if (watcher.state === 'unsynced' && upTo >= this.#kv.revision) this.#move(watcher, 'synced');
    }
  }

  /** Selects the watchers that can share a slice from this revision on, in queue order. */
  #startSlice(from: number): HubWatcher[] {
    this.#slice++;
    const sharing: HubWatcher[] = [];
    for (const watcher of this.#unsynced) {
      if (watcher.nextRevision < from) continue;
      watcher.slice = this.#slice;
      sharing.push(watcher);
      if (sharing.length >= REPLAY_WATCHERS_PER_SLICE) break;
    }
    return sharing;
  }

  /** Offers changes to the watchers of the slice. Returns its last revision, or undefined if that is not complete yet. */
  #read(slice: ReplaySlice): number | undefined {
    const { store, replayableTo } = this.#kv;
    const { from, lastEvents, resumeKey } = slice;
    const gte = resumeKey ?? revisionKey(from, 0);
    let rows = 0;
    let bytes = 0;
    let last = revisionMain(gte);
    for (const { key, value } of store.range('revisions', { gte })) {
      const main = revisionMain(key);
      const full =
        resumeKey !== undefined || rows >= REPLAY_ROWS_PER_SLICE || bytes >= REPLAY_BYTES_PER_SLICE;
      if (full && main !== last) return last;
      if (
        (rows >= REPLAY_ROWS_PER_TICK || bytes >= REPLAY_BYTES_PER_TICK) &&
        this.#splitsRevisions
      ) {
        slice.resumeKey = key;
        return undefined;
      }
      rows++;
      bytes += value.length;
      last = main;
      const change = new StoredChange(this.#kv, value, main);
      this.#unsyncedIndex.at(change.key, (watcher) => {
        if (watcher.slice !== this.#slice || watcher.nextRevision > main) return;
        if (watcher.offer(change) > 0) lastEvents.set(watcher, main);
      });
      bytes += change.previousBytes;
    }
    return replayableTo;
  }

  #deliver(watcher: HubWatcher, batch: WatchBatch): void {
    watcher.resumeAsked = false;
    const hasRoom = watcher.sink.deliver(batch);
    // The sink may have cancelled the watcher.
    if (hasRoom || watcher.state === 'closed') return;
    this.#move(watcher, watcher.resumeAsked ? 'unsynced' : 'held');
  }

  #move(watcher: HubWatcher, to: WatcherState): void {
    if (watcher.state === to || watcher.state === 'closed') return;
    switch (watcher.state) {
      case 'synced':
        this.#synced.delete(watcher);
        this.#syncedIndex.delete(watcher);
        break;
      case 'unsynced':
        this.#unsynced.delete(watcher);
        this.#unsyncedIndex.delete(watcher);
        break;
      case 'held':
        this.#held.delete(watcher);
        break;
    }
    this.#enter(watcher, to);
  }

  #enter(watcher: HubWatcher, state: WatcherState): void {
    watcher.state = state;
    switch (state) {
      case 'synced':
        this.#synced.add(watcher);
        this.#syncedIndex.add(watcher);
        break;
      case 'unsynced':
        this.#unsynced.add(watcher);
        this.#unsyncedIndex.add(watcher);
        this.#wake();
        break;
      case 'held':
        this.#held.add(watcher);
        break;
      case 'closed':
        break;
    }
  }

  #wake(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#schedule(() => {
      this.#scheduled = false;
      try {
        if (this.step()) this.#wake();
      } catch (error) {
        // The node is stopping: its streams close next.
        if (!isStoreClosed(error)) throw error;
      }
    });
  }
}
