/**
 * Reads every version that a store retains, each value once. etcd has no call for that, so the scan has three phases:
 * it lists the current keys, reads the versions that survived the last compaction, and replays the history since.
 * A snapshot server does have such a call, which snapshot-scan.ts uses.
 */
import { type Clock, sleep } from '#base/clock.ts';
import { hasCode } from '#base/errors.ts';
import { SNAPSHOT_ENDPOINT } from '#base/snapshot-reports.ts';
import type { ScanProgress } from '#contract/storage/usage.ts';
import { storageMessage } from '#messages/storage.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { listedRange } from '../keys/key-list.ts';
import { scanPages } from '../keys/paged-scan.ts';
import { historyBounds } from '../keys/revisions/history-bounds.ts';
import { type ReplayPlan, replay } from '../keys/revisions/replay.ts';
import { guardReplay, type ReplaySpan } from '../keys/revisions/replay-guard.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import { failure } from '../shared/errors.ts';
import { CurrentRevisions } from './current-revisions.ts';
import { replayHistory } from './history-replay.ts';
import type { ScanBounds, VersionCollector } from './retained-version.ts';
import { scanSnapshot } from './snapshot-scan.ts';

/** The read rate of a paced scan. */
export const PACE_BYTES_PER_SECOND = 32 * 1024 * 1024;
/** A row costs the server more than its bytes, so the pace counts it as this much larger. */
const ROW_COST_BYTES = 256;
/** Shorter pauses are deferred, because timers are too coarse for them. */
const MIN_PAUSE_MS = 10;
const MAX_ATTEMPTS = 3;
/** The revision of an empty store, which has no event. */
const EMPTY_REVISION = 1;

export interface VersionScanOptions {
  /** Empty for all keys. */
  prefix: Uint8Array;
  /** Limits the read rate, to protect a live cluster. */
  isPaced: boolean;
  clock: Clock;
  signal: AbortSignal;
  /** Called for every response. */
  onProgress?: (progress: ScanProgress) => void;
  /** Called when the scan or its download starts, which is the moment that the result describes. */
  onStart?: () => void;
  policy?: ReplayPolicy;
}

/**
 * Returns the filled collector. If a compaction overtakes the scan, it starts again with a new collector. Throws
 * Expensive.
 */
export async function scanVersions<Collector extends VersionCollector>(
  etcd: EtcdConnection,
  options: VersionScanOptions,
  createCollector: (bounds: ScanBounds) => Collector,
): Promise<ScanBounds & { collector: Collector }> {
  const { prefix, signal, policy, onProgress, onStart } = options;
  const readBounds = async (source: EtcdConnection): Promise<ScanBounds> => {
    const { compactedAt, newest } = await historyBounds(source, null, { signal }, prefix);
    return { compactRevision: compactedAt, revision: newest };
  };
  let isCopying = false;
  const onCopied = (done: number, total: number): void => {
    if (!isCopying) onStart?.();
    isCopying = true;
    onProgress?.({ phase: 'history', done, total, bytesRead: done, isCopying });
  };
  const guard = { signal, policy, onCopied };
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    try {
      const live = await readBounds(etcd);
      onStart?.();
      return await guardReplay(etcd, replayedSpan(prefix, live), guard, async (source) => {
        const bounds = source === etcd ? live : await readBounds(source);
        const collector = createCollector(bounds);
        if (source.endpoints.includes(SNAPSHOT_ENDPOINT)) {
          await scanSnapshot(source, options, bounds, collector);
        } else await new VersionScan(source, options, bounds, collector).run();
        return { ...bounds, collector };
      });
    } catch (error) {
      if (!hasCode(error, 'Compacted')) throw explained(error);
    }
  }
  const text = storageMessage('scanCompacted', { n: MAX_ATTEMPTS });
  throw failure('Compacted', text, storageMessage('scanSnapshot'));
}

/** Returns the part of the history that a scan replays. */
export function replayedSpan(prefix: Uint8Array, bounds: ScanBounds): Required<ReplaySpan> {
  const from = Math.max(bounds.compactRevision, EMPTY_REVISION) + 1;
  return { key: listedRange({ prefix }).key, from, newest: bounds.revision };
}

/** Adds the next step to a permission error. */
export function explained(error: unknown): unknown {
  if (!hasCode(error, 'PermissionDenied')) return error;
  return failure('PermissionDenied', storageMessage('scanDenied'), storageMessage('scanPrefix'));
}

class VersionScan {
  readonly #etcd: EtcdConnection;
  readonly #options: VersionScanOptions;
  readonly #bounds: ScanBounds;
  readonly #collector: VersionCollector;
  readonly #current = new CurrentRevisions();
  #newestPut = 0;
  #bytesRead = 0;
  /** The time at which the pace allows the next read. */
  #dueAtMs = 0;

  constructor(
    etcd: EtcdConnection,
    options: VersionScanOptions,
    bounds: ScanBounds,
    collector: VersionCollector,
  ) {
    this.#etcd = etcd;
    this.#options = options;
    this.#bounds = bounds;
    this.#collector = collector;
  }

  async run(): Promise<void> {
    const { compactRevision, revision } = this.#bounds;
    await this.#readPages('keys', revision, ({ key, modRevision }) => {
      this.#current.set(key, modRevision);
      this.#newestPut = Math.max(this.#newestPut, modRevision);
    });
    if (compactRevision > 0) {
      await this.#readPages('values', compactRevision, (row) => this.#collect(row, false));
    }
    await this.#replay(replayedSpan(this.#options.prefix, this.#bounds).from);
  }

  async #readPages(
    phase: 'keys' | 'values',
    revision: number,
    onRow: (row: KeyValue) => void,
  ): Promise<void> {
    const { prefix, signal, clock } = this.#options;
    const range = { prefix, keysOnly: phase === 'keys', revision, mayMix: false };
    let done = 0;
    for await (const { rows, remaining } of scanPages(this.#etcd, range, signal)) {
      for (const row of rows) onRow(row);
      const pauseMs = this.#account(rows, phase, done + rows.length, done + remaining);
      done += rows.length;
      if (pauseMs > 0) await sleep(pauseMs, clock);
      signal.throwIfAborted();
    }
  }

  async #replay(first: number): Promise<void> {
    if (first > this.#bounds.revision) return;
    const { prefix, signal, clock, policy } = this.#options;
    const { key, end: rangeEnd } = listedRange({ prefix });
    const timeoutHint = storageMessage('scanSnapshot');
    const plan = { range: { key, rangeEnd }, from: first, policy, clock, signal, timeoutHint };
    const last = await this.#lastChange(plan);
    const rows: KeyValue[] = [];
    const onEvent = (row: KeyValue, isDeletion: boolean): void => {
      this.#collect(row, isDeletion);
      rows.push(row);
    };
    await replayHistory(this.#etcd, { ...plan, last, onEvent }, (revisionsDone) =>
      this.#account(rows.splice(0), 'history', revisionsDone, last - first + 1),
    );
  }

  /** Returns the revision of the last change in the range: the newest put, or a deletion after it. */
  async #lastChange(plan: Omit<ReplayPlan, 'last' | 'onEvent'>): Promise<number> {
    const { revision } = this.#bounds;
    // Every revision changes some key.
    if (this.#options.prefix.length === 0) return revision;
    let last = Math.max(this.#newestPut, plan.from - 1);
    const onEvent = ({ modRevision }: KeyValue): void => {
      last = modRevision;
    };
    await replay(this.#etcd, { ...plan, from: last + 1, last: revision, only: 'delete', onEvent });
    return last;
  }

  #collect({ key, value, modRevision }: KeyValue, isDeletion: boolean): void {
    const current = this.#current.get(key);
    this.#collector.add({
      key,
      value,
      bytes: key.length + value.length,
      revision: modRevision,
      isDeletion,
      isCurrent: current === modRevision,
      isKeyDeleted: current === 0,
    });
  }

  /** Reports progress, and returns how many milliseconds to pause before the next read. */
  #account(
    rows: readonly KeyValue[],
    phase: ScanProgress['phase'],
    done: number,
    total: number,
  ): number {
    const { isPaced, clock, onProgress } = this.#options;
    const bytes = rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    this.#bytesRead += bytes;
    onProgress?.({ phase, done, total, bytesRead: this.#bytesRead });
    if (!isPaced) return 0;
    const nowMs = clock.nowMs();
    const costMs = (1_000 * (bytes + rows.length * ROW_COST_BYTES)) / PACE_BYTES_PER_SECOND;
    // The time spent waiting for this response counts, but earlier idle time earns no burst.
    this.#dueAtMs = Math.max(this.#dueAtMs + costMs, nowMs);
    return this.#dueAtMs - nowMs < MIN_PAUSE_MS ? 0 : this.#dueAtMs - nowMs;
  }
}
