/**
 * Converts a member's Raft state to the contract's types: from Inspect for Raftdeck nodes, and from Status for etcd.
 */
import { idToHex } from '#base/bytes.ts';
import type { NodeRole, NodeView } from '#contract/overview/overview.ts';
import type {
  FaultsView,
  FollowerView,
  RaftEventView,
  RaftMemberView,
} from '#contract/raft/raft.ts';
import {
  DiskError,
  type Event,
  EventKind,
  FaultChange,
  FaultMode,
  FaultSet,
  type LogEvent,
  LogEvent_Kind,
  ProgressState,
  type RaftResponse,
  Role,
} from '#proto/raftdeck/inspect.ts';
import { hexToId } from '../shared/ids.ts';

/** Maps member ids in hex to names. */
export type Names = ReadonlyMap<string, string>;

const MICROSECONDS = 1_000;

const ROLES: Readonly<Record<Role, RaftEventView['role']>> = {
  [Role.FOLLOWER]: 'follower',
  [Role.PRE_CANDIDATE]: 'preCandidate',
  [Role.CANDIDATE]: 'candidate',
  [Role.LEADER]: 'leader',
};
const STATES: Readonly<Record<ProgressState, FollowerView['state']>> = {
  [ProgressState.PROBE]: 'probe',
  [ProgressState.REPLICATE]: 'replicate',
  [ProgressState.SNAPSHOT]: 'snapshot',
};
const KINDS: Readonly<Record<EventKind, RaftEventView['kind']>> = {
  [EventKind.STARTED]: 'started',
  [EventKind.ROLE]: 'role',
  [EventKind.LEADER_KNOWN]: 'leaderKnown',
  [EventKind.LEADER_LOST]: 'leaderLost',
  [EventKind.CONF_CHANGE]: 'confChange',
  [EventKind.SNAPSHOT_SENT]: 'snapshotSent',
  [EventKind.SNAPSHOT_FAILED]: 'snapshotFailed',
  [EventKind.SNAPSHOT_INSTALLED]: 'snapshotInstalled',
  [EventKind.FAULTS]: 'faults',
};
const FAULT_CHANGES = {
  [FaultChange.INJECTED]: 'injected',
  [FaultChange.REDUCED]: 'reduced',
  [FaultChange.HEALED]: 'healed',
} as const;
const DISK_ERRORS: Readonly<Record<DiskError, FaultsView['disk']['error']>> = {
  [DiskError.NONE]: 'none',
  [DiskError.FULL]: 'full',
  [DiskError.BROKEN]: 'broken',
};

export function namesOf(nodes: readonly NodeView[]): Names {
  return new Map(
    nodes.flatMap(({ memberId, name }) => (memberId === null ? [] : [[memberId, name]])),
  );
}

/** Returns null for the id 0, which means no member. */
function nameOf(id: bigint, names: Names): string | null {
  if (id === 0n) return null;
  const hex = idToHex(id);
  return names.get(hex) ?? hex;
}

/** Builds a member's view from the overview, without Raft inspection. */
export function memberOf(node: NodeView, leader: string | null): RaftMemberView {
  const answers = node.term !== null;
  return {
    name: node.name,
    memberId: node.memberId,
    source: answers ? 'status' : null,
    reach: node.reach,
    error: node.error,
    process: node.process?.state ?? null,
    role: node.role,
    term: node.term,
    vote: null,
    leader: answers && node.role !== 'candidate' ? leader : null,
    commit: node.commitIndex,
    applied: node.appliedIndex,
    lastIndex: null,
    lastTerm: null,
    election: null,
    log: null,
    installing: false,
    followers: [],
    faults: null,
    metrics: null,
  };
}

export function inspectedMember(
  node: NodeView,
  raft: RaftResponse,
  faults: FaultsView | null,
  names: Names,
): RaftMemberView {
  const { timing, log } = raft;
  const isLeader = raft.role === Role.LEADER;
  return {
    ...memberOf(node, null),
    source: 'inspect',
    error: null,
    role: roleOf(raft),
    memberId: idToHex(raft.memberId),
    term: raft.term,
    vote: nameOf(raft.vote, names),
    leader: nameOf(raft.leader, names),
    commit: raft.commit,
    applied: raft.applied,
    lastIndex: raft.lastIndex,
    lastTerm: raft.lastTerm,
    election:
      isLeader || timing === undefined
        ? null
        : { elapsedMs: timing.electionElapsedMs, deadlineMs: timing.electionDeadlineMs },
    log:
      log === undefined
        ? null
        : {
            walBytes: log.walBytes,
            walSegments: log.walSegments,
            compactedIndex: log.compactedIndex,
            snapshotIndex: raft.snapshotInstalled,
          },
    installing: raft.installing,
    followers: followersOf(raft, names),
    faults,
  };
}

function roleOf({ role, isLearner }: RaftResponse): NodeRole {
  if (isLearner) return 'learner';
  const known = ROLES[role];
  return known === 'preCandidate' ? 'candidate' : known;
}

function followersOf({ progress, peers }: RaftResponse, names: Names): FollowerView[] {
  return progress.map(({ id, match, next, state, inflight, recentActive, learner }) => {
    const roundTripUs = peers.find((peer) => peer.id === id)?.roundTripUs ?? 0;
    return {
      name: nameOf(id, names) ?? '',
      memberId: idToHex(id),
      match,
      next,
      state: STATES[state],
      inflight,
      recentActive,
      learner,
      roundTripMs: roundTripUs === 0 ? null : roundTripUs / MICROSECONDS,
    };
  });
}

/** Converts an event. Other members are given by id, because their names may become known only later. */
export function eventOf(event: Event, startMs: number, node: string): RaftEventView {
  const { number, atMs, kind, term, role, member, index } = event;
  return {
    id: `${node}-${startMs}-${number}`,
    atMs,
    node,
    kind: KINDS[kind],
    term,
    role: ROLES[role],
    member: member === 0n ? null : idToHex(member),
    index,
    ...(event.faultChange ? { faultChange: FAULT_CHANGES[event.faultChange] } : {}),
    ...(event.voters.length > 0 ? { voters: event.voters.map(idToHex) } : {}),
  };
}

/** Converts an event of the log. A repeated refusal has the id of the first one. */
export function logEventOf(event: LogEvent, startMs: number, node: string): RaftEventView {
  const { number, atMs, kind, term, member, index, count } = event;
  return {
    id: `${node}-${startMs}-log-${number}`,
    atMs,
    node,
    kind: kind === LogEvent_Kind.VOTE_REFUSED ? 'voteRefused' : 'entriesReplaced',
    term,
    role: 'follower',
    member: member === 0n ? null : idToHex(member),
    index,
    count,
  };
}

export function faultsOf(faults: FaultSet, names: Names, nowMs: number) {
  const { links, disk, responseDelayMs, durationMs, ends } = faults;
  const view: FaultsView = {
    links: links.map((link) => ({ ...link, peer: nameOf(link.peer, names) ?? '' })),
    disk: {
      syncDelayMs: disk?.syncDelayMs ?? 0,
      error: DISK_ERRORS[disk?.error ?? DiskError.NONE],
    },
    ...(responseDelayMs > 0 && { responseDelayMs }),
    endsAtMs: durationMs === 0 ? null : nowMs + durationMs,
    ends: ends.map(({ peer, field, remainingMs }) => ({
      peer: nameOf(peer, names) ?? '',
      field,
      atMs: nowMs + remainingMs,
    })),
  };
  return view;
}

/** `idOf` throws for an unknown name. */
export function faultSetOf(
  wanted: Pick<FaultsView, 'links' | 'disk' | 'responseDelayMs'>,
  { mode, durationMs }: { mode?: 'add' | 'remove' | undefined; durationMs?: number | undefined },
  idOf: (name: string) => string,
): FaultSet {
  const errors = { none: DiskError.NONE, full: DiskError.FULL, broken: DiskError.BROKEN } as const;
  return FaultSet.fromPartial({
    links: wanted.links.map((link) => ({ ...link, peer: hexToId(idOf(link.peer)) })),
    disk: { syncDelayMs: wanted.disk.syncDelayMs, error: errors[wanted.disk.error] },
    responseDelayMs: wanted.responseDelayMs ?? 0,
    durationMs: durationMs ?? 0,
    mode: { add: FaultMode.ADD, remove: FaultMode.REMOVE, replace: FaultMode.REPLACE }[
      mode ?? 'replace'
    ],
  });
}
