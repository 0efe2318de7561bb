import { systemClock } from '#base/clock.ts';
import type { Member, ResponseHeader } from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import { Machine } from '../../apply/testing/machine.ts';
import { MemoryStore } from '../../apply/testing/memory-store.ts';
import type {
  ApplyResponses,
  InternalRequestBody,
  RequestKind,
  StateMachine,
} from '../../apply/types.ts';
import { nodeError } from '../../errors.ts';
import { Pacer } from '../../mvcc/pacer.ts';
import type { StateStore, StateView } from '../../storage/types.ts';
import type { Backend, Caller, NodeStatus } from '../backend.ts';
import { LocalReads } from '../local-reads.ts';

/**
 * A Backend over a real state machine, which applies each proposal in the next microtask. Use it for services whose
 * calls interact through the state.
 */
export class LiveBackend implements Backend {
  readonly clusterId = 11n;
  readonly memberId = 22n;
  readonly quotaBytes = 0;
  readonly limits = { maxTxnOps: 8, maxRequestBytes: 4096, minLeaseTtlSeconds: 2 };
  readonly machine: Machine;
  /** Thrown by the next linearizable reads. */
  readFailure: Error | undefined;
  /** Called before each request is applied. */
  beforeApply: (request: InternalRequestBody) => void = () => {};
  quorumReads = 0;
  #lastLeaseId = 4000n;

  readonly reads = new LocalReads(this, systemClock);

  constructor(store: StateStore = new MemoryStore()) {
    this.machine = new Machine(store);
  }

  get state(): StateMachine {
    return this.machine.state;
  }

  pacer(signal?: AbortSignal): Pacer {
    return new Pacer(setImmediate, signal);
  }

  async withView<T>(work: (view: StateView) => Promise<T>): Promise<T> {
    const view = await this.machine.store.openView();
    return work(view).finally(() => view.end());
  }

  header(revision = this.state.revision): ResponseHeader {
    return { clusterId: this.clusterId, memberId: this.memberId, revision, raftTerm: 3 };
  }

  async propose<K extends RequestKind>(
    request: Extract<InternalRequestBody, { $case: K }>,
    _caller?: Caller,
    principal?: Principal,
  ): Promise<{ response: ApplyResponses[K]; revision: number }> {
    await Promise.resolve();
    const body = request as InternalRequestBody;
    this.beforeApply(body);
    const result = this.machine.applyFor(principal, body);
    if (!result.ok) throw nodeError(result.code);
    return { response: result.response as ApplyResponses[K], revision: result.revision };
  }

  async linearizableRead(): Promise<void> {
    await Promise.resolve();
    this.quorumReads++;
    if (this.readFailure !== undefined) throw this.readFailure;
  }

  async leaseRenew(id: bigint): Promise<number> {
    return this.state.lease(id)?.ttl ?? 0;
  }

  async leaseTimeToLive(id: bigint): Promise<{ ttl: number; grantedTtl: number } | undefined> {
    const lease = this.state.lease(id);
    return lease && { ttl: lease.ttl, grantedTtl: lease.ttl };
  }

  nextLeaseId(): bigint {
    return ++this.#lastLeaseId;
  }

  members(): Member[] {
    return this.state.members();
  }

  status(): NodeStatus {
    return {
      leader: this.memberId,
      raftTerm: 3,
      commitIndex: this.state.appliedIndex,
      appliedIndex: this.state.appliedIndex,
      isLearner: false,
      errors: [],
    };
  }

  size() {
    return { fileBytes: 0, inUseBytes: 0 };
  }

  readonly isLearner = false;
  readonly isCapable = true;
  readonly memberAdd = notHere;
  memberRemove: Backend['memberRemove'] = notHere;
  readonly memberUpdate = notHere;
  readonly memberPromote = notHere;
  readonly openSnapshot = notHere;
  readonly hashKv = notHere;
  readonly hash = notHere;
  readonly defragment = notHere;
  readonly moveLeader = notHere;
}

/** Stands in for the methods that need more than a state machine. */
async function notHere(): Promise<never> {
  throw new Error('not part of this backend');
}
