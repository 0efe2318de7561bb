import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/disposable.ts';
import type { CallParsed } from '../../contract/calls.ts';
import type { NodeView } from '../../contract/overview/overview.ts';
import type { RaftEventView, RaftView } from '../../contract/raft/raft.ts';
import type { RaftResponse } from '../../proto/raftdeck/inspect.ts';
import { EventKind, FaultSet, Role } from '../../proto/raftdeck/inspect.ts';
import type { Access } from '../../remote/access.ts';
import { EtcdConnection } from '../../remote/connection.ts';
import { RemoteError } from '../../remote/errors.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { Poller } from '../shared/poller.ts';
import { RaftMetrics } from './raft-metrics.ts';
import {
  eventOf,
  faultSetOf,
  faultsOf,
  inspectedMember,
  memberOf,
  type Names,
} from './raft-model.ts';
import { eventsSeen, withDurations } from './raft-seen.ts';

const POLL_MS = 500;
/** A member that hangs must not hold up what the others tell. */
const ROUND_MS = 300;
const CALL_TIMEOUT_MS = 1_500;
/** What somebody has asked for waits until a member whose disk is busy answers. */
const FAULTS_LIMITS = { timeoutMs: 10_000 };
const IDS_WITHIN_MS = 10_000;
const UNTOLD: ReadonlySet<string> = new Set(['Unsupported', 'PermissionDenied']);
/** One that does not know our service may be replaced by one that does. */
const ASK_AGAIN_MS = 30_000;
const MAX_EVENTS = 500;

/** What one member told last. */
interface Told {
  raft: RaftResponse | null;
  /** Read once, and again when an event tells that there are others; null: not known. */
  faults: { set: FaultSet; atMs: number } | null;
  lastEvent: number;
  startMs: number;
  isAsking: boolean;
  /** When the oldest event was that it has told; null: it has told none. */
  tellsSinceMs: number | null;
  /** By the clock: it is no node of ours, and is not asked before. */
  notBeforeMs: number;
}

/** Raft of one cluster, as its members tell it, and what is wrong with them on purpose. */
export class RaftInspector implements Disposable {
  readonly #monitor: ClusterMonitor;
  readonly #supervisor: ClusterSupervisor | null;
  readonly #clock: Clock;
  readonly #wallClockMs: () => number;
  /** Its own channels: a member that hangs must not hold up anything else. */
  readonly #connection: EtcdConnection;
  readonly #poller: Poller;
  readonly #metrics: RaftMetrics;
  readonly #told = new Map<string, Told>();
  #events: RaftEventView[] = [];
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
    this.#metrics = new RaftMetrics(access, clock);
    this.#connection = new EtcdConnection(options.endpoints, {
      timeoutMs: CALL_TIMEOUT_MS,
      access,
    });
    this.#poller = new Poller({ read: () => this.#round(), intervalMs: POLL_MS, clock });
  }

  /** After the access was replaced. */
  reconnect(endpoints: readonly string[]): void {
    this.#connection.reconnect(endpoints);
    // Another user may be told.
    for (const told of this.#told.values()) told.notBeforeMs = Number.NEGATIVE_INFINITY;
  }

  follow(sink: StreamSink<RaftView>): StreamSource {
    // Who the members are, and what etcd's Status tells of them, the monitor knows.
    this.#monitorInterest ??= this.#monitor.follow(() => {});
    const subscription = this.#poller.follow(() => sink.push(this.#view()));
    return {
      dispose: () => {
        subscription.dispose();
        if (this.#poller.isWanted) return;
        // A member keeps its last events alone: what changes from now on may never be told.
        for (const told of this.#told.values()) told.faults = null;
        this.#monitorInterest?.dispose();
        this.#monitorInterest = null;
      },
    };
  }

  /** Replaces what is wrong with the members named; if one cannot be reached the others are set all the same. */
  async setFaults(input: CallParsed<'faults.set'>): Promise<void> {
    const peers = input.nodes.flatMap(({ links }) => links.map(({ peer }) => peer));
    const isNameless = ({ name, memberId }: NodeView) => memberId === null && peers.includes(name);
    // One that has just started has not told it yet.
    const { nodes } = await this.#monitor.until(
      (seen) => !seen.nodes.some(isNameless),
      IDS_WITHIN_MS,
    );
    const idOf = (name: string) => {
      const id = nodes.find((node) => node.name === name)?.memberId ?? null;
      if (id === null) throw failure('NotFound', `the id of ${name} is not known yet`);
      return id;
    };
    const sets = input.nodes.map(({ node, links, disk }) => ({
      url: this.#urlOf(node),
      faults: faultSetOf({ links, disk }, input.durationMs ?? 0, idOf),
    }));
    await allOf(
      sets.map(({ url, faults }) => this.#connection.setFaults(url, faults, FAULTS_LIMITS)),
    );
    this.#poller.runSoon();
  }

  async heal(): Promise<void> {
    for (const { name, process } of this.#monitor.overview().nodes) {
      if (process?.state === 'paused') this.#supervisor?.resumeNode(name);
    }
    // All of them, whether or not anybody has looked at their faults.
    const none = FaultSet.create();
    const heal = ({ name }: NodeView) =>
      this.#connection.setFaults(this.#urlOf(name), none, FAULTS_LIMITS).catch((error: unknown) => {
        // Whoever has no fault lab has nothing to heal, and its faults end with a process.
        const hasNoLab = error instanceof RemoteError && error.code === 'Unsupported';
        if (hasNoLab || this.#isDown(name)) return;
        throw error;
      });
    await allOf(this.#monitor.overview().nodes.map(heal));
    this.#poller.runSoon();
  }

  /** Also starts what does not run. */
  async healAll(): Promise<void> {
    await this.heal();
    const { nodes } = this.#supervisor?.snapshot() ?? { nodes: [] };
    const down = nodes.filter(({ pid }) => pid === null);
    await allOf(down.map(async ({ name }) => this.#supervisor?.startNode(name)));
  }

  dispose(): void {
    this.#poller.dispose();
    this.#monitorInterest?.dispose();
    this.#connection.dispose();
  }

  #urlOf(name: string): string {
    const url = this.#monitor.urlOf(name);
    if (url === null) throw failure('NotFound', `there is no node ${name}`);
    return url;
  }

  #isDown(name: string): boolean {
    const node = this.#monitor.overview().nodes.find((one) => one.name === name);
    return node?.process?.pid === null;
  }

  async #round(): Promise<void> {
    const { nodes } = this.#monitor.overview();
    for (const name of this.#told.keys()) {
      if (nodes.some((node) => node.name === name)) continue;
      this.#told.delete(name);
      this.#metrics.forget(name);
    }
    const asked = nodes.map((node) => this.#ask(node));
    let cancel = () => {};
    const late = new Promise<void>((resolve) => {
      cancel = this.#clock.setTimer(ROUND_MS, resolve);
    });
    await Promise.race([Promise.all(asked), late]);
    cancel();
  }

  async #ask(node: NodeView): Promise<void> {
    const told = this.#told.get(node.name) ?? newTold();
    this.#told.set(node.name, told);
    const process = node.process?.state;
    if (node.clientUrl === '' || node.process?.pid === null || process === 'paused') {
      told.raft = null;
      return;
    }
    if (told.isAsking) return;
    if (told.notBeforeMs > this.#clock.nowMs()) {
      await this.#metrics.read(node.name, node.memberId, node.clientUrl);
      return;
    }
    told.isAsking = true;
    try {
      const url = this.#urlOf(node.name);
      const raft = await this.#connection.inspectRaft(url, told.lastEvent);
      const isChanged = raft.events.some(({ kind }) => kind === EventKind.FAULTS);
      if (isChanged || raft.startMs !== told.startMs) told.faults = null;
      if (raft.faultLab && told.faults === null) {
        told.faults = { set: await this.#connection.faults(url), atMs: this.#wallClockMs() };
      }
      told.raft = raft;
      await this.#take(node.name, told, raft);
    } catch (error) {
      told.raft = null;
      // Only root is told where access control is on; metrics are told to everybody.
      if (error instanceof RemoteError && UNTOLD.has(error.code)) {
        told.notBeforeMs = this.#clock.nowMs() + ASK_AGAIN_MS;
      }
    } finally {
      told.isAsking = false;
    }
  }

  /** Events are numbered anew by each process. */
  async #take(name: string, told: Told, raft: RaftResponse): Promise<void> {
    let { events } = raft;
    if (raft.startMs !== told.startMs) {
      const isNew = told.startMs !== 0;
      told.startMs = raft.startMs;
      if (isNew) events = (await this.#connection.inspectRaft(this.#urlOf(name), 0)).events;
    }
    told.lastEvent = events.at(-1)?.number ?? told.lastEvent;
    told.tellsSinceMs ??= events[0]?.atMs ?? null;
    const added = events.map((event) => eventOf(event, raft.startMs, name));
    const all = [...added.toReversed(), ...this.#events];
    this.#events = all.sort(newestFirst).slice(0, MAX_EVENTS);
  }

  #view(): RaftView {
    const { cluster, nodes, leader, term, quorum, events: changes } = this.#monitor.overview();
    const names = namesOf(nodes);
    const seen = eventsSeen(changes, (name) => this.#told.get(name)?.tellsSinceMs ?? null);
    const told = withDurations(this.#events, changes).map((event) => ({
      ...event,
      member: event.member && (names.get(event.member) ?? event.member),
    }));
    const events = [...told, ...seen.toReversed()].sort(newestFirst).slice(0, MAX_EVENTS);
    const sorted = nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
    const members = sorted.map((node) => {
      const { raft = null, faults = null, isAsking = false } = this.#told.get(node.name) ?? {};
      // It led when it answered last, and hangs since.
      const isPast = isAsking && raft?.role === Role.LEADER && raft.term < (term ?? 0);
      if (raft === null || isPast) {
        const metrics = node.term === null ? null : this.#metrics.of(node.name, names);
        return { ...memberOf(node, leader), metrics };
      }
      const inForce = faults && faultsOf(faults.set, names, faults.atMs);
      return inspectedMember(node, raft, inForce, names);
    });
    const timing = [...this.#told.values()].find(({ raft }) => raft !== null)?.raft?.timing;
    return {
      ...{ members, leader, term, quorum, events },
      ...(cluster.isLeaderUnknown ? { isLeaderUnknown: true } : {}),
      timing:
        timing === undefined
          ? null
          : { heartbeatMs: timing.heartbeatIntervalMs, electionMs: timing.electionTimeoutMs },
      faultLab: [...this.#told.values()].some(({ raft }) => raft?.faultLab === true),
      atMs: this.#wallClockMs(),
    };
  }
}

/** Of one moment they keep their order, in which the newest has to be the first already. */
function newestFirst(a: RaftEventView, b: RaftEventView): number {
  return b.atMs - a.atMs;
}

function newTold(): Told {
  return {
    ...{ raft: null, faults: null, lastEvent: 0, startMs: 0 },
    ...{ isAsking: false, tellsSinceMs: null, notBeforeMs: Number.NEGATIVE_INFINITY },
  };
}

function namesOf(nodes: readonly NodeView[]): Names {
  return new Map(
    nodes.flatMap(({ memberId, name }) => (memberId === null ? [] : [[memberId, name]])),
  );
}

/** Waits for all of them; then the first failure counts. */
async function allOf(work: Promise<unknown>[]): Promise<void> {
  const failed = (await Promise.allSettled(work)).find((one) => one.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
