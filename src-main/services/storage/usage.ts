import type { Clock } from '#base/clock.ts';
import { hasFewKeys } from '#common/overview/few-keys.ts';
import type { CallParsed } from '#contract/calls.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';
import {
  type FileSplit,
  MIN_OBSERVED_MS,
  retainedBytes,
  type ScanProgress,
  type UsagePlan,
  type UsageReport,
  type UsageScan,
  type UsageTotals,
} from '#contract/storage/usage.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { listedRange } from '../keys/key-list.ts';
import { PAGE_TIMEOUT_MS } from '../keys/paged-scan.ts';
import { historyBounds } from '../keys/revisions/history-bounds.ts';
import { estimateReplay } from '../keys/revisions/replay-guard.ts';
import { replayPolicy, type StoreCopy } from '../keys/revisions/replay-policy.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { PartialUsage } from './partial-usage.ts';
import type { ScanBounds } from './retained-version.ts';
import type { CopyRequest } from './store-copy.ts';
import { UsageTree } from './usage-tree.ts';
import { explained, PACE_BYTES_PER_SECOND, replayedSpan, scanVersions } from './version-scan.ts';

/** The write rate covers at most this period before the scan. */
const MAX_OBSERVED_MS = 600_000;

export interface UsageSources {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  clock: Clock;
  openCopy(...request: CopyRequest): Promise<StoreCopy>;
  timeline(): RevisionAt[];
  user(): string | null;
  isInUseStale(bounds: ScanBounds): boolean;
}

interface MemberSize {
  member: string;
  status: StatusResponse;
}

/** Scans a cluster's retained versions on request, and keeps the last result, which outlives a compaction. */
export class UsageInspector {
  readonly #sources: UsageSources;
  #last: { tree: UsageTree; scan: UsageScan; user: string | null } | null = null;

  constructor(sources: UsageSources) {
    this.#sources = sources;
  }

  async plan(prefix: Uint8Array, signal: AbortSignal): Promise<UsagePlan> {
    const { etcd, monitor } = this.#sources;
    const { key, end } = listedRange({ prefix });
    const limits = { signal, timeoutMs: PAGE_TIMEOUT_MS };
    const known = monitor.overview();
    const isShared =
      prefix.length === 0 && can(known.cluster, 'maintenance') && !hasFewKeys(null, known.nodes);
    const [{ count }, { compactedAt, newest }, { cluster, nodes }] = await Promise.all([
      isShared ? monitor.keys.read() : etcd.range({ key, rangeEnd: end, countOnly: true }, limits),
      historyBounds(etcd, null, limits, prefix),
      monitor.freshOverview(),
    ]).catch((error: unknown) => Promise.reject(explained(error)));
    const revisions = Math.max(0, newest - Math.max(1, compactedAt));
    const span = replayedSpan(prefix, { compactRevision: compactedAt, revision: newest });
    const isLive = can(cluster, 'live');
    // A SQL database compresses values, so its size is no limit.
    const largest = can(cluster, 'database') ? undefined : largestOf(nodes);
    return {
      keys: count,
      revisions,
      maxBytes: largest?.dbSizeInUseBytes || null,
      bytesPerSecond: isLive ? PACE_BYTES_PER_SECOND : null,
      isHeavy: (await estimateReplay(etcd, span, limits)) !== null,
    };
  }

  /** Streams the progress of a scan. When the stream ends without an error, `report` has the result. */
  open(input: StreamParsed<'storage.scanUsage'>, sink: StreamSink<ScanProgress>): StreamSource {
    const controller = new AbortController();
    this.#scan(input, controller.signal, (progress) => sink.push(progress)).then(
      () => sink.end(),
      (error: unknown) => sink.end(error),
    );
    return { dispose: () => controller.abort() };
  }

  /** Returns null before the first scan, and after another user has logged in, who may have fewer permissions. */
  report({ prefix, order, limit }: CallParsed<'storage.usage'>): UsageReport | null {
    const last = this.#last;
    if (last === null || last.user !== this.#sources.user()) return null;
    return { scan: last.scan, ...last.tree.level(prefix, order, limit) };
  }

  get lastScan(): UsageScan | null {
    return this.#last?.scan ?? null;
  }

  forget(): void {
    this.#last = null;
  }

  async #scan(
    input: StreamParsed<'storage.scanUsage'>,
    signal: AbortSignal,
    push: (progress: ScanProgress) => void,
  ): Promise<void> {
    const { etcd, monitor, clock, timeline } = this.#sources;
    const { prefix } = input;
    const partial = input.withPartial ? new PartialUsage(prefix, this.#sources, push) : null;
    const policy = replayPolicy(input, partial ?? this.#sources);
    const onProgress = partial ? (progress: ScanProgress) => partial.report(progress) : push;
    const user = this.#sources.user();
    const isLive = can(monitor.summary(), 'live');
    let period = { atMs: 0, observedMs: null as number | null };
    let start = monitor.overview();
    let startSize: Promise<MemberSize | null> = Promise.resolve(null);
    const onStart = (): void => {
      start = monitor.overview();
      if (isLive && prefix.length === 0) startSize = this.#readSize(signal);
    };
    const options = { prefix, isPaced: isLive, clock, signal, onProgress, onStart, policy };
    const { collector: tree, ...bounds } = await scanVersions(etcd, options, (scanned) => {
      const { atMs } = start;
      const since = isLive ? observedSince(timeline(), scanned, atMs) : undefined;
      period = { atMs, observedMs: since === undefined ? null : atMs - since.atMs };
      const created = new UsageTree(prefix, { ...scanned, observedRevision: since?.revision });
      partial?.follow(created);
      return created;
    });
    const { totals, maxErrorBytes, maxKeyBytes } = tree;
    const file =
      prefix.length === 0 ? await this.#measureFile(totals, bounds, startSize, signal) : null;
    signal.throwIfAborted();
    const scan = { prefix, ...bounds, ...period, totals, file, maxErrorBytes, maxKeyBytes };
    this.#last = { tree, scan, user };
  }

  async #measureFile(
    totals: UsageTotals,
    bounds: ScanBounds,
    startSize: Promise<MemberSize | null>,
    signal: AbortSignal,
  ): Promise<FileSplit | null> {
    const [first, last] = await Promise.all([startSize, this.#readSize(signal)]);
    // Later writes are not in the scan, and would count as overhead. Without any, the later size is better, because
    // etcd updates it with a delay.
    const hasLaterWrites = (last?.status.header?.revision ?? 0) > bounds.revision;
    for (const size of hasLaterWrites ? [first, last] : [last]) {
      const parts = size && splitFile(size.status, totals);
      if (parts)
        return { ...parts, member: size.member, isStale: this.#sources.isInUseStale(bounds) };
    }
    return null;
  }

  async #readSize(signal: AbortSignal): Promise<MemberSize | null> {
    const { etcd, monitor } = this.#sources;
    const node = largestOf((await monitor.freshOverview()).nodes);
    if (node === undefined) return null;
    // The ranking is useful even if the size is unavailable.
    const status = await etcd.status(node.clientUrl, { signal }).catch(() => null);
    return status && { member: node.name, status };
  }
}

/** Returns null if the data exceeds the file, as in a database that compresses it. */
export function splitFile(
  { dbSize, dbSizeInUse }: Pick<StatusResponse, 'dbSize' | 'dbSizeInUse'>,
  totals: UsageTotals,
): Omit<FileSplit, 'member' | 'isStale'> | null {
  const dataBytes = retainedBytes(totals);
  if (dataBytes > dbSize) return null;
  // The size in use is updated with a delay, so it can be less than the data.
  const inUseBytes = Math.max(dataBytes, Math.min(dbSizeInUse, dbSize));
  return {
    totalBytes: dbSize,
    currentBytes: totals.currentBytes,
    historyBytes: totals.historyBytes,
    overheadBytes: inUseBytes - dataBytes,
    freeBytes: dbSize - inUseBytes,
  };
}

/** Returns the earliest recent observation after which all writes are still in the history. */
export function observedSince(
  timeline: readonly RevisionAt[],
  { compactRevision, revision }: ScanBounds,
  nowMs: number,
): RevisionAt | undefined {
  return timeline.find((entry) => {
    const ageMs = nowMs - entry.atMs;
    const isRetained = entry.revision >= compactRevision && entry.revision <= revision;
    return isRetained && ageMs >= MIN_OBSERVED_MS && ageMs <= MAX_OBSERVED_MS;
  });
}

function largestOf(nodes: readonly NodeView[]): NodeView | undefined {
  const sized = nodes.filter(({ dbSizeBytes }) => dbSizeBytes !== null);
  return sized.sort((a, b) => (b.dbSizeBytes ?? 0) - (a.dbSizeBytes ?? 0))[0];
}
