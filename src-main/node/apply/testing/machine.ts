import {
  type AlarmRequest_AlarmAction,
  type AlarmType,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RangeResponse,
  type RequestOp,
  TxnRequest,
} from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import { MEMBER } from '../../auth/types.ts';
import type { StateStore } from '../../storage/types.ts';
import { type BatchingStateMachine, createStateMachine } from '../state-machine.ts';
import type { ApplyResponses, ApplyResult, InternalRequestBody, RequestKind } from '../types.ts';

/** Converts text to a key or value, one byte per character. */
export const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
export const text = (buffer: Uint8Array): string => Buffer.from(buffer).toString('latin1');

/** A partial message whose byte fields are given as text. */
type Loose<T> = { [K in keyof T]?: T[K] extends Buffer ? string : T[K] };

function strict<T extends object>(loose: T): object {
  return Object.fromEntries(
    Object.entries(loose).map(([name, value]) => [
      name,
      typeof value === 'string' ? bytes(value) : value,
    ]),
  );
}

export const rangeRequest = (loose: Loose<RangeRequest>): RangeRequest =>
  RangeRequest.fromPartial(strict(loose));
export const putRequest = (loose: Loose<PutRequest>): PutRequest =>
  PutRequest.fromPartial(strict(loose));
export const deleteRequest = (loose: Loose<DeleteRangeRequest>): DeleteRangeRequest =>
  DeleteRangeRequest.fromPartial(strict(loose));
export const txnRequest = (loose: Partial<TxnRequest>): TxnRequest => TxnRequest.fromPartial(loose);

export const putOp = (loose: Loose<PutRequest>): RequestOp => ({
  request: { $case: 'requestPut', value: putRequest(loose) },
});
export const rangeOp = (loose: Loose<RangeRequest>): RequestOp => ({
  request: { $case: 'requestRange', value: rangeRequest(loose) },
});
export const deleteOp = (loose: Loose<DeleteRangeRequest>): RequestOp => ({
  request: { $case: 'requestDeleteRange', value: deleteRequest(loose) },
});
export const txnOp = (loose: Partial<TxnRequest>): RequestOp => ({
  request: { $case: 'requestTxn', value: txnRequest(loose) },
});

/** A schedule whose tasks run only when the test triggers them. */
export class ManualSchedule {
  #tasks: (() => void)[] = [];

  readonly schedule = (task: () => void): void => {
    this.#tasks.push(task);
  };

  get idle(): boolean {
    return this.#tasks.length === 0;
  }

  /** Runs one round. Tasks scheduled during it wait for the next. */
  turn(): void {
    for (const task of this.#tasks.splice(0)) task();
  }

  drain(limit = 100_000): void {
    for (let i = 0; i < limit && !this.idle; i++) this.turn();
    if (!this.idle) throw new Error('the scheduled work does not finish');
  }
}

/** A state machine for tests, which numbers the entries itself. */
export class Machine {
  readonly state: BatchingStateMachine;
  readonly tasks = new ManualSchedule();
  readonly store: StateStore;

  constructor(store: StateStore) {
    this.store = store;
    this.state = createStateMachine(store, { schedule: this.tasks.schedule });
  }

  apply(request: InternalRequestBody): ApplyResult {
    return this.applyFor(MEMBER, request);
  }

  applyFor(principal: Principal | undefined, request: InternalRequestBody): ApplyResult {
    return this.state.apply(this.state.appliedIndex + 1, 1, { id: 0n, request, principal });
  }

  /** Applies a request that must succeed. */
  do<K extends RequestKind>(
    $case: K,
    value: Extract<InternalRequestBody, { $case: K }>['value'],
  ): ApplyResponses[K] & { revision: number } {
    const result = this.apply({ $case, value } as InternalRequestBody);
    if (!result.ok) throw new Error(`${$case} was refused: ${result.code}`);
    return { ...(result.response as ApplyResponses[K]), revision: result.revision };
  }

  /** Applies a request that must be rejected, and returns the error code. */
  refused<K extends RequestKind>(
    $case: K,
    value: Extract<InternalRequestBody, { $case: K }>['value'],
  ): string {
    const result = this.apply({ $case, value } as InternalRequestBody);
    if (result.ok) throw new Error(`${$case} was not refused`);
    return result.code;
  }

  put(key: string, value = '', more: Loose<PutRequest> = {}) {
    return this.do('put', putRequest({ key, value, ...more }));
  }

  delete(key: string, rangeEnd = '', prevKv = false) {
    return this.do('deleteRange', deleteRequest({ key, rangeEnd, prevKv }));
  }

  txn(loose: Partial<TxnRequest>) {
    return this.do('txn', txnRequest(loose));
  }

  compact(revision: number) {
    return this.do('compaction', { revision, physical: false });
  }

  alarm(action: AlarmRequest_AlarmAction, alarm: AlarmType, memberID = 7n) {
    return this.do('alarm', { action, memberID, alarm });
  }

  grant(ID: bigint, TTL = 60) {
    return this.do('leaseGrant', { ID, TTL });
  }

  range(key: string, rangeEnd = '', more: Loose<RangeRequest> = {}): RangeResponse {
    return this.state.range(rangeRequest({ key, rangeEnd, ...more }));
  }

  /** Returns the matching keys as "key=value", in response order. */
  read(key: string, rangeEnd = '', more: Loose<RangeRequest> = {}): string[] {
    const { kvs } = this.range(key, rangeEnd, more);
    return kvs.map((kv) => `${text(kv.key)}=${text(kv.value)}`);
  }

  compactAll(maxRows = 1_000): void {
    while (this.state.compactSlice(maxRows)) {
      // Repeat until the compaction is finished.
    }
  }
}
