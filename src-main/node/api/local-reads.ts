import type { Clock } from '#base/clock.ts';
import type {
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { passFindings } from '../apply/findings.ts';
import type { StateMachine } from '../apply/types.ts';
import type { LeaseView } from '../lease/types.ts';
import type { CallContext } from '../rpc/service.ts';
import type { Backend, CurrentPrincipal, FoundKeys, StateReads } from './backend.ts';
import { HeaderWriter } from './header-writer.ts';
import { EncodedRange, RangeWriter } from './kv/range-writer.ts';
import { withOpHeaders } from './kv/txn-headers.ts';
import { costOf, costOfBytes, ReadScheduler } from './read-scheduler.ts';

/** The parts of a node that LocalReads needs. */
export interface LocalNode extends Pick<Backend, 'linearizableRead'> {
  readonly state: StateMachine;
  header(revision?: number): ResponseHeader;
  /** Counts the keys of a range at a past revision, without blocking other requests. */
  countPast(request: RangeRequest, signal?: AbortSignal): Promise<number>;
}

/** Reads from this member's own state, after a read barrier unless the request is serializable. */
export class LocalReads implements StateReads {
  readonly #node: LocalNode;
  readonly #scheduler: ReadScheduler;
  readonly #writer = new RangeWriter(new HeaderWriter());
  readonly #pairs = new RangeWriter(new HeaderWriter());

  constructor(node: LocalNode, clock: Clock) {
    this.#node = node;
    this.#scheduler = new ReadScheduler(clock);
  }

  async range(
    request: RangeRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<RangeResponse | EncodedRange> {
    const node = this.#node;
    if (!request.serializable) await node.linearizableRead();
    else if (request.revision > node.state.revision) await this.#catchUp();
    if (node.state.countsFromHistory(request)) {
      this.#checkRange(request, principal);
      const count = await node.countPast(request, caller.signal);
      // Permissions may have changed during the count.
      this.#checkRange(request, principal);
      return { header: node.header(), kvs: [], more: false, count };
    }
    return this.#scheduler.take(caller, () => this.#read(request, principal), costOfRange);
  }

  async txn(
    request: TxnRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<TxnResponse> {
    const node = this.#node;
    if (!isSerializable(request)) await node.linearizableRead();
    else if (readsAfter(request, node.state.revision)) await this.#catchUp();
    const read = () => {
      const { state } = node;
      state.checkPermissions(principal(), { $case: 'txn', value: request });
      const response = state.readOnlyTxn(request);
      passFindings(response, caller);
      const header = node.header();
      return { ...withOpHeaders(response, header.revision), header };
    };
    return this.#scheduler.take(caller, read, costOfTxn);
  }

  async keys(
    request: RangeRequest,
    principal: CurrentPrincipal,
    signal?: AbortSignal,
  ): Promise<FoundKeys> {
    if (!request.serializable) await this.#node.linearizableRead(signal);
    this.#checkRange(request, principal);
    const { state } = this.#node;
    return { kvs: state.range(request).kvs, revision: state.revision };
  }

  async leases(): Promise<LeaseView[]> {
    return this.#node.state.leases();
  }

  async leaseKeys(id: bigint): Promise<Buffer[]> {
    return this.#node.state.leaseKeys(id);
  }

  compacted(revision: number): Promise<void> {
    return this.#node.state.compactionFinished(revision);
  }

  /**
   * Catches up for a revision that the client may have learned from another member. Without a quorum, the read proceeds
   * on local state.
   */
  #catchUp(): Promise<void> {
    return this.#node.linearizableRead().catch(() => {});
  }

  #checkRange({ key, rangeEnd }: RangeRequest, principal: CurrentPrincipal): void {
    const { users, access } = this.#node.state;
    if (users.enabled) access.requireRead(principal(), key, rangeEnd);
  }

  #read(request: RangeRequest, principal: CurrentPrincipal): RangeResponse | EncodedRange {
    const { state } = this.#node;
    this.#checkRange(request, principal);
    if (request.rangeEnd.length > 0) {
      const listed = state.listKeys(request, this.#pairs);
      if (listed !== undefined) return this.#writer.around(this.#node.header(), listed);
      this.#writer.begin(this.#node.header());
      const walked = state.walkKeys(request, this.#writer);
      if (walked !== undefined) return this.#writer.finish(walked);
    }
    const response = state.range(request);
    return { ...response, header: this.#node.header() };
  }
}

/** Returns true if the transaction has a read at a later revision than the given one. */
function readsAfter({ success, failure }: TxnRequest, revision: number): boolean {
  return [...success, ...failure].some(
    ({ request }) => request?.$case === 'requestRange' && request.value.revision > revision,
  );
}

function costOfRange(response: RangeResponse | EncodedRange): number {
  return response instanceof EncodedRange ? costOfBytes(response) : costOf(response.kvs);
}

function costOfTxn({ responses }: TxnResponse): number {
  return responses.reduce(
    (sum, { response }) =>
      response?.$case === 'responseRange' ? sum + costOf(response.value.kvs) : sum,
    0,
  );
}

/**
 * Returns true if every read in the transaction is serializable. A transaction with only comparisons is linearizable.
 */
export function isSerializable({ success, failure }: TxnRequest): boolean {
  const ops = [...success, ...failure];
  return (
    ops.length > 0 &&
    ops.every(({ request }) => request?.$case === 'requestRange' && request.value.serializable)
  );
}
