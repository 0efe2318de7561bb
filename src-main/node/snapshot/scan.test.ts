// @module-tag integration
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { KeyValue } from '#proto/etcd/kv.ts';
import { RangeRequest, RangeResponse, ResponseHeader } from '#proto/etcd/rpc.ts';
import { etcdRevision } from '../bolt/etcd-rows.ts';
import { BRANCH_PAGE, decodeMetaPage, encodeMetaPage, PAGE_BYTES } from '../bolt/format.ts';
import { writeFileOf } from '../bolt/testing/files.ts';
import { checkScanned, scanIntact } from './check.ts';
import { examineDatabase } from './member-database.ts';
import { range } from './reads.ts';
import { scanDatabase } from './scan.ts';
import { SnapshotStore } from './store.ts';

const KEYS = 3_000;
const EVERYTHING = RangeRequest.create({ key: Buffer.of(0), rangeEnd: Buffer.of(0) });
let dir: string;
let intact: Buffer;

const pairOf = (i: number) => `/k/${String(i).padStart(5, '0')}=${String(i).padEnd(1_500, '.')}`;
const pairs = (count: number) => Array.from({ length: count }, (_, i) => pairOf(i));

async function database(count: number, bucket = 'key'): Promise<Buffer> {
  const rows = pairs(count).map((pair, i) => {
    const [key, value] = pair.split('=').map((part) => Buffer.from(part)) as [Buffer, Buffer];
    const kv = { key, value, createRevision: i + 2, modRevision: i + 2, version: 1, lease: 0n };
    return { key: etcdRevision(i + 2, 0), value: Buffer.from(KeyValue.encode(kv).finish()) };
  });
  await writeFileOf(join(dir, 'source'), [{ name: bucket, rows }]);
  return readFileSync(join(dir, 'source'));
}

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-scan-'));
  intact = await database(KEYS);
});
afterAll(() => rmSync(dir, { recursive: true }));

function openNew(name: string, bytes: Buffer): number {
  writeFileSync(join(dir, name), bytes);
  const fd = openSync(join(dir, name), 'r+');
  onTestFinished(() => closeSync(fd));
  return fd;
}

function pairsIn(store: SnapshotStore): string[] {
  const { kvs } = RangeResponse.decode(range(store, EVERYTHING, ResponseHeader.create()));
  return kvs.map(({ key, value }) => `${key}=${value}`);
}

async function read(bytes: Buffer): Promise<{ skipped: number; found: string[] }> {
  const fd = openNew('db', bytes);
  const scanned = await scanDatabase({ fd });
  return { skipped: scanned.skipped, found: pairsIn(new SnapshotStore(scanned, fd)) };
}

test('a truncated file that has lost its root still yields the keys before the cut', async () => {
  const { skipped, found } = await read(intact.subarray(0, intact.length / 2 + 100));
  expect(skipped).toBeGreaterThan(0);
  expect(found.length).toBeGreaterThan(KEYS * 0.45);
  expect(found).toEqual(pairs(found.length));
});

test('a destroyed leaf loses only its own keys, and a destroyed branch loses none', async () => {
  const erase = (page: number) =>
    Buffer.from(intact).fill(0xee, page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
  const leaf = await read(erase(10));
  const lost = intact.readUInt16LE(10 * PAGE_BYTES + 10);
  expect([leaf.skipped, leaf.found.length]).toEqual([1, KEYS - lost]);

  let branch = 3;
  while (intact.readUInt16LE(branch * PAGE_BYTES + 8) !== BRANCH_PAGE) branch++;
  expect(await read(erase(branch))).toEqual({ skipped: 1, found: pairs(KEYS) });

  const cyclic = Buffer.from(intact);
  cyclic.writeUInt32LE(branch, branch * PAGE_BYTES + 24);
  expect(await read(cyclic)).toEqual({ skipped: 1, found: pairs(KEYS) });
});

test('the check rejects a zeroed leaf, an emptied leaf and a wrong key in a branch', async () => {
  const small = await database(40);
  const check = async (from: number, bytes: number) => {
    const fd = openNew('db', Buffer.from(small).fill(0, from, from + bytes));
    return checkScanned(await scanIntact(fd), fd);
  };
  expect(await check(0, 0)).toMatchObject({ revision: 41, keys: 40 });
  let branch = 3 * PAGE_BYTES;
  while (small.readUInt16LE(branch + 8) !== BRANCH_PAGE) branch += PAGE_BYTES;
  const secondKey = branch + 32 + small.readUInt32LE(branch + 32);
  const damaged = { code: 'damaged' };
  await expect(check(4 * PAGE_BYTES, PAGE_BYTES)).rejects.toMatchObject(damaged);
  await expect(check(4 * PAGE_BYTES + 10, 2)).rejects.toMatchObject(damaged);
  await expect(check(secondKey, 8)).rejects.toMatchObject(damaged);
});

test('the check rejects a branch key that is above the first key of its leaf, or below the last of the previous', async () => {
  const small = await database(40);
  let branch = 3 * PAGE_BYTES;
  while (small.readUInt16LE(branch + 8) !== BRANCH_PAGE) branch += PAGE_BYTES;
  const revisionEnd = branch + 32 + small.readUInt32LE(branch + 32) + 7;
  for (const step of [1, -1]) {
    const bytes = Buffer.from(small);
    bytes.writeUInt8(bytes.readUInt8(revisionEnd) + step, revisionEnd);
    const fd = openNew('db', bytes);
    const scanned = await scanIntact(fd);
    expect(() => checkScanned(scanned, fd), `step ${step}`).toThrow('damaged');
  }
});

test("a member's database is unloadable without a page, and lacks revisions without a row", async () => {
  const small = await database(40);
  const examine = (edit: (bytes: Buffer) => unknown) => {
    const bytes = Buffer.from(small);
    edit(bytes);
    return examineDatabase(openNew('db', bytes));
  };
  const count = 4 * PAGE_BYTES + 10;
  const dropRow = (bytes: Buffer) => bytes.writeUInt16LE(bytes.readUInt16LE(count) - 1, count);
  expect(await examine(() => {})).toMatchObject({ lacksRevisions: false });
  expect(await examine(dropRow)).toMatchObject({ lacksRevisions: true });
  expect(await examine((bytes) => bytes.writeUInt16LE(0, count))).toBe('malformed');
  expect(await examine((bytes) => bytes.fill(0, 4 * PAGE_BYTES, 5 * PAGE_BYTES))).toBe(
    'unloadable',
  );
});

test('random damage loses no key outside the damaged pages', async () => {
  const small = await database(40);
  const pageOf = (pair: string) =>
    Math.floor(small.indexOf(pair.slice(0, pair.indexOf('='))) / PAGE_BYTES);
  for (let seed = 1; seed <= 40; seed++) {
    const bytes = Buffer.from(small);
    const damaged = new Set<number>();
    // Damages the headers and elements at the start of the pages.
    for (let i = 1; i <= 6; i++) {
      const page = 2 + ((seed * i * 31) % (bytes.length / PAGE_BYTES - 3));
      bytes[page * PAGE_BYTES + ((seed * 7 + i * 13) % 80)] = (seed * i * 97) % 256;
      damaged.add(page);
    }
    const { found } = await read(bytes);
    const spared = pairs(40).filter((pair) => !damaged.has(pageOf(pair)));
    expect(
      found.filter((pair) => spared.includes(pair)),
      `seed ${seed}`,
    ).toEqual(spared);
    expect(found.length, `seed ${seed}`).toBeLessThanOrEqual(40);
  }
});

test('an empty row is damage, unless a restore with a bumped revision left it', async () => {
  const skippedWith = async (compacted: number) => {
    const mark = { key: Buffer.from('scheduledCompactRev'), value: etcdRevision(compacted, 0) };
    await writeFileOf(join(dir, 'source'), [
      { name: 'key', rows: [{ key: etcdRevision(1_000, 0), value: Buffer.alloc(0) }] },
      { name: 'meta', rows: [mark] },
    ]);
    return (await read(readFileSync(join(dir, 'source')))).skipped;
  };
  expect([await skippedWith(1_000), await skippedWith(999)]).toEqual([0, 1]);
});

test('rejects another bbolt database, and any other file', async () => {
  await expect(read(await database(1, 'other'))).rejects.toMatchObject({ code: 'notEtcd' });
  await expect(read(Buffer.alloc(9_000, 1))).rejects.toMatchObject({ code: 'notBolt' });
});

test('continues in the new tree when a transaction commits, and then serves its own copy', async () => {
  const grown = await database(KEYS + 500);
  const meta = decodeMetaPage(grown);
  if (meta === undefined) throw new Error('no meta page');
  encodeMetaPage(0, { ...meta, transaction: 2 }).copy(grown);
  const copyFd = openNew('copy', Buffer.alloc(0));
  const onProgress = () => writeFileSync(join(dir, 'db'), grown);
  const scanned = await scanDatabase({ fd: openNew('db', intact), copyFd, onProgress });
  writeFileSync(join(dir, 'db'), '');
  expect(scanned.skipped).toBe(0);
  expect(pairsIn(new SnapshotStore(scanned, copyFd))).toEqual(pairs(KEYS + 500));
});

test('refuses to serve values from a file that was overwritten', async () => {
  const fd = openNew('db', intact);
  const store = new SnapshotStore(await scanDatabase({ fd }), fd);
  writeFileSync(join(dir, 'db'), Buffer.alloc(intact.length + 1));
  expect(() => pairsIn(store)).toThrow('overwritten');
});
