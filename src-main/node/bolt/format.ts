/* Pages of a bbolt file. README.md in this folder has the layout and a worked example. */

export const PAGE_BYTES = 4096;
/** The page sizes that are read. bbolt uses the memory page size of the machine that created the file. */
export const MIN_PAGE_BYTES = 512;
const PAGE_SIZES = Array.from({ length: 8 }, (_, i) => MIN_PAGE_BYTES << i);
/** Every offset at which a meta page can be. All are tried, because the first one, which gives the size, may be corrupt. */
export const META_POSITIONS: readonly number[] = [0, ...PAGE_SIZES];
export const PAGE_HEADER_BYTES = 16;
/** The size of a leaf or branch element. */
export const ELEMENT_BYTES = 16;
export const META_BYTES = 64;
export const BUCKET_BYTES = 16;
export const MAX_KEY_BYTES = 32_768;

export const BRANCH_PAGE = 0x01;
export const LEAF_PAGE = 0x02;
export const META_PAGE = 0x04;
export const FREELIST_PAGE = 0x10;

/** Marks a leaf element whose value is a bucket. */
export const BUCKET_FLAG = 0x01;

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const CHECKSUM_AT = META_BYTES - 8;
/** The freelist page number in a file that stores no freelist. */
const NO_FREELIST = 0xffff_ffff_ffff_ffffn;

export interface PageHeader {
  id: number;
  flags: number;
  count: number;
  /** The number of additional pages that follow the first. */
  overflow: number;
}

export interface Meta {
  pageBytes: number;
  rootPage: number;
  /** 0 if the file has no freelist. */
  freelistPage: number;
  /** The number of pages in the file. */
  pages: number;
  transaction: number;
}

export function writePageHeader(page: Buffer, header: PageHeader): void {
  page.writeBigUInt64LE(BigInt(header.id), 0);
  page.writeUInt16LE(header.flags, 8);
  page.writeUInt16LE(header.count, 10);
  page.writeUInt32LE(header.overflow, 12);
}

export function readPageHeader(page: Buffer): PageHeader {
  return {
    id: readPageNumber(page, 0),
    flags: page.readUInt16LE(8),
    count: page.readUInt16LE(10),
    overflow: page.readUInt32LE(12),
  };
}

/** Reads a page number. Returns NaN beyond 2^53, which fails every range check. */
export function readPageNumber(bytes: Buffer, at: number): number {
  const number = bytes.readBigUInt64LE(at);
  return number <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(number) : Number.NaN;
}

/** Encodes a complete meta page. */
export function encodeMetaPage(page: number, meta: Meta): Buffer {
  const bytes = Buffer.alloc(meta.pageBytes);
  writePageHeader(bytes, { id: page, flags: META_PAGE, count: 0, overflow: 0 });
  const body = bytes.subarray(PAGE_HEADER_BYTES, PAGE_HEADER_BYTES + META_BYTES);
  body.writeUInt32LE(MAGIC, 0);
  body.writeUInt32LE(VERSION, 4);
  body.writeUInt32LE(meta.pageBytes, 8);
  body.writeBigUInt64LE(BigInt(meta.rootPage), 16);
  body.writeBigUInt64LE(BigInt(meta.freelistPage), 32);
  body.writeBigUInt64LE(BigInt(meta.pages), 40);
  body.writeBigUInt64LE(BigInt(meta.transaction), 48);
  body.writeBigUInt64LE(fnv1a64(body.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
  return bytes;
}

/** Returns undefined if the page is not a meta page, has another version, or fails its checksum. */
export function decodeMetaPage(page: Buffer): Meta | undefined {
  if (page.length < PAGE_HEADER_BYTES + META_BYTES) return undefined;
  const body = page.subarray(PAGE_HEADER_BYTES, PAGE_HEADER_BYTES + META_BYTES);
  if (body.readUInt32LE(0) !== MAGIC || body.readUInt32LE(4) !== VERSION) return undefined;
  if (body.readBigUInt64LE(CHECKSUM_AT) !== fnv1a64(body.subarray(0, CHECKSUM_AT))) {
    return undefined;
  }
  const keepsFreelist = body.readBigUInt64LE(32) !== NO_FREELIST;
  return {
    pageBytes: body.readUInt32LE(8),
    rootPage: readPageNumber(body, 16),
    freelistPage: keepsFreelist ? readPageNumber(body, 32) : 0,
    pages: readPageNumber(body, 40),
    transaction: readPageNumber(body, 48),
  };
}

/** Returns the newer valid meta page, given the bytes at each of META_POSITIONS. */
export function newestMeta(heads: readonly Buffer[]): Meta | undefined {
  let best: Meta | undefined;
  for (const [i, head] of heads.entries()) {
    const meta = decodeMetaPage(head);
    if (meta === undefined || !PAGE_SIZES.includes(meta.pageBytes)) continue;
    // At any other offset, an apparent meta page is part of a row's value.
    if (i !== 0 && META_POSITIONS[i] !== meta.pageBytes) continue;
    if (best === undefined || meta.transaction > best.transaction) best = meta;
  }
  return best;
}

export function encodeBucket(rootPage: number): Buffer {
  const value = Buffer.alloc(BUCKET_BYTES);
  value.writeBigUInt64LE(BigInt(rootPage), 0);
  return value;
}

/** 64-bit FNV-1a. Speed does not matter, because only 56 bytes per meta page are hashed. */
export function fnv1a64(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}
