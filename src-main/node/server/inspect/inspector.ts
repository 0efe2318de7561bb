import {
  EventKind,
  type Progress,
  ProgressState,
  type RaftResponse,
  type Role as RoleName,
} from '#proto/raftdeck/inspect.ts';
import { type Message, MessageType } from '#proto/raftdeck/raft.ts';
import type { Faults } from '../../faults/faults.ts';
import type { NodeIo } from '../../io.ts';
import type { PeerNetwork } from '../../peer/types.ts';
import type { LogReader } from '../../raft/log.ts';
import { raftTiming } from '../../raft/timing.ts';
import type { ProgressView, RaftStatus, Role } from '../../raft/types.ts';
import type { WriteAheadLog } from '../../wal/types.ts';
import { LogEvents } from './log-events.ts';
import { RaftEvents, roleName } from './raft-events.ts';
import { RoundTrips } from './round-trips.ts';

export interface InspectorDeps extends Pick<NodeIo, 'clock' | 'startMs' | 'unixMs'> {
  clusterId: bigint;
  memberId: bigint;
  config: { heartbeatIntervalMs: number; electionTimeoutMs: number };
  wal: Pick<WriteAheadLog, 'size'>;
  /** Undefined if fault injection is disabled. */
  faults: Faults | undefined;
}

/** The parts of the running member that the inspector reads. */
export interface Inspected {
  raft: { status(): RaftStatus; readonly logBytes: number };
  peers: Pick<PeerNetwork, 'isConnected' | 'connectedForMs'>;
  isLearner: boolean;
  isInstalling: boolean;
  appliedIndex: number;
}

const STATES: Readonly<Record<ProgressView['state'], ProgressState>> = {
  probe: ProgressState.PROBE,
  replicate: ProgressState.REPLICATE,
  snapshot: ProgressState.SNAPSHOT,
};

/** Records the data for the app's Raft view that Raft itself does not keep. */
export class Inspector {
  readonly events: RaftEvents;
  readonly logEvents: LogEvents;
  readonly roundTrips: RoundTrips;
  /** Counts of APPEND messages, including probes without entries. */
  readonly appends = { sent: 0, received: 0 };
  readonly #deps: InspectorDeps;
  readonly #tickMs: number;
  #before: { leader: bigint; role: Role } = { leader: 0n, role: 'follower' };
  /** The time of the leader's last message in Unix milliseconds, or 0 if this member is the leader. */
  #lastContactMs = 0;
  #installedIndex = 0;
  /** The latest term in which each other member voted for this one. */
  readonly #votedInTerm = new Map<bigint, number>();

  constructor(deps: InspectorDeps) {
    const { clock, unixMs, config, faults } = deps;
    this.#deps = deps;
    this.events = new RaftEvents(unixMs);
    this.logEvents = new LogEvents(unixMs);
    this.roundTrips = new RoundTrips(() => clock.nowMs(), config.electionTimeoutMs);
    this.#tickMs = raftTiming(config.heartbeatIntervalMs, config.electionTimeoutMs).tickMs;
    this.events.add(EventKind.STARTED);
    faults?.onChange((faultChange) => this.events.add(EventKind.FAULTS, { faultChange }));
  }

  sent(messages: readonly Message[]): void {
    for (const message of messages) {
      switch (message.type) {
        case MessageType.APPEND:
          this.appends.sent++;
          break;
        case MessageType.VOTE_RESPONSE:
        case MessageType.PRE_VOTE_RESPONSE:
          this.logEvents.voteResponded(message);
          break;
        default:
      }
    }
    this.roundTrips.sent(messages);
  }

  /** Call this before Raft handles the messages. */
  received(from: bigint, messages: readonly Message[], log: LogReader): void {
    for (const message of messages) {
      switch (message.type) {
        case MessageType.APPEND:
          this.appends.received++;
          break;
        case MessageType.VOTE:
        case MessageType.PRE_VOTE:
          this.logEvents.voteRequested(message, log);
          break;
        case MessageType.VOTE_RESPONSE:
          if (!message.reject) this.#votedInTerm.set(from, message.term);
          break;
        default:
      }
    }
    this.roundTrips.received(from, messages);
    if (from === this.#before.leader) this.#lastContactMs = this.#deps.unixMs();
  }

  leadership(leader: bigint, role: Role, term: number): void {
    const voters = [...this.#votedInTerm].filter(([, at]) => at === term).map(([id]) => id);
    this.events.leadership(
      { ...this.#before, heardMs: this.#lastContactMs },
      { leader, role, term },
      role === 'leader' ? voters : [],
    );
    if (role !== 'leader') this.roundTrips.forget();
    if (leader !== this.#before.leader)
      this.#lastContactMs = role === 'leader' ? 0 : this.#deps.unixMs();
    this.#before = { leader, role };
  }

  snapshotInstalled(index: number, term: number): void {
    this.#installedIndex = index;
    this.events.add(EventKind.SNAPSHOT_INSTALLED, { index, term });
  }

  view(inspected: Inspected, afterEvent: number): RaftResponse {
    const { clusterId, memberId, startMs, unixMs, wal, faults } = this.#deps;
    const status = inspected.raft.status();
    const { events, lost } = this.events.after(afterEvent);
    const { bytes, segments } = wal.size();
    return {
      clusterId,
      memberId,
      role: roleName(status.role) as RoleName,
      isLearner: inspected.isLearner,
      term: status.term,
      vote: status.vote,
      leader: status.leader,
      commit: Math.max(status.commit, inspected.appliedIndex),
      applied: inspected.appliedIndex,
      firstIndex: status.firstIndex,
      lastIndex: status.lastIndex,
      lastTerm: status.lastTerm,
      confState: status.confState,
      progress: status.progress.filter(({ id }) => id !== memberId).map(progressOf),
      peers: this.#peers(status, inspected.peers),
      timing: this.#timing(status),
      log: {
        walBytes: bytes,
        walSegments: segments,
        entryBytes: inspected.raft.logBytes,
        compactedIndex: status.firstIndex - 1,
      },
      snapshotInstalled: this.#installedIndex,
      installing: inspected.isInstalling,
      events,
      eventsLost: lost,
      startMs,
      nowMs: unixMs(),
      faultLab: faults !== undefined,
      tail: undefined,
    };
  }

  #peers({ confState }: RaftStatus, peers: Inspected['peers']) {
    const { voters, learners, votersOutgoing, learnersNext } = confState;
    const ids = new Set([...voters, ...votersOutgoing, ...learners, ...learnersNext]);
    ids.delete(this.#deps.memberId);
    return [...ids].map((id) => ({
      id,
      connected: peers.isConnected(id),
      connectedForMs: Math.round(peers.connectedForMs(id) ?? 0),
      roundTripUs: this.roundTrips.roundTripUs(id),
    }));
  }

  #timing({ electionElapsed, electionTimeout }: RaftStatus) {
    const { heartbeatIntervalMs, electionTimeoutMs } = this.#deps.config;
    return {
      heartbeatIntervalMs,
      electionTimeoutMs,
      electionDeadlineMs: Math.round(electionTimeout * this.#tickMs),
      electionElapsedMs: Math.round(electionElapsed * this.#tickMs),
    };
  }
}

function progressOf(view: ProgressView): Progress {
  const { id, match, next, state, inflight, recentActive, learner } = view;
  return { id, match, next, state: STATES[state], inflight, recentActive, learner };
}
