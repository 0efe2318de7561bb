import { assert } from '#base/assert.ts';
import { Inflights } from './inflights.ts';
import type { ProgressView, RaftId } from './types.ts';

export type ProgressState = ProgressView['state'];

/**
 * The leader's view of one member (thesis 10.2.1; the states are etcd's).
 * - probe: the last matching entry is unknown, so only one append is sent at a time.
 * - replicate: the member keeps up, and appends are pipelined within the in-flight window.
 * - snapshot: the member needs compacted entries. A snapshot is in flight, and appends are paused.
 */
export class Progress {
  readonly id: RaftId;
  readonly inflights: Inflights;
  learner: boolean;
  state: ProgressState = 'probe';
  /** The highest index known to be durable on the member and to match the leader's log. Never decreases in a term. */
  match = 0;
  /** The first index of the next append. Always > match. In replicate, [match + 1, next) is in flight. */
  next: number;
  /** The index of the in-flight snapshot; 0 unless the state is snapshot. */
  pendingSnapshot = 0;
  /** The member has responded since the last quorum check. */
  recentActive = false;
  /**
   * The member responded between the last two quorum checks. Right after a check, no member has had time to respond.
   */
  #wasActive = false;
  /** The member has not responded to the last heartbeat that required a response. */
  responsePending = false;
  /** The member had not responded to a heartbeat when the next interval ended. */
  missedHeartbeat = false;
  /** Probe only: an append is in flight, and the next one waits for an append or heartbeat response. */
  probeSent = false;
  /**
   * The next flush must send an append even without new entries, because the response shows the follower's position.
   */
  nudge = false;
  /** The highest commit index sent in an append; <= next - 1. Heartbeats repeat it in case it was lost. */
  sentCommit = 0;
  /** The highest read round that the member has confirmed. Never decreases in a term. */
  readAck = 0;
  /** The member was in the quorum that confirmed the last read round. */
  confirmsReads = false;

  constructor(id: RaftId, next: number, maxInflightAppends: number, learner: boolean) {
    assert(next > 0, 'next index starts at 1');
    this.id = id;
    this.next = next;
    this.learner = learner;
    this.inflights = new Inflights(maxInflightAppends);
  }

  /** Whether sending entries is currently paused. */
  get paused(): boolean {
    if (this.state === 'probe') return this.probeSent;
    return this.state === 'snapshot' || this.inflights.full;
  }

  becomeProbe(): void {
    // Continue after a delivered snapshot. After a failed one, pendingSnapshot is 0.
    this.next = Math.max(this.match + 1, this.pendingSnapshot + 1);
    this.#reset('probe');
  }

  becomeReplicate(): void {
    this.next = this.match + 1;
    this.#reset('replicate');
  }

  becomeSnapshot(index: number): void {
    assert(index > this.match, 'snapshot of what the member already has');
    this.#reset('snapshot');
    this.pendingSnapshot = index;
  }

  #reset(state: ProgressState): void {
    this.state = state;
    this.probeSent = false;
    this.pendingSnapshot = 0;
    this.inflights.clear();
    this.sentCommit = Math.min(this.sentCommit, this.match);
  }

  /** Records that the member has all entries up to `index`. Returns false if that was already known. */
  acknowledge(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.probeSent = false;
    return true;
  }

  /**
   * Records that the member rejected the append after index `rejected`, and that its log may match up to `hint`.
   * Returns false for a stale response, since responses can be reordered and duplicated.
   */
  refuse(rejected: number, hint: number): boolean {
    if (this.state === 'snapshot') return false;
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.becomeProbe();
      return true;
    }
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.probeSent = false;
    return true;
  }

  /** Records a sent append with its last index and commit index. For an empty append, lastIndex is next - 1. */
  sent(lastIndex: number, commit: number): void {
    assert(lastIndex >= this.next - 1, 'append that ends before it starts');
    if (this.state === 'replicate') {
      if (lastIndex >= this.next) this.inflights.add(lastIndex);
      this.next = lastIndex + 1;
    } else {
      this.probeSent = true;
    }
    this.sentCommit = Math.max(this.sentCommit, Math.min(commit, lastIndex));
    this.nudge = false;
  }

  heartbeatSent(): void {
    this.missedHeartbeat = this.responsePending;
    this.responsePending = true;
  }

  heartbeatAcknowledged(): void {
    this.recentActive = true;
    this.responsePending = false;
    this.missedHeartbeat = false;
    this.probeSent = false;
  }

  /** Starts a new quorum check interval. */
  startCount(): void {
    this.#wasActive = this.recentActive;
    this.recentActive = false;
  }

  /** Whether the member has responded recently, regardless of when the last check ran. */
  get isHeard(): boolean {
    return this.recentActive || this.#wasActive;
  }

  view(): ProgressView {
    return {
      id: this.id,
      match: this.match,
      next: this.next,
      state: this.state,
      inflight: this.inflights.count,
      recentActive: this.isHeard,
      learner: this.learner,
    };
  }
}
