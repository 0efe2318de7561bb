import { createHash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { compareBytes } from '#base/bytes.ts';
import { boltInvalid, noBucket } from './errors.ts';
import {
  BRANCH_PAGE,
  BUCKET_BYTES,
  BUCKET_FLAG,
  ELEMENT_BYTES,
  LEAF_PAGE,
  META_BYTES,
  META_POSITIONS,
  type Meta,
  MIN_PAGE_BYTES,
  newestMeta,
  PAGE_HEADER_BYTES,
  readPageHeader,
  readPageNumber,
} from './format.ts';
import type { BoltRow } from './tree-writer.ts';

/** A page whose overflow makes it larger than this is rejected as corrupt before memory is allocated. */
const MAX_NODE_BYTES = 256 * 1024 * 1024;
/** Far deeper than any real tree. */
const MAX_DEPTH = 32;
/** The number of rows between yields to the event loop. */
const ROWS_PER_TICK = 1_000;
const DIGEST_BYTES = 32;
const READ_BYTES = 256 * 1024;

/** A page, or the inline page in the value of a small bucket. */
interface Node {
  bytes: Buffer;
  isLeaf: boolean;
  count: number;
}

interface Element {
  flags: number;
  key: Buffer;
  /** Set for a leaf element. */
  value: Buffer;
  /** Set for a branch element. */
  child: number;
}

/**
 * Reads a bbolt database, with or without a trailing snapshot digest. It reads page by page, and validates each page
 * before returning any of its data.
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
      const meta = await readMeta(file, path);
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
    for (let at = 0; at < end; at += READ_BYTES) {
      hash.update(await this.#read(at, Math.min(READ_BYTES, end - at)));
    }
    const digest = await this.#read(end, DIGEST_BYTES);
    if (!hash.digest().equals(digest)) throw boltInvalid(this.path, 'its digest does not match');
  }

  /** Returns the bucket names in order. */
  async buckets(): Promise<string[]> {
    const names: string[] = [];
    for await (const { flags, key } of this.#walk(await this.#page(this.#meta.rootPage))) {
      if ((flags & BUCKET_FLAG) !== 0) names.push(key.toString());
    }
    return names;
  }

  /** Yields a bucket's rows in order. Throws BoltNoBucket, or BoltInvalid on corruption. */
  async *rows(bucket: string): AsyncGenerator<BoltRow, undefined> {
    let rows = 0;
    for await (const { flags, key, value } of this.#walk(await this.#root(bucket))) {
      if ((flags & BUCKET_FLAG) !== 0) continue;
      yield { key, value };
      if (++rows % ROWS_PER_TICK === 0) await nextTurn();
    }
    return undefined;
  }

  async #root(bucket: string): Promise<Node> {
    const name = Buffer.from(bucket);
    for await (const { flags, key, value } of this.#walk(await this.#page(this.#meta.rootPage))) {
      if ((flags & BUCKET_FLAG) === 0 || !key.equals(name)) continue;
      if (value.length < BUCKET_BYTES)
        throw boltInvalid(this.path, `bucket "${bucket}" is truncated`);
      const page = readPageNumber(value, 0);
      return page === 0 ? this.#inline(value.subarray(BUCKET_BYTES)) : this.#page(page);
    }
    throw noBucket(this.path, bucket);
  }

  /**
   * Yields all rows of a tree, depth first. Ascending keys prove that no page with rows is visited twice. A few shared
   * pages without rows could still make the walk exponential, so visited pages are also counted.
   */
  async *#walk(root: Node): AsyncGenerator<Element, undefined> {
    const path: { node: Node; next: number }[] = [{ node: root, next: 0 }];
    let last: Buffer | undefined;
    let pages = 0;
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      if (top.next === top.node.count) {
        path.pop();
        continue;
      }
      const element = this.#element(top.node, top.next++);
      if (top.node.isLeaf) {
        if (last !== undefined && compareBytes(element.key, last) <= 0) {
          throw boltInvalid(this.path, 'keys out of order');
        }
        last = element.key;
        yield element;
        continue;
      }
      if (path.length >= MAX_DEPTH) throw boltInvalid(this.path, 'the tree is too deep');
      const node = await this.#page(element.child);
      pages += Math.ceil(node.bytes.length / this.#meta.pageBytes);
      if (pages > this.#meta.pages) throw boltInvalid(this.path, 'a page is referenced twice');
      path.push({ node, next: 0 });
    }
    return undefined;
  }

  async #page(id: number): Promise<Node> {
    const { pageBytes, pages } = this.#meta;
    // The negated form also rejects NaN.
    if (!(id >= 2 && id < pages)) throw boltInvalid(this.path, `page ${id} of ${pages}`);
    const first = await this.#read(id * pageBytes, pageBytes);
    const header = readPageHeader(first);
    const { flags, overflow } = header;
    if (header.id !== id || (flags !== LEAF_PAGE && flags !== BRANCH_PAGE)) {
      throw boltInvalid(this.path, `page ${id} has an invalid header`);
    }
    const length = (overflow + 1) * pageBytes;
    if (id + overflow >= pages || length > MAX_NODE_BYTES) {
      throw boltInvalid(this.path, `page ${id} is larger than the file`);
    }
    const bytes = overflow === 0 ? first : await this.#read(id * pageBytes, length);
    return this.#node(bytes, flags, header.count, `page ${id}`);
  }

  #inline(bytes: Buffer): Node {
    if (bytes.length < PAGE_HEADER_BYTES)
      throw boltInvalid(this.path, 'an inline bucket is truncated');
    const { flags, count } = readPageHeader(bytes);
    if (flags !== LEAF_PAGE) throw boltInvalid(this.path, 'an inline bucket is not a leaf');
    return this.#node(bytes, flags, count, 'an inline bucket');
  }

  #node(bytes: Buffer, flags: number, count: number, what: string): Node {
    const isLeaf = flags === LEAF_PAGE;
    if (PAGE_HEADER_BYTES + count * ELEMENT_BYTES > bytes.length || (!isLeaf && count === 0)) {
      throw boltInvalid(this.path, `${what} has ${count} elements`);
    }
    return { bytes, isLeaf, count };
  }

  #element({ bytes, isLeaf }: Node, i: number): Element {
    const at = PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
    const flags = isLeaf ? bytes.readUInt32LE(at) : 0;
    const start = at + bytes.readUInt32LE(isLeaf ? at + 4 : at);
    const middle = start + bytes.readUInt32LE(isLeaf ? at + 8 : at + 4);
    const end = isLeaf ? middle + bytes.readUInt32LE(at + 12) : middle;
    if (end > bytes.length || start === middle) {
      throw boltInvalid(this.path, 'a row extends beyond its page');
    }
    return {
      flags,
      key: bytes.subarray(start, middle),
      value: bytes.subarray(middle, end),
      child: isLeaf ? 0 : readPageNumber(bytes, at + 8),
    };
  }

  async #read(position: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow(length);
    const got = await readFull(this.#file, bytes, position);
    if (got < length) throw boltInvalid(this.path, 'it is truncated');
    return bytes;
  }
}

async function readMeta(file: FileHandle, path: string): Promise<Meta> {
  const heads: Buffer[] = [];
  for (const position of META_POSITIONS) {
    const bytes = Buffer.alloc(PAGE_HEADER_BYTES + META_BYTES);
    await readFull(file, bytes, position);
    heads.push(bytes);
  }
  const meta = newestMeta(heads);
  if (meta === undefined) throw boltInvalid(path, 'it is not a bbolt database');
  return meta;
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
