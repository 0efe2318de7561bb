import { assert } from '#base/assert.ts';
import { type EntryType, MessageType } from '#proto/raftdeck/raft.ts';
import { confStateOf } from './confchange.ts';
import type { RaftCore } from './core.ts';
import { ENTRY_OVERHEAD_BYTES } from './log.ts';
import type { Progress } from './progress.ts';
import { jointCommitted } from './quorum.ts';
import { hasReadQuorum } from './thrift.ts';

/** Appends entries to the leader's log. The next flush sends them. */
export function appendEntries(core: RaftCore, type: EntryType, data: readonly Buffer[]): void {
  for (const payload of data) {
    core.log.append({ term: core.term, index: core.log.lastIndex + 1, type, data: payload });
    core.uncommittedBytes += payload.length + ENTRY_OVERHEAD_BYTES;
  }
  core.unsent = true;
}

/**
 * Sends each member the entries that it lacks, as far as its window allows. Runs once per Ready, which batches appends.
 */
export function flushAppends(core: RaftCore): void {
  core.unsent = false;
  for (const progress of core.progress.values()) {
    if (progress.id === core.id) continue;
    // The loop is bounded: each iteration fills a slot of the window or pauses the member.
    while (sendAppend(core, progress)) {}
  }
}

/** Sends one append or starts a snapshot, if there is anything to send. Returns true if more may follow. */
function sendAppend(core: RaftCore, progress: Progress): boolean {
  if (progress.state === 'snapshot' || (progress.paused && !progress.nudge)) return false;
  const { log } = core;
  const prevIndex = progress.next - 1;
  const logTerm = log.term(prevIndex);
  if (logTerm === undefined) {
    sendSnapshot(core, progress);
    return false;
  }
  // With a full window, an empty append still detects lost messages.
  const entries = progress.paused ? [] : log.slice(progress.next, core.config.maxBytesPerAppend);
  const isNotice = entries.length === 0 && !progress.nudge && progress.state !== 'probe';
  if (isNotice && progress.sentCommit >= Math.min(log.commit, prevIndex)) return false;
  const sent = core.send({
    type: MessageType.APPEND,
    to: progress.id,
    index: prevIndex,
    logTerm,
    entries,
    commit: log.commit,
    silent: isNotice && core.config.thrifty === true,
  });
  if (!sent) return false;
  progress.sent(prevIndex + entries.length, log.commit);
  return entries.length > 0;
}

function sendSnapshot(core: RaftCore, progress: Progress): void {
  // Do not stream a snapshot to an unresponsive member.
  if (!progress.recentActive) return;
  const index = core.log.applied;
  const term = core.log.term(index);
  assert(term !== undefined, 'the applied entry or the base is in the log');
  assert(index >= progress.next - 1, 'the log is compacted beyond what is applied');
  const confState = confStateOf(core.configuration);
  const snapshot = { index, term, confState };
  if (core.send({ type: MessageType.SNAPSHOT, to: progress.id, snapshot })) {
    progress.becomeSnapshot(index);
  }
}

/** Sends heartbeats. Their commit index never exceeds what the member is known to have (thesis 3.5; etcd raft). */
export function broadcastHeartbeat(core: RaftCore, needsResponse = true, calm = false): void {
  for (const progress of core.progress.values()) {
    if (progress.id === core.id) continue;
    const silent = !needsResponse && !progress.responsePending;
    if (!silent) progress.heartbeatSent();
    sendHeartbeat(core, progress, silent, calm);
  }
}

/** Reads can follow each other faster than a member responds, so its previous heartbeat does not count as missed. */
function sendReadRound(core: RaftCore, progress: Progress): void {
  progress.responsePending = true;
  sendHeartbeat(core, progress, false, false);
}

function sendHeartbeat(core: RaftCore, progress: Progress, silent: boolean, calm: boolean): void {
  core.send({
    type: MessageType.HEARTBEAT,
    to: progress.id,
    commit: Math.min(progress.match, core.log.commit),
    readContext: core.reads.context,
    silent,
    calm,
  });
}

/** Commits the entry that a quorum has, if it is from this term (thesis 3.6.2). Older entries commit with it. */
export function maybeCommit(core: RaftCore): boolean {
  const before = core.log.commit;
  const index = jointCommitted(core.configuration, (id) => core.progress.get(id)?.match ?? 0);
  if (index <= before || !core.log.matches(index, core.term)) return false;
  core.log.commitTo(index);
  const own = core.log.bytesBetween(Math.max(before, core.termStart - 1), index);
  core.uncommittedBytes -= own;
  assert(core.uncommittedBytes >= 0, 'more bytes committed than appended');
  core.unsent = true;
  return true;
}

/**
 * Counts the leader's own log towards the quorum, which it may do only once the entries are durable (thesis 10.2.1).
 */
export function acknowledgeSelf(core: RaftCore): void {
  if (core.progress.get(core.id)?.acknowledge(core.log.stable)) maybeCommit(core);
}

export function canStartReads(core: RaftCore): boolean {
  return core.role === 'leader' && core.reads.canStart && core.committedInTerm;
}

/** Starts one heartbeat round for all waiting reads. A sole voter confirms them without messages. */
export function startReads(core: RaftCore): void {
  core.reads.start(core.log.commit);
  confirmReads(core);
  if (core.reads.context === 0) return;
  const toAll = core.config.thrifty !== true || !hasReadQuorum(core);
  core.heldRound = toAll ? undefined : core.reads.context;
  for (const progress of core.progress.values()) {
    if (progress.id === core.id) continue;
    if (toAll || progress.confirmsReads) sendReadRound(core, progress);
  }
}

/** Sends the newest read round to the members that `startReads` skipped. */
export function widenReads(core: RaftCore): void {
  core.heldRound = undefined;
  for (const progress of core.progress.values()) {
    if (progress.id === core.id || progress.confirmsReads) continue;
    sendReadRound(core, progress);
  }
}

/** Responds to the read rounds that a quorum, including this node, has confirmed. */
export function confirmReads(core: RaftCore): void {
  if (core.reads.context === 0) return;
  const { reads, configuration, id } = core;
  const confirmed = jointCommitted(configuration, (member) =>
    member === id ? reads.newest : (core.progress.get(member)?.readAck ?? 0),
  );
  for (const round of reads.confirm(confirmed)) {
    for (const progress of core.progress.values()) {
      progress.confirmsReads = progress.readAck >= round.round;
    }
    for (const read of round.reads) core.respondToRead(read.from, read.context, round.index);
  }
}
