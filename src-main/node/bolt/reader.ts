import { createHash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { assert } from '#base/assert.ts';
import { compareBytes } from '#base/bytes.ts';
import { boltInvalid, noBucket } from './errors.ts';
import { type Meta, MIN_PAGE_BYTES } from './format.ts';
import {
  type Bucket,
  bucketOf,
  type Page,
  PageReader,
  ROW_BEYOND_PAGE,
  type RowSpan,
  readMeta,
  rowOf,
} from './pages.ts';
import type { BoltRow } from './tree-writer.ts';

const DIGEST_BYTES = 32;
/** This much is read between yields to the event loop. */
const READ_BYTES = 256 * 1024;

interface LeafRow {
  page: Page;
  row: RowSpan;
  key: Buffer;
}

/**
 * Reads a bbolt database, with or without a trailing snapshot digest. It rejects the file at the first damaged page,
 * whereas the snapshot server skips such pages.
 */
export class BoltFile {
  readonly path: string;
  readonly #file: FileHandle;
  readonly #fileBytes: number;
  readonly #meta: Meta;

  private constructor(path: string, file: FileHandle, fileBytes: number, meta: Meta) {
    this.path = path;
    this.#file = file;
    this.#fileBytes = fileBytes;
    this.#meta = meta;
  }

  /** Throws BoltInvalid if the file is truncated or is not a bbolt database. */
  static async open(path: string): Promise<BoltFile> {
    const file = await open(path, 'r');
    try {
      const { size } = await file.stat();
      const meta = readMeta(file.fd);
      if (meta === undefined) throw boltInvalid(path, 'it is not a bbolt database');
      if (!(meta.pages * meta.pageBytes <= size)) throw boltInvalid(path, 'it is truncated');
      return new BoltFile(path, file, size, meta);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  /** True if a snapshot digest follows the database. A file copied from a data directory has none. */
  get hasDigest(): boolean {
    return this.#fileBytes % MIN_PAGE_BYTES === DIGEST_BYTES;
  }

  /** Reads the entire file, and throws BoltInvalid unless it matches the trailing digest. */
  async checkDigest(): Promise<void> {
    if (!this.hasDigest) throw boltInvalid(this.path, 'it has no digest');
    const hash = createHash('sha256');
    const end = this.#fileBytes - DIGEST_BYTES;
    const piece = Buffer.allocUnsafeSlow(READ_BYTES);
    for (let at = 0; at < end; at += READ_BYTES) {
      hash.update(await this.#read(at, piece.subarray(0, end - at)));
    }
    const digest = await this.#read(end, piece.subarray(0, DIGEST_BYTES));
    if (!hash.digest().equals(digest)) throw boltInvalid(this.path, 'its digest does not match');
  }

  /** Returns the bucket names in order. */
  async buckets(): Promise<string[]> {
    const names: string[] = [];
    for await (const { row, key } of this.#walk(this.#meta.rootPage)) {
      if (row.isBucket) names.push(key.toString());
    }
    return names;
  }

  /** Yields a bucket's rows in order. Throws BoltNoBucket, or BoltInvalid on corruption. */
  async *rows(bucket: string): AsyncGenerator<BoltRow, undefined> {
    for await (const { page, row, key } of this.#walk(await this.#root(bucket))) {
      if (!row.isBucket) yield { key, value: page.bytes.subarray(row.valueAt, row.end) };
    }
    return undefined;
  }

  async #root(bucket: string): Promise<Bucket> {
    const name = Buffer.from(bucket);
    for await (const { page, row, key } of this.#walk(this.#meta.rootPage)) {
      if (!row.isBucket || !key.equals(name)) continue;
      return bucketOf(page, row) ?? this.#reject(`bucket "${bucket}" is damaged`);
    }
    throw noBucket(this.path, bucket);
  }

  /**
   * Yields all rows of a tree. Ascending keys prove that no leaf with rows is visited twice. An empty leaf could still
   * be visited very often, so the bytes that were read are also counted.
   */
  async *#walk(root: Bucket): AsyncGenerator<LeafRow, undefined> {
    const reader = new PageReader(this.#file.fd, this.#meta, (reason) => this.#reject(reason));
    const maxBytes = this.#meta.pages * this.#meta.pageBytes;
    let last: Buffer | undefined;
    let yieldAtBytes = READ_BYTES;
    for (const leaf of reader.leaves(root)) {
      assert(leaf !== null, 'a damaged page has been rejected');
      if (reader.readBytes > maxBytes) this.#reject('a page is referenced twice');
      // The reader reuses its buffer, but callers keep the rows.
      const bytes = Buffer.from(leaf.bytes.subarray(leaf.start, leaf.end));
      const page = { ...leaf, bytes, start: 0, end: bytes.length };
      for (let i = 0; i < page.count; i++) {
        const row = rowOf(page, i) ?? this.#reject(ROW_BEYOND_PAGE);
        const key = bytes.subarray(row.keyAt, row.valueAt);
        if (last !== undefined && compareBytes(key, last) <= 0) this.#reject('keys out of order');
        last = key;
        yield { page, row, key };
      }
      if (reader.readBytes >= yieldAtBytes) {
        yieldAtBytes = reader.readBytes + READ_BYTES;
        await setImmediate();
      }
    }
    return undefined;
  }

  #reject(reason: string): never {
    throw boltInvalid(this.path, reason);
  }

  async #read(position: number, bytes: Buffer): Promise<Buffer> {
    const got = await readFull(this.#file, bytes, position);
    if (got < bytes.length) throw boltInvalid(this.path, 'it is truncated');
    return bytes;
  }
}

async function readFull(file: FileHandle, bytes: Buffer, position: number): Promise<number> {
  let at = 0;
  while (at < bytes.length) {
    const { bytesRead } = await file.read(bytes, at, bytes.length - at, position + at);
    if (bytesRead === 0) break;
    at += bytesRead;
  }
  return at;
}
