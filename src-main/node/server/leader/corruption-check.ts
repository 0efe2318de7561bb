import { idToHex } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { type PeerCall, PeerCall_Kind, type PeerReply } from '#proto/raftdeck/raft.ts';
import type { InternalRequestBody, StateMachine } from '../../apply/types.ts';
import type { KvHash } from '../../bolt/hash.ts';
import { isNodeError } from '../../errors.ts';
import { type PeerCalls, replyTo } from '../peers/peer-calls.ts';

/** How long a peer may take to compute its hash. */
const HASH_TIMEOUT_MS = 30_000;
/** How many election timeouts the startup check waits for the peers to connect. */
const START_WAIT_ELECTIONS = 5;
const POLL_MS = 20;

export interface CorruptionCheckDeps {
  memberId: bigint;
  state: StateMachine;
  calls: PeerCalls;
  clock: Clock;
  logger: Logger;
  electionTimeoutMs: number;
  /** --experimental-corrupt-check-time; 0 disables the periodic check. */
  intervalMs: number;
  isLeader(): boolean;
  /** Returns true if the member is connected in both directions. */
  isReachable(id: bigint): boolean;
  linearizableRead(): Promise<void>;
  /** Throws Compacted or FutureRev. */
  hashKv(revision: number): Promise<KvHash>;
  propose(request: InternalRequestBody): Promise<unknown>;
}

/** A peer's reply with the hash of its keyspace, or undefined if it did not respond. */
type PeerHash = { id: bigint; reply: PeerReply | undefined };

/**
 * Compares the hash of this member's keys with those of its peers (etcd's corrupt.go): once before it serves clients,
 * and periodically on the leader. Hashes are comparable only at the same revision and compaction. A member that does
 * not respond is not counted as equal.
 */
export class CorruptionChecker {
  readonly #deps: CorruptionCheckDeps;
  #cancel: () => void = () => {};
  #stopped = false;

  constructor(deps: CorruptionCheckDeps) {
    this.#deps = deps;
  }

  /**
   * Runs before this member serves clients. Rejects with CorruptData if a peer has different data at the same revision.
   */
  async checkAtStart(): Promise<void> {
    const { logger, hashKv, memberId } = this.#deps;
    await this.#waitForPeers();
    const own = await hashKv(0);
    const replies = await this.#askPeers(own.hashRevision);
    const differing = replies.filter(({ id, reply }) => this.#differs(id, own, reply));
    if (differing.length > 0) {
      const peers = differing.map(({ id }) => idToHex(id)).join();
      throw new CodedError(
        'CorruptData',
        `at revision ${own.hashRevision} the data of this member (${idToHex(memberId)}) differs from that of ${peers}`,
        {
          hint: 'Find the corrupt member, remove it from the cluster, delete its data folder, and add it again.',
        },
      );
    }
    logger.info('corruption check at start', {
      revision: own.hashRevision,
      compared: replies.filter(({ reply }) => reply?.error === '').length,
      peers: replies.length,
    });
  }

  /** Starts the periodic check, which runs whenever this member is the leader. */
  start(): void {
    const { intervalMs, clock, logger } = this.#deps;
    if (intervalMs <= 0 || this.#stopped) return;
    this.#cancel = clock.setTimer(intervalMs, () => {
      this.checkNow()
        .catch((error: unknown) =>
          logger.warn('corruption check failed', { reason: errorMessage(error) }),
        )
        .finally(() => this.start());
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  /**
   * Runs one check if this member is the leader. A member whose data differs gets the CORRUPT alarm, which stops all
   * writes.
   */
  async checkNow(): Promise<void> {
    const { isLeader, linearizableRead, hashKv, state, memberId } = this.#deps;
    if (!isLeader()) return;
    await linearizableRead();
    const own = await hashKv(0);
    const replies = await this.#askPeers(own.hashRevision);
    // The peers may have applied more entries in the meantime, perhaps under a new leader, which is not corruption.
    await linearizableRead();
    const again = await hashKv(own.hashRevision).catch(() => undefined);
    const stable = again?.compactRevision === own.compactRevision;
    if (stable && again.hash !== own.hash) await this.#raise(memberId);
    for (const { id, reply } of replies) {
      // This member was confirmed as leader after the responses arrived, so no healthy member can be ahead of it.
      const ahead = reply !== undefined && reply.revision > state.revision;
      if (ahead || this.#differs(id, own, reply)) await this.#raise(id);
    }
  }

  /** Handles a peer's request for the hash. */
  async handlePeerCall(call: PeerCall): Promise<PeerReply> {
    const { hashKv, state } = this.#deps;
    try {
      const { hash, compactRevision } = await hashKv(call.revision);
      return replyTo(call, { hash, compactRevision, revision: state.revision });
    } catch (error) {
      const code = isNodeError(error) ? error.code : 'Internal';
      return replyTo(call, { error: code, revision: state.revision });
    }
  }

  #differs(id: bigint, own: KvHash, reply: PeerReply | undefined): boolean {
    const { logger } = this.#deps;
    const peer = idToHex(id);
    if (reply === undefined || reply.error !== '') {
      logger.warn('corruption check: peer not compared', {
        peer,
        reason: reply === undefined ? 'no response' : reply.error,
      });
      return false;
    }
    if (reply.compactRevision !== own.compactRevision) {
      logger.info('corruption check: peer has a different compaction revision', { peer });
      return false;
    }
    if (reply.hash === own.hash) return false;
    logger.error('corruption check: data differs', {
      peer,
      revision: own.hashRevision,
      ours: own.hash,
      theirs: reply.hash,
    });
    return true;
  }

  #askPeers(revision: number): Promise<PeerHash[]> {
    const question = { kind: PeerCall_Kind.HASH_KV, revision };
    return Promise.all(
      this.#peers().map(async (id) => ({
        id,
        reply: this.#deps.isReachable(id)
          ? await this.#deps.calls.ask(id, question, HASH_TIMEOUT_MS)
          : undefined,
      })),
    );
  }

  #peers(): bigint[] {
    const { state, memberId } = this.#deps;
    return state
      .members()
      .map(({ ID }) => ID)
      .filter((id) => id !== memberId);
  }

  /**
   * Waits for the peers, which need time to connect when the whole cluster starts. A member that is down must not block
   * startup.
   */
  async #waitForPeers(): Promise<void> {
    const { clock, electionTimeoutMs, isReachable } = this.#deps;
    const deadline = clock.nowMs() + START_WAIT_ELECTIONS * electionTimeoutMs;
    while (clock.nowMs() < deadline && !this.#peers().every(isReachable)) {
      await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
    }
  }

  async #raise(memberID: bigint): Promise<void> {
    const { state, propose, logger } = this.#deps;
    const raised = state
      .alarms()
      .some((alarm) => alarm.memberID === memberID && alarm.alarm === AlarmType.CORRUPT);
    if (raised) return;
    logger.error('raising the CORRUPT alarm', { member: idToHex(memberID) });
    const action = AlarmRequest_AlarmAction.ACTIVATE;
    await propose({ $case: 'alarm', value: { action, memberID, alarm: AlarmType.CORRUPT } });
  }
}
