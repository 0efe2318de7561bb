/** One member's part in the failures that clients see. The steps are described in inspect.proto. */
import { startsWith } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { CodedError } from '../../base/errors.ts';
import {
  DeleteRangeRequest,
  type DeleteRangeResponse,
  PutRequest,
  type TxnRequest,
  type TxnResponse,
} from '../../proto/etcd/rpc.ts';
import { FailureStep, type StepRequest, type StepResponse } from '../../proto/raftdeck/inspect.ts';
import type { Principal } from '../../proto/raftdeck/internal.ts';
import type { BatchingStateMachine } from '../apply/state-machine.ts';
import type { InternalRequestBody } from '../apply/types.ts';
import { MEMBER } from '../auth/types.ts';
import { type NodeErrorCode, nodeError } from '../errors.ts';
import type { OnExpired } from '../lease/types.ts';
import type { Watcher } from '../mvcc/types.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';

/**
 * This lease exists while a response is to be lost. Only one revocation of a lease succeeds, so the members lose
 * exactly one response between them, and no revision is used up. The ID spells "raftdeck".
 */
const LOSS_LEASE = 0x726166746465636bn;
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
  readonly requests?: { expired: OnExpired };
  status(): { leader: bigint };
  linearizableRead(): Promise<void>;
  propose(request: InternalRequestBody, caller: undefined, principal: Principal): Promise<Applied>;
}

export class ClientFailures {
  readonly #member: FailingMember;
  readonly #clock: Clock;
  /** The prefix of the writes that may lose their response; undefined if none may. */
  #lossPrefix: Buffer | undefined;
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
    const prefix = this.#lossPrefix;
    if (prefix === undefined || principal === MEMBER) return applied;
    return applied.then(async (result) => {
      const keys = writtenKeys(request, result.response);
      const isLost =
        keys.some((key) => startsWith(key, prefix)) && (await this.#expire(LOSS_LEASE));
      if (isLost) throw nodeError('TimeoutDueToConnectionLost');
      return result;
    });
  }

  /** Resumes the held watches and cancels a pending loss of a response. */
  async heal(): Promise<void> {
    this.#release();
    this.#lossPrefix = undefined;
    await this.#expire(LOSS_LEASE);
  }

  async #perform({ step, prefix, lease }: StepRequest, peer: string | undefined): Promise<number> {
    switch (step) {
      case FailureStep.PROBE_LEADER:
        return 0;
      case FailureStep.SELECT_WRITES:
        this.#lossPrefix = Buffer.from(prefix);
        return 0;
      case FailureStep.LOSE_RESPONSE: {
        const value = { ID: LOSS_LEASE, TTL: LOSS_LEASE_TTL_SECONDS };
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
      default:
        throw new RpcError(RpcStatus.INVALID_ARGUMENT, 'raftdeck: faults: unknown step');
    }
  }

  async #expireLeases(prefix: Buffer, wanted: bigint): Promise<number> {
    const { state } = this.#member;
    const ids = (wanted === 0n ? state.leases().map(({ id }) => id) : [wanted]).filter(
      (id) =>
        id !== LOSS_LEASE &&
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
        if (ID === LOSS_LEASE) return;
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

/** Returns the keys that an applied request changed. A deleted range counts as its first key. */
function writtenKeys(request: InternalRequestBody, response: unknown): Buffer[] {
  switch (request.$case) {
    case 'put':
      return [request.value.key];
    case 'deleteRange':
      return (response as DeleteRangeResponse).deleted > 0 ? [request.value.key] : [];
    case 'txn':
      return writtenInTxn(request.value, response as TxnResponse);
    default:
      return [];
  }
}

function writtenInTxn(txn: TxnRequest, { succeeded, responses }: TxnResponse): Buffer[] {
  return (succeeded ? txn.success : txn.failure).flatMap(({ request }, i) => {
    const response = responses[i]?.response?.value;
    switch (request?.$case) {
      case 'requestPut':
        return [request.value.key];
      case 'requestDeleteRange':
        return writtenKeys({ $case: 'deleteRange', value: request.value }, response);
      case 'requestTxn':
        return writtenInTxn(request.value, response as TxnResponse);
      default:
        return [];
    }
  });
}
