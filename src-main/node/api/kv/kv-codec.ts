/**
 * Specialised codecs for the most frequent messages: a plain put, a single-key read, and their responses. They use one
 * pass and one buffer. Other message shapes use the generated codec, and a test checks that both produce the same
 * bytes.
 */
import {
  KVService,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  RangeResponse,
} from '#proto/etcd/rpc.ts';
import type { UnaryDescriptor } from '../../rpc/service.ts';
import {
  HEADER_FIELD_BYTES,
  type HeaderWriter,
  NUMBER_FIELD_BYTES,
  writeNumber,
} from '../header-writer.ts';
import { pairFieldBytes, writePair } from '../pair-codec.ts';
import { EncodedRange } from './range-writer.ts';

const TAG_1_BYTES = 0x0a;
const TAG_2_BYTES = 0x12;
const TAG_3_VARINT = 0x18;
const TAG_4_VARINT = 0x20;
/** RangeRequest.serializable, which is encoded only when true. */
const TAG_7_VARINT = 0x38;
const EMPTY: Buffer = Buffer.alloc(0);

/**
 * Returns the KVService descriptors with these codecs. Create them per server, because `headers` caches the member's
 * IDs.
 */
export function kvDescriptors(headers: HeaderWriter): {
  put: UnaryDescriptor<PutRequest, PutResponse>;
  range: UnaryDescriptor<RangeRequest, RangeResponse | EncodedRange>;
} {
  return {
    put: {
      ...KVService.put,
      requestDeserialize: decodePut,
      responseSerialize: (response) => encodePutResponse(headers, response),
    },
    range: {
      ...KVService.range,
      requestDeserialize: decodeRange,
      responseSerialize: (response) =>
        response instanceof EncodedRange
          ? response.message
          : encodeRangeResponse(headers, response),
    },
  };
}

/** The returned key and value are views of `bytes`. Throws for a malformed request. */
export function decodePut(bytes: Buffer): PutRequest {
  if (bytes[0] !== TAG_1_BYTES) return PutRequest.decode(bytes);
  const keyAt = contentAt(bytes, 0);
  const keyEnd = keyAt + lengthBefore(bytes, 0);
  if (bytes[keyEnd] !== TAG_2_BYTES) return PutRequest.decode(bytes);
  const valueAt = contentAt(bytes, keyEnd);
  if (valueAt + lengthBefore(bytes, keyEnd) !== bytes.length) return PutRequest.decode(bytes);
  const key = bytes.subarray(keyAt, keyEnd);
  const value = bytes.subarray(valueAt);
  return { key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
}

/** The returned key is a view of `bytes`. Throws for a malformed request. */
export function decodeRange(bytes: Buffer): RangeRequest {
  if (bytes[0] !== TAG_1_BYTES) return RangeRequest.decode(bytes);
  const keyAt = contentAt(bytes, 0);
  const keyEnd = keyAt + lengthBefore(bytes, 0);
  const serializable =
    keyEnd + 2 === bytes.length && bytes[keyEnd] === TAG_7_VARINT && bytes[keyEnd + 1] === 1;
  if (!serializable && keyEnd !== bytes.length) return RangeRequest.decode(bytes);
  return {
    key: bytes.subarray(keyAt, keyEnd),
    rangeEnd: EMPTY,
    limit: 0,
    revision: 0,
    sortOrder: RangeRequest_SortOrder.NONE,
    sortTarget: RangeRequest_SortTarget.KEY,
    serializable,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
  };
}

/** Returns the content offset of the length-delimited field whose one-byte tag is at `at`. */
function contentAt(bytes: Buffer, at: number): number {
  let next = at + 1;
  while ((bytes[next] ?? 0) >= 0x80) next++;
  return next + 1;
}

/** Returns the content length of the field at `at`, or Infinity if the length takes more than four bytes. */
function lengthBefore(bytes: Buffer, at: number): number {
  let length = 0;
  let factor = 1;
  for (let next = at + 1; next < at + 5; next++) {
    const byte = bytes[next] ?? 0;
    length += (byte & 0x7f) * factor;
    if (byte < 0x80) return length;
    factor *= 128;
  }
  return Number.POSITIVE_INFINITY;
}

export function encodePutResponse(headers: HeaderWriter, response: PutResponse): Buffer {
  const { header, prevKv } = response;
  if (header === undefined || prevKv !== undefined) {
    return Buffer.from(PutResponse.encode(response).finish());
  }
  const bytes = Buffer.allocUnsafe(HEADER_FIELD_BYTES);
  return bytes.subarray(0, headers.write(bytes, 0, header));
}

export function encodeRangeResponse(headers: HeaderWriter, response: RangeResponse): Buffer {
  const { header, kvs, more, count } = response;
  if (header === undefined) return Buffer.from(RangeResponse.encode(response).finish());
  let most = HEADER_FIELD_BYTES + 2 + NUMBER_FIELD_BYTES;
  for (const kv of kvs) most += pairFieldBytes(kv);
  const bytes = Buffer.allocUnsafe(most);
  let at = headers.write(bytes, 0, header);
  for (const kv of kvs) at = writePair(bytes, TAG_2_BYTES, kv, at);
  if (more) {
    bytes[at++] = TAG_3_VARINT;
    bytes[at++] = 1;
  }
  at = writeNumber(bytes, TAG_4_VARINT, count, at);
  return bytes.subarray(0, at);
}
