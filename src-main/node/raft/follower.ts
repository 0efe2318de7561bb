import { assert } from '#base/assert.ts';
import { type Message, MessageType } from '#proto/raftdeck/raft.ts';
import type { RaftCore } from './core.ts';
import { campaign, idleLease, idleTimeout } from './election.ts';
import { NONE, type SnapshotMeta } from './types.ts';

/** Returns true for messages that only the leader of the term sends. */
export function isFromLeader(type: MessageType): boolean {
  return (
    type === MessageType.APPEND || type === MessageType.HEARTBEAT || type === MessageType.SNAPSHOT
  );
}

export function stepFollower(core: RaftCore, message: Message): void {
  if (isFromLeader(message.type)) {
    assert(
      core.leader === NONE || core.leader === message.from,
      `two leaders in term ${core.term}: ${core.leader} and ${message.from}`,
    );
    core.leader = message.from;
    core.electionElapsed = 0;
    core.electionTimeout = message.calm ? idleTimeout(core) : core.drawnTimeout;
    core.leaseTicks = message.calm ? idleLease(core) : core.config.electionTicks;
  }
  switch (message.type) {
    case MessageType.APPEND:
      handleAppend(core, message);
      return;
    case MessageType.HEARTBEAT:
      handleHeartbeat(core, message);
      return;
    case MessageType.SNAPSHOT:
      handleSnapshot(core, message);
      return;
    case MessageType.TIMEOUT_NOW:
      // A leadership transfer skips the pre-vote and overrides leader leases (thesis 3.10).
      campaign(core, 'transfer');
      return;
    default:
  }
}

function handleAppend(core: RaftCore, message: Message): void {
  // The log is about to be replaced. The leader will retry.
  if (core.snapshot?.installing) return;
  const { log } = core;
  if (message.index < log.commit) {
    acknowledge(core, message.from, log.commit);
    return;
  }
  if (log.tryAppend(message.index, message.logTerm, message.entries)) {
    const last = message.index + message.entries.length;
    log.commitTo(Math.min(message.commit, last));
    if (!message.silent) acknowledge(core, message.from, last);
    return;
  }
  const hint = log.findConflictByTerm(message.index, message.logTerm);
  core.send({
    type: MessageType.APPEND_RESPONSE,
    to: message.from,
    index: message.index,
    reject: true,
    rejectHint: hint.index,
    logTerm: hint.term,
  });
}

/**
 * Acknowledges the entries up to `index`. The message is sent after the writes of this and earlier Readies are durable.
 */
function acknowledge(core: RaftCore, to: bigint, index: number): void {
  core.send({ type: MessageType.APPEND_RESPONSE, to, index });
}

function handleHeartbeat(core: RaftCore, message: Message): void {
  // The leader only sends a commit index that this member has acknowledged. If the log is shorter, acknowledged entries
  // were lost, and commitTo fails its assertion.
  core.log.commitTo(message.commit);
  if (message.silent) return;
  core.send({
    type: MessageType.HEARTBEAT_RESPONSE,
    to: message.from,
    readContext: message.readContext,
    calm: true,
  });
}

function handleSnapshot(core: RaftCore, message: Message): void {
  const meta = message.snapshot;
  assert(meta !== undefined, 'a validated SNAPSHOT message has metadata');
  const { log } = core;
  if (core.snapshot?.installing) return;
  // If the log contains the snapshot's last entry, it contains all earlier entries too.
  if (meta.index > log.commit && log.matches(meta.index, meta.term)) log.commitTo(meta.index);
  if (meta.index <= log.commit) {
    acknowledge(core, message.from, log.commit);
    return;
  }
  core.snapshot = { meta, from: message.from, installing: false };
}

/** Returns the snapshot that the driver must install now, if one is pending and still newer than the commit index. */
export function takeSnapshot(core: RaftCore): SnapshotMeta | undefined {
  const pending = core.snapshot;
  if (pending === undefined || pending.installing) return undefined;
  if (pending.meta.index <= core.log.commit) {
    core.snapshot = undefined;
    acknowledge(core, pending.from, core.log.commit);
    return undefined;
  }
  // Earlier entries must reach the disk before the snapshot.
  if (core.log.hasUnwritten) return undefined;
  pending.installing = true;
  return pending.meta;
}
