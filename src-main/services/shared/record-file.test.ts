// @module-tag integration
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { RecordFile } from './record-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftdeck-records-'));
const path = join(folder, 'records');
beforeEach(() => rmSync(path, { force: true }));
afterAll(() => rmSync(folder, { recursive: true }));

const RECORDS = [
  { bytes: Buffer.from([0, 255]), ids: [0n, 7n, -1n, 2n ** 64n - 1n], numbers: [2 ** 53 - 1, 0.5] },
  [],
  '茶\u0001\u0000\u0000\u0000'.repeat(4),
  null,
];

async function read(): Promise<unknown[]> {
  const file = await RecordFile.open(path);
  try {
    return await Promise.all(Array.from({ length: file.length }, (_, i) => file.at(i)));
  } finally {
    await file.close();
  }
}

async function write(records: readonly unknown[]): Promise<Buffer> {
  const file = await RecordFile.create(path);
  for (const record of records) await file.add(record);
  await file.close();
  return readFileSync(path);
}

async function append(record: unknown): Promise<void> {
  const file = await RecordFile.open(path);
  await file.add(record);
  await file.close();
}

/** Returns a file as earlier releases wrote it, with this version of V8's format. */
function legacyFile(version: number): Buffer {
  const records = RECORDS.flatMap((record) => {
    const value = serialize(record).fill(version, 1, 2);
    const length = Buffer.alloc(4);
    length.writeUInt32LE(value.length);
    return [length, value];
  });
  return Buffer.concat(records);
}

it('writes the specified bytes', async () => {
  const bytes = await write([{ a: 1n, b: Buffer.of(7), c: undefined }]);
  const [header, value] = ['1a00000001a848759b115f832b', '82a161cf0000000000000001a162c40107'];
  expect(bytes.toString('hex')).toBe(header + value);
});

it('returns the records that were added, also after reopening', async () => {
  const large = 'x'.repeat(100_000);
  await write(RECORDS);
  await append(large);
  expect(await read()).toStrictEqual([...RECORDS, large]);
});

it.each([15, 16])('reads and appends to a file in V8 format %i', async (version) => {
  writeFileSync(path, legacyFile(version));
  await append('more');
  expect(await read()).toStrictEqual([...RECORDS, 'more']);
});

it('reports an unknown V8 format instead of ignoring its records', async () => {
  writeFileSync(path, legacyFile(99));
  await expect(read()).rejects.toThrow();
});

it.each([
  ['truncated', () => write(RECORDS), 0],
  ['zeroed', () => write(RECORDS), 4096],
  ['of an earlier release and truncated', async () => legacyFile(16), 0],
])(
  'appends after the last complete record if the file is %s at any byte',
  async (_, make, zeros) => {
    const complete = await make();
    for (let end = 0; end <= complete.length; end++) {
      writeFileSync(path, Buffer.concat([complete.subarray(0, end), Buffer.alloc(zeros)]));
      const left = await read();
      expect(left).toEqual(end === complete.length ? RECORDS : RECORDS.slice(0, left.length));
      await append(1);
      expect(await read()).toEqual([...left, 1]);
    }
  },
);

it('detects a changed byte anywhere before the last record', async () => {
  const size = (await write(RECORDS.slice(0, -1))).length;
  await append(null);
  const complete = readFileSync(path);
  for (let at = 0; at < size; at++) {
    const damaged = Buffer.from(complete).fill((complete[at] as number) ^ 0x40, at, at + 1);
    writeFileSync(path, damaged);
    await expect(read(), `byte ${at}`).rejects.toThrow();
    expect(readFileSync(path)).toEqual(damaged);
  }
});
