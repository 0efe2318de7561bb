import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { FailureResult } from '#contract/raft/failures.ts';
import type { FaultsView, RaftEventView, RaftView } from '#contract/raft/raft.ts';
import { failuresMessage } from '#messages/failures.ts';
import { featuresMessage } from '#messages/features.ts';
import {
  EventKind,
  FaultSet,
  type LogTail,
  type RaftResponse,
  Role,
} from '#proto/raftdeck/inspect.ts';
import type { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { Poller } from '../shared/poller.ts';
import { type FailureTarget, triggerFailure } from './failures.ts';
import { watchFaults } from './fault-stream.ts';
import { InjectedFaults } from './injected-faults.ts';
import { leadershipOf } from './leader.ts';
import { logsOf, type ReportedLog } from './logs.ts';
import { observedEvents, withDurations } from './observed-events.ts';
import { RaftMetrics } from './raft-metrics.ts';
import {
  eventOf,
  faultSetOf,
  faultsOf,
  inspectedMember,
  logEventOf,
  memberOf,
  namesOf,
} from './raft-model.ts';

const POLL_MS = 500;
/** A round waits only this long, so that a hung member does not delay the others. */
const ROUND_MS = 300;
const CALL_TIMEOUT_MS = 1_500;
/** A user's request gets a longer timeout, because a member with a slow disk responds late. */
const FAULTS_LIMITS = { timeoutMs: 10_000 };
const IDS_WITHIN_MS = 10_000;
const INSPECT_REJECTIONS: ReadonlySet<string> = new Set(['Unsupported', 'PermissionDenied']);
/** A server without the Inspect service is tried again after this time, because it may have been replaced. */
const INSPECT_RETRY_MS = 30_000;
const MAX_EVENTS = 500;
/** More entries than the view has columns, because busy members are read a few entries apart. */
const TAIL = { newestEntries: 64 };
/** A log counts as stale once its member has missed two polls. */
const STALE_MS = 2 * POLL_MS;

/** The latest state reported by one member. */
interface MemberReport {
  raft: RaftResponse | null;
  /** The last log that the member reported, which is kept while it does not respond. */
  log: { tail: LogTail; atMs: number } | null;
  /** Read once, and again after a FAULTS event. Null if unknown. The set is null if the user may not read it. */
  faults: { set: FaultSet | null; atMs: number } | null;
  lastEvent: number;
  startMs: number;
  isPolling: boolean;
  /** The time of the oldest event that the member has reported, or null. */
  reportsSinceMs: number | null;
  /** The clock time before which Inspect is not called again, after the member has rejected it. */
  notBeforeMs: number;
}

/** Polls the Raft state of a cluster's members, and injects faults into them. */
export class RaftInspector implements Disposable {
  readonly faults: InjectedFaults;
  readonly #monitor: ClusterMonitor;
  readonly #supervisor: ClusterSupervisor | null;
  readonly #clock: Clock;
  readonly #wallClockMs: () => number;
  /** A separate connection, so that a hung member does not delay other requests. */
  readonly #connection: EtcdConnection;
  readonly #poller: Poller;
  readonly #metrics: RaftMetrics;
  readonly #reports = new Map<string, MemberReport>();
  #events: RaftEventView[] = [];
  /** Includes the members that have been removed, because events still refer to them. */
  readonly #names = new Map<string, string>();
  #monitorInterest: Disposable | null = null;

  constructor(options: {
    endpoints: string[];
    access: Access;
    monitor: ClusterMonitor;
    supervisor: ClusterSupervisor | null;
    clock: Clock;
    wallClockMs: () => number;
  }) {
    const { clock } = options;
    this.#monitor = options.monitor;
    this.#supervisor = options.supervisor;
    this.#clock = clock;
    this.#wallClockMs = options.wallClockMs;
    const { access } = options;
    this.#metrics = new RaftMetrics(options.monitor.metrics, clock);
    this.#connection = new EtcdConnection(options.endpoints, {
      timeoutMs: CALL_TIMEOUT_MS,
      access,
    });
    this.#poller = new Poller({ read: () => this.#round(), intervalMs: POLL_MS, clock });
    this.faults = new InjectedFaults({
      nodes: () => this.#monitor.latest().nodes,
      onNodes: (listener) => this.#monitor.follow(listener, 'background'),
      read: (name) => this.#connection.faults(this.#urlOf(name), FAULTS_LIMITS),
      watch: (name, signal) => watchFaults(this.#connection, this.#urlOf(name), signal),
      clock,
      wallClockMs: options.wallClockMs,
    });
  }

  /** Reconnects after the credentials or the route have changed. */
  reconnect(endpoints: readonly string[]): void {
    this.#connection.reconnect(endpoints);
    // The new user may have permission to inspect, or none to see the keys in a log.
    for (const report of this.#reports.values()) {
      report.notBeforeMs = Number.NEGATIVE_INFINITY;
      report.faults = null;
    }
    this.#forgetLogs();
  }

  follow(sink: StreamSink<RaftView>): StreamSource {
    // The monitor provides the member list and each member's Status.
    this.#monitorInterest ??= this.#monitor.follow(() => {});
    const subscription = this.#poller.follow(() => sink.push(this.#view()));
    return {
      dispose: () => {
        subscription.dispose();
        if (this.#poller.hasListeners) return;
        // A member keeps only its latest events, so a fault change may be missed while nothing polls.
        for (const report of this.#reports.values()) report.faults = null;
        this.#forgetLogs();
        this.#monitorInterest?.dispose();
        this.#monitorInterest = null;
      },
    };
  }

  /** Changes the faults of the given members. If one is unreachable, the others are still updated. */
  async setFaults(input: CallParsed<'faults.set'>): Promise<void> {
    const peers = input.nodes.flatMap(({ links }) => links.map(({ peer }) => peer));
    const isNameless = ({ name, memberId }: NodeView) => memberId === null && peers.includes(name);
    // A member that has just started may not have reported its id yet.
    const { nodes } = await this.#monitor.until(
      (seen) => !seen.nodes.some(isNameless),
      IDS_WITHIN_MS,
    );
    const idOf = (name: string) => {
      const id = nodes.find((node) => node.name === name)?.memberId ?? null;
      if (id === null) throw failure('NotFound', featuresMessage('memberIdUnknown', { name }));
      return id;
    };
    const sets = input.nodes.map(({ node, ...faults }) => ({
      node,
      url: this.#urlOf(node),
      faults: faultSetOf(faults, input, idOf),
    }));
    await allOf(sets.map(({ node, url, faults }) => this.#replaceFaults(node, url, faults)));
    this.#poller.runSoon();
  }

  /** Reads a member's faults, which a view may not show yet. */
  async currentFaults(name: string): Promise<FaultsView> {
    const set = await this.#connection.faults(this.#urlOf(name));
    return faultsOf(set, namesOf(this.#monitor.latest().nodes), this.#wallClockMs());
  }

  async trigger(input: CallParsed<'faults.trigger'>): Promise<FailureResult> {
    const supervisor = () => {
      if (this.#supervisor !== null) return this.#supervisor;
      throw failure('Unsupported', failuresMessage('notLocal'));
    };
    // A command that has just opened the cluster has not heard from its members yet.
    const { quorum } = await this.#monitor.until(({ nodes }) => nodes.length > 0, IDS_WITHIN_MS);
    const isRunning = ({ process, reach }: NodeView) =>
      process === null ? reach === 'answers' : process.pid !== null && process.state !== 'paused';
    const target: FailureTarget = {
      clock: this.#clock,
      quorum,
      running: () =>
        this.#monitor
          .overview()
          .nodes.filter(isRunning)
          .map(({ name }) => name),
      step: (name, step) => this.#connection.failureStep(this.#urlOf(name), step, FAULTS_LIMITS),
      kill: (name) => supervisor().killNode(name),
      start: (name) => supervisor().startNode(name),
    };
    return triggerFailure(target, input.failure, input).finally(() => this.#poller.runSoon());
  }

  /** Clears all injected faults and resumes the paused nodes. */
  async heal(): Promise<void> {
    for (const { name, process } of this.#monitor.overview().nodes) {
      if (process?.state === 'paused') this.#supervisor?.resumeNode(name);
    }
    // Heal every member, because its faults may never have been polled.
    const none = FaultSet.create();
    const heal = ({ name }: NodeView) =>
      this.#replaceFaults(name, this.#urlOf(name), none).catch((error: unknown) => {
        // A member without fault injection has nothing to heal, and faults end with the process.
        const hasNoLab = error instanceof RemoteError && error.code === 'Unsupported';
        if (hasNoLab || this.#isDown(name)) return;
        throw error;
      });
    await allOf(this.#monitor.overview().nodes.map(heal));
    this.#poller.runSoon();
  }

  /** Heals all faults and starts the stopped nodes. */
  async healAll(): Promise<void> {
    await this.heal();
    const { nodes } = this.#supervisor?.snapshot() ?? { nodes: [] };
    const down = nodes.filter(({ pid }) => pid === null);
    await allOf(down.map(async ({ name }) => this.#supervisor?.startNode(name)));
  }

  dispose(): void {
    this.#poller.dispose();
    this.faults.dispose();
    this.#monitorInterest?.dispose();
    this.#connection.dispose();
  }

  async #replaceFaults(name: string, url: string, faults: FaultSet): Promise<void> {
    this.faults.note(name, await this.#connection.setFaults(url, faults, FAULTS_LIMITS));
  }

  #urlOf(name: string): string {
    const url = this.#monitor.urlOf(name);
    if (url === null) throw failure('NotFound', featuresMessage('unknownNode', { name }));
    return url;
  }

  #isDown(name: string): boolean {
    const node = this.#monitor.overview().nodes.find((one) => one.name === name);
    return node?.process?.pid === null;
  }

  #forgetLogs(): void {
    for (const report of this.#reports.values()) report.log = null;
  }

  async #round(): Promise<void> {
    const { nodes } = this.#monitor.latest();
    // A stopped cluster may be restored, after which its indexes mean other entries.
    if (nodes.every(({ process }) => process?.pid === null)) this.#forgetLogs();
    for (const name of this.#reports.keys()) {
      if (nodes.some((node) => node.name === name)) continue;
      this.#reports.delete(name);
    }
    const polls = nodes.map((node) => this.#poll(node));
    const late = Promise.withResolvers<void>();
    const cancel = this.#clock.setTimer(ROUND_MS, late.resolve);
    await Promise.race([Promise.all(polls), late.promise]);
    cancel();
  }

  async #poll(node: NodeView): Promise<void> {
    const report = this.#reports.getOrInsertComputed(node.name, emptyReport);
    const process = node.process?.state;
    if (node.clientUrl === '' || node.process?.pid === null || process === 'paused') {
      report.raft = null;
      return;
    }
    if (report.isPolling) return;
    if (report.notBeforeMs > this.#clock.nowMs()) {
      await this.#metrics.read(node);
      return;
    }
    report.isPolling = true;
    try {
      const url = this.#urlOf(node.name);
      const raft = await this.#connection.inspectRaft(url, report.lastEvent, TAIL);
      const isChanged = raft.events.some(({ kind }) => kind === EventKind.FAULTS);
      if (isChanged || raft.startMs !== report.startMs) report.faults = null;
      if (raft.faultLab && report.faults === null) {
        report.faults = { set: await this.#readFaults(url), atMs: this.#wallClockMs() };
      }
      report.raft = raft;
      report.log = raft.tail === undefined ? null : { tail: raft.tail, atMs: this.#wallClockMs() };
      await this.#take(node.name, report, raft);
    } catch (error) {
      report.raft = null;
      // A server that rejects Inspect may still serve metrics.
      if (error instanceof RemoteError && INSPECT_REJECTIONS.has(error.code)) {
        report.log = null;
        report.notBeforeMs = this.#clock.nowMs() + INSPECT_RETRY_MS;
      }
    } finally {
      report.isPolling = false;
    }
  }

  /** Returns null for a user other than root, who may inspect a member but not read its faults. */
  #readFaults(url: string): Promise<FaultSet | null> {
    return this.#connection.faults(url).catch((error: unknown) => {
      if (error instanceof RemoteError && error.code === 'PermissionDenied') return null;
      throw error;
    });
  }

  /** Stores a member's new events. Each process numbers its events from the start. */
  async #take(name: string, report: MemberReport, raft: RaftResponse): Promise<void> {
    let { events } = raft;
    if (raft.startMs !== report.startMs) {
      const isNew = report.startMs !== 0;
      report.startMs = raft.startMs;
      if (isNew) events = (await this.#connection.inspectRaft(this.#urlOf(name), 0)).events;
    }
    report.lastEvent = events.at(-1)?.number ?? report.lastEvent;
    report.reportsSinceMs ??= events[0]?.atMs ?? null;
    const added = [
      ...events.map((event) => eventOf(event, raft.startMs, name)),
      ...(raft.tail?.events ?? []).map((event) => logEventOf(event, raft.startMs, name)),
    ];
    const ids = new Set(added.map(({ id }) => id));
    const all = [...added.toReversed(), ...this.#events.filter(({ id }) => !ids.has(id))];
    this.#events = all.sort(newestFirst).slice(0, MAX_EVENTS);
  }

  #view(): RaftView {
    const { cluster, nodes, leader, term, quorum, events: changes } = this.#monitor.latest();
    const names = this.#names;
    for (const [id, name] of namesOf(nodes)) names.set(id, name);
    const seen = observedEvents(changes, (name) => this.#reports.get(name)?.reportsSinceMs ?? null);
    const nameOf = (id: string) => names.get(id) ?? id;
    const report = withDurations(this.#events, changes).map((event) => ({
      ...event,
      member: event.member && nameOf(event.member),
      ...(event.voters && { voters: event.voters.map(nameOf).sort() }),
    }));
    const events = [...report, ...seen.toReversed()].sort(newestFirst).slice(0, MAX_EVENTS);
    const sorted = nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
    const members = sorted.map((node) => {
      const { raft = null, faults = null, isPolling = false } = this.#reports.get(node.name) ?? {};
      // This member was the leader at its last response and has hung since.
      const isPast = isPolling && raft?.role === Role.LEADER && raft.term < (term ?? 0);
      if (raft === null || isPast) {
        const metrics = node.term === null ? null : this.#metrics.of(node, names);
        return { ...memberOf(node, leader), metrics };
      }
      const inForce = faults?.set ? faultsOf(faults.set, names, faults.atMs) : null;
      return inspectedMember(node, raft, inForce, names);
    });
    const timing = [...this.#reports.values()].find(({ raft }) => raft !== null)?.raft?.timing;
    const leadership = leadershipOf(members, { leader, term });
    const logs = sorted.flatMap(({ name }) => this.#logOf(name) ?? []);
    return {
      members,
      ...(logs.length > 0 ? { logs: logsOf(logs, leadership.leader) } : {}),
      ...leadership,
      quorum,
      events,
      ...(cluster.isLeaderUnknown ? { isLeaderUnknown: true } : {}),
      timing:
        timing === undefined
          ? null
          : { heartbeatMs: timing.heartbeatIntervalMs, electionMs: timing.electionTimeoutMs },
      faultLab: [...this.#reports.values()].some(
        ({ raft, faults }) => raft?.faultLab === true && faults?.set !== null,
      ),
      atMs: this.#wallClockMs(),
    };
  }

  #logOf(node: string): ReportedLog | null {
    const { raft = null, log = null } = this.#reports.get(node) ?? {};
    if (log === null) return null;
    const isStale = raft === null || this.#wallClockMs() - log.atMs > STALE_MS;
    return { node, tail: log.tail, staleSinceMs: isStale ? log.atMs : null };
  }
}

/** The sort is stable, so events with the same time must already be newest first. */
function newestFirst(a: RaftEventView, b: RaftEventView): number {
  return b.atMs - a.atMs;
}

function emptyReport(): MemberReport {
  return {
    raft: null,
    log: null,
    faults: null,
    lastEvent: 0,
    startMs: 0,
    isPolling: false,
    reportsSinceMs: null,
    notBeforeMs: Number.NEGATIVE_INFINITY,
  };
}

/** Waits for all promises to settle, then throws the first failure. */
async function allOf(work: Promise<unknown>[]): Promise<void> {
  const failed = (await Promise.allSettled(work)).find((one) => one.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
