import type { Disposable } from '#base/disposable.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import { MAX_RESTARTS_KEPT } from '../rules/crash-loop.ts';
import { type Assessment, diagnose } from '../rules/diagnose.ts';
import { compareRevisions } from '../rules/diverged.ts';
import { FLAPPING_PERIOD_MS } from '../rules/leader-flapping.ts';
import { isResponding } from '../rules/members.ts';
import type {
  AuthComparison,
  ClusterSnapshot,
  Comparison,
  MemberSnapshot,
  Observations,
} from '../rules/observations.ts';
import { ComparisonRecord } from './comparison-record.ts';
import { Sample, type SampleSources } from './sample.ts';

/** The time between rounds. A round costs a member three small requests, and at times a scrape. */
const INTERVAL_MS = {
  examining: 250,
  sampling: 600,
  full: 5_000,
  background: 15_000,
  listed: 300_000,
} as const;
/** A scrape costs etcd several milliseconds of CPU time, so it is not part of every round. */
const SCRAPE_EVERY_MS = { examining: 500, changed: 1_000, usual: 4_500 } as const;
/** After a change, the metrics are read more often for this long. */
const CHANGED_FOR_MS = 6_000;
/** After a longer gap between rounds, the earlier observations are stale. A planned pause does not count, except for a view. */
const MAX_GAP_MS = 45_000;
/** Stretches the intervals in turn, so that the probes do not keep step with a periodic stall. */
const STRETCHES = [1, 0.7, 1.25, 0.85, 1.15, 0.6, 1.4] as const;

export interface CollectorOptions extends SampleSources {
  /** Returns the state from the regular polls. */
  snapshot: () => ClusterSnapshot;
  /** Returns whether the cluster is being polled, and its members are known. */
  isReady: () => boolean;
  /** Returns how closely the cluster is followed; null if it is not, which stops the rounds. */
  interest: () => 'full' | 'background' | 'listed' | null;
  /** Stores a divergence. */
  comparisonFile: string | undefined;
  onChange: () => void;
}

interface Examination {
  /** In addition to those of the connection. */
  metricsEndpoints: readonly string[];
  isFull: boolean;
  /** In place of the detected or chosen one. */
  deployment?: DeploymentId | undefined;
}

interface Reach {
  reach: MemberSnapshot['reach'];
  sinceMs: number;
  /** Its connections have failed, and not merely timed out, since it last responded. */
  hasFailed: boolean;
  returnsAtMs: number[];
}

/** Collects the observations for the diagnosis while a cluster is polled, more often while a result is pending. */
export class Collector implements Disposable {
  readonly #options: CollectorOptions;
  readonly #comparisons: ComparisonRecord;
  #sample: Sample;
  readonly #examinations = new Set<Examination>();
  /** By member name. */
  readonly #reaches = new Map<string, Reach>();
  #authComparison: AuthComparison | string | null = null;
  #deployment: DeploymentId | null = null;
  #fingerprint = '';
  #leadership: string | null = null;
  #changedAtMs = Number.NEGATIVE_INFINITY;
  #startedAtMs = 0;
  #roundAtMs = Number.NEGATIVE_INFINITY;
  #rounds = 0;
  /** The cluster has been merely listed since the last round. */
  #hasPaused = false;
  #isSampling = false;
  #wasExamined = false;
  #cancelTimer: (() => void) | null = null;

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#comparisons = new ComparisonRecord(options.comparisonFile);
    this.#sample = new Sample(options, options.onChange);
  }

  observations(cluster: ClusterSnapshot): Observations {
    const { access, clock, wallClockMs } = this.#options;
    const [sample, metricsUrls] = [this.#sample, this.#metricsUrls()];
    const responding = cluster.members.filter(isResponding);
    const isExamined =
      this.#rounds > 0 && responding.every((member) => sample.hasExamined(member, metricsUrls));
    const members = cluster.members.map((member) => ({
      ...sample.of(member, metricsUrls),
      reachSinceMs: this.#reaches.get(member.name)?.sinceMs ?? 0,
      returnsAtMs: this.#reaches.get(member.name)?.returnsAtMs ?? [],
    }));
    const hasUsers = members.some(({ scrapes }) => (scrapes.at(-1)?.authRevision ?? 0) > 1);
    const compacts = members.some(({ flags }) => flags !== 'unread' && flags?.hasAutoCompaction);
    const named = [...this.#examinations].findLast(({ deployment }) => deployment !== undefined);
    return {
      ...cluster,
      nowMs: clock.nowMs(),
      unixMs: wallClockMs(),
      hasAutoCompaction: cluster.hasAutoCompaction || compacts,
      chosenDeployment: named?.deployment ?? this.#deployment,
      members,
      examined: isExamined ? 'all' : this.#wasExamined ? 'some' : 'none',
      observedSinceMs: this.#rounds > 0 ? this.#startedAtMs : clock.nowMs(),
      electionsAtMs: sample.electionsAtMs,
      replication: sample.replication,
      leases: sample.leases,
      comparison: this.#comparisons.of(cluster.clusterId),
      comparisonError: this.#comparisons.error,
      usesAuth: hasUsers || (access.tokens?.known() ?? null) !== null,
      authComparison: this.#authComparison,
      addresses: sample.addresses(cluster),
      metricsPorts: cluster.hasMemberList ? [] : sample.metricsPorts(metricsUrls),
    };
  }

  /** Takes the latest polls into account, starts a round if they show a change, and returns the diagnosis. */
  update(cluster: ClusterSnapshot): Assessment {
    if (cluster.availability === 'stopped' && this.#rounds > 0) this.reset();
    if (this.#options.isReady()) this.#noteChanges(cluster);
    this.#recordConflict(cluster);
    const seen = this.observations(cluster);
    const assessment = diagnose(seen);
    this.#wasExamined ||= seen.examined === 'all' && cluster.availability === 'served';
    const startsSampling = assessment.diagnosis.isSampling && !this.#isSampling;
    this.#isSampling = assessment.diagnosis.isSampling;
    if (startsSampling && this.#cancelTimer !== null) this.#schedule();
    return assessment;
  }

  /** Call it when a follower arrives or leaves, or the interest has risen. */
  followersChanged(): void {
    if (this.#options.interest() === null) {
      this.#stop();
      // The next follower causes a round.
      this.#fingerprint = '';
    } else if (this.#isStale()) {
      this.reset();
    } else if (this.#cancelTimer !== null) this.#schedule();
  }

  /** Speeds up the rounds until the result is disposed of. */
  examining(examination: Examination): Disposable {
    this.#examinations.add(examination);
    return { dispose: () => void this.#examinations.delete(examination) };
  }

  /** Resolves when every member has been probed after this call. */
  freshRound(isThorough: boolean): Promise<void> {
    return this.#round(true, isThorough);
  }

  /** Records the result of a comparison of hashes, or why there is none. */
  async recordComparison(result: Comparison | string): Promise<void> {
    if (typeof result === 'string') this.#comparisons.error = result;
    else await this.#comparisons.record(result, this.#options.snapshot().members);
    this.#options.onChange();
  }

  /** Records the result of a comparison of users and roles, or why there is none. A failure does not clear a difference. */
  recordAuthComparison(result: AuthComparison | string): void {
    const known = this.#authComparison;
    const groups = typeof known === 'object' && known !== null ? known.groups : [];
    const listed = this.#options.snapshot().members.map(({ id }) => id);
    const remaining = groups
      .map((ids) => ids.filter((id) => listed.includes(id)))
      .filter((ids) => ids.length > 0);
    const compared = typeof result === 'string' ? [] : result.groups.flat();
    const isCovered = remaining.every((ids) => ids.some((id) => compared.includes(id)));
    if (remaining.length < 2 || isCovered) this.#authComparison = result;
    this.#options.onChange();
  }

  chooseDeployment(deployment: DeploymentId | null): void {
    this.#deployment = deployment;
    this.#options.onChange();
  }

  /** Discards the observations. Call it when the connection or the cluster behind it has changed. */
  reset(): void {
    this.dispose();
    this.#sample = new Sample(this.#options, this.#options.onChange);
    this.#reaches.clear();
    this.#comparisons.error = null;
    this.#fingerprint = '';
    this.#leadership = null;
    this.#rounds = 0;
    this.#wasExamined = false;
  }

  dispose(): void {
    this.#stop();
    this.#sample.dispose();
  }

  #noteChanges(cluster: ClusterSnapshot): void {
    const nowMs = this.#options.clock.nowMs();
    for (const member of cluster.members) this.#noteReach(member, nowMs);
    this.#noteElection(cluster, nowMs);
    const fingerprint = JSON.stringify([
      cluster.availability,
      cluster.members.map(({ url, reach, process, status }) => [
        url,
        reach,
        process,
        status?.leaderId,
      ]),
    ]);
    if (fingerprint === this.#fingerprint) return;
    this.#fingerprint = fingerprint;
    this.#changedAtMs = nowMs;
    void this.#round(true, false);
  }

  #noteReach(member: MemberSnapshot, nowMs: number): void {
    const { name, reach, isSlow } = member;
    const known = this.#reaches.getOrInsertComputed(name, () => ({
      reach,
      sinceMs: 0,
      hasFailed: false,
      returnsAtMs: [],
    }));
    known.hasFailed ||= reach === 'silent' && !isSlow;
    if (known.reach === reach) return;
    known.reach = reach;
    known.sinceMs = nowMs;
    this.#sample.expireSettings(member);
    if (!isResponding(member) || !known.hasFailed) return;
    known.hasFailed = false;
    known.returnsAtMs = [...known.returnsAtMs, nowMs].slice(-MAX_RESTARTS_KEPT);
  }

  #noteElection({ members, leader }: ClusterSnapshot, nowMs: number): void {
    const terms = members.flatMap(({ isFollowing, status }) => (isFollowing && status?.term) || []);
    if (leader === null || terms.length === 0) return;
    const leadership = String(Math.max(...terms));
    const { electionsAtMs } = this.#sample;
    if (this.#leadership !== null && leadership !== this.#leadership) electionsAtMs.push(nowMs);
    if (nowMs - (electionsAtMs[0] ?? nowMs) > FLAPPING_PERIOD_MS) electionsAtMs.shift();
    this.#leadership = leadership;
  }

  /** A conflict is visible only while few writes arrive, so it is recorded like a difference of hashes. */
  #recordConflict(cluster: ClusterSnapshot): void {
    const seen = this.observations(cluster);
    const conflict = compareRevisions(seen);
    if (conflict === null) return;
    const known = seen.comparison?.isEqual === false ? seen.comparison.minorityIds : null;
    const isNew = known === null || conflict.minorityIds.some((id) => !known.includes(id));
    // If it cannot be saved, the finding still lasts until the app exits.
    if (isNew) this.#comparisons.record(conflict, cluster.members).catch(() => {});
  }

  async #round(isFresh: boolean, isThorough: boolean): Promise<void> {
    const cluster = this.#options.snapshot();
    const nowMs = this.#options.clock.nowMs();
    if (!this.#options.isReady() || cluster.availability === 'stopped') {
      this.#stop();
      this.#fingerprint = '';
      return;
    }
    if (this.#isStale()) this.reset();
    this.#hasPaused = false;
    if (this.#rounds === 0) this.#startedAtMs = nowMs;
    this.#roundAtMs = nowMs;
    this.#rounds += 1;
    this.#schedule();
    const isChanged = nowMs - this.#changedAtMs < CHANGED_FOR_MS;
    const pace = this.#examinations.size > 0 ? 'examining' : isChanged ? 'changed' : 'usual';
    const scrapeEveryMs = isFresh ? 0 : SCRAPE_EVERY_MS[pace];
    const metricsUrls = this.#metricsUrls();
    const isFull = [...this.#examinations].some((examination) => examination.isFull);
    await this.#sample.round(cluster, { scrapeEveryMs, metricsUrls, isFresh, isThorough, isFull });
  }

  #isStale(): boolean {
    const { clock, interest } = this.#options;
    const pauseMs = this.#hasPaused && interest() !== 'full' ? INTERVAL_MS.listed : 0;
    return this.#rounds > 0 && clock.nowMs() - this.#roundAtMs > pauseMs + MAX_GAP_MS;
  }

  #schedule(): void {
    this.#stop();
    const { clock, interest } = this.#options;
    const usual = interest();
    if (usual === null) return;
    this.#hasPaused ||= usual === 'listed';
    const isSampling = this.#isSampling && usual !== 'listed';
    const pace = this.#examinations.size > 0 ? 'examining' : isSampling ? 'sampling' : usual;
    const stretch = pace === usual ? 1 : (STRETCHES[this.#rounds % STRETCHES.length] ?? 1);
    const delayMs = Math.max(0, this.#roundAtMs + stretch * INTERVAL_MS[pace] - clock.nowMs());
    this.#cancelTimer = clock.setTimer(delayMs, () => void this.#round(false, false));
  }

  #stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #metricsUrls(): string[] {
    const examined = [...this.#examinations].flatMap(({ metricsEndpoints }) => metricsEndpoints);
    return this.#options.metrics.addresses(examined);
  }
}
