import type { Clock } from '#base/clock.ts';
import type {
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { passFindings } from '../apply/findings.ts';
import { rangesIn, readTxnSteps } from '../apply/txn.ts';
import type { StateMachine } from '../apply/types.ts';
import { leaseKeySteps } from '../lease/lease-table.ts';
import type { LeaseView } from '../lease/types.ts';
import type { KeySource } from '../mvcc/key-source.ts';
import type { Pacer, Steps } from '../mvcc/pacer.ts';
import { rangeSteps } from '../mvcc/range.ts';
import type { ListStart } from '../mvcc/types.ts';
import type { CallContext } from '../rpc/service.ts';
import type { StateView } from '../storage/types.ts';
import type { Backend, CurrentPrincipal, FoundKeys, StateReads } from './backend.ts';
import { HeaderWriter } from './header-writer.ts';
import { encodedRange } from './kv/large-responses.ts';
import { EncodedRange, RangeWriter } from './kv/range-writer.ts';
import { withOpHeaders } from './kv/txn-headers.ts';
import { type LongReader, LongReads } from './long-reads.ts';
import { costOf, costOfBytes, costOfTxn, ReadScheduler } from './read-scheduler.ts';

/** The parts of a node that LocalReads needs. */
export interface LocalNode extends Pick<Backend, 'linearizableRead'> {
  readonly state: StateMachine;
  header(revision?: number): ResponseHeader;
  pacer(signal?: AbortSignal): Pacer;
  /** Runs `work` on a view of the state as of this call. */
  withView<T>(work: (view: StateView) => Promise<T>): Promise<T>;
}

/** A read that was too long for one event-loop tick. */
interface LongRead<T> {
  /** The ranges whose counts it may need. */
  ranges: readonly RangeRequest[];
  /** Runs on the state that the view will show. It checks the permissions again, which may have changed meanwhile. */
  begin(): void;
  steps(keys: KeySource): Steps<T>;
}

/** An abandoned attempt has used up the tick. */
const ABANDONED_COST = Number.POSITIVE_INFINITY;

/**
 * Reads from this member's own state, after a read barrier unless the request is serializable. A read that proves too
 * long for one event-loop tick starts again on a view, in slices.
 */
export class LocalReads implements StateReads {
  readonly #node: LocalNode;
  readonly #scheduler: ReadScheduler;
  readonly #longReads: LongReads;
  /** A restricted user's renewal reads the keys of its lease, and must not wait behind long lists. */
  readonly #leaseReads: LongReads;
  readonly #writer = new RangeWriter(new HeaderWriter());
  readonly #pairs = new RangeWriter(new HeaderWriter());

  constructor(node: LocalNode, clock: Clock) {
    this.#node = node;
    this.#scheduler = new ReadScheduler(clock);
    this.#longReads = new LongReads(clock);
    this.#leaseReads = new LongReads(clock);
  }

  async range(
    request: RangeRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<RangeResponse | EncodedRange> {
    const node = this.#node;
    if (!request.serializable) await node.linearizableRead();
    else if (request.revision > node.state.revision) await this.#catchUp();
    const read = () => node.state.meter.ifShort(() => this.#read(request, principal));
    const taken = this.#scheduler.take(caller, read, costOfRange);
    // This is the hottest method, and each await has a cost.
    const short = taken instanceof Promise ? await taken : taken;
    if (short !== undefined) return short;
    let start: ListStart | undefined;
    return this.#inSlices(caller, {
      ranges: [request],
      begin: () => {
        this.#checkRange(request, principal);
        start = node.state.cachedStart(request, this.#pairs);
      },
      steps: (keys) => encodedRange(keys, request, node.header(keys.head), start),
    });
  }

  async txn(
    request: TxnRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<TxnResponse> {
    const node = this.#node;
    if (!isSerializable(request)) await node.linearizableRead();
    else if (readsAfter(request, node.state.revision)) await this.#catchUp();
    const { state } = node;
    const check = () => state.checkPermissions(principal(), { $case: 'txn', value: request });
    const withHeaders = (response: TxnResponse, header: ResponseHeader): TxnResponse => {
      passFindings(response, caller);
      return { ...withOpHeaders(response, header.revision), header };
    };
    const read = () => {
      check();
      return state.meter.ifShort(() => withHeaders(state.readOnlyTxn(request), node.header()));
    };
    const short = await this.#scheduler.take(caller, read, (response) =>
      response === undefined ? ABANDONED_COST : costOfTxn(response),
    );
    return (
      short ??
      this.#inSlices(caller, {
        ranges: rangesIn([...request.success, ...request.failure]),
        begin: check,
        *steps(keys) {
          return withHeaders(yield* readTxnSteps(keys, request), node.header(keys.head));
        },
      })
    );
  }

  async keys(
    request: RangeRequest,
    principal: CurrentPrincipal,
    signal?: AbortSignal,
  ): Promise<FoundKeys> {
    if (!request.serializable) await this.#node.linearizableRead(signal);
    this.#checkRange(request, principal);
    const { state } = this.#node;
    const short = state.meter.ifShort(() => state.range(request));
    if (short !== undefined) return { kvs: short.kvs, revision: state.revision };
    return this.#inSlices(
      { signal },
      {
        ranges: [request],
        begin: () => this.#checkRange(request, principal),
        *steps(keys) {
          return { kvs: (yield* rangeSteps(keys, request)).kvs, revision: keys.head };
        },
      },
    );
  }

  async leases(): Promise<LeaseView[]> {
    return this.#node.state.leases();
  }

  async leaseKeys(id: bigint): Promise<Buffer[]> {
    const { state } = this.#node;
    const steps = ({ store }: KeySource) => leaseKeySteps(store, id);
    return (
      state.meter.ifShort(() => state.leaseKeys(id)) ??
      this.#inSlices({}, { ranges: [], begin() {}, steps }, this.#leaseReads)
    );
  }

  /** Runs a long read whose caller checks the permissions itself. */
  onView<T>(steps: LongRead<T>['steps']): Promise<T> {
    return this.#inSlices({}, { ranges: [], begin() {}, steps });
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

  #inSlices<T>(
    reader: LongReader & { signal?: AbortSignal | undefined },
    read: LongRead<T>,
    queue: LongReads = this.#longReads,
  ): Promise<T> {
    const node = this.#node;
    const { signal } = reader;
    return queue.take(reader, () => {
      signal?.throwIfAborted();
      read.begin();
      const frozen = node.state.freeze(read.ranges);
      return node.withView((store) => node.pacer(signal).run(read.steps({ ...frozen, store })));
    });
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

function costOfRange(response: RangeResponse | EncodedRange | undefined): number {
  if (response === undefined) return ABANDONED_COST;
  return response instanceof EncodedRange ? costOfBytes(response) : costOf(response.kvs);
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
