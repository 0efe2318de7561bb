import type { WatchCreateRequest } from '#proto/etcd/rpc.ts';
import type { WatchBatch, Watcher, WatchSink, WatchSpec } from '../../mvcc/types.ts';
import type { WatchId } from './watch-codec.ts';

/** The callbacks from an entry to its stream. */
export interface EntryOwner {
  delivered(entry: Entry, batch: WatchBatch): boolean;
  compacted(entry: Entry, revision: number): void;
}

/**
 * One watcher of a stream. It is also the hub's sink, because an extra object per watcher would slow down every event.
 */
export class Entry implements WatchSink {
  readonly id: WatchId;
  readonly fragment: boolean;
  readonly progressNotify: boolean;
  readonly startRevision: number;
  readonly spec: WatchSpec;
  /** The user whose permissions apply; undefined for an anonymous watcher. */
  readonly user: string | undefined;
  /** The value of `AccessTable.changes` when the permissions were last checked. */
  seenChanges: number;
  /** Undefined until it is registered with the hub. */
  watcher: Watcher | undefined;
  /** True if nothing was sent since the progress timer last fired, so a notification is due. */
  idle = true;
  /** The number of events sent. */
  events = 0;
  /** True once cancelled or compacted. */
  closed = false;
  readonly #owner: EntryOwner;

  constructor(
    owner: EntryOwner,
    id: WatchId,
    request: WatchCreateRequest,
    { spec, user, changes }: { spec: WatchSpec; user: string | undefined; changes: number },
  ) {
    this.#owner = owner;
    this.spec = spec;
    this.user = user;
    this.seenChanges = changes;
    this.id = id;
    this.fragment = request.fragment;
    this.progressNotify = request.progressNotify;
    this.startRevision = request.startRevision;
  }

  deliver(batch: WatchBatch): boolean {
    // A batch for a watcher that was just cancelled counts as delivered.
    return this.closed || this.#owner.delivered(this, batch);
  }

  compacted(revision: number): void {
    if (!this.closed) this.#owner.compacted(this, revision);
  }
}
