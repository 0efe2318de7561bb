import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { ATTEMPT_TIMEOUT_MS } from '#remote/retry-policy.ts';
import type { WatchSubscription } from '#remote/watch.ts';
import type { ResumeGuard, WatchReport } from '#remote/watch-types.ts';
import {
  boundCost,
  CHEAP_REVISIONS,
  type ReplayCost,
  readStoreSize,
} from '../keys/history/replay-cost.ts';
import { estimateReplay } from '../keys/history/replay-guard.ts';
import { revisionNow } from '../keys/keys.ts';
import { StoreGrowth } from './store-growth.ts';

/** Compactions can hide the growth during a longer outage, so the size of the entire database counts instead. */
export const LONG_OUTAGE_MS = 60_000;
export const SAMPLE_INTERVAL_MS = 2_000;
/** If the timer has not run for this long, the process was suspended while its stream may have stayed open. */
const SUSPENDED_MS = 10_000;
/** A watch that receives less in one interval is not limited by its link or its reader. */
const BUSY_BYTES = 64 * 1024;

type GuardedWatch = Pick<WatchSubscription, 'position' | 'isOpen' | 'isPaused' | 'recheck'>;

interface Options {
  key: Buffer;
  clock: Clock;
  getWatch(): GuardedWatch;
  checksFirstStream: boolean;
  /** Receives the cost of an expensive backlog, which is then replayed. Without it, the backlog is skipped. */
  warn: ((cost: ReplayCost) => void) | undefined;
}

/**
 * Checks the revisions that a watch has yet to receive, because etcd loads all of them into memory (replay-cost.ts). A
 * backlog builds up during an outage, and on an open stream whose reader or link is slower than the writers. A quiet
 * watch costs one request in all. Times are wall-clock times, because the monotonic clock stops while the machine sleeps.
 */
export class BacklogGuard implements ResumeGuard, Disposable {
  readonly checksFirstStream: boolean;
  readonly #etcd: EtcdConnection;
  readonly #options: Options;
  readonly #abort = new AbortController();
  #growth = new StoreGrowth();
  /** The current stream may replay up to this revision: that was cheap, or the user knows its cost. */
  #acceptedUpTo = 0;
  /** An open stream gets no further warning until it has reached this revision. */
  #warnedUpTo = 0;
  /** The bytes of all events after a revision. */
  #received = { after: 0, bytes: 0 };
  #intervalBytes = 0;
  #openAtMs = 0;
  #tickAtMs = Date.now();
  #isSampling = false;
  #cancelTimer: () => void;

  constructor(etcd: EtcdConnection, options: Options) {
    this.#etcd = etcd;
    this.#options = options;
    this.checksFirstStream = options.checksFirstStream;
    this.#cancelTimer = options.clock.setTimer(SAMPLE_INTERVAL_MS, () => this.#tick());
  }

  async check(from: number, reported: number, signal: AbortSignal): Promise<number> {
    const isShort = Date.now() - this.#openAtMs < LONG_OUTAGE_MS;
    // grpc-proxy can report 0 or an old revision.
    if (isShort && reported >= from - 1 && reported - from < CHEAP_REVISIONS) return from;
    const options = { signal, timeoutMs: ATTEMPT_TIMEOUT_MS };
    if (!isShort) this.#growth = new StoreGrowth();
    const newest = await this.#sample(options);
    const cost = await this.#estimate(from, newest, options);
    signal.throwIfAborted();
    if (cost === null) return from;
    if (this.#options.warn === undefined) return newest + 1;
    this.#options.warn(cost);
    return from;
  }

  /** Receives every report of the watch, after it has been delivered. */
  onReport(report: WatchReport): void {
    if (report.kind === 'replaced') this.#growth = new StoreGrowth();
    else if (report.kind === 'opened') {
      this.#openAtMs = Date.now();
      this.#acceptedUpTo = report.revision;
      this.#warnedUpTo = 0;
      this.#received = { after: report.nextRevision - 1, bytes: 0 };
      if (this.#growth.revision === 0) void this.#readFirstSample(report.revision);
    } else if (report.kind === 'events') {
      let bytes = 0;
      for (const { kv } of report.events) bytes += (kv?.key.length ?? 0) + (kv?.value.length ?? 0);
      this.#received.bytes += bytes;
      this.#intervalBytes += bytes;
      this.#recheckIfSuspended();
    }
  }

  dispose(): void {
    this.#abort.abort();
    this.#cancelTimer();
  }

  get #callOptions(): CallOptions {
    return { signal: this.#abort.signal, timeoutMs: ATTEMPT_TIMEOUT_MS };
  }

  /** etcd starts to replay once the buffered events have been read, so this cannot wait for a sample. */
  #recheckIfSuspended(): void {
    if (Date.now() - this.#tickAtMs < SUSPENDED_MS) return;
    this.#tickAtMs = Date.now();
    this.#options.getWatch().recheck();
  }

  #tick(): void {
    this.#cancelTimer = this.#options.clock.setTimer(SAMPLE_INTERVAL_MS, () => this.#tick());
    this.#recheckIfSuspended();
    this.#tickAtMs = Date.now();
    const watch = this.#options.getWatch();
    const isBusy = watch.isPaused || this.#intervalBytes >= BUSY_BYTES;
    this.#intervalBytes = 0;
    if (!watch.isOpen) return;
    this.#openAtMs = Date.now();
    const isDue = isBusy || watch.position - this.#growth.revision >= CHEAP_REVISIONS;
    if (isDue && !this.#isSampling) void this.#checkOpenStream(watch, isBusy);
  }

  async #checkOpenStream(watch: GuardedWatch, isBusy: boolean): Promise<void> {
    const previous = this.#growth.revision;
    this.#isSampling = true;
    try {
      const newest = await this.#sample(this.#callOptions);
      // A watch that has reached the previous sample keeps up, however fast the writers are.
      if (!isBusy || watch.position >= previous) return;
      if (this.#warnedUpTo > watch.position) return;
      const from = Math.max(watch.position, this.#acceptedUpTo) + 1;
      const cost = await this.#estimate(from, newest, this.#callOptions);
      if (cost === null) return;
      if (this.#options.warn === undefined) return watch.recheck();
      this.#warnedUpTo = newest;
      this.#options.warn(cost);
    } catch {
      // The next interval tries again, and the watch itself reports an outage.
    } finally {
      this.#isSampling = false;
    }
  }

  async #readFirstSample(revision: number): Promise<void> {
    const growth = this.#growth;
    const { databaseBytes } = await readStoreSize(this.#etcd, this.#callOptions);
    growth.record({ revision, databaseBytes }, 0);
  }

  /** Records the size of the database, and returns its revision. */
  async #sample(options: CallOptions): Promise<number> {
    const growth = this.#growth;
    const size = await readStoreSize(this.#etcd, options);
    const revision = size.revision || (await revisionNow(this.#etcd, this.#options.key, options));
    const { position } = this.#options.getWatch();
    const { after, bytes } = this.#received;
    growth.record({ ...size, revision }, bytes / Math.max(1, position - after));
    growth.discardBefore(position);
    return revision;
  }

  async #estimate(from: number, newest: number, options: CallOptions): Promise<ReplayCost | null> {
    if (boundCost(newest - from + 1, this.#growth.estimateAfter(from - 1)) === null) return null;
    return estimateReplay(this.#etcd, { key: this.#options.key, from, newest }, options);
  }
}
