import { assert } from '#base/assert.ts';
import {
  ConfChange,
  type Entry,
  EntryType,
  type Message,
  MessageType,
} from '#proto/raftdeck/raft.ts';
import { isJoint, isLeave, isPossible } from './confchange.ts';
import type { RaftCore } from './core.ts';
import { ENTRY_OVERHEAD_BYTES } from './log.ts';
import type { Progress } from './progress.ts';
import { jointVote } from './quorum.ts';
import { appendEntries, broadcastHeartbeat, confirmReads, maybeCommit } from './replication.ts';
import { NONE, type ProposeResult, type RaftId } from './types.ts';

/** The number of trouble-free election timeouts before a leader returns to the idle heartbeat interval. */
const IDLE_SUSPENDED_ELECTIONS = 20;
/** The number of election timeouts between quorum checks while the group is idle. */
const IDLE_CHECK_ELECTIONS = 3;

/**
 * Suspends the idle heartbeat interval for a while, because a single late or lost heartbeat would cause an election.
 */
export function suspendIdle(core: RaftCore): void {
  core.idleSuspendedTicks = IDLE_SUSPENDED_ELECTIONS * core.config.electionTicks;
}

export function stepLeader(core: RaftCore, message: Message): void {
  const progress = core.progress.get(message.from);
  if (progress === undefined) return;
  switch (message.type) {
    case MessageType.APPEND_RESPONSE:
      progress.recentActive = true;
      if (message.reject) handleRefusal(core, progress, message);
      else handleAcknowledgement(core, progress, message.index);
      return;
    case MessageType.HEARTBEAT_RESPONSE:
      handleHeartbeatResponse(core, progress, message);
      return;
    default:
  }
}

function handleRefusal(core: RaftCore, progress: Progress, message: Message): void {
  // The follower skipped its entries of conflicting terms. Skip the leader's entries that it cannot have, too.
  const hint =
    message.logTerm > 0
      ? core.log.findConflictByTerm(message.rejectHint, message.logTerm).index
      : message.rejectHint;
  if (progress.refuse(message.index, hint)) core.unsent = true;
}

function handleAcknowledgement(core: RaftCore, progress: Progress, index: number): void {
  assert(index <= core.log.lastIndex, `member ${progress.id} acknowledged what was never sent`);
  const moved = progress.acknowledge(index);
  core.unsent = true;
  if (progress.state === 'replicate') {
    progress.inflights.freeUpTo(index);
  } else if (progress.state === 'probe') {
    if (moved || progress.match === index) progress.becomeReplicate();
  } else if (progress.match + 1 >= core.log.firstIndex) {
    // The follower can continue from the log, whether or not this snapshot brought it there.
    progress.becomeReplicate();
  }
  if (moved) {
    maybeCommit(core);
    finishTransfer(core, progress);
  }
}

function handleHeartbeatResponse(
  core: RaftCore,
  progress: Progress,
  { readContext: context }: Message,
): void {
  if (progress.missedHeartbeat) suspendIdle(core);
  progress.heartbeatAcknowledged();
  if (progress.match < core.log.lastIndex || progress.state === 'probe') {
    // The follower is behind, perhaps because a message was lost. The response to an append will show where it is.
    progress.nudge = true;
    core.unsent = true;
  }
  if (context > progress.readAck && context <= core.reads.newest) {
    progress.readAck = context;
    confirmReads(core);
  }
}

export function handleSnapshotStatus(core: RaftCore, from: RaftId, failed: boolean): void {
  const progress = core.progress.get(from);
  if (progress?.state !== 'snapshot') return;
  if (failed) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  // Wait for the follower's next response: it still has to install the snapshot, or recover from the failure.
  progress.probeSent = true;
}

export function handleUnreachable(core: RaftCore, from: RaftId): void {
  const progress = core.progress.get(from);
  // The in-flight appends are probably lost, and pipelining would only lose more.
  if (progress?.state === 'replicate') progress.becomeProbe();
}

export function tickLeader(core: RaftCore, count: number): void {
  core.heartbeatElapsed += count;
  core.electionElapsed += count;
  core.idleSuspendedTicks = Math.max(0, core.idleSuspendedTicks - count);
  const isCheckDue = core.electionElapsed >= checkTicks(core);
  if (isCheckDue) {
    core.electionElapsed = 0;
    // Abort a leadership transfer that has not completed within an election timeout (thesis 3.10).
    core.transferee = NONE;
    autoLeave(core);
    if (core.config.checkQuorum && !checkQuorum(core)) {
      core.becomeFollower(core.term, NONE);
      return;
    }
  }
  // A quorum check marks every member inactive. Request responses now, because a successor must be active.
  if (isCheckDue || core.heartbeatElapsed >= heartbeatTicks(core)) {
    core.heartbeatElapsed = 0;
    const calm = isIdle(core);
    broadcastHeartbeat(core, isCheckDue || !calm, calm);
  }
}

/**
 * Returns the interval between quorum checks. When idle it is a multiple of the heartbeat interval, which saves a
 * timer.
 */
function checkTicks(core: RaftCore): number {
  const { electionTicks } = core.config;
  if (!isIdle(core)) return electionTicks;
  const calm = heartbeatTicks(core);
  return calm * Math.ceil((IDLE_CHECK_ELECTIONS * electionTicks) / calm);
}

/** Returns the current heartbeat interval. */
function heartbeatTicks(core: RaftCore): number {
  const { heartbeatTicks: usual, idleHeartbeatTicks: calm = usual } = core.config;
  return isIdle(core) ? calm : usual;
}

/** Returns true if the next heartbeat would only confirm that this leader is alive. */
function isIdle(core: RaftCore): boolean {
  if (core.config.idleHeartbeatTicks === undefined || core.idleSuspendedTicks > 0) return false;
  const { lastIndex, commit } = core.log;
  if (core.reads.context !== 0 || core.transferee !== NONE || commit < lastIndex) return false;
  for (const progress of core.progress.values()) {
    if (progress.id === core.id || !progress.recentActive) continue;
    if (progress.missedHeartbeat || progress.state !== 'replicate') return false;
    if (progress.match < lastIndex || progress.sentCommit < commit) return false;
  }
  return true;
}

/** Returns the number of ticks until the next one that has an effect. */
export function leaderTicksAhead(core: RaftCore): number {
  const toCheck = checkTicks(core) - core.electionElapsed;
  if (core.progress.size === 1) return toCheck;
  return Math.min(toCheck, heartbeatTicks(core) - core.heartbeatElapsed);
}

function checkQuorum(core: RaftCore): boolean {
  const active = (id: RaftId) => id === core.id || core.progress.get(id)?.recentActive === true;
  const alive = jointVote(core.configuration, active) === 'won';
  for (const progress of core.progress.values()) {
    if (progress.id !== core.id) progress.startCount();
  }
  return alive;
}

/** Appends an entry for every payload, or none at all. */
export function proposeAsLeader(
  core: RaftCore,
  type: EntryType,
  data: readonly Buffer[],
): ProposeResult {
  if (core.transferee !== NONE) return 'transferring';
  let bytes = 0;
  for (const payload of data) bytes += payload.length + ENTRY_OVERHEAD_BYTES;
  // A proposal that exceeds the limit on its own is accepted when nothing else is uncommitted.
  if (
    core.uncommittedBytes > 0 &&
    core.uncommittedBytes + bytes > core.config.maxUncommittedBytes
  ) {
    return 'tooManyUncommitted';
  }
  appendEntries(core, type, data);
  return 'ok';
}

/** Proposes a configuration change, but only after the previous one has been applied (thesis 4.1). */
export function proposeConfChangeAsLeader(core: RaftCore, change: ConfChange): ProposeResult {
  if (core.pendingConfIndex > core.log.applied) return 'confChangePending';
  if (isJoint(core.configuration) !== isLeave(change)) {
    return isLeave(change) ? 'invalidConfChange' : 'confChangePending';
  }
  if (!isPossible(core.configuration, change)) return 'invalidConfChange';
  const result = proposeAsLeader(core, EntryType.CONF_CHANGE, [encodeConfChange(change)]);
  if (result === 'ok') core.pendingConfIndex = core.log.lastIndex;
  return result;
}

export function encodeConfChange(change: ConfChange): Buffer {
  const encoded = ConfChange.encode(change).finish();
  return Buffer.from(encoded.buffer, encoded.byteOffset, encoded.byteLength);
}

/** Returns undefined for invalid bytes, which can arrive over the network. */
function decodeConfChange(data: Buffer): ConfChange | undefined {
  try {
    return ConfChange.decode(data);
  } catch {
    return undefined;
  }
}

/** Handles a forwarded proposal. If it is rejected, the proposer only notices through its own timeout. */
export function handlePropose(core: RaftCore, message: Message): void {
  core.held.add(message);
  releaseHeld(core);
}

/** Appends the held proposals or forwards them, once a leader can accept them. */
export function releaseHeld(core: RaftCore): void {
  if (core.held.isEmpty) return;
  if (core.role === 'leader') {
    if (core.transferee !== NONE) return;
    for (const { entries } of core.held.take()) proposeForwarded(core, entries);
  } else if (core.leader !== NONE) {
    // This node was the leader until now. The new leader has the same or a later term, so forwarding cannot loop.
    for (const { entries } of core.held.take()) {
      core.send({ type: MessageType.PROPOSE, to: core.leader, entries });
    }
  }
}

function proposeForwarded(core: RaftCore, entries: readonly Entry[]): void {
  const [first] = entries;
  if (first?.type === EntryType.CONF_CHANGE) {
    const change = decodeConfChange(first.data);
    if (change !== undefined && entries.length === 1) proposeConfChangeAsLeader(core, change);
    return;
  }
  if (entries.length === 0) return;
  const data = entries.map((entry) => entry.data);
  proposeAsLeader(core, EntryType.NORMAL, data);
}

/** Leaves a joint configuration as soon as it is applied. A new leader also does this for its predecessor. */
export function autoLeave(core: RaftCore): void {
  if (core.role !== 'leader' || !core.configuration.autoLeave) return;
  if (core.pendingConfIndex > core.log.applied || core.transferee !== NONE) return;
  // This entry bypasses the limit on uncommitted bytes, because all further configuration changes depend on it.
  appendEntries(core, EntryType.CONF_CHANGE, [Buffer.alloc(0)]);
  core.pendingConfIndex = core.log.lastIndex;
}

/** Starts a leadership transfer. Returns false if this node is not the leader or the target cannot become one. */
export function transferLeader(core: RaftCore, to: RaftId): boolean {
  const progress = core.progress.get(to);
  if (core.role !== 'leader' || progress === undefined || to === core.id) return false;
  if (progress.learner || !core.configuration.incoming.has(to)) return false;
  if (core.transferee === to) return true;
  // The transfer has one election timeout from now.
  core.electionElapsed = 0;
  core.transferee = to;
  progress.nudge = true;
  core.unsent = true;
  finishTransfer(core, progress);
  return true;
}

/** Sends TIMEOUT_NOW once the successor has the complete log. No proposals are accepted during a transfer. */
function finishTransfer(core: RaftCore, progress: Progress): void {
  if (progress.id !== core.transferee || progress.match !== core.log.lastIndex) return;
  core.send({ type: MessageType.TIMEOUT_NOW, to: progress.id });
}
