// @module-tag integration
import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  BRANCH_PAGE,
  BUCKET_FLAG,
  encodeMetaPage,
  FREELIST_PAGE,
  LEAF_PAGE,
  PAGE_BYTES,
  writePageHeader,
} from './format.ts';
import { BoltFile } from './reader.ts';
import { contentsOf, lineOf, writeFileOf } from './testing/files.ts';

let dir: string;
let path: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-bolt-'));
  path = join(dir, 'db');
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const invalid = { code: 'BoltInvalid' };

/** Writes 600 rows in a three-level tree, and returns the file's bytes. */
async function sample(): Promise<Buffer> {
  const rows = Array.from({ length: 600 }, (_, i) => ({
    key: Buffer.from(`key ${i}`.padStart(200)),
    value: Buffer.alloc(i === 300 ? 10_000 : 1500, i),
  }));
  await writeFileOf(path, [
    { name: 'a', rows },
    { name: 'b', rows: [] },
  ]);
  return readFile(path);
}

async function readAll(bytes: Buffer): Promise<[string, string[]][]> {
  await writeFile(path, bytes);
  return contentsOf(path);
}

describe('reading a bbolt file', () => {
  it('rejects a truncated, empty, missing or non-bbolt file', async () => {
    const bytes = await sample();
    for (const length of [0, 10, 79, PAGE_BYTES, bytes.length - 1]) {
      await expect(readAll(bytes.subarray(0, length))).rejects.toMatchObject(invalid);
    }
    await expect(readAll(Buffer.alloc(bytes.length))).rejects.toMatchObject(invalid);
    await expect(readAll(Buffer.alloc(bytes.length, 'text '))).rejects.toThrow('bbolt database');
    await expect(BoltFile.open(join(dir, 'missing'))).rejects.toMatchObject({ code: 'ENOENT' });
  });

  it('falls back to the other meta page if one is torn, and prefers the newer one', async () => {
    const bytes = await sample();
    const whole = await readAll(bytes);
    for (const page of [0, 1]) {
      const torn = Buffer.from(bytes);
      torn.fill(0, page * PAGE_BYTES + 40, page * PAGE_BYTES + 60);
      expect(await readAll(torn)).toEqual(whole);
    }
    const both = Buffer.from(bytes);
    both[30] = 1;
    both[PAGE_BYTES + 30] = 1;
    await expect(readAll(both)).rejects.toMatchObject(invalid);
    // A newer meta page whose root is not a tree page.
    const newer = Buffer.from(bytes);
    const pages = bytes.length / PAGE_BYTES;
    const meta = { pageBytes: PAGE_BYTES, rootPage: 2, freelistPage: 2, pages, transaction: 7 };
    encodeMetaPage(1, meta).copy(newer, PAGE_BYTES);
    await expect(readAll(newer)).rejects.toThrow('page 2 has an invalid header');
  });

  it('detects a corrupt page header or element offset', async () => {
    const bytes = await sample();
    const pages = bytes.length / PAGE_BYTES;
    // Selects some leaf pages, and the branch pages at the end of the file.
    const chosen = Array.from({ length: pages }, (_, i) => i).filter((page) => {
      const start = page * PAGE_BYTES;
      const isHead = bytes.readBigUInt64LE(start) === BigInt(page);
      return isHead && bytes.readUInt16LE(start + 10) > 0 && (page % 61 === 3 || page > pages - 9);
    });
    expect(chosen.length).toBeGreaterThan(8);
    for (const page of chosen) {
      const start = page * PAGE_BYTES;
      for (const at of [0, 8, 11, 15, 16, 19, 23, 27, 31]) {
        const damaged = Buffer.from(bytes);
        damaged[start + at] = (damaged[start + at] as number) ^ 0xff;
        const failure = await readAll(damaged).then(
          () => undefined,
          (error: unknown) => error,
        );
        if (failure !== undefined) expect(failure).toMatchObject(invalid);
        // Any element flags are valid. Corrupting the other fields points beyond the page.
        if (at !== 16 && at !== 19) expect(failure, `page ${page}, byte ${at}`).toBeDefined();
      }
    }
  });

  it('rejects a tree with a cycle', async () => {
    const bytes = await sample();
    const root = bytes.readBigUInt64LE(32);
    const value = Number(root) * PAGE_BYTES + 16 + 32 + 1;
    const tree = Number(bytes.readBigUInt64LE(value));
    // The first child of the bucket's root is the root itself.
    bytes.writeBigUInt64LE(BigInt(tree), tree * PAGE_BYTES + 16 + 8);
    await expect(readAll(bytes)).rejects.toThrow('a page is referenced twice');
  });

  it('fails with BoltNoBucket for a missing bucket', async () => {
    await sample();
    const file = await BoltFile.open(path);
    expect(await file.buckets()).toEqual(['a', 'b']);
    await expect(file.rows('key').next()).rejects.toMatchObject({ code: 'BoltNoBucket' });
    await file.close();
  });

  it('supports inline buckets and a 16 KiB page size', async () => {
    const size = 16_384;
    const inner = Buffer.alloc(16 + 16 + 16 + 2);
    writePageHeader(inner.subarray(16), { id: 0, flags: LEAF_PAGE, count: 1, overflow: 0 });
    for (const [i, field] of [0, 16, 1, 1].entries()) inner.writeUInt32LE(field, 32 + 4 * i);
    inner.write('kv', 48);
    const root = Buffer.alloc(size);
    writePageHeader(root, { id: 3, flags: LEAF_PAGE, count: 1, overflow: 0 });
    for (const [i, n] of [BUCKET_FLAG, 16, 1, inner.length].entries()) {
      root.writeUInt32LE(n, 16 + 4 * i);
    }
    root.write('b', 32);
    inner.copy(root, 33);
    const freelist = Buffer.alloc(size);
    writePageHeader(freelist, { id: 2, flags: FREELIST_PAGE, count: 0, overflow: 0 });
    const meta = (page: number) =>
      encodeMetaPage(page, {
        pageBytes: size,
        rootPage: 3,
        freelistPage: 2,
        pages: 4,
        transaction: page,
      });
    const read = await readAll(Buffer.concat([meta(0), meta(1), freelist, root]));
    const row = { key: Buffer.from('k'), value: Buffer.from('v') };
    expect(read).toEqual([['b', [lineOf(row)]]]);
  });
});

describe('snapshot validation', () => {
  const check = async (bytes: Buffer): Promise<void> => {
    await writeFile(path, bytes);
    const file = await BoltFile.open(path);
    await file.checkDigest().finally(() => file.close());
  };

  it('accepts a correct digest, and rejects a missing or wrong one', async () => {
    const bytes = await sample();
    const digest = createHash('sha256').update(bytes).digest();
    await check(Buffer.concat([bytes, digest]));
    await expect(check(bytes)).rejects.toThrow('no digest');
    const wrong = Buffer.concat([bytes, digest]);
    wrong[PAGE_BYTES * 3 + 2000] = 0xff;
    await expect(check(wrong)).rejects.toThrow('digest does not match');
  });

  it.each([
    { levels: 28, count: 2, reason: 'a page is referenced twice' },
    { levels: 1, count: 100, reason: 'a page is referenced twice' },
    { levels: 40, count: 1, reason: 'the tree is too deep' },
    { levels: 1, count: 0, reason: 'page 2 has 0 elements' },
  ])(
    'rejects $levels nested branches with $count identical children each',
    async ({ levels, count, reason }) => {
      // All children of a page point to the next page, which gives count ** levels paths to the empty leaf.
      const root = 2;
      const pages = root + levels + 1;
      const bytes = Buffer.alloc(pages * PAGE_BYTES);
      const meta = {
        pageBytes: PAGE_BYTES,
        rootPage: root,
        freelistPage: 0,
        pages,
        transaction: 1,
      };
      for (const page of [0, 1]) encodeMetaPage(page, meta).copy(bytes, page * PAGE_BYTES);
      for (let id = root; id < root + levels; id++) {
        const page = bytes.subarray(id * PAGE_BYTES, (id + 1) * PAGE_BYTES);
        writePageHeader(page, { id, flags: BRANCH_PAGE, count, overflow: 0 });
        for (let at = 16; at <= 16 * count; at += 16) {
          page.writeUInt32LE(PAGE_BYTES - 1 - at, at);
          page.writeUInt32LE(1, at + 4);
          page.writeBigUInt64LE(BigInt(id + 1), at + 8);
        }
      }
      const leaf = { id: root + levels, flags: LEAF_PAGE, count: 0, overflow: 0 };
      writePageHeader(bytes.subarray(leaf.id * PAGE_BYTES), leaf);
      await expect(readAll(bytes)).rejects.toThrow(reason);
    },
  );
});
