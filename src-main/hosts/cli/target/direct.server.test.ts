/** Compares the commands that read an unsaved etcd directly with the same commands through a private app. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { runInProcess } from '../testing/in-process.ts';

/** Only the app applies this flag. */
const THROUGH_APP = ['--command-timeout', '60s'];
/** More than the first page of a listing has. */
const KEYS = 600;

describe.runIf(hasEtcd)('a direct read', () => {
  let dir: string;
  let member: TestMember;

  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-direct-'));
    member = await startMember('etcd');
    const etcd = new EtcdConnection([member.address]);
    const put = (key: string, lease = 0n) => {
      const bytes = Buffer.from(key, 'latin1');
      return etcd.put({ key: bytes, value: bytes, lease });
    };
    await put('/d/leased', (await etcd.leaseGrant({ TTL: 600, ID: 0n })).ID);
    const names = Array.from({ length: KEYS }, (_, i) => `/d/${i}`);
    await Promise.all(
      [...names, '/d/a\\b', '/d/\n"', '/d/\xff', '/d/\xc3\xa9'].map((key) => put(key)),
    );
    etcd.dispose();
  });
  afterAll(async () => {
    await member.dispose();
    await rm(dir, { recursive: true, force: true });
  });

  const keys = (args: string[], endpoints = member.address) =>
    runInProcess(['keys', ...args, '--data-dir', dir, '--endpoints', endpoints]);

  test.each([
    ['get /d/leased --json', 0],
    ['get /missing', 1],
    ['list /d/', 0],
    ['list /d/ --json', 0],
    ['list /d/ --escapes --limit 550', 0],
    ['list --start /d/5 --end /d/b --rev 300', 0],
    ['list /d/ --rev 99999', 1],
    ['export --prefix /d/', 0],
    ['export /d/1 /missing --format json', 0],
    ['export --prefix /d/1 --prefix /d/a --format yaml', 0],
    ['export --prefix /d/ --format env', 1],
  ])('prints the same as the app for keys %s', async (line, code) => {
    const args = line.split(' ');
    const { stdout, ...direct } = await keys(args);
    const { stdout: expected, ...throughApp } = await keys([...args, ...THROUGH_APP]);
    expect(direct).toEqual({ ...throughApp, code });
    if (code === 0) expect(stdout).toBe(expected);
  });

  test.each(['get', 'list', 'export'])('needs no temporary folder for keys %s', async (verb) => {
    vi.stubEnv('TMPDIR', join(dir, 'missing'));
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await keys([verb, '/d/leased'])).toMatchObject({ code: 0, stderr: '' });
    expect((await keys([verb, '/d/leased', ...THROUGH_APP])).code).toBe(1);
  });

  test.each(['list', 'export'])(
    'rejects the addresses of two clusters in keys %s',
    async (verb) => {
      const other = await startMember('etcd');
      onTestFinished(() => other.dispose());
      expect(await keys([verb], `${member.address},${other.address}`)).toEqual({
        code: 1,
        stdout: '',
        stderr: expect.stringContaining('different clusters'),
      });
    },
  );
});
