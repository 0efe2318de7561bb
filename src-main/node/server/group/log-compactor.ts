import type { Clock } from '#base/clock.ts';
import type { Logger } from '#base/logger.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { RaftNode } from '../../raft/index.ts';
import type { StateStore } from '../../storage/types.ts';
import type { WriteAheadLog } from '../../wal/types.ts';
import { GROUP } from '../start/bootstrap.ts';
import type { Persist } from './wal-writer.ts';

/** Entries kept before the applied index, so that a slightly lagging follower needs no snapshot (etcd's default). */
export const CATCH_UP_ENTRIES = 5_000;

/**
 * Above this size in memory, the log is compacted early to half of it. etcd counts only entries and can keep gigabytes
 * of large values. A follower that lags further gets a snapshot.
 */
export const MAX_LOG_BYTES = 64 << 20;

export interface LogCompactorDeps {
  store: Pick<StateStore, 'flush'>;
  state: Pick<StateMachine, 'appliedIndex'>;
  raft: Pick<RaftNode, 'status' | 'logBytes' | 'indexToKeep' | 'snapshotMeta' | 'compact'>;
  wal: Pick<WriteAheadLog, 'releaseSegments'>;
  persist(item: Persist): Promise<void>;
  snapshotCount: number;
  /** Defaults to MAX_LOG_BYTES. */
  maxLogBytes?: number;
  logger: Logger;
  clock: Clock;
  /** Receives the time that flushing the state and marking it in the log took. */
  onSaved(ms: number): void;
}

/**
 * Drops log entries that the state on disk already includes: every `snapshotCount` entries, or when they use too much
 * memory.
 */
export class LogCompactor {
  readonly #deps: LogCompactorDeps;
  readonly #maxLogBytes: number;
  #lastIndex: number;
  /** The log cannot shrink further until this index is applied, so its size triggers no compaction before then. */
  #heavyUntil = 0;
  #running = false;

  constructor(deps: LogCompactorDeps, lastIndex: number) {
    this.#deps = deps;
    this.#maxLogBytes = deps.maxLogBytes ?? MAX_LOG_BYTES;
    this.#lastIndex = lastIndex;
  }

  /**
   * Call this after each apply. Starts a compaction if one is due. Rejects only with errors that are fatal to the node.
   */
  async applied(index: number): Promise<void> {
    const { snapshotCount, store, state, raft, wal, persist, logger, clock, onSaved } = this.#deps;
    if (this.#running || !this.#isDue(index)) return;
    this.#running = true;
    const startedMs = clock.nowMs();
    try {
      const durable = state.appliedIndex;
      await store.flush();
      this.#lastIndex = durable;
      const keep = Math.min(CATCH_UP_ENTRIES, snapshotCount);
      const light = raft.indexToKeep(this.#maxLogBytes / 2);
      const upTo = Math.min(Math.max(durable - keep, light), durable, raft.status().applied);
      if (upTo <= raft.status().firstIndex) return;
      const { term, confState } = raft.snapshotMeta(upTo);
      if (confState === undefined) return;
      const mark = { index: upTo, term, confState };
      await persist({ batch: { group: GROUP, snapshot: mark }, messages: [] });
      onSaved(clock.nowMs() - startedMs);
      raft.compact(upTo);
      await wal.releaseSegments();
      logger.info('log compacted', { upTo, durable });
    } finally {
      this.#running = false;
      this.#heavyUntil = raft.status().lastIndex;
    }
  }

  #isDue(index: number): boolean {
    const { snapshotCount, raft } = this.#deps;
    if (index - this.#lastIndex >= snapshotCount) return true;
    return index > this.#heavyUntil && raft.logBytes > this.#maxLogBytes;
  }
}
