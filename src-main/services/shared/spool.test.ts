import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Spool } from './spool.ts';

let folder: string;
let spool: Spool;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdeck-spool-'));
  spool = await Spool.open(folder);
});
afterEach(async () => {
  await spool.close();
  await rm(folder, { recursive: true });
});

it('streams data that is written before or during a read, and leaves no file', async () => {
  await spool.write(Buffer.from('first,'));
  const reader = spool.read();
  expect((await reader.next()).value).toEqual(Buffer.from('first,'));
  const waiting = reader.next();
  await spool.write(Buffer.from('second'));
  expect((await waiting).value).toEqual(Buffer.from('second'));
  spool.end();
  expect((await reader.next()).done).toBe(true);
  expect(await readdir(folder)).toEqual([]);
});

it('fails the reader immediately if the writer ended with an error', async () => {
  await spool.write(Buffer.from('half'));
  spool.end(new Error('gone'));
  await expect(spool.read().next()).rejects.toThrow('gone');
});

it('reports insufficient disk space before anything is written', async () => {
  await spool.expect(1);
  await expect(spool.expect(2 ** 60)).rejects.toMatchObject({
    code: 'FailedPrecondition',
    message: expect.stringMatching(
      /not enough disk space in .*: 1099511627776 MiB more are needed, and \d+ MiB/,
    ),
  });
});
