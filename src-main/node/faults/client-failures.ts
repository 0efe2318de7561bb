/** One member's part in the failures that clients see. The steps are described in inspect.proto. */
import { compareBytes, prefixEnd, startsWith } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { CodedError } from '#base/errors.ts';
import { isLossLease, LOSS_LEASE } from '#base/loss-lease.ts';
import {
  DeleteRangeRequest,
  type DeleteRangeResponse,
  PutRequest,
  RangeRequest,
  type TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import {
  FailureStep,
  FaultMode,
  FaultSet,
  type StepRequest,
  type StepResponse,
} from '#proto/raftdeck/inspect.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import { type LostWrite, lostWrites } from '../apply/findings.ts';
import type { BatchingStateMachine } from '../apply/state-machine.ts';
import type { InternalRequestBody } from '../apply/types.ts';
import { MEMBER } from '../auth/types.ts';
import { type NodeErrorCode, nodeError } from '../errors.ts';
import type { OnExpired } from '../lease/types.ts';
import { isOpenEnd, keyRangeOf } from '../mvcc/key-range.ts';
import type { MvccRange, Watcher } from '../mvcc/types.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { type Faults, refusalOfFaults } from './faults.ts';

const LOSS_LEASE_TTL_SECONDS = 3_600;
/** Held watches resume after this time, in case the caller has crashed. */
const MAX_HOLD_MS = 300_000;
/** Written and deleted before a compaction, so that every watch misses a revision even if no client writes. */
const MARKER_KEY = Buffer.from('\0raftdeck-compaction');

interface Applied {
  response: unknown;
  revision: number;
}

interface FailingMember {
  readonly memberId: bigint;
  readonly state: BatchingStateMachine;
  readonly faults: Faults | undefined;
  readonly requests?: { expired: OnExpired };
  status(): { leader: bigint };
  linearizableRead(): Promise<void>;
  propose(request: InternalRequestBody, caller: undefined, principal: Principal): Promise<Applied>;
}

export class ClientFailures {
  readonly #member: FailingMember;
  readonly #clock: Clock;
  /** Called with the lease of a loss. The client gets its error once the result has resolved. */
  onLost: (lease: bigint) => Promise<void> | void = () => {};
  /** The prefix of the writes that may lose their response, by the lease of the loss, oldest first. */
  readonly #losses = new Map<bigint, Buffer>();
  #held: Watcher[] = [];
  #cancelRelease: () => void = () => {};
  #cut: (exceptPeer?: string) => number = () => 0;

  constructor(member: FailingMember, clock: Clock) {
    this.#member = member;
    this.#clock = clock;
  }

  /** Registers the function that closes the client connections and returns their number. */
  onCut(cut: (exceptPeer?: string) => number): void {
    this.#cut = cut;
  }

  /** `peer` identifies the caller's connection. Throws NodeError. */
  async step(request: StepRequest, peer?: string): Promise<StepResponse> {
    const member = this.#member;
    await member.linearizableRead();
    const count = await this.#perform(request, peer);
    return { count, isLeader: member.status().leader === member.memberId };
  }

  /** Returns the outcome of a proposal as its client gets it. */
  mayLose<T extends Applied>(
    request: InternalRequestBody,
    applied: Promise<T>,
    principal: Principal | undefined,
  ): Promise<T> {
    if (this.#losses.size === 0 || principal === MEMBER) return applied;
    // These leases were granted before the request was proposed, so one that is missing afterwards has been revoked.
    const losses = [...this.#losses];
    return applied.then(async (result) => {
      const { revision } = result;
      const changes = changesOf(request, result.response);
      for (const [lease, prefix] of losses) {
        if (this.#member.state.lease(lease) === undefined) this.#losses.delete(lease);
        const isSelected = changes.some(({ range }) => this.#changed(range, prefix, revision));
        if (!isSelected || !(await this.#expire(lease))) continue;
        await this.onLost(lease);
        const error = nodeError('TimeoutDueToConnectionLost');
        lostWrites.set(error, { revision, changes });
        throw error;
      }
      return result;
    });
  }

  /** Lets one write to a key with this prefix lose its response. The lease of the loss must have been granted. */
  selectWrites(lease: bigint, prefix: Buffer): void {
    this.#losses.set(lease, prefix);
  }

  /** Resumes the held watches and cancels the pending losses of responses. */
  async heal(): Promise<void> {
    this.#release();
    this.#losses.clear();
    const leases = this.#member.state.leases().filter(({ id }) => isLossLease(id));
    await Promise.all(leases.map(({ id }) => this.#expire(id)));
  }

  /** Returns true if the write of a key, or the deletion of a range, at `revision` changed a key with the prefix. */
  #changed({ key, end }: MvccRange, prefix: Buffer, revision: number): boolean {
    if (end === undefined || prefix.length === 0) return startsWith(key, prefix);
    const { state } = this.#member;
    if (state.compactRevision >= revision) return startsWith(key, prefix);
    const limit = prefixEnd(prefix);
    const endsFirst = isOpenEnd(limit) || (!isOpenEnd(end) && compareBytes(end, limit) < 0);
    const overlap = RangeRequest.create({
      key: Buffer.from(compareBytes(key, prefix) > 0 ? key : prefix),
      rangeEnd: Buffer.from(endsFirst ? end : limit),
      revision: revision - 1,
      countOnly: true,
    });
    return state.range(overlap).count > 0;
  }

  async #perform(request: StepRequest, peer: string | undefined): Promise<number> {
    const { step, prefix, lease } = request;
    switch (step) {
      case FailureStep.PROBE_LEADER:
        return 0;
      case FailureStep.SELECT_WRITES:
        this.selectWrites(lease || LOSS_LEASE, Buffer.from(prefix));
        return 0;
      case FailureStep.LOSE_RESPONSE: {
        const value = { ID: lease || LOSS_LEASE, TTL: LOSS_LEASE_TTL_SECONDS };
        return Number(await this.#proposeUnless('LeaseExist', { $case: 'leaseGrant', value }));
      }
      case FailureStep.CUT_CONNECTIONS:
        return this.#cut(peer);
      case FailureStep.EXPIRE_LEASES:
        return this.#expireLeases(prefix, lease);
      case FailureStep.HOLD_WATCHES:
        return this.#hold();
      case FailureStep.COMPACT:
        return Number(await this.#compact());
      case FailureStep.RELEASE_WATCHES:
        return this.#release();
      case FailureStep.DELAY_RESPONSES:
        return this.#delayResponses(request.delayMs);
      default:
        throw new RpcError(RpcStatus.INVALID_ARGUMENT, 'raftdeck: faults: unknown step');
    }
  }

  #delayResponses(responseDelayMs: number): number {
    const { faults } = this.#member;
    if (faults === undefined) return 0;
    const wanted = FaultSet.fromPartial({ mode: FaultMode.ADD, responseDelayMs });
    const refusal = refusalOfFaults(wanted);
    if (refusal !== undefined) {
      throw new RpcError(RpcStatus.INVALID_ARGUMENT, `raftdeck: faults: ${refusal}`);
    }
    faults.set(wanted);
    return 1;
  }

  async #expireLeases(prefix: Buffer, wanted: bigint): Promise<number> {
    const { state } = this.#member;
    const ids = (wanted === 0n ? state.leases().map(({ id }) => id) : [wanted]).filter(
      (id) =>
        !isLossLease(id) &&
        (prefix.length === 0 || state.leaseKeys(id).some((key) => startsWith(key, prefix))),
    );
    let count = 0;
    for (const id of ids) count += Number(await this.#expire(id));
    return count;
  }

  /** Proposes the same entry as the leader does when a TTL runs out. Returns false if the lease does not exist. */
  async #expire(ID: bigint): Promise<boolean> {
    const ttl = this.#member.state.lease(ID)?.ttl;
    if (ttl === undefined) return false;
    return this.#proposeUnless(
      'LeaseNotFound',
      { $case: 'leaseRevoke', value: { ID } },
      (applied) => {
        if (isLossLease(ID)) return;
        this.#member.requests?.expired({ id: ID, ttl, since: 'injected', ageMs: 0 }, applied);
      },
    );
  }

  #hold(): number {
    this.#held = this.#held.concat(this.#member.state.hub.holdAll());
    this.#cancelRelease();
    this.#cancelRelease = this.#clock.setTimer(MAX_HOLD_MS, () => this.#release());
    return this.#held.length;
  }

  #release(): number {
    this.#cancelRelease();
    const held = this.#held.splice(0);
    for (const watcher of held) watcher.resume();
    return held.length;
  }

  async #compact(): Promise<boolean> {
    const marker = { key: MARKER_KEY };
    await this.#propose({ $case: 'put', value: PutRequest.create(marker) });
    const { revision } = await this.#propose({
      $case: 'deleteRange',
      value: DeleteRangeRequest.create(marker),
    });
    const value = { revision, physical: false };
    return this.#proposeUnless('Compacted', { $case: 'compaction', value });
  }

  #propose(request: InternalRequestBody): Promise<Applied> {
    return this.#member.propose(request, undefined, MEMBER);
  }

  /** Returns false if the request is rejected with `code`. */
  async #proposeUnless(
    code: NodeErrorCode,
    request: InternalRequestBody,
    onApplied?: (applied: Applied) => void,
  ): Promise<boolean> {
    try {
      const applied = await this.#propose(request);
      onApplied?.(applied);
      return true;
    } catch (error) {
      if ((error as Partial<CodedError>).code === code) return false;
      throw error;
    }
  }
}

/** Returns the keys that an applied request put, and the ranges in which it deleted a key. */
function changesOf(request: InternalRequestBody, response: unknown): LostWrite['changes'] {
  switch (request.$case) {
    case 'put':
      return [{ type: 'put', range: { key: request.value.key, end: undefined } }];
    case 'deleteRange': {
      const { key, rangeEnd } = request.value;
      const hasDeleted = (response as DeleteRangeResponse).deleted > 0;
      return hasDeleted ? [{ type: 'delete', range: keyRangeOf(key, rangeEnd) }] : [];
    }
    case 'txn':
      return changesInTxn(request.value, response as TxnResponse);
    default:
      return [];
  }
}

function changesInTxn(
  txn: TxnRequest,
  { succeeded, responses }: TxnResponse,
): LostWrite['changes'] {
  return (succeeded ? txn.success : txn.failure).flatMap(({ request }, i) => {
    const response = responses[i]?.response?.value;
    switch (request?.$case) {
      case 'requestPut':
        return changesOf({ $case: 'put', value: request.value }, response);
      case 'requestDeleteRange':
        return changesOf({ $case: 'deleteRange', value: request.value }, response);
      case 'requestTxn':
        return changesInTxn(request.value, response as TxnResponse);
      default:
        return [];
    }
  });
}
