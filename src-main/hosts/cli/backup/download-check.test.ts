// @module-tag integration
import { createHash } from 'node:crypto';
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { etcdRevision } from '#node/bolt/etcd-rows.ts';
import { PAGE_BYTES } from '#node/bolt/format.ts';
import { writeFileOf } from '#node/bolt/testing/files.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { DownloadCheck } from './download-check.ts';

const KEYS = 400;
const CORRUPT = { code: 'Unavailable', message: expect.stringContaining('checksum') };
let dir: string;
/** The pages, without a checksum. */
let database: Buffer;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-download-'));
  const rows = Array.from({ length: KEYS }, (_, i) => {
    const revisions = { createRevision: i + 2, modRevision: i + 2, version: 1 };
    const kv = { key: Buffer.from(`/k/${i}`), value: Buffer.alloc(1_000, 'v'), lease: 0n };
    const value = Buffer.from(KeyValue.encode({ ...kv, ...revisions }).finish());
    return { key: etcdRevision(i + 2, 0), value };
  });
  await writeFileOf(join(dir, 'source'), [{ name: 'key', rows }]);
  const bytes = await readFile(join(dir, 'source'));
  database = bytes.subarray(0, bytes.length - (bytes.length % PAGE_BYTES));
});
afterAll(() => rm(dir, { recursive: true }));

function addChecksum(pages: Buffer): Buffer {
  return Buffer.concat([pages, createHash('sha256').update(pages).digest()]);
}

/** Writes the bytes in uneven parts, of which the last one ends inside the checksum. */
async function download(bytes: Buffer): Promise<DownloadCheck> {
  const path = join(dir, 'download');
  await writeFile(path, '');
  const check = await DownloadCheck.start(path);
  onTestFinished(() => check.close());
  const ends = [7, 5_000, bytes.length - 20, bytes.length];
  for (const [i, end] of ends.entries()) {
    await appendFile(path, bytes.subarray(ends[i - 1] ?? 0, end));
    check.advance();
  }
  return check;
}

test('accepts an intact snapshot that arrives in parts', async () => {
  const check = await download(addChecksum(database));
  expect(await check.finish()).toMatchObject({
    sha256: createHash('sha256').update(database).digest('hex'),
    contents: { keys: KEYS, revision: KEYS + 1 },
  });
});

test('rejects a value that differs on disk from the checksum', async () => {
  const bytes = addChecksum(database);
  bytes.write('x', bytes.indexOf('vvvv'));
  await expect((await download(bytes)).finish()).rejects.toMatchObject(CORRUPT);
});

test('reports a damaged page although the checksum matches', async () => {
  const pages = Buffer.from(database).fill(0, 4 * PAGE_BYTES, 5 * PAGE_BYTES);
  await expect((await download(addChecksum(pages))).finish()).resolves.toMatchObject({
    contents: null,
  });
});

test('rejects a file without a checksum', async () => {
  await expect((await download(database)).finish()).rejects.toMatchObject(CORRUPT);
});

test('reports a cancellation instead of a result', async () => {
  const check = await download(addChecksum(database));
  const reason = new Error('cancelled');
  await expect(check.finish(AbortSignal.abort(reason))).rejects.toBe(reason);
});
