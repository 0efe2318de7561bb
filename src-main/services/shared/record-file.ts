import { type FileHandle, open } from 'node:fs/promises';
import {
  decodeRecord,
  encodeRecord,
  failsChecksum,
  HEADER_BYTES,
  recordSize,
  verifyRecord,
} from './record-format.ts';

const SCAN_BYTES = 64 * 1024;

/**
 * An append-only file of records, in the format of record-format.ts. A last record that a crash left incomplete is
 * ignored. Any other damage is an error.
 */
export class RecordFile<T> {
  readonly #file: FileHandle;
  /** The offset of each record, followed by the offset of the next one to be written. */
  readonly #starts: number[];
  /** False while part of a record may follow the last complete one. */
  #endsCleanly = false;

  private constructor(file: FileHandle, starts: number[]) {
    this.#file = file;
    this.#starts = starts;
  }

  /** Creates a file that only this user can read. Throws EEXIST. */
  static async create<T>(path: string): Promise<RecordFile<T>> {
    return new RecordFile<T>(await open(path, 'wx+', 0o600), [0]);
  }

  /** Opens an existing file without changing it. Throws ENOENT, or if a record header is damaged. */
  static async open<T>(path: string): Promise<RecordFile<T>> {
    const file = await open(path, 'r+');
    try {
      return new RecordFile<T>(file, await startsOf(file));
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  get length(): number {
    return this.#starts.length - 1;
  }

  /** Appends records in one write. Once this resolves, they survive a crash of this process. */
  async add(...records: T[]): Promise<void> {
    const encoded = records.map(encodeRecord);
    const bytes = encoded.length === 1 ? (encoded[0] as Buffer) : Buffer.concat(encoded);
    const start = this.#starts.at(-1) as number;
    // The remainder of a longer, incomplete record would be read as the next one.
    if (!this.#endsCleanly) await this.#file.truncate(start);
    this.#endsCleanly = false;
    for (let at = 0; at < bytes.length;) {
      at += (await this.#file.write(bytes, at, bytes.length - at, start + at)).bytesWritten;
    }
    this.#endsCleanly = true;
    for (const { length } of encoded) this.#starts.push((this.#starts.at(-1) as number) + length);
  }

  /** Removes all records. The file keeps them until the next record is added. */
  clear(): void {
    this.#starts.length = 1;
    this.#endsCleanly = false;
  }

  /** Returns the record with this index, counted from 0. Throws if it cannot be decoded. */
  async at(index: number): Promise<T> {
    return decodeRecord(await this.#bytesAt(index)) as T;
  }

  /** Throws if any record cannot be decoded. */
  async verify(): Promise<void> {
    for (let index = 0; index < this.length; index++) verifyRecord(await this.#bytesAt(index));
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #bytesAt(index: number): Promise<Buffer> {
    const [start, end] = this.#starts.slice(index, index + 2) as [number, number];
    return readAt(this.#file, start, end - start);
  }
}

async function startsOf(file: FileHandle): Promise<number[]> {
  const { size } = await file.stat();
  const starts = [0];
  for (let start = 0; start < size;) {
    const bytes = recordSize(await readAt(file, start, HEADER_BYTES));
    // A power failure can leave zeros in place of the last bytes that were written.
    if (bytes === null && !(await isZeroed(file, start + HEADER_BYTES, size))) {
      throw new Error(`invalid record header at byte ${start}`);
    }
    if (bytes === null || start + bytes > size) break;
    start += bytes;
    starts.push(start);
  }
  const [start = 0, end = 0] = starts.slice(-2);
  if (end > start && failsChecksum(await readAt(file, start, end - start))) starts.pop();
  return starts;
}

async function isZeroed(file: FileHandle, start: number, end: number): Promise<boolean> {
  for (let at = start; at < end; at += SCAN_BYTES) {
    if ((await readAt(file, at, SCAN_BYTES)).some((byte) => byte !== 0)) return false;
  }
  return true;
}

async function readAt(file: FileHandle, start: number, length: number): Promise<Buffer> {
  return (await file.read(Buffer.alloc(length), 0, length, start)).buffer;
}
