import type { WatchedChange } from './events.ts';
import type { MvccRange, WatchEvent, Watcher, WatchSink, WatchSpec } from './types.ts';

/**
 * - `synced`: receives changes as they are applied.
 * - `unsynced`: waits for its next replay slice.
 * - `held`: is paused because its sink is full.
 * - `closed`: was cancelled or compacted.
 */
export type WatcherState = 'synced' | 'unsynced' | 'held' | 'closed';

/** The hub, as a watcher sees it. */
export interface WatcherOwner {
  readonly deliveredRevision: number;
  resumed(watcher: HubWatcher): void;
  cancelled(watcher: HubWatcher): void;
}

export class HubWatcher implements Watcher {
  readonly range: MvccRange;
  readonly sink: WatchSink;
  state: WatcherState = 'unsynced';
  /**
   * All earlier revisions have been delivered or had no matching events. For a synced watcher, it matters only if the
   * watch starts in the future.
   */
  nextRevision: number;
  /** The number of the replay slice that this watcher is part of. */
  slice = 0;
  /** True if `resume` was called during a delivery. */
  resumeAsked = false;
  readonly #owner: WatcherOwner;
  readonly prevKv: boolean;
  readonly #noPut: boolean;
  readonly #noDelete: boolean;
  /** Each list has one event, and is shared with other watchers. */
  #pending: (readonly WatchEvent[])[] = [];

  constructor(owner: WatcherOwner, spec: WatchSpec, sink: WatchSink, nextRevision: number) {
    this.#owner = owner;
    this.prevKv = spec.prevKv;
    this.#noPut = spec.noPut;
    this.#noDelete = spec.noDelete;
    this.range = { key: spec.key, end: spec.end };
    this.sink = sink;
    this.nextRevision = nextRevision;
  }

  get progressRevision(): number {
    return this.state === 'synced' ? this.#owner.deliveredRevision : this.nextRevision - 1;
  }

  resume(): void {
    this.#owner.resumed(this);
  }

  cancel(): void {
    this.#owner.cancelled(this);
  }

  /** Returns true if the change passes the watcher's filters. */
  wants(change: WatchedChange): boolean {
    return !(change.isDelete ? this.#noDelete : this.#noPut);
  }

  /** Queues a change that passes the filters. Returns the queue length, or 0 if the change was filtered out. */
  offer(change: WatchedChange): number {
    return this.wants(change) ? this.#pending.push(change.batch(this.prevKv).events) : 0;
  }

  /** Removes and returns the queued events, in order. */
  take(): readonly WatchEvent[] {
    const changes = this.#pending;
    if (changes.length === 0) return [];
    if (changes.length === 1) return changes.pop() as readonly WatchEvent[];
    this.#pending = [];
    return changes.map((events) => events[0] as WatchEvent);
  }
}
