/**
 * A hand-written RangeResponse decoder. The generated decoder is several times slower and dominates a scan of a large
 * cluster. Keys and values are views into the response buffer, not copies.
 */
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  KVService,
  type RangeRequest,
  type RangeResponse,
  ResponseHeader,
} from '#proto/etcd/rpc.ts';
import type { Method } from './call-parts.ts';

/** Protobuf tags, which combine the field number and the wire type. */
const HEADER = 0x0a;
const KVS = 0x12;
const MORE = 0x18;
const COUNT = 0x20;
const PART = 0x0a;
const KEY = 0x0a;
const CREATE_REVISION = 0x10;
const MOD_REVISION = 0x18;
const VERSION = 0x20;
const VALUE = 0x2a;
const LEASE = 0x30;

const EMPTY = Buffer.alloc(0);

const buffers = new WeakMap<readonly KeyValue[], Buffer>();

/** The Range method with this decoder. */
export const RANGE: Method<RangeRequest, RangeResponse> = {
  ...KVService.range,
  responseDeserialize: (bytes) => {
    const response = new Decoder(bytes).response();
    buffers.set(response.kvs, bytes);
    return response;
  },
};

/** The RangeStream method with this decoder. Each message wraps one part of the response. */
export const RANGE_STREAM: Method<RangeRequest, RangeResponse> = {
  ...KVService.rangeStream,
  responseDeserialize: (bytes) => RANGE.responseDeserialize(new Decoder(bytes).part()),
};

/** Returns some rows of a response, for which `responseBytesOf` then returns only their own bytes. */
export function sliceRows(kvs: readonly KeyValue[], from: number, to: number): readonly KeyValue[] {
  if (from === 0 && to === kvs.length) return kvs;
  const rows = kvs.slice(from, to);
  const bytes = buffers.get(kvs);
  const [first, next] = [kvs[from]?.key, kvs[to]?.key];
  if (bytes === undefined || first?.buffer !== bytes.buffer) return rows;
  // The key is the first field of a row.
  const end = next?.buffer === bytes.buffer ? next.byteOffset - bytes.byteOffset : bytes.length;
  buffers.set(rows, bytes.subarray(first.byteOffset - bytes.byteOffset, end));
  return rows;
}

/**
 * Returns the buffer that these keys were decoded from, so that all of them can be searched in one pass. Returns
 * undefined unless `kvs` is the list of a response.
 */
export function responseBytesOf(kvs: readonly KeyValue[]): Buffer | undefined {
  return buffers.get(kvs);
}

class Decoder {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  response(): RangeResponse {
    const response: RangeResponse = { header: undefined, kvs: [], more: false, count: 0 };
    while (this.#at < this.#bytes.length) {
      const tag = this.#number();
      if (tag === HEADER) response.header = ResponseHeader.decode(this.#piece());
      else if (tag === KVS) response.kvs.push(this.#keyValue(this.#number() + this.#at));
      else if (tag === MORE) response.more = this.#number() !== 0;
      else if (tag === COUNT) response.count = this.#number();
      else this.#skip(tag);
    }
    return response;
  }

  /** Returns the encoded RangeResponse of a RangeStreamResponse. */
  part(): Buffer {
    let part: Buffer = EMPTY;
    while (this.#at < this.#bytes.length) {
      const tag = this.#number();
      if (tag === PART) part = this.#piece();
      else this.#skip(tag);
    }
    return part;
  }

  #keyValue(end: number): KeyValue {
    const kv: KeyValue = {
      key: EMPTY,
      createRevision: 0,
      modRevision: 0,
      version: 0,
      value: EMPTY,
      lease: 0n,
    };
    while (this.#at < end) {
      const tag = this.#number();
      if (tag === KEY) kv.key = this.#piece();
      else if (tag === CREATE_REVISION) kv.createRevision = this.#number();
      else if (tag === MOD_REVISION) kv.modRevision = this.#number();
      else if (tag === VERSION) kv.version = this.#number();
      else if (tag === VALUE) kv.value = this.#piece();
      else if (tag === LEASE) kv.lease = this.#long();
      else this.#skip(tag);
    }
    return kv;
  }
  #piece(): Buffer {
    const length = this.#number();
    const from = this.#at;
    this.#at += length;
    if (this.#at > this.#bytes.length) throw new RangeError('the response is truncated');
    return this.#bytes.subarray(from, this.#at);
  }

  /** Reads a varint. The result is exact up to 2^53, which covers all revisions and counts. */
  #number(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#at++] as number;
    let value = byte & 0x7f;
    for (let unit = 0x80; byte >= 0x80; unit *= 0x80) {
      byte = bytes[this.#at++] as number;
      value += (byte & 0x7f) * unit;
    }
    return value;
  }

  /** Reads a 64-bit varint, which lease IDs need. */
  #long(): bigint {
    const bytes = this.#bytes;
    if (bytes[this.#at] === 0) {
      this.#at++;
      return 0n;
    }
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = bytes[this.#at++] as number;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asIntN(64, value);
    }
  }

  /** Skips an unknown field. */
  #skip(tag: number): void {
    const type = tag & 7;
    if (type === 0) this.#long();
    else if (type === 2) this.#piece();
    else if (type === 1 || type === 5) this.#at += type === 1 ? 8 : 4;
    else throw new RangeError(`the response has a field with the unknown wire type ${type}`);
  }
}
