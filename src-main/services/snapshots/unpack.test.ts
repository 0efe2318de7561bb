// @module-tag integration
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { deflateSync, gzipSync } from 'node:zlib';
import { zipSync } from 'fflate';
import { pack } from 'tar-stream';
import { expect, test } from 'vitest';
import { temporaryFile } from '#base/fs/temporary-file.ts';
import { readAt } from './files.ts';
import { isArchive, type UnpackOptions, unpack } from './unpack.ts';

const DATABASE = randomBytes(700_000);
DATABASE.writeUInt32LE(0xed0cdaed, 16);
const FILES = { 'state.json': Buffer.from('{}'), empty: Buffer.alloc(0), 'backup/x': DATABASE };

function tar(files: Record<string, Buffer>): Promise<Buffer> {
  const archive = pack();
  archive.entry({ name: 'backup', type: 'directory' });
  for (const [name, bytes] of Object.entries(files)) archive.entry({ name }, bytes);
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

async function unpacked(bytes: Uint8Array, options: Partial<UnpackOptions> = {}) {
  const [archive, target] = [await temporaryFile(), await temporaryFile()];
  try {
    await archive.writeFile(bytes);
    expect(await isArchive(archive, { path: '/x' })).toBe(true);
    const signal = new AbortController().signal;
    const result = await unpack(archive, target, { path: '/x', signal, ...options });
    const written = await readAt(target, 0, 2 * DATABASE.length);
    const isPrefix = written.equals(DATABASE.subarray(0, written.length));
    return { ...result, share: isPrefix ? written.length / DATABASE.length : null };
  } finally {
    await Promise.all([archive.close(), target.close()]);
  }
}

const ARCHIVES: [format: string, make: () => Uint8Array | Promise<Uint8Array>][] = [
  ['gz', () => gzipSync(DATABASE)],
  ['tar', () => tar(FILES)],
  ['tar.gz', async () => gzipSync(await tar({ ...FILES, after: randomBytes(9_000) }))],
  ['zip', () => zipSync(FILES)],
  ['zip', () => zipSync({ 'backup/x': DATABASE }, { level: 0 })],
];

test.each(ARCHIVES)('finds the database in %s by its content', async (format, make) => {
  const entry = format === 'gz' ? null : 'backup/x';
  expect(await unpacked(await make())).toEqual({
    format,
    entry,
    otherEntries: [],
    isDamaged: false,
    share: 1,
  });
});

test.each(ARCHIVES)('keeps the readable part of a truncated %s', async (_, make) => {
  const { share } = await unpacked((await make()).subarray(0, 600_000));
  expect(share).toBeGreaterThan(0.3);
  expect(share).toBeLessThan(1);
});

test("reports an archive whose own checksum is wrong, since a member's database has none", async () => {
  for (const bytes of [gzipSync(DATABASE), zipSync(FILES), gzipSync(await tar(FILES))]) {
    bytes[300_000] = ~(bytes[300_000] ?? 0);
    expect(await unpacked(bytes)).toMatchObject({ isDamaged: true });
  }
});

test('rejects archives without a database, malformed or too large ones, and can be cancelled', async () => {
  const other = { a: Buffer.alloc(900) };
  for (const bytes of [gzipSync('text'), zipSync(other), await tar(other)]) {
    await expect(unpacked(bytes)).rejects.toThrow('contains no etcd snapshot');
  }
  for (const text of ['\x1f\x8bnonsense nonsense', 'PK\x03\x04'.padEnd(99, '\x09')]) {
    await expect(unpacked(Buffer.from(text, 'latin1'))).rejects.toThrow('cannot unpack');
  }
  const padded = gzipSync(await tar({ padding: Buffer.alloc(3_000_000), ...FILES }));
  await expect(unpacked(padded, { maxBytes: 1_000_000 })).rejects.toMatchObject({
    code: 'TooLarge',
  });
  await expect(unpacked(padded, { signal: AbortSignal.abort() })).rejects.toMatchObject({
    name: 'AbortError',
  });
});

const SMALL = DATABASE.subarray(0, 7_000);
const OTHER = Buffer.from(DATABASE.subarray(0, 9_000)).fill(1, 100);

test.each([
  ['tar', tar],
  ['zip', async (files: Record<string, Buffer>) => zipSync(files)],
])('never guesses between the databases of a %s file', async (_, make) => {
  const two = await make({ 'a.db': OTHER, 'b.db.gz': gzipSync(SMALL) });
  await expect(unpacked(two)).rejects.toThrow('several databases: "a.db", "b.db.gz"');
  await expect(unpacked(two, { entry: 'c' })).rejects.toThrow('no database named c');
  const chosen = { isDamaged: false, share: 0.01 };
  expect(await unpacked(two, { entry: 'b.db.gz' })).toMatchObject(chosen);
  const folder = { 'member/snap/05.snap.db': OTHER, 'member/snap/db': SMALL };
  expect(await unpacked(await make(folder))).toMatchObject({
    ...chosen,
    otherEntries: ['member/snap/05.snap.db'],
  });
  await expect(unpacked(await make({ ...folder, 'n2/member/snap/db': OTHER }))).rejects.toThrow(
    'several databases',
  );
});

test('names a format that it cannot read, also inside an archive', async () => {
  await expect(unpacked(deflateSync(SMALL))).rejects.toThrow('zlib format');
  const sqlite = await tar({ 'state.db': Buffer.from('SQLite format 3\0') });
  await expect(unpacked(sqlite)).rejects.toThrow(
    'state.db in the archive /x is an SQLite database',
  );
});
