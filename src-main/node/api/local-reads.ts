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
import { nodeError } from '../errors.ts';
import { leaseKeySteps } from '../lease/lease-table.ts';
import type { LeaseView } from '../lease/types.ts';
import type { KeySource } from '../mvcc/key-source.ts';
import type { Pacer, Steps } from '../mvcc/pacer.ts';
import { PausedRead } from '../mvcc/paused-read.ts';
import { rangeSteps } from '../mvcc/range.ts';
import type { ListStart } from '../mvcc/types.ts';
import { SPARE_ROWS } from '../mvcc/work-meter.ts';
import type { CallContext } from '../rpc/service.ts';
import type { StateView } from '../storage/types.ts';
import type { Backend, CurrentPrincipal, FoundKeys, StateReads } from './backend.ts';
import { HeaderWriter } from './header-writer.ts';
import { encodedRange, encodedResult } from './kv/large-responses.ts';
import { EncodedRange, RangeWriter } from './kv/range-writer.ts';
import { withOpHeaders } from './kv/txn-headers.ts';
import { type LongReader, LongReads } from './long-reads.ts';
import { costOf, costOfBytes, costOfTxn, ReadScheduler } from './read-scheduler.ts';

/** The parts of a node that LocalReads needs. */
export interface LocalNode extends Pick<Backend, 'linearizableRead'> {
  readonly state: StateMachine;
  /** The number of leaders that this member has seen. */
  readonly leaderChanges?: number;
  header(revision?: number): ResponseHeader;
  pacer(signal?: AbortSignal): Pacer;
  /** Runs `work` on a view of the state as of this call. */
  withView<T>(work: (view: StateView) => Promise<T>): Promise<T>;
}

/** A read that was too long for one event-loop tick. */
interface LongRead<T> {
  /** The ranges whose counts it may need. */
  ranges: readonly RangeRequest[];
  /** The rest of the first attempt, if that has paused. */
  rest?: ((keys: KeySource) => Steps<T>) | undefined;
  /**
   * Runs before `steps`, on the state that the view will show. It checks the permissions again, which may have changed
   * meanwhile.
   */
  begin(): void;
  /** The entire read, in case the first attempt cannot continue. */
  steps(keys: KeySource): Steps<T>;
}

type AnyRange = RangeResponse | EncodedRange;

/** The result of a first attempt. Undefined means that it was abandoned inside one long step, such as a count. */
type Attempt<T> = T | PausedRead<T> | undefined;

/** The first attempt of a long read has used up the tick. */
const LONG_COST = Number.POSITIVE_INFINITY;

/**
 * Reads from this member's own state, after a read barrier unless the request is serializable. A read that proves too
 * long for one event-loop tick continues on a view, in slices. It starts again only if it has to wait for a view.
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
  ): Promise<AnyRange> {
    const node = this.#node;
    if (!request.serializable) await this.#passBarrier();
    else if (request.revision > node.state.revision) await this.#catchUp();
    const read = () => {
      const first = this.#attempt(() => this.#read(request, principal));
      if (isComplete(first)) return first;
      let start: ListStart | undefined;
      return this.#inSlices(caller, {
        ranges: [request],
        rest: first?.resume,
        begin: () => {
          this.#checkRange(request, principal);
          start = node.state.cachedStart(request, this.#pairs);
        },
        steps: (keys) => encodedRange(keys, request, node.header(keys.head), start),
      });
    };
    return this.#scheduler.take(caller, read, costOfRange);
  }

  async txn(
    request: TxnRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<TxnResponse> {
    const node = this.#node;
    if (!isSerializable(request)) await this.#passBarrier();
    else if (readsAfter(request, node.state.revision)) await this.#catchUp();
    const { state } = node;
    const check = () => state.checkPermissions(principal(), { $case: 'txn', value: request });
    const withHeaders = (response: TxnResponse, revision: number): TxnResponse => {
      passFindings(response, caller);
      return { ...withOpHeaders(response, revision), header: node.header(revision) };
    };
    const read = () => {
      check();
      const { revision } = state;
      const ranges = rangesIn([...request.success, ...request.failure]);
      // Lookups of single keys are cheaper without steps.
      const scans = [...request.compare, ...ranges].some(({ rangeEnd }) => rangeEnd.length > 0);
      const first = this.#attempt(() =>
        scans ? state.startTxn(request) : state.readOnlyTxn(request),
      );
      if (isComplete(first)) return withHeaders(first, revision);
      const long = withRevision(first, (keys) => readTxnSteps(keys, request), withHeaders);
      return this.#inSlices(caller, { ...long, ranges, begin: check });
    };
    return this.#scheduler.take(caller, read, (response) =>
      response instanceof Promise ? LONG_COST : costOfTxn(response),
    );
  }

  /** As in etcd, a client's read fails if a leader is elected while it waits, and the client has to repeat it. */
  async #passBarrier(): Promise<void> {
    const { leaderChanges } = this.#node;
    await this.#node.linearizableRead();
    if (this.#node.leaderChanges !== leaderChanges) throw nodeError('LeaderChanged');
  }

  async keys(
    request: RangeRequest,
    principal: CurrentPrincipal,
    signal?: AbortSignal,
  ): Promise<FoundKeys> {
    if (!request.serializable) await this.#node.linearizableRead(signal);
    const begin = () => this.#checkRange(request, principal);
    begin();
    const { state } = this.#node;
    const found = ({ kvs }: RangeResponse, revision: number): FoundKeys => ({ kvs, revision });
    const first = this.#attempt(() => state.startRange(request));
    if (isComplete(first)) return found(first, state.revision);
    const long = withRevision(first, (keys) => rangeSteps(keys, request), found);
    return this.#inSlices({ signal }, { ...long, ranges: [request], begin });
  }

  async leases(): Promise<LeaseView[]> {
    return this.#node.state.leases();
  }

  async leaseKeys(id: bigint): Promise<Buffer[]> {
    const first = this.#attempt(() => this.#node.state.startLeaseKeys(id));
    if (isComplete(first)) return first;
    const steps = ({ store }: KeySource) => leaseKeySteps(store, id);
    const long = { ranges: [], rest: first?.resume, begin() {}, steps };
    return this.#inSlices({}, long, this.#leaseReads);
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

  #attempt<T>(read: () => T | PausedRead<T>): Attempt<T> {
    return this.#node.state.meter.ifShort(read, SPARE_ROWS);
  }

  /** Call this immediately after the first attempt, because its rest needs a view of the same state. */
  #inSlices<T>(
    reader: LongReader & { signal?: AbortSignal | undefined },
    { ranges, rest, begin, steps }: LongRead<T>,
    queue: LongReads = this.#longReads,
  ): Promise<T> {
    const node = this.#node;
    const { signal } = reader;
    const result = queue.take(reader, () => {
      signal?.throwIfAborted();
      if (rest === undefined) begin();
      const read = rest ?? steps;
      const frozen = node.state.freeze(ranges);
      return node.withView((store) => node.pacer(signal).run(read({ ...frozen, store })));
    });
    // A read that waits or is repeated sees a later state. Thousands may wait, so they must not keep their results.
    rest = undefined;
    return result;
  }

  #checkRange({ key, rangeEnd }: RangeRequest, principal: CurrentPrincipal): void {
    const { users, access } = this.#node.state;
    if (users.enabled) access.requireRead(principal(), key, rangeEnd);
  }

  #read(request: RangeRequest, principal: CurrentPrincipal): AnyRange | PausedRead<AnyRange> {
    const { state } = this.#node;
    this.#checkRange(request, principal);
    const header = this.#node.header();
    if (request.rangeEnd.length > 0) {
      const listed = state.listKeys(request, this.#pairs);
      if (listed !== undefined) {
        const { nextKey } = listed;
        if (nextKey === undefined) return this.#writer.around(header, listed);
        return pausedList(request, header, { ...listed, nextKey });
      }
      this.#writer.begin(header);
      const walked = state.walkKeys(request, this.#writer);
      if (walked !== undefined) {
        const { count, nextKey } = walked;
        if (nextKey === undefined) return this.#writer.finish(walked);
        return pausedList(request, header, { ...this.#writer.pause(), count, nextKey });
      }
    }
    const first = state.startRange(request);
    if (isComplete(first)) return { ...first, header };
    return new PausedRead((keys) => encodedResult(first.resume(keys), header));
  }
}

function isComplete<T>(attempt: Attempt<T>): attempt is T {
  return attempt !== undefined && !(attempt instanceof PausedRead);
}

function pausedList(
  request: RangeRequest,
  header: ResponseHeader,
  start: ListStart,
): PausedRead<EncodedRange> {
  return new PausedRead((keys) => encodedRange(keys, request, header, start));
}

/** Passes the result of a long read and the revision of its view to `finish`, whether it continues or starts again. */
function withRevision<T, Result>(
  first: PausedRead<T> | undefined,
  steps: LongRead<T>['steps'],
  finish: (result: T, revision: number) => Result,
): Pick<LongRead<Result>, 'rest' | 'steps'> {
  const finished = (read: LongRead<T>['steps']) =>
    function* (keys: KeySource): Steps<Result> {
      return finish(yield* read(keys), keys.head);
    };
  return { rest: first && finished(first.resume), steps: finished(steps) };
}

/** Returns true if the transaction has a read at a later revision than the given one. */
function readsAfter({ success, failure }: TxnRequest, revision: number): boolean {
  return [...success, ...failure].some(
    ({ request }) => request?.$case === 'requestRange' && request.value.revision > revision,
  );
}

function costOfRange(response: AnyRange | Promise<AnyRange>): number {
  if (response instanceof Promise) return LONG_COST;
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
