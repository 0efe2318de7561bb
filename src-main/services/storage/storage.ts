import { type Clock, settlesWithin } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Sequencer } from '#base/sequencer.ts';
import { differingNames, divergenceOf } from '#common/members/divergence.ts';
import { nearMs } from '#common/storage/forecast.ts';
import { futileBytes } from '#common/storage/futile-reclaim.ts';
import { quotaWarning } from '#common/storage/quota-warning.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { AutoCompaction, RevisionAt } from '#contract/storage/storage.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import { featuresMessage } from '#messages/features.ts';
import { storageMessage } from '#messages/storage.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { quotaOf } from '#supervisor/setup.ts';
import { CompactionProbe } from '../keys/revisions/compaction-probe.ts';
import type { StoreCopy } from '../keys/revisions/replay-policy.ts';
import { MemberClient } from '../members/member-client.ts';
import { MemberWork } from '../members/member-work.ts';
import { checkOutage } from '../members/quorum-guard.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { Poller } from '../shared/poller.ts';
import { type ClusterAccess, knownOrThrow } from '../users/access.ts';
import { isRoot } from '../users/users.ts';
import { ClusterSamples } from './cluster-samples.ts';
import { CompactionTime } from './compaction-time.ts';
import { defragment } from './defragment.ts';
import { disarm } from './disarm.ts';
import { checkEqualData } from './equal-data.ts';
import { InUseLag } from './in-use-lag.ts';
import type { ScanBounds } from './retained-version.ts';
import { RollingRestart } from './rolling-restart.ts';
import { findSafeRevision } from './safe-compaction.ts';
import { type SignalSources, SizeSignals } from './size-signals.ts';
import type { CopyRequest } from './store-copy.ts';
import { unreachableReason } from './unreachable-reason.ts';
import { UsageInspector } from './usage.ts';
import { growthEvidence } from './writes/growth-evidence.ts';
import { WriteSampler } from './writes/write-sampler.ts';

const POLL_MS = 2_000;
/** The polling interval while the members apply no entries. */
const IDLE_POLL_MS = 10_000;
/** A slower count of the keys appears in a later view. */
const COUNT_WAIT_MS = 1_000;
/** A smaller database is far from any practical quota, so only its growth can cause a warning. */
const MIN_WARNED_BYTES = 1024 * 1024;

export interface Examined {
  view: StorageView;
  nodes: NodeView[];
  /** The names of the members whose data differs or is disputed. */
  diverged: string[];
}

/** Monitors and maintains the sizes, quota, alarms and compaction of one cluster. */
export class StorageInspector implements Disposable {
  readonly #etcd: EtcdConnection;
  readonly #monitor: ClusterMonitor;
  readonly #clock: Clock;
  /** Null for a remote cluster, whose flags are unknown. */
  readonly #supervisor: ClusterSupervisor | null;
  readonly #rolling: RollingRestart | null;
  readonly #poller: Poller;
  #probe: CompactionProbe;
  #monitorInterest: Disposable | null = null;
  /** Recorded while any view monitors the cluster. */
  samples: ClusterSamples;
  readonly #signalSources: SignalSources;
  #inUseLag = new InUseLag();
  #compactionTime = new CompactionTime();
  readonly access: ClusterAccess;
  readonly usage: UsageInspector;
  readonly writes: WriteSampler;
  readonly #observing: Disposable;
  #keyCount: number | null = null;
  #largestBytes = 0;
  #defragNeedsRoom = false;
  /** The time of the last round, and what the members had applied by then. */
  #lastRead: { atMs: number; applied: string | null } | null = null;
  readonly work = new MemberWork(() => this.#readSoon());
  /** Defragmentation and restarts make a member unavailable, so they run one at a time. */
  readonly #sequencer = new Sequencer();

  constructor(options: {
    etcd: EtcdConnection;
    monitor: ClusterMonitor;
    clock: Clock;
    wallClockMs: () => number;
    access: ClusterAccess;
    supervisor: ClusterSupervisor | null;
    /** Returns the revisions that were observed since the app started. */
    timeline: () => RevisionAt[];
  }) {
    this.#etcd = options.etcd;
    const { access } = options;
    this.access = access;
    this.#monitor = options.monitor;
    this.#clock = options.clock;
    const { supervisor, monitor } = options;
    this.#supervisor = supervisor;
    this.#rolling = supervisor && new RollingRestart({ supervisor, monitor, clock: options.clock });
    this.#probe = new CompactionProbe(options.etcd);
    const { clock } = options;
    this.#poller = new Poller({ read: () => this.#round(), intervalMs: POLL_MS, clock });
    this.#signalSources = {
      probe: () => this.#probe,
      clock,
      members: () => monitor.observations().members,
      requestedAtMs: () => monitor.requestedAtMs(),
      isCopied: (memberId) => this.work.isRunning('snapshot', memberId),
      hasReadableKey: async () => {
        const principal = knownOrThrow(await access.current());
        return principal?.kind === 'restricted' && principal.keys.readSpans.length > 0;
      },
    };
    this.samples = new ClusterSamples(new SizeSignals(this.#signalSources));
    this.usage = new UsageInspector({
      etcd: options.etcd,
      monitor,
      clock,
      openCopy: (...request) => this.openCopy(...request),
      timeline: options.timeline,
      user: () => access.name,
      isInUseStale: (bounds) => this.#isInUseStale(bounds, monitor.overview()),
    });
    this.writes = new WriteSampler({
      etcd: options.etcd,
      clock,
      wallClockMs: options.wallClockMs,
      followAlarms: () => monitor.follow(() => {}),
      isFull: () => monitor.observations().alarms.some(({ type }) => type === 'NOSPACE'),
      points: () => this.samples.after(0),
      access,
    });
    this.#observing = monitor.observe((overview) => {
      this.samples.record(overview);
      this.#checkQuota(overview);
      this.#reportGrowth(overview);
    });
  }

  get compactRevision(): number | null {
    return this.#probe.compactRevision;
  }

  /** Downloads a snapshot and serves it privately, for a job whose replay would be expensive for the cluster. */
  async openCopy(...request: CopyRequest): Promise<StoreCopy> {
    const { openStoreCopy } = await import('./store-copy.ts');
    const source = { etcd: this.#etcd, monitor: this.#monitor, storage: this };
    return openStoreCopy(source, ...request);
  }

  /** Discards the sizes and revisions recorded so far, because they belong to another cluster. */
  forgetHistory(): void {
    this.samples = new ClusterSamples(new SizeSignals(this.#signalSources));
    this.#probe = new CompactionProbe(this.#etcd);
    this.#inUseLag = new InUseLag();
    this.#compactionTime = new CompactionTime();
    this.usage.forget();
    this.writes.forget();
    this.#lastRead = null;
  }

  follow(sink: StreamSink<StorageView>): StreamSource {
    // Sizes come from the monitor's Status calls.
    this.#monitorInterest ??= this.#monitor.follow(() => {});
    const subscription = this.#poller.follow((error) => {
      if (error === null) sink.push(this.#view());
      else sink.end(error);
    });
    // A whole rolling restart can happen between two rounds, so push a view for each node.
    const restarts = this.#rolling?.restarting.on(() => sink.push(this.#view()));
    return {
      dispose: () => {
        subscription.dispose();
        restarts?.dispose();
        if (this.#poller.hasListeners) return;
        this.#monitorInterest?.dispose();
        this.#monitorInterest = null;
      },
    };
  }

  /** Probes every member, and returns the storage and the nodes as they are then. */
  async examine(): Promise<Examined> {
    const { nodes, diagnosis } = await this.#monitor.examine({ depth: 'progress' });
    const diverged = differingNames(divergenceOf(diagnosis));
    return { view: await this.viewWhere(() => true, 0), nodes, diverged };
  }

  /** Returns the first view that satisfies `holds`, or the first one after the timeout. */
  async viewWhere(holds: (view: StorageView) => boolean, timeoutMs: number): Promise<StorageView> {
    const deadlineMs = this.#clock.nowMs() + timeoutMs;
    let source: StreamSource | undefined;
    try {
      return await new Promise<StorageView>((resolve, reject) => {
        const push = (view: StorageView) => {
          if (holds(view) || this.#clock.nowMs() > deadlineMs) resolve(view);
        };
        source = this.follow({ push, end: reject });
      });
    } finally {
      source?.dispose();
    }
  }

  async compact(input: CallParsed<'storage.compact'>): Promise<CallOutput<'storage.compact'>> {
    const { revision: wanted, physical } = input;
    const mayLoseKeys = await this.#etcd.mayBe('compactionLosesRecreatedKeys');
    const revision = mayLoseKeys ? await findSafeRevision(this.#etcd, wanted) : wanted;
    // A physical compaction frees space before it responds.
    this.samples.noteManualCompaction(this.#monitor.overview().atMs);
    await this.#etcd.compact({ revision, physical });
    this.#probe.learned(revision);
    this.#compactionTime.compacted(revision, this.#monitor.overview().atMs);
    const text = `compacted up to revision ${revision}`;
    this.#monitor.record({ node: null, kind: 'compacted', text, detail: { revision } });
    this.#readSoon();
    return { revision };
  }

  defragment(input: CallParsed<'storage.defragment'>): Promise<CallOutput<'storage.defragment'>> {
    return this.#sequencer.take(() => this.#defragment(input));
  }

  /** Asks etcd, so it also works for a connection that names no user. */
  isRoot(): Promise<boolean> {
    return isRoot(this.#etcd);
  }

  /** Throws unless a defragmentation can be sent to this particular member. */
  async requireAddressable(member: NodeView): Promise<void> {
    const client = new MemberClient(this.#etcd, member);
    await client.connect().finally(() => client.dispose());
  }

  setAutoCompaction({ setting }: CallParsed<'storage.setAutoCompaction'>): Promise<void> {
    return this.#changeFlags((supervisor) => supervisor.setAutoCompaction(setting));
  }

  /** The current quota is accepted too, which resumes an interrupted restart. */
  async raiseQuota(quotaBytes: number): Promise<void> {
    const current = this.#quotaBytes(this.#monitor.overview());
    if (current === null) throw failure('Unsupported', storageMessage('noQuota'));
    if (quotaBytes < current) {
      throw failure('InvalidArgument', storageMessage('quotaLower', { bytes: current }));
    }
    await this.#changeFlags((supervisor) => supervisor.setQuota(quotaBytes));
  }

  async disarm(
    input: CallParsed<'storage.disarm'>,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<CallOutput<'storage.disarm'>> {
    const cluster = { etcd: this.#etcd, monitor: this.#monitor, view: () => this.#view() };
    try {
      return await disarm(cluster, input, signal);
    } finally {
      this.#monitor.poke();
      this.#readSoon();
    }
  }

  dispose(): void {
    this.#observing.dispose();
    this.#rolling?.dispose();
    this.#poller.dispose();
    this.#monitorInterest?.dispose();
  }

  async #changeFlags(change: (supervisor: ClusterSupervisor) => Promise<void>): Promise<void> {
    const [supervisor, rolling] = [this.#supervisor, this.#rolling];
    if (supervisor === null || rolling === null) {
      throw failure('Unsupported', featuresMessage('remoteFlags'));
    }
    await this.#sequencer.take(() => rolling.run(() => change(supervisor)));
    this.#readSoon();
  }

  async #defragment(
    input: CallParsed<'storage.defragment'>,
  ): Promise<CallOutput<'storage.defragment'>> {
    const { node, insist } = input;
    const guard = { monitor: this.#monitor, clock: this.#clock };
    const unverified = insist ? [] : await checkOutage(guard, node);
    const { nodes, diagnosis } = this.#monitor.overview();
    const member = nodes.find(({ name }) => name === node);
    if (member === undefined)
      throw failure('NotFound', featuresMessage('unknownMember', { name: node }));
    const { compactRevision, alarms } = this.#view();
    const isCorrupt = alarms.some(({ type }) => type === 'CORRUPT');
    const diverged = differingNames(divergenceOf(diagnosis));
    const refusal = input.requiresEqualData
      ? checkEqualData({ isCorrupt, diverged }, insist)
      : null;
    if (refusal !== null) throw refusal;
    const committed = Math.max(...nodes.map(({ commitIndex }) => commitIndex ?? 0));
    const work = this.work.begin('defragment', member);
    const silence = this.#monitor.defragmenting(node);
    try {
      const detail = { ...(await defragment(this.#etcd, member, committed, this.#clock)) };
      this.#inUseLag.defragmented(node, compactRevision ?? 0);
      const text = `${node} was defragmented`;
      this.#monitor.record({ node, kind: 'defragmented', text, detail });
      return unverified.length === 0 ? detail : { ...detail, unverified };
    } finally {
      work.dispose();
      silence.dispose();
      this.#monitor.poke();
    }
  }

  /** Keeps the quota warning up to date, whether or not a view shows the storage. */
  #checkQuota({ cluster, nodes }: ClusterOverview): void {
    const sizeBytes = Math.max(0, ...nodes.map(({ dbSizeBytes }) => dbSizeBytes ?? 0));
    // After a defragmentation, the view must not advise from the old size until the next round.
    const hasShrunk = sizeBytes > 0 && sizeBytes < this.#largestBytes;
    this.#largestBytes = sizeBytes || this.#largestBytes;
    if (hasShrunk) this.#readSoon();
    const shareOf = ({ dbSizeBytes, quotaBytes }: NodeView) =>
      (dbSizeBytes ?? 0) / (quotaBytes ?? 1);
    const [fullest] = nodes
      .filter(({ quotaBytes }) => quotaBytes !== null)
      .sort((a, b) => shareOf(b) - shareOf(a));
    const forecast = this.samples.forecast(nodes, cluster.alarms);
    const isWatched =
      can(cluster, 'maintenance') && (sizeBytes >= MIN_WARNED_BYTES || nearMs(forecast) !== null);
    this.#monitor.setQuotaWarning(
      isWatched && fullest !== undefined
        ? quotaWarning(fullest.dbSizeBytes ?? 0, fullest.quotaBytes, forecast)
        : null,
    );
  }

  /** Only the plan for a filling database needs it, and every change causes a new diagnosis. */
  #reportGrowth(overview: ClusterOverview): void {
    const evidence = overview.cluster.quotaWarning && {
      ...growthEvidence(
        overview,
        this.samples.forecast(overview.nodes, overview.cluster.alarms),
        this.writes.recent(),
      ),
      isReclaimFutile: futileBytes(this.#view(overview), this.usage.lastScan, true) !== null,
    };
    this.#monitor.setGrowth(evidence);
    // Deleted keys refute the verdict, and nothing else counts them while no view shows the storage.
    const hasWrites = (overview.revision ?? 0) > (this.usage.lastScan?.revision ?? Infinity);
    if (evidence?.isReclaimFutile && hasWrites) this.#readCount().catch(() => {});
  }

  /** Raftdeck's own nodes and snapshot files report an exact size. */
  #isInUseStale(bounds: ScanBounds, { cluster, nodes }: ClusterOverview): boolean {
    const mayLag = can(cluster, 'raft') && !can(cluster, 'ownStorage');
    const sized = nodes.filter(({ dbSizeBytes }) => dbSizeBytes !== null);
    const members = sized.map(({ name }) => name);
    return mayLag && this.#inUseLag.isStale(bounds, members);
  }

  #readSoon(): void {
    this.#lastRead = null;
    this.#poller.runSoon();
  }

  async #round(): Promise<void> {
    const { nodes, revision } = this.#monitor.overview();
    const isUp = nodes.some((node) => node.dbSizeBytes !== null);
    if (!isUp) return;
    const [atMs, applied] = [this.#clock.nowMs(), this.#monitor.applied()];
    const last = this.#lastRead;
    const isIdle = applied !== null && applied === last?.applied;
    if (isIdle && atMs - last.atMs < IDLE_POLL_MS) return;
    this.#lastRead = { atMs, applied };
    // Without a quorum nothing is written or compacted, and the reads would wait for hung members.
    const isLeaderless = this.#monitor.availability() === 'noQuorum';
    for (const { scrapes, status } of this.#monitor.observations().members) {
      const compactRevision = scrapes.at(-1)?.compactRevision ?? null;
      if (status !== null && compactRevision !== null) this.#probe.learned(compactRevision);
    }
    // Each read may fail independently, and the sizes are still shown.
    await Promise.allSettled([
      this.#readVersionFacts(),
      isLeaderless ? null : settlesWithin(COUNT_WAIT_MS, this.#readCount(), this.#clock),
      // Another client may have compacted since the metrics were read.
      isLeaderless ? null : this.#readCompaction(revision ?? 0),
    ]);
  }

  async #readCompaction(revision: number): Promise<void> {
    if (this.access.probeKey === null) return;
    await this.#probe.refresh(revision);
    const { compactRevision } = this.#probe;
    if (compactRevision === null) return;
    this.#compactionTime.observed(compactRevision, this.#monitor.overview().atMs);
  }

  async #readVersionFacts(): Promise<void> {
    this.#defragNeedsRoom = await this.#etcd.mayBe('defragmentNeedsRoom');
  }

  async #readCount(): Promise<void> {
    this.#keyCount = (await this.#monitor.keys.read()).count;
  }

  #autoCompaction(): StorageView['autoCompaction'] {
    if (this.#supervisor === null) return null;
    // The definition's schema allows more values than this call can set.
    const setting = this.#supervisor.definition.autoCompaction as AutoCompaction | null;
    const restarting = this.#rolling?.waiting ?? [];
    if (restarting.length > 0) return { setting, waiting: restarting, isCut: false };
    const waiting = this.#supervisor.outdated();
    return { setting, waiting, isCut: waiting.length > 0 };
  }

  #quotaBytes({ cluster, nodes }: ClusterOverview): number | null {
    if (can(cluster, 'database')) return null;
    const reported = nodes.flatMap(({ quotaBytes }) => quotaBytes ?? []);
    const smallest = reported.length === 0 ? null : Math.min(...reported);
    return this.#supervisor === null ? smallest : quotaOf(this.#supervisor.definition);
  }

  #memberOf(node: NodeView): StorageMember[] {
    const { name, memberId, role, dbSizeBytes, dbSizeInUseBytes } = node;
    if (memberId === null || dbSizeBytes === null) return [];
    const sizes = {
      dbSizeBytes,
      dbSizeInUseBytes: dbSizeInUseBytes ?? 0,
      quotaBytes: node.quotaBytes,
    };
    const isCopied = this.work.isRunning('snapshot', memberId);
    return [{ name, memberId, role, ...sizes, ...(isCopied ? { isCopied } : {}) }];
  }

  #view(overview: ClusterOverview = this.#monitor.overview()): StorageView {
    const { cluster, nodes, revision, atMs } = overview;
    const compactRevision = this.#probe.compactRevision;
    const bounds = { compactRevision: compactRevision ?? 0, revision: revision ?? 0 };
    return {
      ...(cluster.store === undefined ? {} : { store: cluster.store }),
      members: nodes.flatMap((node) => this.#memberOf(node)),
      quotaBytes: this.#quotaBytes(overview),
      revision: revision ?? 0,
      compactRevision,
      compactedAtMs: this.#compactionTime.of(compactRevision),
      keyCount: this.#keyCount,
      autoCompaction: this.#autoCompaction(),
      alarms: this.#monitor.observations().alarms.map((alarm) => ({
        ...alarm,
        name: nodes.find(({ memberId }) => memberId === alarm.memberId)?.name ?? alarm.memberId,
      })),
      samples: this.samples.after(0),
      forecast: this.samples.forecast(nodes, cluster.alarms),
      unreachable: nodes.filter((node) => node.dbSizeBytes === null).map(unreachableReason),
      defragNeedsRoom: this.#defragNeedsRoom,
      isInUseStale: this.#isInUseStale(bounds, overview),
      atMs,
    };
  }
}
