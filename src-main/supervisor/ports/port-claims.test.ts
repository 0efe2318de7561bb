import { writeFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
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

const claimedBy = (port: number | string, pid: number | '') =>
  writeFile(join(dir, `${port}`), `${pid}`);

test('unclaimed ports are claimed with the pid of this process', async () => {
  expect(claimPorts([7001, 7002], dir)).not.toBeNull();
  expect(await readdir(dir)).toEqual(['7001', '7002']);
  expect(await readFile(join(dir, '7001'), 'utf8')).toMatch(new RegExp(`^${process.pid} `));
});

test('no port is claimed if another process has claimed one of them', async () => {
  await claimedBy(7002, OTHER_PID);
  expect(claimPorts([7001, 7002], dir)).toBeNull();
  expect(await readdir(dir)).toEqual(['7002']);
  expect(await readFile(join(dir, '7002'), 'utf8')).toBe(String(OTHER_PID));
});

test('an empty claim file that is still being written blocks the port', async () => {
  await claimedBy(7001, '');
  expect(claimPorts([7001], dir)).toBeNull();
});

test.each([
  ['of a process that is gone', DEAD_PID, 0],
  ['that is old', OTHER_PID, CLAIM_MS + 1_000],
])('a claim %s is replaced', async (_what, pid, laterMs) => {
  await claimedBy(7001, pid);
  expect(claimPorts([7001], dir, () => Date.now() + laterMs)).not.toBeNull();
  expect(await readFile(join(dir, '7001'), 'utf8')).toMatch(new RegExp(`^${process.pid} `));
});

test('claiming succeeds if the claims folder is not writable', async () => {
  const file = join(dir, 'a-file');
  await writeFile(file, '');
  expect(claimPorts([7001], join(file, 'below'))).not.toBeNull();
});

test('an unreadable claim is not deleted as expired', () => {
  const isInPlace = makeUnreadable(join(dir, '7001'));
  claimPorts([7001], dir);
  expect(isInPlace()).toBe(true);
});

test('a claim from another pid namespace is honoured, even if it has the pid of this process', async () => {
  await writeFile(join(dir, '7001'), `${process.pid} elsewhere`);
  expect(claimPorts([7001], dir)).toBeNull();
});

test('a claim of this process is renewed, and outlives the release of a later claim', async () => {
  claimPorts([7001], dir);
  const laterMs = Date.now() + CLAIM_MS / 2;
  const release = claimPorts([7001, 7002], dir, () => laterMs);
  expect(await readdir(dir)).toEqual(['7001', '7002']);
  release?.();
  expect(await readdir(dir)).toEqual(['7001']);
  expect((await stat(join(dir, '7001'))).mtimeMs).toBeGreaterThan(laterMs - 2_000);
});

test('a stale claim that another process has just replaced is kept', async () => {
  const file = join(dir, '7001');
  await claimedBy(7001, DEAD_PID);
  await utimes(file, 0, 0);
  // The clock is read right after the age of the claim.
  const replaceMeanwhile = () => {
    writeFileSync(file, `${OTHER_PID}`);
    return Date.now();
  };
  expect(claimPorts([7001], dir, replaceMeanwhile)).toBeNull();
  expect(await readFile(file, 'utf8')).toBe(`${OTHER_PID}`);
});

test('a takeover by another process blocks the port until that process exits', async () => {
  await claimedBy(7001, DEAD_PID);
  await claimedBy('7001.takeover', OTHER_PID);
  expect(claimPorts([7001], dir)).toBeNull();
  await claimedBy('7001.takeover', DEAD_PID);
  expect(claimPorts([7001], dir)).not.toBeNull();
  expect(await readdir(dir)).toEqual(['7001']);
});
