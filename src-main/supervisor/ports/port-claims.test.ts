import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { CLAIM_MS, claimPorts } from './port-claims.ts';

/** A different process that lives at least as long as this one. */
const OTHER_PID = process.ppid;
/** No system assigns a PID this large. */
const DEAD_PID = 2 ** 30;

let dir = '';

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'claims-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const claimedBy = (port: number, pid: number | '') => writeFile(join(dir, `${port}`), `${pid}`);

test('unclaimed ports are claimed with the pid of this process', async () => {
  expect(await claimPorts([7001, 7002], dir)).toBe(true);
  expect(await readdir(dir)).toEqual(['7001', '7002']);
  expect(await readFile(join(dir, '7001'), 'utf8')).toMatch(new RegExp(`^${process.pid} `));
});

test('no port is claimed if another process has claimed one of them', async () => {
  await claimedBy(7002, OTHER_PID);
  expect(await claimPorts([7001, 7002], dir)).toBe(false);
  expect(await readdir(dir)).toEqual(['7002']);
  expect(await readFile(join(dir, '7002'), 'utf8')).toBe(String(OTHER_PID));
});

test('an empty claim file that is still being written blocks the port', async () => {
  await claimedBy(7001, '');
  expect(await claimPorts([7001], dir)).toBe(false);
});

test.each([
  ['of a process that is gone', DEAD_PID, 0],
  ['of this process', process.pid, 0],
  ['that is old', OTHER_PID, CLAIM_MS + 1_000],
])('a claim %s is replaced', async (_what, pid, laterMs) => {
  await claimedBy(7001, pid);
  expect(await claimPorts([7001], dir, () => Date.now() + laterMs)).toBe(true);
  expect(await readFile(join(dir, '7001'), 'utf8')).toMatch(new RegExp(`^${process.pid} `));
});

test('claiming succeeds if the claims folder is not writable', async () => {
  const file = join(dir, 'a-file');
  await writeFile(file, '');
  expect(await claimPorts([7001], join(file, 'below'))).toBe(true);
});

test('an unreadable claim is not deleted as expired', async () => {
  const isInPlace = makeUnreadable(join(dir, '7001'));
  await claimPorts([7001], dir);
  expect(isInPlace()).toBe(true);
});

test('a claim from another pid namespace is honoured, even if it has the pid of this process', async () => {
  await writeFile(join(dir, '7001'), `${process.pid} elsewhere`);
  expect(await claimPorts([7001], dir)).toBe(false);
});
