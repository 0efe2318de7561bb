import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { EventKind } from '#proto/raftdeck/inspect.ts';
import { type PeerCall, PeerCall_Kind, type PeerReply } from '#proto/raftdeck/raft.ts';
import type { InternalRequestBody } from '../apply/types.ts';
import { MEMBER } from '../auth/types.ts';
import type { NodeConfig } from '../config.ts';
import type { Faults } from '../faults/faults.ts';
import type { NodeIo } from '../io.ts';
import type { Role } from '../raft/types.ts';
import { CatchUp } from './catch-up.ts';
import { ClientSnapshots, snapshotOf } from './client-snapshots.ts';
import { DiskGuard } from './disk-guard.ts';
import { RaftGroup } from './group/group.ts';
import { Inspector } from './inspect/inspector.ts';
import { AutoCompactor } from './leader/auto-compaction.ts';
import { CorruptionChecker } from './leader/corruption-check.ts';
import { LeaseTimes } from './leader/lease-times.ts';
import { MemberChanges } from './leader/member-changes.ts';
import { LeadershipTransfer } from './leader/transfer.ts';
import { Peers } from './peers/peers.ts';
import { Publisher } from './publisher.ts';
import { QuotaGuard } from './quota-guard.ts';
import type { Opened } from './start/bootstrap.ts';
import { FirstElection } from './start/first-election.ts';
import { loggedUrls } from './start/logged-urls.ts';
import { StateHashes } from './state-hashes.ts';

export interface MemberDeps extends NodeIo {
  config: NodeConfig;
  opened: Opened;
  logger: Logger;
  /** The faults injected into the I/O, if fault injection is enabled. */
  faults?: Faults | undefined;
  onFatal(error: unknown): void;
  /** Called when this member was removed from the cluster. It must stop and not restart. */
  onRemoved(): void;
}

type OnLeadership = (leader: bigint, role: Role, term: number) => void;
type Core = ReturnType<typeof createCore>;
type LocalParts = ReturnType<typeof createLocalParts>;
type Duties = ReturnType<typeof createDuties>;
export type MemberParts = Core & LocalParts & Duties;

/** Creates the components of one member and wires them together, without starting them. */
export function createParts(deps: MemberDeps, onLeadership: OnLeadership): MemberParts {
  const core = createCore(deps, onLeadership, (call) => dispatchPeerCall(duties, call));
  const local = createLocalParts(deps, core);
  const duties = createDuties(deps, core);
  core.group.driver.onStall = (stalledMs) => duties.leases.stalled(stalledMs);
  return { ...core, ...local, ...duties };
}

/** Creates the Raft group and the peer connections. */
function createCore(
  deps: MemberDeps,
  onLeadership: OnLeadership,
  replyToPeer: (call: PeerCall) => Promise<PeerReply>,
) {
  const { opened, faults } = deps;
  const { state, identity, wal } = opened;
  const inspector = new Inspector({ ...deps, ...identity, wal, faults });
  const peers = new Peers({
    ...deps,
    identity,
    state,
    loggedUrls: loggedUrls(opened.restore.entries, state.appliedIndex),
    group: () => group,
    received: (from, messages) => inspector.received(from, messages, group.raft.log),
    membersChanged: () =>
      inspector.events.add(EventKind.CONF_CHANGE, { index: state.appliedIndex }),
    handlePeerCall: replyToPeer,
    propose: (request) => group.propose(request, MEMBER),
  });
  const { transport } = peers;
  const hashes = new StateHashes(opened.store, deps.schedule);
  const group: RaftGroup = new RaftGroup({
    ...deps,
    inspector,
    send: (messages) => {
      inspector.sent(messages);
      peers.send(messages);
    },
    sendSnapshot: (to, header, chunks) => transport.sendSnapshot(to, header, chunks),
    isConnected: (id) => transport.isConnected(id),
    onLeadership,
    onApplied: () => {
      peers.membershipMayHaveChanged();
      hashes.keep(state.pendingCompaction);
    },
  });
  return { inspector, peers, group, hashes };
}

/** Returns the dependencies that most components share. */
function shared({ config, opened, clock, logger, startMs }: MemberDeps, { group }: Core) {
  const propose = (request: InternalRequestBody) => group.propose(request, MEMBER);
  return {
    memberId: opened.identity.memberId,
    state: opened.state,
    clock,
    logger,
    startMs,
    electionTimeoutMs: config.electionTimeoutMs,
    heartbeatIntervalMs: config.heartbeatIntervalMs,
    requestTimeoutMs: group.requestTimeoutMs,
    propose,
  };
}

/** Creates the components that run on every member. */
function createLocalParts(deps: MemberDeps, core: Core) {
  const { config, logger, schedule } = deps;
  const { store } = deps.opened;
  const { raft, driver } = core.group;
  const common = shared(deps, core);
  const dir = `${config.dataDir}/member`;
  const space = deps.disk.space?.bind(deps.disk, config.dataDir);
  const disk = space && new DiskGuard({ ...common, space });
  return {
    clientSnapshots: new ClientSnapshots({
      ...deps.disk,
      dir,
      logger,
      write: snapshotOf(store, schedule),
    }),
    quota: new QuotaGuard({ ...common, quotaBackendBytes: config.quotaBackendBytes, store, disk }),
    catchUp: new CatchUp({
      ...common,
      restore: deps.opened.restore,
      leader: () => raft.leader,
      linearizableRead: () => core.group.linearizableRead(),
    }),
    publisher: new Publisher({
      ...common,
      name: config.name,
      clientUrls: config.advertiseClientUrls,
      propose: (request, proposer) => core.group.propose(request, MEMBER, proposer),
    }),
    firstElection: new FirstElection({
      ...common,
      raft: () => raft.status(),
      isReachable: (id) => core.peers.transport.isReachable(id),
      campaign: () => {
        raft.campaign();
        driver.wake();
      },
    }),
  };
}

/** Creates the components for the leader's duties, through which other members also forward requests to the leader. */
function createDuties(deps: MemberDeps, core: Core) {
  const { config } = deps;
  const { group, peers, hashes } = core;
  const { raft, driver, proposals } = group;
  const { transport, calls } = peers;
  const common = shared(deps, core);
  const leader = () => raft.leader;
  const isLeader = () => raft.isLeader;
  const linearizableRead = () => group.linearizableRead();
  return {
    leases: new LeaseTimes({
      ...common,
      leader,
      calls,
      lastPausedMs: deps.lastPausedMs,
      confirmLeadership: linearizableRead,
      propose: (request, term) => group.propose(request, MEMBER, undefined, term),
    }),
    membership: new MemberChanges({
      ...common,
      clusterToken: config.initialClusterToken,
      strict: config.strictReconfigCheck,
      maxLearners: config.maxLearners,
      proposals,
      calls,
      leader,
      isLeader,
      raftStatus: () => raft.status(),
      connectedForMs: (id) => transport.connectedForMs(id),
      proposeConfChange: (change) => driver.proposeConfChange(change),
    }),
    corruption: new CorruptionChecker({
      ...common,
      intervalMs: config.corruptCheckIntervalMs,
      calls,
      isLeader,
      isReachable: (id) => transport.isReachable(id),
      linearizableRead,
      hashKv: (revision) => hashes.kv(revision),
    }),
    transfer: new LeadershipTransfer({
      ...common,
      raft,
      isConnected: (id) => transport.isConnected(id),
      transferLeader: (to) => driver.transferLeader(to),
    }),
    autoCompactor: createAutoCompactor(deps, common.propose),
  };
}

function createAutoCompactor(
  { config, clock, opened, logger }: MemberDeps,
  propose: (request: InternalRequestBody) => Promise<unknown>,
): AutoCompactor {
  const compact = (revision: number) => {
    propose({ $case: 'compaction', value: { revision, physical: false } }).then(
      () => logger.info('compacted automatically', { revision }),
      (error: unknown) =>
        logger.warn('automatic compaction failed', { reason: errorMessage(error) }),
    );
  };
  return new AutoCompactor(config.autoCompaction, clock, () => opened.state.revision, compact);
}

/** Dispatches a request from another member. */
function dispatchPeerCall(
  { membership, corruption, leases }: Duties,
  call: PeerCall,
): Promise<PeerReply> {
  switch (call.kind) {
    case PeerCall_Kind.MEMBER_PROMOTE:
      return membership.handlePeerCall(call);
    case PeerCall_Kind.HASH_KV:
      return corruption.handlePeerCall(call);
    default:
      return leases.handlePeerCall(call);
  }
}
