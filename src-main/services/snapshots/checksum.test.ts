import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { verifyChecksum } from './checksum.ts';
import { openFile } from './files.ts';

let dir: string;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-snapshot-file-'));
});
afterAll(() => rm(dir, { recursive: true, force: true }));

function database(): Buffer {
  const bytes = Buffer.alloc(4_096);
  bytes.writeUInt32LE(0xed0cdaed, 16);
  return bytes;
}

async function check(...parts: Buffer[]): Promise<boolean> {
  const path = join(dir, 'db');
  await writeFile(path, Buffer.concat(parts));
  const file = await openFile(path);
  return verifyChecksum(file, path).finally(() => file.close());
}

describe('a snapshot file to restore', () => {
  const digest = createHash('sha256').update(database()).digest();

  it('is accepted with or without a trailing checksum', async () => {
    expect([await check(database(), digest), await check(database())]).toEqual([true, false]);
  });

  it('is rejected if it is corrupt, not a database, not a file, missing or relative', async () => {
    const wrong = { code: 'InvalidArgument' };
    await expect(check(database(), Buffer.alloc(32))).rejects.toMatchObject({
      ...wrong,
      message: expect.stringContaining('corrupt'),
    });
    await expect(check(Buffer.alloc(4_096))).rejects.toMatchObject(wrong);
    await expect(check(database(), Buffer.alloc(7))).rejects.toMatchObject(wrong);
    await expect(check()).rejects.toMatchObject(wrong);
    await expect(openFile(dir)).rejects.toMatchObject(wrong);
    await expect(openFile('db')).rejects.toMatchObject(wrong);
    const missing = openFile(join(dir, 'missing'));
    await expect(missing).rejects.toMatchObject({ code: 'NotFound' });
    await expect(missing).rejects.toThrow(/^cannot read .+: there is no such file$/);
  });
});
