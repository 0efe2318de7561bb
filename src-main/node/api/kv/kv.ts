import {
  type CompactionRequest,
  type CompactionResponse,
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  KVService,
  type PutRequest,
  type PutResponse,
  type RangeRequest,
  type RangeResponse,
  type RangeStreamResponse,
  type RequestOp,
  type TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import { passFindings } from '../../apply/findings.ts';
import type { Steps } from '../../mvcc/pacer.ts';
import type {
  CallContext,
  ResponseSink,
  ServiceImplementation,
  UnaryDescriptor,
} from '../../rpc/service.ts';
import type { Authenticator } from '../authenticator.ts';
import type { Backend } from '../backend.ts';
import {
  checkDeleteRange,
  checkDeleteRangeSize,
  checkPut,
  checkPutSize,
  checkRange,
  checkTxn,
  checkTxnSize,
} from '../checks.ts';
import { HeaderWriter } from '../header-writer.ts';
import { costOf, costOfTxn } from '../read-scheduler.ts';
import type { ServiceParts } from '../service-parts.ts';
import { kvDescriptors } from './kv-codec.ts';
import { deleteRangeParts, txnParts } from './large-responses.ts';
import { checkRangeStream, streamRange } from './range-stream.ts';
import type { EncodedRange } from './range-writer.ts';
import { withOpHeaders } from './txn-headers.ts';

/** A response above this cost is encoded in slices; see `costOf`. */
const LARGE_RESPONSE_BYTES = 1024 * 1024;

export function kvService({ backend, guard, authenticator }: ServiceParts): ServiceImplementation {
  const kv = new KvApi(backend, authenticator);
  const { put, range } = kvDescriptors(new HeaderWriter());
  return {
    name: 'etcdserverpb.KV',
    methods: [
      guard.unary(
        range,
        (request, context) => kv.range(request, context),
        ({ serializable }) => serializable,
      ),
      guard.serverStream(KVService.rangeStream, (request, responses, context) =>
        kv.rangeStream(request, responses, context),
      ),
      guard.unary(put, (request, context) => kv.put(request, context)),
      guard.unary(orEncoded(KVService.deleteRange), (request, context) =>
        kv.deleteRange(request, context),
      ),
      guard.unary(orEncoded(KVService.txn), (request, context) => kv.txn(request, context)),
      guard.unary(KVService.compact, (request, context) => kv.compact(request, context)),
    ],
  };
}

class KvApi {
  readonly #backend: Backend;
  readonly #authenticator: Authenticator;

  constructor(backend: Backend, authenticator: Authenticator) {
    this.#backend = backend;
    this.#authenticator = authenticator;
  }

  /** Not async, because this is the hottest method and each extra promise has a cost. */
  range(request: RangeRequest, caller: CallContext): Promise<RangeResponse | EncodedRange> {
    checkRange(request);
    return this.#backend.reads.range(request, caller, () => this.#authenticator.of(caller));
  }

  rangeStream(
    request: RangeRequest,
    responses: ResponseSink<RangeStreamResponse>,
    caller: CallContext,
  ): Promise<void> {
    checkRange(request);
    checkRangeStream(request);
    const range = (part: RangeRequest) => this.range(part, caller);
    const { signal } = caller;
    const { maxRequestBytes: partBytes } = this.#backend.limits;
    return streamRange(request, range, responses, { signal, partBytes });
  }

  async put(request: PutRequest, caller: CallContext): Promise<PutResponse> {
    checkPut(request);
    checkPutSize(request, this.#backend.limits.maxRequestBytes);
    const { response, revision } = await this.#backend.propose<'put'>(
      { $case: 'put', value: request },
      caller,
      this.#authenticator.of(caller),
    );
    return { ...response, header: this.#backend.header(revision) };
  }

  async deleteRange(
    request: DeleteRangeRequest,
    caller: CallContext,
  ): Promise<DeleteRangeResponse | Buffer[]> {
    checkDeleteRange(request);
    checkDeleteRangeSize(request, this.#backend.limits.maxRequestBytes);
    const { response, revision } = await this.#backend.propose<'deleteRange'>(
      { $case: 'deleteRange', value: request },
      caller,
      this.#authenticator.of(caller),
    );
    const deleted = { ...response, header: this.#backend.header(revision) };
    return this.#encodeIfLarge(deleted, costOf(deleted.prevKvs), deleteRangeParts);
  }

  async txn(request: TxnRequest, caller: CallContext): Promise<TxnResponse | Buffer[]> {
    const { maxTxnOps, maxRequestBytes } = this.#backend.limits;
    checkTxn(request, maxTxnOps);
    if (isReadOnly(request)) {
      const read = await this.#backend.reads.txn(request, caller, () =>
        this.#authenticator.of(caller),
      );
      return this.#encodeIfLarge(read, costOfTxn(read), txnParts);
    }
    checkTxnSize(request, maxRequestBytes);
    const { response, revision } = await this.#backend.propose<'txn'>(
      { $case: 'txn', value: request },
      caller,
      this.#authenticator.of(caller),
    );
    passFindings(response, caller);
    const applied = {
      ...withOpHeaders(response, revision),
      header: this.#backend.header(revision),
    };
    return this.#encodeIfLarge(applied, costOfTxn(applied), txnParts);
  }

  #encodeIfLarge<R>(
    response: R,
    cost: number,
    encode: (response: R) => Steps<Buffer[]>,
  ): R | Promise<Buffer[]> {
    if (cost < LARGE_RESPONSE_BYTES) return response;
    return this.#backend.pacer?.().run(encode(response)) ?? response;
  }

  async compact(request: CompactionRequest, caller: CallContext): Promise<CompactionResponse> {
    await this.#backend.propose<'compaction'>(
      { $case: 'compaction', value: request },
      caller,
      this.#authenticator.of(caller),
    );
    if (request.physical) await this.#backend.reads.compacted(request.revision);
    return { header: this.#backend.header() };
  }
}

/** As in etcd, a nested transaction goes through the log even if it only reads. */
function isReadOnly({ success, failure }: TxnRequest): boolean {
  const reads = ({ request }: RequestOp): boolean => request?.$case === 'requestRange';
  return success.every(reads) && failure.every(reads);
}

/** Lets a handler return a response that is already encoded. */
function orEncoded<Request, Response>(
  method: UnaryDescriptor<Request, Response>,
): UnaryDescriptor<Request, Response | Buffer[]> {
  return {
    ...method,
    responseSerialize: (response) =>
      Array.isArray(response) ? response : method.responseSerialize(response),
  };
}
