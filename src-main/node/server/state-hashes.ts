import { hashBeforeCompaction, hashKv, hashState, type KvHash } from '../bolt/hash.ts';
import { nodeError } from '../errors.ts';
import type { Schedule } from '../mvcc/schedule.ts';
import type { StateStore, StateView } from '../storage/types.ts';
import { withView } from './with-view.ts';

/** The maximum number of queued calls. Each reads the whole history, so they run one at a time. */
const MAX_WAITING = 32;
/** The number of compactions whose hashes are kept, as in etcd. */
const MAX_KEPT = 10;
/** Hashing reads the entire history and blocks the reuse of pages meanwhile, so a larger store keeps no hashes. */
const MAX_KEPT_STORE_BYTES = 32 * 1024 * 1024;
/** Compactions in quick succession must leave views for snapshots. */
const MAX_KEEPING = 2;

/** Computes hashes over the history, for clients and for the corruption check. */
export class StateHashes {
  readonly #store: StateStore;
  readonly #schedule: Schedule;
  #waiting = 0;
  #last: Promise<unknown> = Promise.resolve();
  /** Hashes by compact revision, oldest first. */
  readonly #kept = new Map<number, Promise<KvHash | undefined>>();
  #keeping = 0;

  constructor(store: StateStore, schedule: Schedule) {
    this.#store = store;
    this.#schedule = schedule;
  }

  /** Revision 0 means the current one. Throws Compacted, FutureRev or TooManyRequests. */
  kv(revision: number, signal?: AbortSignal): Promise<KvHash> {
    return this.#queue((view) => hashKv(view, revision, this.#schedule, signal), signal);
  }

  /** Keeps the hash at the revision of a pending compaction. Call it before the compaction removes any rows. */
  keep(revision: number | undefined): void {
    if (revision === undefined || this.#kept.has(revision)) return;
    this.#kept.set(revision, this.#hashBeforeCompaction());
    for (const oldest of [...this.#kept.keys()].slice(0, -MAX_KEPT)) this.#kept.delete(oldest);
  }

  /** Returns the hash that was kept for a compact revision, if any. */
  async kept(revision: number): Promise<KvHash | undefined> {
    return this.#kept.get(revision);
  }

  async #hashBeforeCompaction(): Promise<KvHash | undefined> {
    if (this.#keeping >= MAX_KEEPING || this.#store.size().inUseBytes > MAX_KEPT_STORE_BYTES) {
      return undefined;
    }
    this.#keeping++;
    try {
      return await withView(this.#store, (view) => hashBeforeCompaction(view, this.#schedule));
    } catch {
      // The store is busy or closed. HashKV then hashes the compacted history, as etcd does after a restart.
      return undefined;
    } finally {
      this.#keeping--;
    }
  }

  state(signal?: AbortSignal): Promise<{ hash: number; revision: number }> {
    return this.#queue((view) => hashState(view, this.#schedule, signal), signal);
  }

  #queue<T>(work: (view: StateView) => Promise<T>, signal?: AbortSignal): Promise<T> {
    if (this.#waiting >= MAX_WAITING) return Promise.reject(nodeError('TooManyRequests'));
    this.#waiting++;
    const result = this.#last.then(() => {
      this.#waiting--;
      signal?.throwIfAborted();
      return withView(this.#store, work);
    });
    this.#last = result.catch(() => {});
    return result;
  }
}
