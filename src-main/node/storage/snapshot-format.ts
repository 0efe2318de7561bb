import { crc32 } from 'node:zlib';
import { compareBytes } from '#base/bytes.ts';
import { storageError } from './errors.ts';
import type { StoredRow } from './table-cursor.ts';
import { TABLES, type TableName } from './types.ts';

/*
 * The stream of an exported state; README.md in this folder has the layout and a worked example.
 */
const MAGIC: Buffer = Buffer.from('RDSTATE\n', 'latin1');
const VERSION = 1;
/** This value in place of a row's table number ends the stream. */
const END = 0xff;
const ROW_HEADER_BYTES = 9;
const TRAILER_BYTES = 13;
export const SNAPSHOT_CHUNK_BYTES: number = 256 * 1024;
/** A larger row is treated as a corrupt length before memory is allocated for it. */
const MAX_ROW_BYTES = 256 * 1024 * 1024;

export interface SnapshotRow extends StoredRow {
  table: TableName;
}

/** Collects bytes into chunks of at most SNAPSHOT_CHUNK_BYTES, and computes the CRC over all of them. */
export class SnapshotWriter {
  readonly #full: Buffer[] = [];
  #chunk: Buffer = Buffer.allocUnsafeSlow(SNAPSHOT_CHUNK_BYTES);
  #used = 0;
  readonly #rowHeader: Buffer = Buffer.alloc(ROW_HEADER_BYTES);
  #crc = 0;
  #rows = 0;

  constructor() {
    const header = Buffer.alloc(MAGIC.length + 8);
    MAGIC.copy(header);
    header.writeUInt32LE(VERSION, MAGIC.length);
    header.writeUInt32LE(TABLES.length, MAGIC.length + 4);
    this.#write(header);
    for (const name of TABLES) {
      this.#write(Buffer.from([name.length]));
      this.#write(Buffer.from(name, 'latin1'));
    }
  }

  row(table: TableName, row: StoredRow): void {
    const header = this.#rowHeader;
    header[0] = TABLES.indexOf(table);
    header.writeUInt32LE(row.key.length, 1);
    header.writeUInt32LE(row.value.length, 5);
    this.#write(header);
    this.#write(row.key);
    this.#write(row.value);
    this.#rows++;
  }

  /** Returns a full chunk, if there is one. */
  take(): Buffer | undefined {
    return this.#full.shift();
  }

  /** Ends the stream and returns the remaining chunks. */
  finish(): Buffer[] {
    const trailer = Buffer.alloc(TRAILER_BYTES);
    trailer[0] = END;
    trailer.writeBigUInt64LE(BigInt(this.#rows), 1);
    this.#write(trailer.subarray(0, TRAILER_BYTES - 4));
    // The CRC is updated per full chunk, so it does not cover the open one yet.
    const open = this.#chunk.subarray(0, this.#used);
    trailer.writeUInt32LE(crc32(open, this.#crc), TRAILER_BYTES - 4);
    this.#write(trailer.subarray(TRAILER_BYTES - 4));
    if (this.#used > 0) this.#full.push(this.#chunk.subarray(0, this.#used));
    return this.#full.splice(0);
  }

  #write(bytes: Uint8Array): void {
    if (this.#used + bytes.length < SNAPSHOT_CHUNK_BYTES) {
      this.#chunk.set(bytes, this.#used);
      this.#used += bytes.length;
      return;
    }
    for (let at = 0; at < bytes.length;) {
      const part = bytes.subarray(at, at + SNAPSHOT_CHUNK_BYTES - this.#used);
      this.#chunk.set(part, this.#used);
      this.#used += part.length;
      at += part.length;
      if (this.#used < SNAPSHOT_CHUNK_BYTES) continue;
      this.#crc = crc32(this.#chunk, this.#crc);
      this.#full.push(this.#chunk);
      this.#chunk = Buffer.allocUnsafeSlow(SNAPSHOT_CHUNK_BYTES);
      this.#used = 0;
    }
  }
}

/**
 * Parses a snapshot stream with any chunking. The rows are valid only once `finish` has verified the complete stream.
 */
export class SnapshotReader {
  /** The chunk that is being parsed, and the offset of its first unread byte. */
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  /** The chunks after it. */
  #pending: Buffer[] = [];
  /** All unread bytes. */
  #pendingBytes = 0;
  /** Covers everything before `#bytes`. */
  #crc = 0;
  #rows = 0;
  /** The stream's own table numbers; undefined until the header is read. */
  #tables: TableName[] | undefined;
  #ended = false;
  #last: { table: number; key: Buffer } | undefined;

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.#pending.push(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length));
    this.#pendingBytes += chunk.length;
  }

  /** Returns the next complete row, or undefined until more data is pushed. Its key and value are views of a chunk. */
  next(): SnapshotRow | undefined {
    this.#tables ??= this.#readHeader();
    if (this.#tables === undefined) return undefined;
    if (this.#ended) {
      if (this.#pendingBytes > 0) throw invalid('bytes after its end');
      return undefined;
    }
    if (!this.#has(1)) return undefined;
    if (this.#bytes[this.#at] === END) {
      this.#readTrailer();
      return undefined;
    }
    return this.#readRow(this.#tables);
  }

  finish(): void {
    if (!this.#ended) throw invalid('it ends too early');
  }

  #readRow(tables: TableName[]): SnapshotRow | undefined {
    if (!this.#has(ROW_HEADER_BYTES)) return undefined;
    const table = this.#bytes[this.#at] as number;
    const name = tables[table];
    const keyBytes = this.#bytes.readUInt32LE(this.#at + 1);
    const valueBytes = this.#bytes.readUInt32LE(this.#at + 5);
    if (name === undefined || keyBytes + valueBytes > MAX_ROW_BYTES) throw invalid('a corrupt row');
    if (!this.#has(ROW_HEADER_BYTES + keyBytes + valueBytes)) return undefined;
    this.#skip(ROW_HEADER_BYTES);
    const key = this.#take(keyBytes);
    const value = this.#take(valueBytes);
    const last = this.#last;
    if (last !== undefined && !isAfter(last, table, key)) throw invalid('rows out of order');
    this.#last = { table, key };
    this.#rows++;
    return { table: name, key, value };
  }

  #readHeader(): TableName[] | undefined {
    const fixed = this.#peek(MAGIC.length + 8);
    if (fixed === undefined) return undefined;
    if (!fixed.subarray(0, MAGIC.length).equals(MAGIC)) throw invalid('not a state snapshot');
    const version = fixed.readUInt32LE(MAGIC.length);
    if (version !== VERSION) throw invalid(`its version is ${version}, this node reads ${VERSION}`);
    const count = fixed.readUInt32LE(MAGIC.length + 4);
    if (count >= END) throw invalid('a corrupt header');
    let length = fixed.length;
    const names: TableName[] = [];
    for (let i = 0; i < count; i++) {
      const nameBytes = this.#peek(length + 1)?.[length];
      const upToName = nameBytes === undefined ? undefined : this.#peek(length + 1 + nameBytes);
      if (upToName === undefined) return undefined;
      const name = upToName.toString('latin1', length + 1);
      const known = TABLES.find((table) => table === name);
      if (known === undefined || names.includes(known)) throw invalid(`its table "${name}"`);
      names.push(known);
      length = upToName.length;
    }
    this.#skip(length);
    return names;
  }

  #readTrailer(): void {
    if (!this.#has(TRAILER_BYTES)) return;
    const trailer = this.#take(TRAILER_BYTES - 4);
    const expected = this.#crcOfRead();
    const crc = this.#take(4).readUInt32LE(0);
    if (crc !== expected) throw invalid('its CRC does not match');
    if (Number(trailer.readBigUInt64LE(1)) !== this.#rows) throw invalid('rows missing');
    this.#ended = true;
    if (this.#pendingBytes > 0) throw invalid('bytes after its end');
  }

  /** Returns whether this many bytes have arrived. If so, they follow `#at` in `#bytes`. */
  #has(bytes: number): boolean {
    if (this.#at + bytes <= this.#bytes.length) return true;
    if (this.#pendingBytes < bytes) return false;
    this.#crc = this.#crcOfRead();
    const rest = this.#bytes.subarray(this.#at);
    if (rest.length > 0) this.#pending.unshift(rest);
    this.#bytes = this.#joinPending(bytes);
    this.#at = 0;
    return true;
  }

  /** Returns the next chunk if it has this many bytes. Otherwise it copies only those bytes, not the chunks around them. */
  #joinPending(bytes: number): Buffer {
    const pending = this.#pending;
    if ((pending[0] as Buffer).length >= bytes) return pending.shift() as Buffer;
    const joined = Buffer.allocUnsafe(bytes);
    for (let at = 0; at < bytes;) {
      const chunk = pending.shift() as Buffer;
      const copied = chunk.copy(joined, at);
      if (copied < chunk.length) pending.unshift(chunk.subarray(copied));
      at += copied;
    }
    return joined;
  }

  #crcOfRead(): number {
    return this.#at === 0 ? this.#crc : crc32(this.#bytes.subarray(0, this.#at), this.#crc);
  }

  #peek(bytes: number): Buffer | undefined {
    return this.#has(bytes) ? this.#bytes.subarray(this.#at, this.#at + bytes) : undefined;
  }

  #take(bytes: number): Buffer {
    this.#skip(bytes);
    return this.#bytes.subarray(this.#at - bytes, this.#at);
  }

  #skip(bytes: number): void {
    this.#at += bytes;
    this.#pendingBytes -= bytes;
  }
}

function isAfter(last: { table: number; key: Buffer }, table: number, key: Buffer): boolean {
  return table > last.table || (table === last.table && compareBytes(key, last.key) > 0);
}

function invalid(what: string) {
  return storageError('SnapshotInvalid', `the state snapshot is invalid: ${what}`, {
    hint: 'The state is unchanged. Send or export the snapshot again.',
  });
}
