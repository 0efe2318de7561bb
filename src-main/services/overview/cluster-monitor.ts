import { idToHex } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/disposable.ts';
import type {
  ClusterHealth,
  ClusterKind,
  ClusterSummary,
  ClusterTraits,
} from '../../contract/clusters/summary.ts';
import type { ClusterOverview } from '../../contract/overview/overview.ts';
import type { Access } from '../../remote/access.ts';
import { EtcdConnection } from '../../remote/connection.ts';
import { Signal } from '../shared/signal.ts';
import { areOnDatabase, DATABASE, databaseJudge, findDatabase } from './database-nodes.ts';
import { electionIn, sinceLost } from './election.ts';
import { EventLog, type NewEvent } from './event-log.ts';
import { LeaderHistory, type NewLeader } from './leader-history.ts';
import { MemberAnswers } from './member-answers.ts';
import type { MemberAddress, MemberSource } from './member-list.ts';
import { Outage } from './outage.ts';
import { changesOf } from './overview-events.ts';
import {
  canElect,
  isAlive,
  type Judge,
  type Leadership,
  lastCrashOf,
  type MemberFacts,
  raftJudge,
  toNodeView,
  warningsOf,
} from './overview-model.ts';
import { ServiceProbe } from './service-probe.ts';

/** How often members are asked while somebody looks at the overview. */
const POLL_MS = 1_000;
/** And while there is no leader: an election is over within a few of these. */
const ELECTION_POLL_MS = 250;
/** While only the list of clusters is shown. */
const BACKGROUND_POLL_MS = { local: 2_000, remote: 5_000 };
/**
 * While looks bring nothing new the leader of a local cluster tells as much as all members would, who are asked every
 * third time; and at once if the leader has news, or takes longer than this.
 */
const LOOKS_AT_ALL = 3;
const LEADER_LATE_MS = 100;
/** How often a cluster is asked who its members are. */
const MEMBERS_EVERY_MS = { full: 1_500, background: 10_000 };
/** How long whoever needs to know now waits for the slowest member. */
const LOOK_MS = 3_000;
/** Answers of one round travel together. */
const PUBLISH_DELAY_MS = 25;
/** And what a run of many writes brings. */
const WRITES_DELAY_MS = 100;
/** A longer pause between polls means that the app was suspended. */
const SUSPENDED_MS = 15_000;

export interface MonitorOptions {
  id: string;
  kind: ClusterKind;
  traits: () => ClusterTraits;
  endpoints: () => string[];
  members: MemberSource;
  access: Access;
  clock: Clock;
  wallClockMs: () => number;
}

/** Watches one cluster's members while somebody wants to know, and tells what it sees. */
export class ClusterMonitor implements Disposable {
  readonly #options: MonitorOptions;
  /** Its own channels: a Status must not queue behind somebody's big value. */
  readonly #connection: EtcdConnection;
  /** Also to where members say that they are; somebody else may answer there. */
  readonly #toMembers: EtcdConnection;
  readonly #log: EventLog;
  readonly #overviews = new Signal<ClusterOverview>();
  readonly #background = new Signal<ClusterOverview>();
  readonly #observers = new Signal<ClusterOverview>();
  readonly #answers: MemberAnswers;
  readonly #probe: ServiceProbe;
  #last: { members: MemberFacts[]; leader: Leadership | null } = { members: [], leader: null };
  readonly #history: LeaderHistory;
  readonly #outage = new Outage();
  #notedAtMs = 0;
  /** The names of the members that this app is defragmenting. */
  readonly #defragmenting = new Set<string>();
  #revision: number | null = null;
  /** No member answers: the next one that does may begin anew, without the data of before. */
  #isSilent = true;
  /** Connections are new, and not every member was asked through them: that none leads is not known yet. */
  #isAnew = false;
  #clusterIdHex: string | null = null;
  #membersReadAtMs = Number.NEGATIVE_INFINITY;
  /** What members had applied then. */
  #membersReadAt: string | null = null;
  /** In a row, without any news. */
  #calmLooks = 0;
  #cancelTick: (() => void) | null = null;
  #cancelPublish: (() => void) | null = null;
  #disposed = false;

  constructor(options: MonitorOptions) {
    this.#options = options;
    const { access } = options;
    this.#connection = new EtcdConnection(options.endpoints(), { access });
    this.#toMembers = new EtcdConnection(options.endpoints(), { access });
    this.#answers = new MemberAnswers(this.#toMembers, () => this.#ownAddresses());
    this.#probe = new ServiceProbe(this.#connection, options.wallClockMs);
    this.#log = new EventLog(options.wallClockMs);
    this.#history = new LeaderHistory(this.#log);
  }

  /** The newest known, at once, and then every one. `background` asks less often. */
  follow(
    listener: (overview: ClusterOverview) => void,
    interest: 'full' | 'background' = 'full',
  ): Disposable {
    this.#doubtGap(this.#last.members);
    const signal = interest === 'full' ? this.#overviews : this.#background;
    const subscription = signal.on(listener);
    listener(this.overview());
    this.#tickNow();
    return {
      dispose: () => {
        subscription.dispose();
        if (this.#isWanted()) return;
        this.#stopTicking();
        this.#answers.age();
      },
    };
  }

  /** What is known once every member was asked, also while nobody follows. */
  look(): Promise<ClusterOverview> {
    return this.until(() => this.#isComplete(), LOOK_MS);
  }

  /** The first overview that is so, or after that time the last one. */
  async until(
    holds: (overview: ClusterOverview) => boolean,
    withinMs: number,
  ): Promise<ClusterOverview> {
    let cancelTimer = () => {};
    let following: Disposable | undefined;
    await new Promise<void>((resolve) => {
      cancelTimer = this.#options.clock.setTimer(withinMs, resolve);
      following = this.follow((overview) => {
        if (holds(overview)) resolve();
      });
    });
    cancelTimer();
    const overview = this.overview();
    following?.dispose();
    return overview;
  }

  /** What others made it look at; asks for nothing itself. */
  observe(listener: (overview: ClusterOverview) => void): Disposable {
    return this.#observers.on(listener);
  }

  /** Something happened to a process: look at once. */
  poke(): void {
    if (this.#disposed) return;
    this.#publish();
    if (this.#isWanted()) this.#tickNow();
  }

  /** After access or endpoints were replaced: looks anew, as at a cluster it never saw. */
  reconnect(): void {
    this.#answers.clear();
    this.#probe.reset();
    this.#options.members.reset();
    this.#membersReadAtMs = Number.NEGATIVE_INFINITY;
    this.#isAnew = true;
    this.#isSilent = true;
    this.#connection.reconnect(this.#options.endpoints());
    this.#toMembers.reconnect(this.#options.endpoints());
    this.poke();
  }

  /** An answer to somebody else told it, e.g. that to a write of the app. */
  learned(revision: number): void {
    if (revision <= (this.#revision ?? 0)) return;
    this.#revision = revision;
    this.#publishSoon(WRITES_DELAY_MS);
  }

  /** For what the app itself did, e.g. a compaction. */
  record(event: NewEvent): void {
    this.#log.add(event);
    this.#publishSoon();
  }

  /** Explains the member's silence as a defragmentation until the result is disposed of. */
  defragmenting(member: string): Disposable {
    this.#defragmenting.add(member);
    return { dispose: () => void this.#defragmenting.delete(member) };
  }

  /** As known now; roles and sizes for other services. */
  overview(): ClusterOverview {
    return this.#compose(this.#facts());
  }

  summary(): ClusterSummary {
    return this.overview().cluster;
  }

  /**
   * How far members have got in their logs: members and leases come and go by entries, so that as long as this stays
   * there are no others. null where that is not known, also while nobody looks.
   */
  applied(): string | null {
    const heard = this.#last.members.flatMap(({ status }) => status ?? []);
    const isListed = isList(this.#options.members.current()) && !this.#isOnDatabase;
    if (!isListed || !this.#isComplete() || heard.length === 0) return null;
    return heard.map(({ raftIndex, raftAppliedIndex }) => [raftIndex, raftAppliedIndex]).join();
  }

  /** Where this member answers; null where nothing leads to it. */
  urlOf(member: string): string | null {
    const address = this.#members().find((m) => m.name === member);
    return address === undefined ? null : this.#answers.of(address).url || null;
  }

  dispose(): void {
    this.#disposed = true;
    this.#stopTicking();
    this.#cancelPublish?.();
    this.#connection.dispose();
    this.#toMembers.dispose();
  }

  #isWanted(): boolean {
    return this.#overviews.hasListeners || this.#background.hasListeners;
  }

  /** While nobody looked there may have been a leader, unless too few of our own nodes ran. */
  #doubtGap(...seen: MemberFacts[][]): void {
    const nowMs = this.#options.wallClockMs();
    const wasPolled = this.#isWanted() && nowMs - this.#notedAtMs < SUSPENDED_MS;
    if (wasPolled || this.#outage.sinceMs === null) return;
    if (this.#options.kind === 'local' && !seen.some(canElect)) return;
    this.#outage.sinceMs = nowMs;
  }

  #stopTicking(): void {
    this.#cancelTick?.();
    this.#cancelTick = null;
  }

  /** Those that the cluster names, or else those that answer. */
  #members(): MemberAddress[] {
    const members = this.#options.members.current();
    return isList(members) ? this.#answers.withoutDoubles(members) : this.#answers.found(members);
  }

  get #isOnDatabase(): boolean {
    return areOnDatabase(this.#options.members.current());
  }

  get #judge(): Judge {
    return this.#isOnDatabase ? databaseJudge : raftJudge;
  }

  /** Of members of a local cluster the processes tell more, and sooner. No process tells of a database. */
  get #isProbed(): boolean {
    return this.#options.kind === 'remote' || this.#isOnDatabase;
  }

  /** Addresses that lead to this cluster for certain. */
  #ownAddresses(): string[] {
    if (this.#options.kind === 'remote') return this.#options.endpoints();
    const members = this.#options.members.current();
    return members.flatMap(({ process, urls }) => (process?.pid == null ? [] : urls));
  }

  #isComplete(): boolean {
    const isProbed = !this.#isProbed || this.#probe.hasAnswered;
    return this.#isWanted() && isProbed && this.#answers.isFresh();
  }

  #tickNow(): void {
    this.#calmLooks = 0;
    this.#tick();
  }

  #tick(): void {
    this.#stopTicking();
    if (this.#disposed || !this.#isWanted()) return;
    this.#refreshMembers();
    const leader = this.#calmLooks++ % LOOKS_AT_ALL === 0 ? null : this.#leaderOfAll();
    if (leader === null) this.#askAll();
    else void this.#askLeader(leader);
    this.#cancelTick = this.#options.clock.setTimer(this.#intervalMs(), () => this.#tick());
    // Also without any answer: time itself changes what is shown.
    this.#publishSoon();
  }

  #intervalMs(): number {
    const { leader, members } = this.#last;
    const isElecting = leader === null && members.some(isAlive);
    // A process that has just started serves any moment.
    const isRising = members.some((m) => m.process !== null && isAlive(m) && m.status === null);
    if ((isElecting || isRising) && this.#options.kind === 'local') return ELECTION_POLL_MS;
    if (!this.#overviews.hasListeners) return BACKGROUND_POLL_MS[this.#options.kind];
    return isElecting ? ELECTION_POLL_MS : POLL_MS;
  }

  #refreshMembers(): void {
    const now = this.#options.clock.nowMs();
    const applied = this.applied();
    const isOld = applied === null || applied !== this.#membersReadAt;
    const interest = this.#overviews.hasListeners && isOld ? 'full' : 'background';
    if (now - this.#membersReadAtMs < MEMBERS_EVERY_MS[interest]) return;
    this.#membersReadAtMs = now;
    this.#membersReadAt = applied;
    void this.#options.members.refresh().then(() => {
      if (this.#disposed) return;
      const urls = this.#options.members.current().flatMap((member) => member.urls);
      const own = this.#options.endpoints();
      const all = [...new Set([...own, ...urls])];
      const isKnown = this.#toMembers.endpoints.join() === all.join();
      // Nodes of ours come and go.
      this.#connection.setEndpoints(own);
      this.#toMembers.setEndpoints(all);
      if (!isKnown) this.#askAll();
    });
  }

  /** Where it answers, if all members do and all are processes of ours: when one of these ends the app hears it. */
  #leaderOfAll(): string | null {
    const { members, leader } = this.#last;
    const isWhole = members.every(({ process, status }) => process !== null && status !== null);
    const leading = isWhole ? members.find(({ name }) => name === leader?.name) : undefined;
    return leading?.clientUrl ?? null;
  }

  async #askLeader(url: string): Promise<void> {
    const lookNow = () => this.#tickNow();
    const cancel = this.#options.clock.setTimer(LEADER_LATE_MS, lookNow);
    const hasNews = await this.#answers.askAt(url);
    cancel();
    if (hasNews) lookNow();
  }

  #askAll(): void {
    const onAnswer = (hasNews = false) => {
      if (hasNews) this.#calmLooks = 0;
      this.#publishSoon();
    };
    this.#answers.ask(this.#options.members.current(), onAnswer);
    if (this.#isProbed) void this.#probe.ask().then(() => onAnswer());
  }

  #facts(): MemberFacts[] {
    return this.#members().map((address) => {
      const { name, peerUrl, isLearner, process } = address;
      const { url, ...answer } = this.#answers.of(address);
      const memberId = answer.memberId ?? address.listedId ?? null;
      const isDefragmenting = this.#defragmenting.has(name);
      const facts = {
        name,
        peerUrl,
        isLearner,
        process,
        clientUrl: url,
        ...answer,
        memberId,
        isDefragmenting,
      };
      if (process === null) return facts;
      const isDown = process.pid === null || process.paused;
      // That nobody listens yet is no error of a process that is starting.
      const isStarting = process.state === 'starting' && answer.status === null;
      const own = { ...facts, clientUrl: process.clientUrl };
      if (isDown || isStarting) return { ...own, ...SILENT, error: null };
      const isSilent = answer.status === null && answer.reach !== 'refuses';
      return isSilent ? { ...own, reach: 'silent' } : own;
    });
  }

  #publishSoon(delayMs = PUBLISH_DELAY_MS): void {
    if (this.#cancelPublish !== null || this.#disposed) return;
    this.#cancelPublish = this.#options.clock.setTimer(delayMs, () => this.#publish());
  }

  #publish(): void {
    this.#cancelPublish?.();
    this.#cancelPublish = null;
    if (this.#disposed) return;
    for (const { process } of this.#options.members.current()) {
      if (process?.pid === null) this.#answers.forget(process.clientUrl);
    }
    const wasElecting = this.#last.leader === null;
    const members = this.#facts();
    this.#isAnew &&= !this.#isComplete();
    if (!this.#isAnew && !this.#isOnDatabase) this.#noteLeader(members);
    const leader = this.#leaderOf(members);
    if (!this.#isAnew) {
      this.#note(members, leader);
      this.#last = { members, leader };
    }
    // The pace changes at once when a leader is lost.
    if (!wasElecting && leader === null && this.#cancelTick !== null) this.#reschedule();
    const overview = this.#compose(members);
    this.#overviews.emit(overview);
    this.#background.emit(overview);
    this.#observers.emit(overview);
  }

  /** Whom members still name may be gone: a cluster that answers nobody has no leader. */
  #leaderOf(members: readonly MemberFacts[]): Leadership | null {
    if (this.#isServed() === false) return null;
    return this.#isOnDatabase ? findDatabase(members) : this.#history.leaderOf(members);
  }

  #isServed(): boolean | null {
    if (!this.#isProbed) return null;
    return this.#probe.isServed(this.#options.wallClockMs());
  }

  #reschedule(): void {
    this.#stopTicking();
    this.#cancelTick = this.#options.clock.setTimer(this.#intervalMs(), () => this.#tick());
  }

  #noteLeader(members: readonly MemberFacts[]): void {
    const now = { wallMs: this.#options.wallClockMs(), monotonicMs: performance.now() };
    const elected = this.#history.observe(members, now);
    if (elected !== null && !this.#isProbed) void this.#timeElection(elected);
  }

  #note(members: MemberFacts[], leader: Leadership | null): void {
    const now = this.#options.wallClockMs();
    const before = this.#last;
    const { kind } = this.#options;
    if (leader === DATABASE && before.leader !== DATABASE && before.leader !== null) {
      // Status names one for the sake of etcd's clients. The list of members tells later that there is none.
      this.#log.drop('leader');
      before.leader = null;
    }
    this.#doubtGap(before.members, members);
    this.#notedAtMs = now;
    for (const event of changesOf(before, { members, leader }, this.#outage.lengthAt(now))) {
      // A node that has just been started did not come back from a silence.
      const isFirstWord = event.kind === 'reachable' && kind === 'local';
      if (!isFirstWord || this.#log.isAway(event.node ?? '')) this.#log.add(event);
    }
    if (leader === null) this.#noteOutage(members, now);
    else this.#outage.served(now);
    this.#noteHeaders(members);
  }

  #noteOutage(members: readonly MemberFacts[], nowMs: number): void {
    if (this.#options.kind === 'local') {
      if (members.some(isAlive)) this.#outage.failing(nowMs);
      else this.#outage.stopped();
    } else if (this.#isServed() === false) {
      const servedAtMs = this.#probe.servedAtMs ?? nowMs;
      this.#outage.failing(nowMs - servedAtMs < SUSPENDED_MS ? servedAtMs : nowMs);
    } else this.#outage.recovering(nowMs);
  }

  #noteHeaders(members: readonly MemberFacts[]): void {
    const headers = members.flatMap(({ status }) => status?.header ?? []);
    for (const { revision, clusterId } of headers) {
      this.#revision = this.#isSilent ? revision : Math.max(this.#revision ?? 0, revision);
      this.#isSilent = false;
      this.#clusterIdHex = idToHex(clusterId);
    }
    this.#isSilent = headers.length === 0;
  }

  /** Looks come every now and then. Nodes of ours on this machine know to the millisecond. */
  async #timeElection({ leader, before }: NewLeader): Promise<void> {
    try {
      const { events } = await this.#toMembers.inspectRaft(this.urlOf(leader.name) ?? '', 0);
      const election = electionIn(events, leader.term);
      if (election === null) return;
      this.#log.time(before === null ? election : sinceLost(election, before));
      this.#history.wonAt(leader, election.wonAtMs);
      this.#publishSoon();
    } catch {
      // An etcd, or a user who is told nothing: what was seen from here stands.
    }
  }

  #healthOf(
    members: readonly MemberFacts[],
    leader: Leadership | null,
    nowMs: number,
  ): ClusterHealth {
    const isWanted = this.#isWanted();
    const noLeaderForMs = isWanted ? nowMs - (this.#outage.sinceMs ?? nowMs) : 0;
    const isLeaderUnknown = this.#isLeaderUnknown(members, leader);
    const service = { isServed: this.#isServed(), noLeaderForMs, isLeaderUnknown };
    const health = this.#judge.healthOf(this.#options.kind, members, leader, service);
    const isTrouble = health === 'noQuorum' || health === 'noDatabase' || health === 'unreachable';
    // Who has yet to be asked is not missing.
    return isTrouble && isWanted && !this.#isComplete() ? 'starting' : health;
  }

  #isLeaderUnknown(members: readonly MemberFacts[], leader: Leadership | null): boolean {
    if (leader !== null || this.#isOnDatabase) return false;
    return this.#history.leaderOf(members) !== null || !this.#history.isLeaderMissing(members);
  }

  #compose(members: MemberFacts[]): ClusterOverview {
    const leader = this.#leaderOf(members);
    const now = this.#options.wallClockMs();
    const { id, kind, access } = this.#options;
    const traits = this.#options.traits();
    const { tokens, missing } = access;
    const judge = this.#judge;
    const voting = judge.votersOf(members, leader);
    // A member that responds keeps its role, even while reads through the cluster time out.
    const reported = this.#isOnDatabase ? leader : this.#history.leaderOf(members);
    const nodes = members.map((member) =>
      toNodeView(member, judge.roleOf(member, member.status === null ? leader : reported)),
    );
    const health = this.#healthOf(members, leader, now);
    const isImpaired = health === 'degraded' || health === 'noQuorum';
    const tenure = this.#history.tenureOf(leader);
    const terms = this.#isOnDatabase ? [] : nodes.flatMap((node) => node.term ?? []);
    return {
      cluster: {
        id,
        ...traits,
        kind,
        skipsTlsVerification: traits.tls?.skipVerify === true,
        ...(this.#isOnDatabase ? { store: 'database' as const } : {}),
        endpoints: this.#options.endpoints(),
        nodeCount: members.length,
        upCount: members.filter(({ reach }) => reach === 'answers' || reach === 'refuses').length,
        unseenCount: members.filter(({ reach }) => reach === 'unseen').length,
        isMemberListKnown: isList(this.#options.members.current()),
        health,
        ...(isImpaired && this.#isLeaderUnknown(members, leader) ? { isLeaderUnknown: true } : {}),
        ...lastCrashOf(members),
        ...(tokens?.isRefused ? { refusedUser: tokens.user } : {}),
        ...(missing === null ? {} : { missingKey: missing }),
        alarms: [...new Set(members.flatMap((m) => warningsOf(m.status)))].filter(isAlarm),
      },
      clusterIdHex: this.#clusterIdHex,
      revision: this.#revision,
      leader: leader?.name || null,
      // A member that is cut off may campaign in a higher term than the leader's.
      term: terms.length === 0 ? null : (leader?.term ?? Math.max(...terms)),
      leaderSinceMs: this.#isOnDatabase ? this.#outage.servedSinceMs : (tenure?.sinceMs ?? null),
      isLeaderSinceExact: tenure?.isExact ?? false,
      noLeaderSinceMs: this.#outage.sinceMs,
      quorum: voting.quorum,
      voting,
      nodes,
      events: this.#log.list(),
      atMs: now,
    };
  }
}

const SILENT = { reach: 'silent', status: null, latencyMs: null, isSlow: false } as const;

/** And not merely the addresses that the user gave. */
function isList(members: readonly MemberAddress[]): boolean {
  return members.some(({ memberId, process }) => memberId !== null || process !== null);
}

function isAlarm(warning: string): boolean {
  return warning === 'NOSPACE' || warning === 'CORRUPT';
}
