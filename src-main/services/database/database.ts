import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { DatabaseSample, DatabaseView } from '#contract/database/database.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { Poller } from '../shared/poller.ts';
import { countsOf, type NodeCounts, workSince } from './node-counts.ts';

const POLL_MS = 2_000;
/** The sampling interval while the cluster is monitored for another view, so that the charts have a history. */
const BACKGROUND_MS = 5_000;
/** Twenty minutes at POLL_MS, or fifty at BACKGROUND_MS. */
const MAX_SAMPLES = 600;
/** A longer gap between readings produces no sample, because the work cannot be placed in time. */
const MAX_SPAN_MS = 4 * BACKGROUND_MS;

interface Options {
  monitor: ClusterMonitor;
  clock: Clock;
  wallClockMs: () => number;
}

/** Samples the database activity of a cluster whose nodes store their keys in SQL. */
export class DatabaseInspector implements Disposable {
  readonly #options: Options;
  readonly #poller: Poller;
  #monitorInterest: Disposable | null = null;
  readonly #observing: Disposable;
  #isReading = false;
  /** By node name. */
  #counts: ReadonlyMap<string, NodeCounts> = new Map();
  /** All nodes see the same tables. The last reading is kept while the nodes are stopped. */
  #tables: Pick<NodeCounts, 'tables' | 'workers' | 'oldestRevision'> = {
    tables: [],
    workers: [],
    oldestRevision: null,
  };
  #readAtMs = Number.NEGATIVE_INFINITY;
  #samples: DatabaseSample[] = [];

  constructor(options: Options) {
    this.#options = options;
    const { clock, monitor } = options;
    this.#observing = monitor.observe(({ cluster }) => {
      const isDue = clock.nowMs() - this.#readAtMs >= BACKGROUND_MS;
      if (can(cluster, 'database') && isDue) void this.#round();
    });
    this.#poller = new Poller({ read: () => this.#round(), intervalMs: POLL_MS, clock });
  }

  follow(sink: StreamSink<DatabaseView>): StreamSource {
    this.#monitorInterest ??= this.#options.monitor.follow(() => {});
    const subscription = this.#poller.follow((error) => {
      if (error === null) sink.push(this.#view());
      else sink.end(error);
    });
    return {
      dispose: () => {
        subscription.dispose();
        if (!this.#poller.hasListeners) this.#loseInterest();
      },
    };
  }

  /** Returns the samples after a time, oldest first. */
  samplesAfter(atMs: number): DatabaseSample[] {
    return this.#samples.filter((sample) => sample.atMs > atMs);
  }

  dispose(): void {
    this.#observing.dispose();
    this.#poller.dispose();
    this.#loseInterest();
  }

  #loseInterest(): void {
    this.#monitorInterest?.dispose();
    this.#monitorInterest = null;
  }

  async #round(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      await this.#read();
    } finally {
      this.#isReading = false;
    }
  }

  async #read(): Promise<void> {
    const { monitor, clock, wallClockMs } = this.#options;
    const online = monitor.overview().nodes.filter(({ reach }) => reach === 'answers');
    const metrics = await monitor.metrics.read(online);
    const counts = new Map<string, NodeCounts>();
    for (const { name, memberId } of online) {
      const own = countsOf(metrics.get(memberId ?? '') ?? null);
      if (own !== null) counts.set(name, own);
    }
    const nowMs = clock.nowMs();
    const forMs = nowMs - this.#readAtMs;
    if (forMs < MAX_SPAN_MS) {
      const work = Object.fromEntries(
        [...counts].flatMap(([name, now]) => {
          const before = this.#counts.get(name);
          return before === undefined ? [] : [[name, workSince(before, now)]];
        }),
      );
      this.#samples = [...this.#samples, { atMs: wallClockMs(), forMs, work }].slice(-MAX_SAMPLES);
    }
    this.#counts = counts;
    this.#tables = [...counts.values()][0] ?? this.#tables;
    this.#readAtMs = nowMs;
  }

  #view(): DatabaseView {
    const { nodes, revision, atMs } = this.#options.monitor.overview();
    return {
      nodes: nodes.map(({ name, memberId, process, clientUrl, role, reach, error }) => {
        const counts = this.#counts.get(name);
        const lostRaces = counts?.work.lostRaces ?? null;
        const connections = counts?.connections ?? null;
        const ownId = process === null ? null : memberId;
        return { name, ownId, clientUrl, role, reach, error, lostRaces, connections };
      }),
      tables: this.#tables.tables,
      workers: this.#tables.workers,
      revision,
      oldestRevision: this.#tables.oldestRevision,
      atMs,
    };
  }
}
