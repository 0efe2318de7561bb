/**
 * The queue behind a lock or an election (etcd's recipe, client/v3/concurrency). Each candidate has a key `name/<lease
 * in hex>`, and the oldest key is the owner. Every other candidate waits only for the deletion of its predecessor, so a
 * release wakes a single candidate.
 */
import { prefixEnd } from '#base/bytes.ts';
import { Event_EventType as EventType, type KeyValue } from '#proto/etcd/kv.ts';
import {
  type Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type ResponseOp,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
  type TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import { MEMBER } from '../../auth/types.ts';
import type { Backend, CurrentPrincipal } from '../backend.ts';
import { checkTxn, checkTxnSize } from '../checks.ts';
import { callEnded } from './errors.ts';
import { follow } from './follow.ts';

/** A candidate's key. */
export interface QueueEntry {
  readonly key: Buffer;
  /** Distinguishes this key from a later one with the same name. */
  readonly createRevision: number;
}

export interface TakenEntry extends QueueEntry {
  /** False if the lease already had a key in the queue. */
  readonly isNew: boolean;
  readonly isOwner: boolean;
  /** The existing value, if the key is not new. */
  readonly value: Buffer;
  /** The revision of the transaction. */
  readonly revision: number;
}

export class Queue {
  readonly prefix: Buffer;
  readonly #backend: Backend;
  readonly #principal: CurrentPrincipal;

  constructor(backend: Backend, name: Buffer, principal: CurrentPrincipal) {
    this.#backend = backend;
    this.#principal = principal;
    this.prefix = Buffer.concat([name, Buffer.from('/')]);
  }

  /** Creates the lease's key, or returns its existing one. */
  async take(lease: bigint, value: Buffer): Promise<TakenEntry> {
    const key = Buffer.concat([this.prefix, Buffer.from(lease.toString(16))]);
    const { response, revision } = await proposeTxn(this.#backend, this.#principal, {
      compare: [createdAt(key, 0)],
      success: [putOp(key, value, lease), rangeOp(this.#oldest())],
      failure: [rangeOp(RangeRequest.fromPartial({ key })), rangeOp(this.#oldest())],
    });
    const isNew = response.succeeded;
    const own = isNew ? undefined : rangeOf(response.responses[0])[0];
    const createRevision = own?.createRevision ?? revision;
    const oldest = rangeOf(response.responses[1])[0];
    return {
      key,
      createRevision,
      isNew,
      isOwner: oldest === undefined || oldest.createRevision === createRevision,
      value: own?.value ?? value,
      revision,
    };
  }

  /** Resolves once no older key remains. Rejects if the call ends first. */
  async waitUntilOwner({ createRevision }: QueueEntry, signal: AbortSignal): Promise<void> {
    const { hub } = this.#backend.state;
    const older = RangeRequest.fromPartial({
      ...this.#all(),
      limit: 1,
      sortOrder: SortOrder.DESCEND,
      sortTarget: SortTarget.CREATE,
      maxCreateRevision: createRevision - 1,
    });
    for (;;) {
      if (signal.aborted) throw callEnded();
      const { kvs, revision } = await this.#backend.reads.keys(older, this.#principal, signal);
      if (signal.aborted) throw callEnded();
      const [predecessor] = kvs;
      if (predecessor === undefined) return;
      const from = { key: predecessor.key, end: undefined, startRevision: revision + 1 };
      await follow(hub, from, signal, ({ events }) =>
        events.some(({ type }) => type === EventType.DELETE) ? 'enough' : 'more',
      ).ended;
    }
  }

  /** Returns the owner's key, if any, and the revision of the read, which is linearizable. */
  async holder(signal: AbortSignal): Promise<{ kv: KeyValue | undefined; revision: number }> {
    const { kvs, revision } = await this.#backend.reads.keys(
      this.#oldest(),
      this.#principal,
      signal,
    );
    return { kv: kvs[0], revision };
  }

  /** Throws NodeError unless the caller may read all candidates. */
  requireRead(): void {
    const { key, rangeEnd } = this.#all();
    this.#backend.state.access.requireRead(this.#principal(), key, rangeEnd);
  }

  #oldest(): RangeRequest {
    return RangeRequest.fromPartial({
      ...this.#all(),
      limit: 1,
      sortOrder: SortOrder.ASCEND,
      sortTarget: SortTarget.CREATE,
    });
  }

  #all(): { key: Buffer; rangeEnd: Buffer } {
    return { key: this.prefix, rangeEnd: prefixEnd(this.prefix) };
  }
}

/** Returns true if the same key still exists in this member's state. */
export async function isPresent(
  backend: Backend,
  { key, createRevision }: QueueEntry,
): Promise<boolean> {
  const request = RangeRequest.fromPartial({ key, serializable: true });
  const { kvs } = await backend.reads.keys(request, () => MEMBER);
  return kvs[0]?.createRevision === createRevision;
}

export interface Outcome {
  /** False if the key was deleted or re-created. */
  done: boolean;
  revision: number;
}

/** Updates the key's value, if the key still exists. */
export async function updateEntry(
  backend: Backend,
  { key, createRevision }: QueueEntry,
  value: Buffer,
  lease: bigint,
  principal: CurrentPrincipal,
): Promise<Outcome> {
  return ifPresent(backend, principal, key, createRevision, putOp(key, value, lease));
}

/** Deletes the key, if it still exists. */
export async function deleteEntry(
  backend: Backend,
  { key, createRevision }: QueueEntry,
  principal: CurrentPrincipal,
): Promise<Outcome> {
  const value = { key, rangeEnd: Buffer.alloc(0), prevKv: false };
  const op: RequestOp = { request: { $case: 'requestDeleteRange', value } };
  return ifPresent(backend, principal, key, createRevision, op);
}

async function ifPresent(
  backend: Backend,
  principal: CurrentPrincipal,
  key: Buffer,
  createRevision: number,
  op: RequestOp,
): Promise<Outcome> {
  const compare = [createdAt(key, createRevision)];
  const { response, revision } = await proposeTxn(backend, principal, {
    compare,
    success: [op],
    failure: [],
  });
  return { done: response.succeeded, revision };
}

/**
 * Proposes without the call's signal. The outcome must be known even after a cancellation, or a created key would
 * remain until its lease expires.
 */
async function proposeTxn(
  backend: Backend,
  principal: CurrentPrincipal,
  value: TxnRequest,
): Promise<{ response: TxnResponse; revision: number }> {
  checkTxn(value, backend.limits.maxTxnOps);
  checkTxnSize(value, backend.limits.maxRequestBytes);
  return backend.propose<'txn'>({ $case: 'txn', value }, undefined, principal());
}

function createdAt(key: Buffer, revision: number): Compare {
  return {
    result: CompareResult.EQUAL,
    target: CompareTarget.CREATE,
    key,
    targetUnion: { $case: 'createRevision', value: BigInt(revision) },
    rangeEnd: Buffer.alloc(0),
  };
}

function putOp(key: Buffer, value: Buffer, lease: bigint): RequestOp {
  const put = PutRequest.fromPartial({ key, value, lease });
  return { request: { $case: 'requestPut', value: put } };
}

function rangeOp(value: RangeRequest): RequestOp {
  return { request: { $case: 'requestRange', value } };
}

function rangeOf(op: ResponseOp | undefined): KeyValue[] {
  return op?.response?.$case === 'responseRange' ? op.response.value.kvs : [];
}
