import {
  type RangeRequest,
  RangeResponse,
  type RangeStreamResponse,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from '#proto/etcd/rpc.ts';
import { hasRevisionFilter } from '../../mvcc/range.ts';
import type { ResponseSink } from '../../rpc/service.ts';
import { RpcError, RpcStatus } from '../../rpc/status.ts';
import { StreamWriter } from '../stream-writer.ts';
import { EncodedRange } from './range-writer.ts';

const FIRST_KEYS = 10;
/** A part is decoded and encoded in one event-loop tick, at several microseconds per key. */
const MAX_KEYS = 5_120;

type Range = (request: RangeRequest) => Promise<RangeResponse | EncodedRange>;

/** etcd 3.7 streams only in ascending key order and without filters. */
export function checkRangeStream(request: RangeRequest): void {
  const { sortTarget, sortOrder } = request;
  const isByKey = sortTarget === SortTarget.KEY && sortOrder === SortOrder.ASCEND;
  if (sortOrder !== SortOrder.NONE && !isByKey) throw unsupported('custom sort orders');
  if (hasRevisionFilter(request)) throw unsupported('revision filters');
}

/**
 * Streams a range in parts of about `partBytes`, all at the revision of the first part. Merged, they equal the Range
 * response; the header and count are in the last part.
 */
export async function streamRange(
  request: RangeRequest,
  range: Range,
  responses: ResponseSink<RangeStreamResponse>,
  { signal, partBytes }: { signal: AbortSignal; partBytes: number },
): Promise<void> {
  const writer = new StreamWriter(responses, signal);
  const wanted = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  let next = {
    ...request,
    limit: request.countOnly ? request.limit : Math.min(wanted, FIRST_KEYS),
  };
  let sent = 0;
  let first: RangeResponse | undefined;
  while (!signal.aborted) {
    const part = decoded(await range(next));
    first ??= part;
    const { header, count } = first;
    sent += part.kvs.length;
    const last = part.kvs.at(-1);
    if (!part.more || last === undefined || sent >= wanted) {
      await writer.write({ rangeResponse: { header, kvs: part.kvs, more: part.more, count } });
      return;
    }
    await writer.write({
      rangeResponse: { header: undefined, kvs: part.kvs, more: false, count: 0 },
    });
    const bytes = part.kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    const factor = bytes < partBytes / 2 ? 2 : bytes > 2 * partBytes ? 0.5 : 1;
    next = {
      ...next,
      key: Buffer.concat([last.key, Buffer.of(0)]),
      revision: request.revision || (header?.revision ?? 0),
      // The first part has already taken the read barrier.
      serializable: true,
      limit: Math.min(Math.max(1, Math.floor(next.limit * factor)), wanted - sent, MAX_KEYS),
    };
  }
}

function decoded(response: RangeResponse | EncodedRange): RangeResponse {
  return response instanceof EncodedRange ? RangeResponse.decode(response.bytes) : response;
}

function unsupported(what: string): RpcError {
  return new RpcError(RpcStatus.UNIMPLEMENTED, `RangeStream does not support ${what}`);
}
