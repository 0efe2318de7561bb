import { hashKv, hashState, type KvHash } from '../bolt/hash.ts';
import { nodeError } from '../errors.ts';
import { countInSlices } from '../mvcc/history.ts';
import { Pacer } from '../mvcc/pacer.ts';
import type { Schedule } from '../mvcc/schedule.ts';
import type { KeyRange } from '../mvcc/types.ts';
import type { StateStore, StateView } from '../storage/types.ts';
import { withView } from './with-view.ts';

/** The maximum number of queued calls. Each reads the whole history, so they run one at a time. */
const MAX_WAITING = 32;

/** Computes hashes and counts over the history, for clients and for the corruption check. */
export class StateHashes {
  readonly #store: StateStore;
  readonly #schedule: Schedule;
  #waiting = 0;
  #last: Promise<unknown> = Promise.resolve();

  constructor(store: StateStore, schedule: Schedule) {
    this.#store = store;
    this.#schedule = schedule;
  }

  /** Revision 0 means the current one. Throws Compacted, FutureRev or TooManyRequests. */
  kv(revision: number, signal?: AbortSignal): Promise<KvHash> {
    return this.#queue((view) => hashKv(view, revision, this.#schedule, signal), signal);
  }

  state(signal?: AbortSignal): Promise<{ hash: number; revision: number }> {
    return this.#queue((view) => hashState(view, this.#schedule, signal), signal);
  }

  /** Counts the keys of a range at a revision, which must be neither compacted nor in the future. */
  count(range: KeyRange, revision: number, signal?: AbortSignal): Promise<number> {
    const pacer = new Pacer(this.#schedule, signal);
    return this.#queue((view) => countInSlices(view, range, revision, pacer), signal);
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
