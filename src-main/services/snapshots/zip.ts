// Lists the entries of a zip file. Their data is inflated by Node's zlib, which is much faster than a library in JavaScript.
import type { FileHandle } from 'node:fs/promises';
import { readAt } from './files.ts';

const END_RECORD = Buffer.from('PK\x05\x06', 'latin1');
const END_RECORD_64 = Buffer.from('PK\x06\x06', 'latin1');
const CENTRAL_HEADER = 0x02014b50;
const CENTRAL_HEADER_BYTES = 46;
const LOCAL_HEADER_BYTES = 30;
/** The end records, and a comment of the maximum length. */
const TAIL_BYTES = 66 * 1024;
const MAX_DIRECTORY_BYTES = 16 * 1024 * 1024;
/** The real value is in the entry's Zip64 field. */
const IN_ZIP64 = 0xffff_ffff;
const STORED = 0;
const DEFLATED = 8;

export interface ZipEntry {
  name: string;
  /** The data is from `start` to `end` in the file. */
  start: number;
  end: number;
  /** Null if the entry is encrypted or uses another method. */
  method: 'stored' | 'deflated' | null;
  /** Null if the file has lost its directory. */
  crc: number | null;
}

/** A truncated file has no directory, so its local headers are followed instead. Throws RangeError for a malformed file. */
export async function* zipEntries(file: FileHandle, size: number): AsyncGenerator<ZipEntry> {
  const directory = await readDirectory(file, size);
  if (directory === null) {
    for (let at = 0; at + LOCAL_HEADER_BYTES <= size;) {
      const { packedBytes, ...local } = await localHeader(file, at);
      at = packedBytes === null ? size : local.start + packedBytes;
      yield { ...local, end: at, crc: null };
    }
    return;
  }
  for (let at = 0; at < directory.length && directory.readUInt32LE(at) === CENTRAL_HEADER;) {
    const extraAt = at + CENTRAL_HEADER_BYTES + directory.readUInt16LE(at + 28);
    const extraEnd = extraAt + directory.readUInt16LE(at + 30);
    const wide = zip64Values(directory.subarray(extraAt, extraEnd));
    const [, packedBytes = 0, offset = 0] = [24, 20, 42].map((field) => {
      const value = directory.readUInt32LE(at + field);
      return value === IN_ZIP64 ? wide.shift() : value;
    });
    const { name, start, method } = await localHeader(file, offset);
    yield { name, start, method, end: start + packedBytes, crc: directory.readUInt32LE(at + 16) };
    at = extraEnd + directory.readUInt16LE(at + 32);
  }
}

async function readDirectory(file: FileHandle, size: number): Promise<Buffer | null> {
  const tail = await readAt(file, Math.max(0, size - TAIL_BYTES), TAIL_BYTES);
  const at = tail.lastIndexOf(END_RECORD);
  if (at < 0 || at + 22 > tail.length) return null;
  let length = tail.readUInt32LE(at + 12);
  let offset = tail.readUInt32LE(at + 16);
  if (length === IN_ZIP64 || offset === IN_ZIP64) {
    const wideAt = tail.lastIndexOf(END_RECORD_64, at);
    length = Number(tail.readBigUInt64LE(wideAt + 40));
    offset = Number(tail.readBigUInt64LE(wideAt + 48));
  }
  return offset + length > size
    ? null
    : readAt(file, offset, Math.min(length, MAX_DIRECTORY_BYTES));
}

/** `packedBytes` is null if the size is stored elsewhere. */
async function localHeader(
  file: FileHandle,
  offset: number,
): Promise<Omit<ZipEntry, 'end' | 'crc'> & { packedBytes: number | null }> {
  const header = await readAt(file, offset, LOCAL_HEADER_BYTES);
  const nameBytes = header.readUInt16LE(26);
  const name = (await readAt(file, offset + LOCAL_HEADER_BYTES, nameBytes)).toString();
  const code = header.readUInt16LE(8);
  const isEncrypted = (header.readUInt16LE(6) & 1) !== 0;
  const method = code === STORED ? 'stored' : code === DEFLATED ? 'deflated' : null;
  const start = offset + LOCAL_HEADER_BYTES + nameBytes + header.readUInt16LE(28);
  const packed = header.readUInt32LE(18);
  const isSizeLater = (header.readUInt16LE(6) & 8) !== 0 || packed === IN_ZIP64;
  return {
    name,
    start,
    method: isEncrypted ? null : method,
    packedBytes: isSizeLater ? null : packed,
  };
}

function zip64Values(extra: Buffer): number[] {
  for (let at = 0; at + 4 <= extra.length; at += 4 + extra.readUInt16LE(at + 2)) {
    if (extra.readUInt16LE(at) !== 1) continue;
    const length = Math.floor(extra.readUInt16LE(at + 2) / 8);
    return Array.from({ length }, (_, i) => Number(extra.readBigUInt64LE(at + 4 + 8 * i)));
  }
  return [];
}
