import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { crosses } from '#base/threshold.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { ATTEMPT_TIMEOUT_MS } from '#remote/retry-policy.ts';
import type { WatchSubscription } from '#remote/watch/watch.ts';
import type { ResumeGuard, WatchReport } from '#remote/watch/watch-types.ts';
import { revisionNow } from '../keys/keys.ts';
import { historyBounds } from '../keys/revisions/history-bounds.ts';
import {
  boundCost,
  CHEAP_REVISIONS,
  loadsAllHistory,
  readStoreSize,
} from '../keys/revisions/replay-cost.ts';
import { SMALL_DATABASE_BYTES, StoreGrowth } from '../keys/revisions/store-growth.ts';

export const SAMPLE_INTERVAL_MS = 2_000;
/** A watch that receives less in one interval is not limited by its link or its reader. */
const BUSY_BYTES = 64 * 1024;

interface Options {
  key: Buffer;
  clock: Clock;
  getWatch(): WatchSubscription;
  checksFirstStream: boolean;
  /** Saves the first sample, for a caller that does not mind a needless gap. */
  skipsBaseline: boolean;
}

/**
 * Skips the revisions that a watch has yet to receive if they are expensive, because etcd loads all of them into memory
 * (replay-cost.ts). A backlog builds up during an outage, and on an open stream whose reader or link is slower than the
 * writers. A watch of an idle cluster takes only one sample.
 *
 * Until the watch skips, etcd can need 600 MiB for it, and more if clients write tens of megabytes per second. After a
 * compaction, or if only root may read the size, a watch can skip as soon as it has missed CHEAP_REVISIONS.
 */
export class BacklogGuard implements ResumeGuard, Disposable {
  readonly checksFirstStream: boolean;
  readonly #etcd: EtcdConnection;
  readonly #options: Options;
  readonly #abort = new AbortController();
  readonly #callOptions: CallOptions = {
    signal: this.#abort.signal,
    timeoutMs: ATTEMPT_TIMEOUT_MS,
  };
  #growth = new StoreGrowth();
  /** The current stream may replay up to this revision: that was cheap, or the user knows its cost. */
  #acceptedUpTo = 0;
  #intervalBytes = 0;
  #isSampling = false;
  #cancelTimer: () => void;

  constructor(etcd: EtcdConnection, options: Options) {
    this.#etcd = etcd;
    this.#options = options;
    this.checksFirstStream = options.checksFirstStream;
    this.#cancelTimer = options.clock.setTimer(SAMPLE_INTERVAL_MS, () => this.#tick());
  }

  async check(from: number, reported: number, signal: AbortSignal): Promise<number> {
    // A lower revision proves nothing: the member may lag, and grpc-proxy can report 0.
    const isLong = crosses('watch: long backlog', reported - from >= CHEAP_REVISIONS);
    if (reported >= from - 1 && !isLong) return from;
    const newest = await this.#sample({ ...this.#callOptions, signal });
    return (await this.#isExpensive(from, newest)) ? newest + 1 : from;
  }

  /** Receives every report of the watch. */
  onReport(report: WatchReport): void {
    if (report.kind === 'replaced') this.#growth = new StoreGrowth();
    else if (report.kind === 'opened') {
      this.#acceptedUpTo = report.revision;
      if (!this.#growth.last && !this.#options.skipsBaseline) void this.#checkOpenStream(false);
    } else if (report.kind === 'events') {
      for (const { kv } of report.events) {
        this.#intervalBytes += (kv?.key.length ?? 0) + (kv?.value.length ?? 0);
      }
    }
  }

  dispose(): void {
    this.#abort.abort();
    this.#cancelTimer();
  }

  #tick(): void {
    this.#cancelTimer = this.#options.clock.setTimer(SAMPLE_INTERVAL_MS, () => this.#tick());
    const watch = this.#options.getWatch();
    // Without these signs, an old position may only mean that the server reports no progress.
    const isBusy = watch.isPaused || watch.isTransferring || this.#intervalBytes >= BUSY_BYTES;
    this.#intervalBytes = 0;
    const sampled = this.#growth.last?.revision ?? this.#acceptedUpTo;
    const isDue = isBusy || watch.position - sampled >= CHEAP_REVISIONS;
    if (isDue && watch.isOpen) void this.#checkOpenStream(isBusy);
  }

  async #checkOpenStream(isBusy: boolean): Promise<void> {
    if (this.#isSampling) return;
    const previous = this.#growth.last?.revision ?? 0;
    this.#isSampling = true;
    try {
      const newest = await this.#sample(this.#callOptions);
      const watch = this.#options.getWatch();
      // A watch that has reached the previous sample keeps up, however fast the writers are.
      if (!isBusy || watch.position >= previous) return;
      const accepted = Math.max(watch.position, this.#acceptedUpTo);
      // An accepted replay may double first, or a busy cluster would interrupt it every time.
      if (newest - accepted <= accepted - watch.position) return;
      if (await this.#isExpensive(accepted + 1, newest)) watch.recheck();
    } catch {
      // The next interval tries again, and the watch itself reports an outage.
    } finally {
      this.#isSampling = false;
    }
  }

  /** Records the size of the database, and returns its revision. */
  async #sample(options: CallOptions): Promise<number> {
    const { key, getWatch, clock } = this.#options;
    const growth = this.#growth;
    const status = await readStoreSize(this.#etcd, options);
    const revision = status.revision || (await revisionNow(this.#etcd, key, options));
    // An outage that has just ended may have hidden the size, and an unknown size makes a small backlog expensive.
    const { databaseBytes } =
      status.databaseBytes === null ? await readStoreSize(this.#etcd, options) : status;
    const known = growth.last?.compactedAt ?? null;
    const isLarge = crosses(
      'watch: backlog in a large database',
      (databaseBytes ?? 0) > SMALL_DATABASE_BYTES,
    );
    const bounds = isLarge ? await historyBounds(this.#etcd, known, options, key) : null;
    const compactedAt = bounds?.compactedAt ?? null;
    growth.record({ atMs: clock.nowMs(), revision, databaseBytes, compactedAt });
    growth.discardBefore(getWatch().position);
    return revision;
  }

  /** It uses only the samples, because every request is slow on a link that the watch saturates. */
  async #isExpensive(from: number, newest: number): Promise<boolean> {
    const { databaseBytes, compactedAt } = this.#growth.last ?? {};
    const first = Math.max(from, compactedAt ?? 0);
    const bounds = [this.#growth.estimateAfter(first - 1), databaseBytes ?? null];
    if (bounds.some((bytes) => boundCost(newest - first + 1, bytes) === null)) return false;
    return loadsAllHistory(this.#etcd);
  }
}
