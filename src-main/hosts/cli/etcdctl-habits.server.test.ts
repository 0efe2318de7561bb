/** Commands as an etcdctl user types them. Each has etcdctl's effect, or fails with the equivalent. */
import { spawn } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { programPath } from '#test/support/programs/find.ts';
import { runInProcess } from './testing/in-process.ts';

describe.skipIf(!hasEtcd)("a command line in etcdctl's style", () => {
  let member: TestMember;
  let dir: string;
  beforeAll(async () => {
    dir = tempDir();
    member = await startMember('etcd');
  });
  afterAll(async () => {
    await member.dispose();
    removeDir(dir);
  });

  const ctl = (...args: string[]) => etcdctl('--endpoints', member.clientUrl, ...args);
  const run = (line: string) =>
    runInProcess([`--endpoints=${member.clientUrl}`, '--data-dir', dir, ...line.split(' ')]);

  it('puts, gets and deletes with the flags before the command', async () => {
    expect((await run('--command-timeout=30s keys put foo bar')).code).toBe(0);
    expect(JSON.parse((await run('-w json keys get foo')).stdout)).toMatchObject({ value: 'bar' });
    expect((await run('keys get fo --prefix')).stdout).toBe(ctl('get', 'fo', '--prefix'));
    expect((await run('keys del foo')).code).toBe(0);
    expect(ctl('get', 'foo')).toBe('');
  });

  it.each([
    ['get foo', 'raftdeck keys get'],
    ['member list', '-- etcdctl member'],
    ['keys txn -i', '-- etcdctl txn'],
    ['keys compaction 5', 'storage reclaim'],
    ['keys lease grant 60', '-- etcdctl lease'],
    ['keys get foo foo3', '--start KEY --end KEY'],
    ['keys del foo foo3', '--start KEY --end KEY'],
    ['keys watch foo foo3', '--start KEY'],
    ['keys watch -i', '-- etcdctl watch'],
    ['keys get foo -w fields', '-- etcdctl get'],
    ['keys import --prefix /x/', 'use --to'],
    ['keys get --from-key foo', '--start KEY'],
    ['keys get foo --prefix --keys-only', 'keys list'],
    ['keys get foo --sort-by=MODIFY', '-- etcdctl get'],
    ['keys put foo --ignore-value', 'keys lease'],
    ['keys del foo --prev-kv', 'keys history'],
  ])('names the equivalent of "%s"', async (line, hint) => {
    const { code, stderr } = await run(line);
    expect(code).toBe(2);
    expect(stderr.split('hint: ')[1]).toContain(hint);
  });

  it('fails after --command-timeout if the member hangs', async () => {
    member.signal('SIGSTOP');
    onTestFinished(() => member.signal('SIGCONT'));
    const { code, stderr } = await run('keys get foo --command-timeout 300ms');
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('within 0.3 s') });
  });

  it.each([
    ['keys get missing --json', 'NotFound'],
    ['keys get foo -w json --nonsense', 'Usage'],
    ['keys diff --json', 'Usage'],
  ])('ends the messages of "%s" with the failure as JSON', async (line, code) => {
    const { stdout, stderr } = await run(line);
    expect(stdout).toBe('');
    const last = JSON.parse(stderr.trim().split('\n').at(-1) ?? '');
    expect(last).toMatchObject({ ok: false, error: { code } });
  });

  it('keeps control characters away from a terminal, and passes them to a pipe', async () => {
    const value = 'a\x1b[2J\u009b\u202e\\';
    ctl('put', 'escape', value);
    expect((await run('keys get escape --raw')).stdout).toBe(value);
    const json = (await run('keys get escape --json')).stdout;
    expect(json).toMatch(/^[ -~]+\n$/);
    expect(JSON.parse(json).value).toBe(value);
    vi.stubGlobal('process', Object.create(process, { stdout: { value: { isTTY: true } } }));
    onTestFinished(() => void vi.unstubAllGlobals());
    for (const line of ['keys get escape --raw', 'keys export escape --format env']) {
      expect((await run(line)).stdout).toMatch(/^[ -~\n]*\\x1b[ -~\n]+$/);
    }
  });

  it('lists the leases with the holder and the waiter of an etcdctl lock', async () => {
    const [, plain = ''] = ctl('lease', 'grant', '600').split(' ');
    ctl('put', '/service/a', '', '--lease', plain);
    for (const count of [1, 2]) {
      const args = ['--endpoints', member.clientUrl, 'lock', '/locks/job'];
      const child = spawn(programPath('etcdctl'), args, { env: { ETCDCTL_API: '3' } });
      // After SIGTERM, etcdctl keeps trying to unlock, even once its server has stopped.
      onTestFinished(() => void child.kill('SIGKILL'));
      await expect.poll(() => ctl('get', '/locks/', '--prefix').match(/job/g)?.length).toBe(count);
    }
    const { code, stdout } = await run('leases');
    expect(code).toBe(0);
    expect(stdout).toContain('holds /locks/job (1 waiting)');
    expect(stdout).toContain('waits for /locks/job (position 1)');
    const filtered = JSON.parse((await run('leases list --prefix /service/ --json')).stdout);
    expect(filtered).toMatchObject({ grantedTtl: 600, keys: [{ key: '/service/a' }], locks: [] });
    expect(BigInt(`0x${filtered.id}`)).toBe(BigInt(`0x${plain}`));
  });
});
