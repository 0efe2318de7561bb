import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type {
  ClusterKind,
  ClusterSummary,
  ClusterTraits,
  QuotaWarning,
} from '#contract/clusters/summary.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import { NO_DIAGNOSIS } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Deadline, type RoundTrip } from '#remote/round-trip.ts';
import { Collector } from '../diagnosis/collect/collector.ts';
import { type Assessment, diagnose } from '../diagnosis/rules/diagnose.ts';
import type {
  AuthComparison,
  Availability,
  ClusterSnapshot,
  Comparison,
  Observations,
} from '../diagnosis/rules/observations.ts';
import { KeyCounter } from '../shared/key-counter.ts';
import { MetricsSource } from '../shared/metrics-source.ts';
import { Attention } from './attention.ts';
import { availabilityOf, countedMembers, snapshotOf } from './cluster-snapshot.ts';
import { ClusterState } from './cluster-state.ts';
import { composeOverview, type OverviewSources } from './compose-overview.ts';
import type { NewEvent } from './event-log.ts';
import { type ExaminationPlan, examine } from './examination.ts';
import { composeKineOverview } from './kine-overview.ts';
import { MemberSampler, type SamplerOptions } from './member-sampler.ts';
import type { MemberFacts } from './overview-model.ts';
import { type Interest, PollSchedule } from './poll-schedule.ts';

/** How long a caller that needs a fresh overview waits for the slowest member. */
const FRESH_TIMEOUT_MS = 3_000;
/** Batches the responses of one poll into one overview. */
const PUBLISH_DELAY_MS = 25;
/** Batches the revisions of consecutive writes. */
const WRITES_DELAY_MS = 100;
/** While a healthy local cluster does not change, an overview is published only for every second poll. */
const UNCHANGED_FOR_MS = 1_800;
/** The revision counts as current for this long after a member's response. */
const CURRENT_FOR_MS = 1_000;

export interface MonitorOptions extends SamplerOptions {
  id: string;
  kind: ClusterKind;
  traits: () => ClusterTraits;
  /** Returns whether the app has started the nodes with automatic compaction. */
  hasAutoCompaction?: () => boolean;
  /** Stores a divergence of the members' data. */
  comparisonFile?: string;
}

/**
 * Publishes a cluster's overview, and polls the cluster only while it has followers. PollSchedule decides when to poll,
 * MemberSampler sends the requests, ClusterState keeps the history, and Collector adds what the diagnosis needs.
 * Attention decides whether a cluster that is merely listed may be polled rarely.
 */
export class ClusterMonitor implements Disposable {
  /** Every service reads the members' metrics through this source. */
  readonly metrics: MetricsSource;
  readonly keys: KeyCounter;
  readonly #clock: Clock;
  readonly #roundTrip: RoundTrip;
  readonly #sampler: MemberSampler;
  readonly #state: ClusterState;
  readonly #schedule: PollSchedule;
  readonly #collector: Collector;
  readonly #attention: Attention;
  readonly #recoveries: Disposable;
  readonly #sources: OverviewSources;
  readonly #followers: Record<Interest, Emitter<ClusterOverview>> = {
    full: new Emitter(),
    background: new Emitter(),
    listed: new Emitter(),
  };
  readonly #observers = new Emitter<ClusterOverview>();
  readonly #revisionObservers = new Emitter<ClusterOverview>();
  /** The latest response of any member. Only the wall clock is certain to advance while the computer sleeps. */
  #lastResponse = { monotonicMs: 0, wallMs: Number.NEGATIVE_INFINITY };
  #published: ClusterOverview | null = null;
  /** The last diagnosis. It is current unless a record is pending. */
  #assessment: Assessment | null = null;
  /**
   * Set while nothing has changed since a settled cluster was diagnosed. Polls then reuse that diagnosis, and are
   * recorded but not published before `untilMs`. Every probe and scrape counts as a change.
   */
  #unchanged: { assessment: Assessment; untilMs: number } | null = null;
  #cancelPublish: (() => void) | null = null;
  /** How often the polling has started again because its first timeouts were too short for the distance. */
  #restarts = 0;
  #disposed = false;

  constructor(options: MonitorOptions) {
    const { kind, clock, wallClockMs } = options;
    const onChange = (): void => this.#publishSoon();
    const interest = (): Interest | null => (this.#disposed ? null : this.#interest());
    const isPolled = (): boolean => this.#interest() !== null;
    const sampler = new MemberSampler({ kind, engine: options.traits().engine }, options);
    const state = new ClusterState({ sampler, clock, wallClockMs, isPolled, onChange });
    this.metrics = new MetricsSource(options.access);
    const members = () => countedMembers(sampler.facts());
    this.keys = new KeyCounter({
      etcd: sampler.toCluster,
      metrics: this.metrics,
      clock,
      members,
      denial: options.access.permissions.denial({ dependsOnlyOnRole: true }),
    });
    this.#clock = clock;
    this.#attention = new Attention(clock);
    this.#roundTrip = options.access.roundTrip;
    this.#sampler = sampler;
    this.#state = state;
    const onPoll = (hasChanged: boolean): void => (hasChanged ? onChange() : this.#recordSoon());
    const hasUsers = () => this.#attention.hasUsers;
    this.#schedule = new PollSchedule({
      sampler,
      state,
      clock,
      wallClockMs,
      interest,
      hasUsers,
      onPoll,
    });
    // Another connection, such as that of a watch, may notice first that an address is back.
    this.#recoveries = options.access.dials.recoveries.on(() => this.#schedule.pollNow());
    this.#sources = { ...options, sampler, state, quotaWarning: null };
    this.#collector = new Collector({
      toMembers: sampler.toMembers,
      toCluster: sampler.toCluster,
      access: options.access,
      metrics: this.metrics,
      keys: this.keys,
      clock,
      wallClockMs,
      snapshot: () => snapshotOf(this.#sources, sampler.facts()),
      isReady: () => this.isSurveyed() && !sampler.isKine && !this.#schedule.isBackingOff,
      interest,
      comparisonFile: options.comparisonFile,
      onChange,
    });
  }

  /** As in the cluster summary, without the cost of building one. */
  get store(): ClusterSummary['store'] {
    return this.#sampler.isOnDatabase ? 'database' : undefined;
  }

  /**
   * Sends the current overview immediately, then every update. The lower interests poll less often, and `listed` does not
   * contact a remote cluster before `check` or `use` is called.
   */
  follow(listener: (overview: ClusterOverview) => void, interest: Interest = 'full'): Disposable {
    const isDeferred = interest === 'listed' && this.#sampler.connection.kind === 'remote';
    if (isDeferred ? !this.#state.isPolled : this.#isOutdated) this.#state.markOutdated();
    this.#state.discountGap(this.#state.last.members);
    this.#published = null;
    this.#unchanged = null;
    if (!isDeferred || !this.#state.isPolled) this.#assessment = null;
    const subscription = this.#followers[interest].on(listener);
    this.#collector.followersChanged();
    listener(this.#reuseDiagnosis());
    if (!isDeferred || this.#attention.isUsed) this.#schedule.pollNow();
    return {
      dispose: () => {
        subscription.dispose();
        this.#collector.followersChanged();
        if (this.#state.isPolled) return;
        this.#schedule.stop();
        this.#sampler.markStale();
      },
    };
  }

  /** Polls a listed cluster that has not been contacted yet, or is unreachable. Returns false if it is neither. */
  check(): boolean {
    const isDue = !this.#schedule.isRunning || this.#schedule.isBackingOff;
    if (isDue) this.#schedule.pollNow();
    return isDue;
  }

  /** Marks the cluster as in use until the result is disposed of. If it is merely listed, it is polled immediately. */
  use(): Disposable {
    if (this.#attention.isUsed || !this.#state.isPolled) return this.#attention.use();
    const wakes = this.#isOutdated || !this.#schedule.isRunning;
    const usage = this.#attention.use();
    if (wakes) {
      this.#state.markOutdated();
      this.poke();
    }
    this.#collector.followersChanged();
    return usage;
  }

  /** Returns an overview in which every member has been polled, even if the cluster had no followers. */
  freshOverview(): Promise<ClusterOverview> {
    return this.until(() => this.#state.isComplete, FRESH_TIMEOUT_MS);
  }

  /** Collects fresh evidence, and returns the overview that is based on it. */
  async examine(plan: ExaminationPlan): Promise<ClusterOverview> {
    const interest = this.follow(() => {});
    const pace = this.#collector.examining({
      metricsEndpoints: plan.metricsEndpoints ?? [],
      isFull: plan.depth === 'full',
      deployment: plan.deployment,
    });
    const subject = {
      sampler: this.#sampler,
      collector: this.#collector,
      clock: this.#clock,
      roundTrip: this.#roundTrip,
      isSurveyed: () => this.isSurveyed(),
      // kine has nothing to examine beyond whether it responds.
      isDisposed: () => this.#disposed || (this.#sampler.isKine && this.isSurveyed()),
      observations: () => this.observations(),
    };
    try {
      const restarts = this.#restarts;
      await examine(subject, plan);
      // A restart has discarded the evidence of the first steps.
      if (this.#restarts !== restarts) await examine(subject, plan);
      this.#publish();
      return this.overview();
    } finally {
      pace.dispose();
      if (plan.deployment !== undefined) this.#publishSoon();
      interest.dispose();
    }
  }

  /** Returns what the diagnosis is based on, without sending a request. */
  observations(): Observations {
    return this.#collector.observations(snapshotOf(this.#sources, this.#sampler.facts()));
  }

  availability(): Availability {
    return availabilityOf(this.#sources, this.#sampler.facts());
  }

  /** Sets the deployment that the plans are for. null returns to the detected one. */
  chooseDeployment(deployment: DeploymentId | null): void {
    this.#collector.chooseDeployment(deployment);
  }

  /** Passes the result of a comparison of hashes to the diagnosis, or the reason why there is none. */
  recordComparison(result: Comparison | string): Promise<void> {
    return this.#collector.recordComparison(result);
  }

  /** Like `recordComparison`, for the members' users and roles. */
  recordAuthComparison(result: AuthComparison | string): void {
    this.#collector.recordAuthComparison(result);
  }

  /**
   * Returns the first overview that satisfies `predicate`, or the latest one after the timeout, which grows with the
   * distance to the cluster.
   */
  async until(
    predicate: (overview: ClusterOverview) => boolean,
    timeoutMs: number,
  ): Promise<ClusterOverview> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const deadline = new Deadline(timeoutMs, () => this.#roundTrip.factor, this.#clock);
    const cancelTimer = deadline.setTimer(resolve);
    const subscription = this.follow((overview) => {
      if (predicate(overview)) resolve();
    });
    await promise;
    cancelTimer();
    const overview = this.overview();
    subscription.dispose();
    return overview;
  }

  /** Receives every published overview without causing any polling. */
  observe(listener: (overview: ClusterOverview) => void): Disposable {
    return this.#observers.on(listener);
  }

  /** Like `observe`, but skips overviews that repeat an old revision, as during an outage or after a sleep. */
  observeRevisions(listener: (overview: ClusterOverview) => void): Disposable {
    return this.#revisionObservers.on(listener);
  }

  /** Publishes and polls immediately. Call it after a process or a trait has changed. */
  poke(): void {
    if (this.#disposed) return;
    this.#publish();
    if (this.#state.isPolled) this.#schedule.pollNow();
  }

  /** Discards all responses and reconnects. Call it after the credentials or endpoints were replaced. */
  reconnect(): void {
    this.#sampler.reconnect();
    this.#state.reconnected();
    this.keys.forget();
    this.#collector.reset();
    this.#schedule.expireMemberList();
    this.poke();
  }

  /** Takes a revision from a response to another request, such as a write by the app. */
  noteRevision(revision: number): void {
    if (revision <= (this.#state.revision ?? 0)) return;
    this.#state.revision = revision;
    this.#publishSoon(WRITES_DELAY_MS);
  }

  /** Sets the warning in the cluster's summary. */
  setQuotaWarning(warning: QuotaWarning | null): void {
    if (isDeepStrictEqual(warning, this.#sources.quotaWarning)) return;
    this.#sources.quotaWarning = warning;
    this.#publishSoon();
  }

  /** Sets what the plan for a filling database states about its writer. */
  setGrowth(growth: ClusterSnapshot['growth']): void {
    if (isDeepStrictEqual(growth, this.#sources.growth)) return;
    this.#sources.growth = growth;
    this.#publishSoon();
  }

  /** Logs an event that the app itself caused, such as a compaction. */
  record(event: NewEvent): void {
    this.#state.log.add(event);
    this.#publishSoon();
  }

  /** While it is set, a rejected request does not mean that the user must log in. */
  setChangingLogin(isChanging: boolean): void {
    this.#sources.isChangingLogin = isChanging;
    this.#publishSoon();
  }

  /** Attributes the member's missing responses to a defragmentation until the result is disposed of. */
  defragmenting(member: string): Disposable {
    return this.#sampler.defragmenting(member);
  }

  /** Returns the overview from the latest responses, without polling. */
  overview(): ClusterOverview {
    return this.#compose(this.#sampler.facts(), (snapshot) =>
      diagnose(this.#collector.observations(snapshot)),
    );
  }

  /** Like `overview`, but reuses the published one while it is current. Use it in a poll, because a diagnosis is costly. */
  latest(): ClusterOverview {
    const isCurrent = this.#state.isPolled && this.#cancelPublish === null;
    return (isCurrent ? this.#published : null) ?? this.overview();
  }

  /** Reuses the last diagnosis while it is current, because the cluster list reads every summary after each change. */
  summary(): ClusterSummary {
    return this.#reuseDiagnosis().cluster;
  }

  /** Returns when the oldest of the members' current responses was requested, on the monotonic clock. */
  requestedAtMs(): number {
    const times = this.#sampler.facts().map(({ respondedAtMs, latencyMs }) => {
      return (respondedAtMs ?? Number.POSITIVE_INFINITY) - (latencyMs ?? 0);
    });
    return Math.min(...times);
  }

  /** See ClusterState.applied. */
  applied(): string | null {
    return this.#state.applied();
  }

  /** Returns the address at which a member responds; null if it is not routable. */
  urlOf(member: string): string | null {
    return this.#sampler.urlOf(member);
  }

  dispose(): void {
    this.#disposed = true;
    this.#schedule.stop();
    this.#recoveries.dispose();
    this.#cancelPublish?.();
    this.#collector.dispose();
    this.#sampler.dispose();
  }

  /** Returns whether the members are known, and each has been polled. */
  isSurveyed(): boolean {
    const isLive = !this.#disposed && this.#sampler.connection.kind !== 'snapshot';
    return isLive && this.#state.isComplete && this.#sampler.isSurveyed;
  }

  #reuseDiagnosis(): ClusterOverview {
    if (!this.#state.isPolled || this.#cancelPublish !== null) return this.overview();
    return this.#compose(this.#sampler.facts(), (snapshot) => {
      this.#assessment ??= diagnose(this.#collector.observations(snapshot));
      return this.#assessment;
    });
  }

  #compose(
    members: MemberFacts[],
    assess: (snapshot: ClusterSnapshot) => Assessment,
  ): ClusterOverview {
    const { snapshot, startFailure } = this.#sources.traits();
    if (this.#sampler.isKine) return composeKineOverview(this.#sources, members);
    if (snapshot === undefined) {
      return composeOverview(this.#sources, members, assess(snapshotOf(this.#sources, members)));
    }
    // An opened snapshot has no members that could be slow or lose their quorum.
    const health = startFailure === undefined ? 'healthy' : 'unreachable';
    return composeOverview(this.#sources, members, {
      health,
      diagnosis: NO_DIAGNOSIS,
      members: [],
    });
  }

  #interest(): Interest | null {
    if (this.#followers.full.hasListeners) return 'full';
    if (this.#followers.background.hasListeners) return 'background';
    if (!this.#followers.listed.hasListeners) return null;
    return this.#attention.isNeeded ? 'background' : 'listed';
  }

  /** The supervisor reports the state of local nodes without a poll. */
  get #isOutdated(): boolean {
    return !this.#sampler.hasProcesses && this.#schedule.isOutdated;
  }

  #publishSoon(delayMs = PUBLISH_DELAY_MS): void {
    this.#unchanged = null;
    this.#recordSoon(delayMs);
  }

  #recordSoon(delayMs = PUBLISH_DELAY_MS): void {
    if (this.#cancelPublish !== null || this.#disposed) return;
    this.#cancelPublish = this.#clock.setTimer(delayMs, () => this.#record());
  }

  #publish(): void {
    this.#unchanged = null;
    this.#record();
  }

  /** Records the latest responses and, unless they repeat a recent overview, publishes them. */
  #record(): void {
    this.#cancelPublish?.();
    this.#cancelPublish = null;
    if (this.#disposed) return;
    if (this.#sampler.hasTimedOutEarly) {
      // Those timeouts say nothing about the members, and neither does anything that was concluded from them.
      this.#restarts += 1;
      this.reconnect();
      return;
    }
    this.#sampler.forgetExited();
    const hadLeader = this.#state.last.leader !== null;
    const members = this.#sampler.facts();
    const leader = this.#state.record(members);
    // Polling speeds up as soon as the leader is lost.
    if (hadLeader && leader === null) this.#schedule.reschedule();
    const nowMs = this.#clock.nowMs();
    if (this.#unchanged !== null && nowMs < this.#unchanged.untilMs) return;
    let assessment = this.#unchanged?.assessment;
    const overview = this.#compose(members, (snapshot) => {
      assessment ??= this.#collector.update(snapshot);
      return assessment;
    });
    this.#published = overview;
    this.#assessment = assessment ?? null;
    const wasListed = this.#interest() === 'listed';
    this.#attention.observe(overview, assessment?.isSuspect ?? false);
    if (wasListed && this.#attention.isNeeded) this.#collector.followersChanged();
    const untilMs = nowMs + UNCHANGED_FOR_MS;
    this.#unchanged = assessment && this.#isSettled(overview) ? { assessment, untilMs } : null;
    this.#publishRevision(overview, members);
    for (const followers of Object.values(this.#followers)) followers.emit(overview);
    this.#observers.emit(overview);
  }

  /** Returns whether only a response or an event can change the overview. A pending read probe fails by time alone. */
  #isSettled({ cluster, diagnosis }: ClusterOverview): boolean {
    const isRead = this.#sampler.isProbed || this.#sampler.probe.hasCompleted;
    const isHealthy = cluster.health === 'healthy' && !diagnosis.isSampling;
    return isHealthy && !isRead && this.#state.isComplete;
  }

  #publishRevision(overview: ClusterOverview, members: readonly MemberFacts[]): void {
    const { atMs, leader, cluster } = overview;
    const monotonicMs = Math.max(...members.map(({ respondedAtMs }) => respondedAtMs ?? 0));
    if (monotonicMs > this.#lastResponse.monotonicMs)
      this.#lastResponse = { monotonicMs, wallMs: atMs };
    const isServing =
      leader !== null || cluster.health === 'healthy' || cluster.health === 'degraded';
    const isRecent = atMs - this.#lastResponse.wallMs <= CURRENT_FOR_MS;
    if (this.#state.isComplete && isServing && isRecent) this.#revisionObservers.emit(overview);
  }
}
