/** Encodes responses with many pairs in steps, and in parts that are sent without being joined. */

import { writeVarint } from '#base/varint.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  DeleteRangeResponse,
  type RangeRequest,
  RangeResponse,
  type ResponseHeader,
  ResponseOp,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import type { KeySource } from '../../mvcc/key-source.ts';
import type { Steps } from '../../mvcc/pacer.ts';
import { rangeSteps, walkSteps } from '../../mvcc/range.ts';
import type { ListStart, PairSink } from '../../mvcc/types.ts';
import { lengthOf } from '../../rpc/response-bytes.ts';
import { HeaderWriter, NUMBER_FIELD_BYTES } from '../header-writer.ts';
import { pairFieldBytes, writePair } from '../pair-codec.ts';
import { EncodedRange, RangeWriter } from './range-writer.ts';

const PART_BYTES = 1024 * 1024;
const TAG_KVS = 0x12;
const TAG_PREV_KVS = 0x1a;
const TAG_RESPONSES = 0x1a;
const TAG_RANGE = 0x0a;
const TAG_DELETE_RANGE = 0x1a;
const TAG_TXN = 0x22;

/** Reads and encodes a range. Current keys in key order are encoded as they are read, without an object for each. */
export function* encodedRange(
  keys: KeySource,
  request: RangeRequest,
  header: ResponseHeader,
  start?: ListStart,
): Steps<EncodedRange> {
  const writer = new RangeWriter(new HeaderWriter());
  const parts = [...(start?.parts ?? [])];
  let pairs = start?.pairs ?? 0;
  const sink: PairSink = {
    add(key, row, holder, valueAt) {
      writer.add(key, row, holder, valueAt);
      pairs++;
      if (writer.length < PART_BYTES) return;
      parts.push(writer.copy());
      writer.discard();
    },
  };
  const walked = yield* walkSteps(keys, request, sink, start);
  if (walked === undefined) return yield* encodedResult(rangeSteps(keys, request), header);
  parts.push(writer.copy());
  return writer.around(header, { ...walked, pairs, parts });
}

/** Runs the steps of a range, and then encodes their result. */
export function* encodedResult(
  steps: Steps<RangeResponse>,
  header: ResponseHeader,
): Steps<EncodedRange> {
  const response = yield* steps;
  return new EncodedRange(yield* rangeParts({ ...response, header }), response.kvs.length);
}

function* rangeParts({ header, kvs, more, count }: RangeResponse): Steps<Buffer[]> {
  const encode = (fields: Partial<RangeResponse>) =>
    Buffer.from(RangeResponse.encode({ ...RangeResponse.create(), ...fields }).finish());
  return [encode({ header }), ...(yield* pairParts(TAG_KVS, kvs)), encode({ more, count })];
}

export function* deleteRangeParts(response: DeleteRangeResponse): Steps<Buffer[]> {
  const start = DeleteRangeResponse.encode({ ...response, prevKvs: [] }).finish();
  return [Buffer.from(start), ...(yield* pairParts(TAG_PREV_KVS, response.prevKvs))];
}

export function* txnParts(response: TxnResponse): Steps<Buffer[]> {
  const parts: Buffer[] = [
    Buffer.from(TxnResponse.encode({ ...response, responses: [] }).finish()),
  ];
  for (const op of response.responses) parts.push(...field(TAG_RESPONSES, yield* opParts(op)));
  return parts;
}

function* opParts({ response }: ResponseOp): Steps<Buffer[]> {
  switch (response?.$case) {
    case 'responseRange':
      return field(TAG_RANGE, yield* rangeParts(response.value));
    case 'responseDeleteRange':
      return field(TAG_DELETE_RANGE, yield* deleteRangeParts(response.value));
    case 'responseTxn':
      return field(TAG_TXN, yield* txnParts(response.value));
    default:
      return [Buffer.from(ResponseOp.encode({ response }).finish())];
  }
}

function field(tag: number, content: Buffer[]): Buffer[] {
  const start = Buffer.alloc(NUMBER_FIELD_BYTES, tag);
  return [start.subarray(0, writeVarint(start, lengthOf(content), 1)), ...content];
}

function* pairParts(tag: number, kvs: readonly KeyValue[]): Steps<Buffer[]> {
  const parts: Buffer[] = [];
  for (let next = 0; next < kvs.length;) {
    let size = 0;
    let end = next;
    while (end < kvs.length && size < PART_BYTES) size += pairFieldBytes(kvs[end++] as KeyValue);
    const part = Buffer.allocUnsafe(size);
    for (let at = 0; next < end; next++) at = writePair(part, tag, kvs[next] as KeyValue, at);
    parts.push(part);
    yield size;
  }
  return parts;
}
