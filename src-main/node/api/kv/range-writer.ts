/**
 * Encodes a range response while its keys are read. This creates no object per key, so the garbage collector handles
 * only the response buffer. A test compares it with the generated codec.
 */

import {
  contentBytes,
  numberBytes,
  readVarint,
  varint64Bytes,
  varintBytes,
  writeContent,
  writeVarint,
  writeVarint64,
} from '#base/varint.ts';
import type { ResponseHeader } from '#proto/etcd/rpc.ts';
import type { Listed, PairEncoder, Walked } from '../../mvcc/types.ts';
import { joined, type ResponseBytes } from '../../rpc/response-bytes.ts';
import {
  currentCreate,
  currentLeaseHalves,
  currentMod,
  currentVersion,
} from '../../storage/schema/current.ts';
import {
  HEADER_FIELD_BYTES,
  type HeaderWriter,
  NUMBER_FIELD_BYTES,
  writeNumber,
} from '../header-writer.ts';
import { TAG_CREATE, TAG_KEY, TAG_LEASE, TAG_MOD, TAG_VALUE, TAG_VERSION } from '../pair-codec.ts';

const TAG_KVS = 0x12;
const TAG_MORE = 0x18;
const TAG_COUNT = 0x20;

/** Small enough to come from Node's buffer pool. */
const FIRST_BYTES = 2_048;
const GROWTH = 2;
const NOTHING: Buffer = Buffer.alloc(0);
const TAIL_BYTES = 2 + NUMBER_FIELD_BYTES;
/** The overhead of a response with one key. */
const ONE_KEY_BYTES = HEADER_FIELD_BYTES + 7 * NUMBER_FIELD_BYTES + TAIL_BYTES;

/** An already encoded RangeResponse. */
export class EncodedRange {
  readonly message: ResponseBytes;
  readonly pairs: number;

  constructor(message: ResponseBytes, pairs: number) {
    this.message = message;
    this.pairs = pairs;
  }

  get bytes(): Buffer {
    return joined(this.message);
  }
}

/**
 * Encodes responses one at a time: call `begin`, then `add` for each key, then `finish`. As a PairEncoder it encodes
 * only pairs. Use each instance in one of the two ways.
 */
export class RangeWriter implements PairEncoder {
  readonly #headers: HeaderWriter;
  #bytes = NOTHING;
  #at = 0;
  #pairs = 0;
  /** The offset of the first pair, which follows the header. */
  #pairsAt = 0;
  /** The size of the previous response, which predicts the next large one. */
  #lastBytes = 0;

  constructor(headers: HeaderWriter) {
    this.#headers = headers;
  }

  /** For a single-key response, `content` is the size of its key and value. */
  begin(header: ResponseHeader, content = FIRST_BYTES): void {
    this.#bytes = Buffer.allocUnsafe(Math.min(FIRST_BYTES, ONE_KEY_BYTES + content));
    this.#at = this.#headers.write(this.#bytes, 0, header);
    this.#pairsAt = this.#at;
    this.#pairs = 0;
  }

  add(key: Buffer, row: Buffer, holder: Buffer, valueAt: number): void {
    const create = currentCreate(row);
    const mod = currentMod(row);
    const version = currentVersion(row);
    const { high, low } = currentLeaseHalves(row);
    const valueBytes = holder.length - valueAt;
    const size =
      contentBytes(key.length) +
      numberBytes(create) +
      numberBytes(mod) +
      numberBytes(version) +
      contentBytes(valueBytes) +
      ((high | low) === 0 ? 0 : 1 + varint64Bytes(high, low));
    this.#pairs++;
    const bytes = this.#reserve(NUMBER_FIELD_BYTES + size);
    let at = this.#at;
    bytes[at] = TAG_KVS;
    at = writeVarint(bytes, size, at + 1);
    at = writeContent(bytes, TAG_KEY, key, at);
    at = writeNumber(bytes, TAG_CREATE, create, at);
    at = writeNumber(bytes, TAG_MOD, mod, at);
    at = writeNumber(bytes, TAG_VERSION, version, at);
    at = writeValue(bytes, holder, valueAt, at);
    if ((high | low) !== 0) {
      bytes[at] = TAG_LEASE;
      at = writeVarint64(bytes, high, low, at + 1);
    }
    this.#at = at;
  }

  finish({ more, count }: Walked): EncodedRange {
    const bytes = this.#reserve(TAIL_BYTES);
    let at = writeNumber(bytes, TAG_MORE, more ? 1 : 0, this.#at);
    at = writeNumber(bytes, TAG_COUNT, count, at);
    this.#bytes = NOTHING;
    this.#lastBytes = at;
    return new EncodedRange(bytes.subarray(0, at), this.#pairs);
  }

  /** Ends a response whose walk has paused, and returns its pairs so far. */
  pause(): Pick<Listed, 'parts' | 'pairs'> {
    const parts = [this.#bytes.subarray(this.#pairsAt, this.#at)];
    this.#bytes = NOTHING;
    return { parts, pairs: this.#pairs };
  }

  get length(): number {
    return this.#at;
  }

  copy(): Buffer {
    // Not from Node's buffer pool, because a small cached block would retain a whole slab.
    const bytes = Buffer.allocUnsafeSlow(this.#at);
    this.#bytes.copy(bytes, 0, 0, this.#at);
    return bytes;
  }

  discard(): void {
    this.#at = 0;
  }

  keyAt(pairs: Buffer, offset: number): string {
    // The pair's tag and size are followed by the key's tag and length.
    const lengthAt = offset + 2 + varintBytes(readVarint(pairs, offset + 1));
    const length = readVarint(pairs, lengthAt);
    const start = lengthAt + varintBytes(length);
    return pairs.toString('latin1', start, start + length);
  }

  /** Encodes a response around pairs that are already encoded, without copying them. */
  around(header: ResponseHeader, { parts, pairs, more, count }: Listed): EncodedRange {
    const bytes = Buffer.allocUnsafe(HEADER_FIELD_BYTES + TAIL_BYTES);
    const tailAt = this.#headers.write(bytes, 0, header);
    const end = writeNumber(
      bytes,
      TAG_COUNT,
      count,
      writeNumber(bytes, TAG_MORE, more ? 1 : 0, tailAt),
    );
    return new EncodedRange(
      [bytes.subarray(0, tailAt), ...parts, bytes.subarray(tailAt, end)],
      pairs,
    );
  }

  #reserve(more: number): Buffer {
    const needed = this.#at + more;
    const { length } = this.#bytes;
    if (needed <= length) return this.#bytes;
    // Over-allocating is cheap, because untouched pages use no memory, whereas growing copies.
    const last = this.#lastBytes + this.#lastBytes / 16;
    const bytes = Buffer.allocUnsafe(Math.max(GROWTH * length, needed, last));
    bytes.set(this.#bytes.subarray(0, this.#at));
    this.#bytes = bytes;
    return bytes;
  }
}

/** Writes `holder` from offset `from` on. It may be a view of a larger buffer; see StateStore.peek. */
function writeValue(bytes: Buffer, holder: Buffer, from: number, at: number): number {
  const length = holder.length - from;
  if (length === 0) return at;
  bytes[at] = TAG_VALUE;
  const start = writeVarint(bytes, length, at + 1);
  bytes.set(new Uint8Array(holder.buffer, holder.byteOffset + from, length), start);
  return start + length;
}
