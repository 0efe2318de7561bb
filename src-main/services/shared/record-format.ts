/**
 * The bytes of a record in a RecordFile. A file is a sequence of records. Integers are little-endian.
 *
 *     offset  size  content
 *     0       4     number of bytes that follow this field
 *     4       1     format version: 1
 *     5       4     CRC-32 of bytes 0 to 4
 *     9       4     CRC-32 of the value
 *     13            the value, in MessagePack
 *
 * Bytes are stored as bin. A bigint is always an int 64 or uint 64, and a number never is. Properties that are
 * undefined are omitted.
 *
 * Earlier releases wrote the output of `v8.serialize` after the length, which starts with 0xff and V8's own format
 * version. Every record states its format, so new records can be appended to such a file.
 */
import { deserialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { decode, encode } from '@msgpack/msgpack';
import { clustersMessage } from '#messages/clusters.ts';

const LENGTH_BYTES = 4;
const VERSION_AT = 4;
const HEADER_CRC_AT = 5;
const VALUE_CRC_AT = 9;
export const HEADER_BYTES = 13;

const VERSION = 1;
const V8_TAG = 0xff;
/**
 * Electron 45 wrote V8 format 16, which Node.js 26 rejects. It differs from format 15 only in allowing ArrayBuffer
 * lengths above 32 bits (see src/objects/value-serializer.cc in V8), so smaller values have the same bytes in both.
 */
const V8_ELECTRON_VERSION = 16;
const V8_NODE_VERSION = 15;

export function encodeRecord(value: unknown): Buffer {
  const bytes = encode(value, { useBigInt64: true, ignoreUndefined: true });
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(HEADER_BYTES - LENGTH_BYTES + bytes.length);
  header[VERSION_AT] = VERSION;
  header.writeUInt32LE(crc32(header.subarray(0, HEADER_CRC_AT)), HEADER_CRC_AT);
  header.writeUInt32LE(crc32(bytes), VALUE_CRC_AT);
  return Buffer.concat([header, bytes]);
}

/** Returns the size of a record from its first HEADER_BYTES, or null if they are not a valid header. */
export function recordSize(header: Buffer): number | null {
  const length = header.readUInt32LE();
  const crc = crc32(Buffer.concat([header.subarray(0, LENGTH_BYTES), Buffer.of(VERSION)]));
  // A matching checksum also exposes a damaged version byte.
  const isOwn = header[VERSION_AT] === VERSION;
  if (isOwn !== (header.readUInt32LE(HEADER_CRC_AT) === crc)) return null;
  return length === 0 || header[VERSION_AT] === 0 ? null : LENGTH_BYTES + length;
}

export function failsChecksum(record: Buffer): boolean {
  if (record[VERSION_AT] !== VERSION) return false;
  return record.readUInt32LE(VALUE_CRC_AT) !== crc32(record.subarray(HEADER_BYTES));
}

/** Throws like decodeRecord, but is faster for records that have a checksum. */
export function verifyRecord(record: Buffer): void {
  if (record[VERSION_AT] !== VERSION || failsChecksum(record)) decodeRecord(record);
}

/** Returns the value, with bytes as views of `record`. Throws if it is damaged or has an unknown format. */
export function decodeRecord(record: Buffer): unknown {
  const version = record[VERSION_AT];
  if (version === V8_TAG) return decodeV8(record.subarray(LENGTH_BYTES));
  if (version !== VERSION) throw new Error(`unknown record format ${version}`);
  if (failsChecksum(record)) throw new Error(String(clustersMessage('checksumMismatch')));
  return decode(record.subarray(HEADER_BYTES), { useBigInt64: true });
}

function decodeV8(bytes: Buffer): unknown {
  if (bytes[1] === V8_ELECTRON_VERSION) bytes[1] = V8_NODE_VERSION;
  return deserialize(bytes);
}
