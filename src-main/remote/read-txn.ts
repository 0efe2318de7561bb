/**
 * Emulates read-only transactions with ranges, because real ones can crash etcd (see readOnlyTxnCrashesServer). All ranges
 * read at one revision, so the response equals that of a real transaction.
 */
import { compareBytes } from '#base/bytes.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  RangeRequest,
  type RangeResponse,
  type RequestOp,
  ResponseHeader,
  type TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { isFutureRevision, RemoteError } from './errors.ts';
import { spanOf, splitResponse } from './look-ups.ts';

export type ReadRange = (request: RangeRequest) => Promise<RangeResponse>;

/** The number of concurrent ranges. A transaction at etcd's default limit of 128 operations takes two rounds. */
const MAX_CONCURRENT_RANGES = 64;
/** A transaction is restarted if a compaction removes its revision. */
const MAX_ATTEMPTS = 5;
const NO_KEY = KeyValue.create();

/** Uses etcd's definition: a transaction with a nested transaction goes through the log, and is therefore safe. */
export function isReadOnly({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].every(({ request }) => request?.$case === 'requestRange');
}

/** Returns whether a transaction refers to any key. Without a key it cannot be emulated with ranges. */
export function namesKeys({ compare, success, failure }: TxnRequest): boolean {
  return compare.length + success.length + failure.length > 0;
}

/** Executes a read-only transaction that refers to at least one key. Throws the errors of `read`. */
export async function readTxn(txn: TxnRequest, read: ReadRange): Promise<TxnResponse> {
  for (let attempt = 1; ; attempt++) {
    const snapshot = new Snapshot(read);
    try {
      return await execute(txn, snapshot);
    } catch (error) {
      if (!snapshot.isLost || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

async function execute(txn: TxnRequest, snapshot: Snapshot): Promise<TxnResponse> {
  const success = txn.success.map(rangeOf);
  const failure = txn.failure.map(rangeOf);
  const compared = txn.compare.map(comparedRange);
  const isStale = [...success, ...failure].every((range) => range.serializable);
  const first = compared[0] ?? success[0] ?? { ...(failure[0] as RangeRequest), countOnly: true };
  // For a transaction with only comparisons, etcd reads the member's local state. This read is linearizable instead.
  await snapshot.take(first, isStale && success.length + failure.length > 0);
  const found = await snapshot.readAll(compared);
  const succeeded = txn.compare.every((compare, i) => holds(compare, found[i]?.kvs ?? []));
  const results = await snapshot.readAll(succeeded ? success : failure);
  const header = { ...ResponseHeader.create(), revision: snapshot.header.revision };
  return {
    ...TxnResponse.create(),
    header: snapshot.header,
    succeeded,
    responses: results.map((value) => ({
      response: { $case: 'responseRange', value: { ...value, header } },
    })),
  };
}

/** A view of the store at the revision of the first range. */
class Snapshot {
  header: ResponseHeader = ResponseHeader.create();
  /** The revision was compacted during the reads, or no reachable member has it. */
  isLost = false;
  readonly #read: ReadRange;
  #hasFailed = false;
  #first: { range: RangeRequest; response: RangeResponse } | null = null;

  constructor(read: ReadRange) {
    this.#read = read;
  }

  async take(range: RangeRequest, serializable: boolean): Promise<void> {
    const response = await this.#read({ ...range, serializable });
    this.header = response.header ?? ResponseHeader.create();
    this.#first = { range, response };
  }

  async readAll(ranges: readonly RangeRequest[]): Promise<RangeResponse[]> {
    const responses = await this.#lookUp(ranges);
    let next = 0;
    const worker = async () => {
      while (!this.#hasFailed && next < ranges.length) {
        const i = next++;
        responses[i] ??= await this.#range(ranges[i] as RangeRequest);
      }
    };
    const workers = Math.min(MAX_CONCURRENT_RANGES, ranges.length);
    await Promise.all(Array.from({ length: workers }, worker));
    return responses as RangeResponse[];
  }

  /** Tries to serve all ranges with one combined range. */
  async #lookUp(ranges: readonly RangeRequest[]): Promise<(RangeResponse | undefined)[]> {
    const span = spanOf(ranges);
    if (span === null) return [];
    try {
      return splitResponse(ranges, await this.#range(span));
    } catch (error) {
      // The user may lack permission for the keys in between, or the response may be too large.
      const isTooWide = ['PermissionDenied', 'TooLarge'].includes((error as RemoteError).code);
      if (!isTooWide) throw error;
      this.#hasFailed = false;
      return [];
    }
  }

  async #range(range: RangeRequest): Promise<RangeResponse> {
    if (range === this.#first?.range) return this.#first.response;
    const hasOwn = range.revision > 0;
    const revision = hasOwn ? range.revision : this.header.revision;
    try {
      // The data at a fixed revision never changes, so a serializable read is enough.
      return await this.#read({ ...range, revision, serializable: true });
    } catch (error) {
      this.#hasFailed = true;
      if (!hasOwn && isGone(error)) this.isLost = true;
      throw error;
    }
  }
}

function isGone(error: unknown): boolean {
  return error instanceof RemoteError && (error.code === 'Compacted' || isFutureRevision(error));
}

function rangeOf({ request }: RequestOp): RangeRequest {
  return request?.$case === 'requestRange' ? request.value : RangeRequest.create();
}

function comparedRange({ key, rangeEnd, target }: Compare): RangeRequest {
  const { VALUE, LEASE } = Compare_CompareTarget;
  // Some versions omit the lease from a keys-only response.
  const keysOnly = target !== VALUE && target !== LEASE;
  return { ...RangeRequest.create(), key, rangeEnd, keysOnly };
}

/** A comparison on a range holds only if it holds for every key. */
function holds(compare: Compare, kvs: readonly KeyValue[]): boolean {
  if (kvs.length > 0) return kvs.every((kv) => fulfils(compare, kv));
  // A missing key has no value, not even an empty one. Its other fields are 0.
  return compare.target !== Compare_CompareTarget.VALUE && fulfils(compare, NO_KEY);
}

function fulfils(compare: Compare, kv: KeyValue): boolean {
  const order = orderOf(compare, kv);
  const { EQUAL, NOT_EQUAL, GREATER } = Compare_CompareResult;
  if (compare.result === EQUAL) return order === 0;
  if (compare.result === NOT_EQUAL) return order !== 0;
  return compare.result === GREATER ? order > 0 : order < 0;
}

/** Returns a negative number if the key's field is less than the operand. The operand defaults to 0 or empty. */
function orderOf({ target, targetUnion: wanted }: Compare, kv: KeyValue): number {
  const { VERSION, CREATE, MOD, VALUE } = Compare_CompareTarget;
  const against = (actual: number | bigint, name: string) => {
    const value = wanted?.$case === name ? (wanted.value as bigint) : 0n;
    return actual < value ? -1 : Number(actual > value);
  };
  if (target === VALUE) {
    return compareBytes(kv.value, wanted?.$case === 'value' ? wanted.value : NO_KEY.value);
  }
  if (target === VERSION) return against(kv.version, 'version');
  if (target === CREATE) return against(kv.createRevision, 'createRevision');
  if (target === MOD) return against(kv.modRevision, 'modRevision');
  return against(kv.lease, 'lease');
}
