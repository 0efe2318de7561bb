import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { run } from '../main.ts';
import { runInProcess } from '../testing/in-process.ts';

describe.skipIf(!hasEtcd)('raftdeck keys watch', () => {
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
  const put = (key: string, value: string): number =>
    JSON.parse(ctl('put', key, value, '-w', 'json')).header.revision;

  /** Watches until the output contains `last`, and then closes the pipe. */
  function watch(line: string, last: string) {
    const seen = { stdout: '', stderr: '' };
    const args = ['keys', 'watch', ...line.split(' '), '--endpoints', member.clientUrl];
    const exit = run([...args, '--data-dir', join(dir, 'data')], {
      out() {},
      err(text) {
        seen.stderr += text;
      },
      async write(data) {
        seen.stdout += Buffer.from(data).toString();
        return !seen.stdout.includes(last);
      },
    });
    const isOpen = () => expect.poll(() => seen.stderr).toContain('Watching from');
    return { isOpen, ended: exit.then((code) => ({ code, ...seen })) };
  }

  it("prints one key's changes in etcdctl's format", async () => {
    const rev = put('/a', 'one');
    put('/ab', 'other');
    ctl('del', '/a');
    const { code, stdout } = await watch(`/a --rev ${rev} --prev-kv`, 'DELETE').ended;
    expect({ code, stdout }).toEqual({ code: 0, stdout: 'PUT\n/a\none\nDELETE\n/a\none\n/a\n\n' });
  });

  it('prints the lines that changed', async () => {
    put('/d/x', 'a: 1\nb: 2\n');
    const rev = put('/d/x', 'a: 1\nb: 3\n');
    const { stdout } = await watch(`/d/ --prefix --diff --rev ${rev}`, 'b: 3').ended;
    expect(stdout).toBe(`PUT /d/x (revision ${rev})\n a: 1\n-b: 2\n+b: 3\n`);
  });

  it('names the lease of a deleted key in JSON, as the other commands do', async () => {
    const printed = /lease (\w+) granted/.exec(ctl('lease', 'grant', '600'))?.[1] ?? '';
    const prevLease = printed.replace(/^0+/, '');
    ctl('put', '/l/a', 'up', `--lease=${printed}`);
    const rev = JSON.parse(ctl('del', '/l/a', '-w', 'json')).header.revision;
    const { stdout } = await watch(`/l/a --json --rev ${rev}`, 'delete').ended;
    const lease = { prevLease, leaseState: 'exists', leaseOutlivedKey: true };
    expect(JSON.parse(stdout)).toEqual({ type: 'delete', key: '/l/a', modRevision: rev, ...lease });
    const plain = await watch(`/l/a --json --no-prev-kv --rev ${rev}`, 'delete').ended;
    expect(JSON.parse(plain.stdout)).toEqual({ type: 'delete', key: '/l/a', modRevision: rev });
    const target = ['--json', '--endpoints', member.clientUrl, '--data-dir', join(dir, 'data')];
    for (const line of ['history /l/a --limit 1', 'list --prefix /l/ --deleted']) {
      const result = await runInProcess(['keys', ...line.split(' '), ...target]);
      expect(JSON.parse(result.stdout)).toEqual({ key: '/l/a', deletedRevision: rev, ...lease });
    }
  });

  it('misses nothing across a restart of the server or of the command', async () => {
    const file = join(dir, 'position');
    const line = `--prefix /r/ --json --resume ${file}`;
    const first = watch(line, 'three');
    await first.isOpen();
    put('/r/1', 'one');
    await member.kill();
    await member.start();
    const rev = put('/r/2', 'two');
    await expect.poll(() => readFileSync(file, 'utf8')).toMatch(`${rev + 1} `);
    put('/r/3', 'three');
    const values = (text: string) =>
      text
        .trim()
        .split('\n')
        .map((one) => JSON.parse(one).value);
    expect(values((await first.ended).stdout)).toEqual(['one', 'two', 'three']);
    put('/r/4', 'four');
    // The reader had gone, so it may not have received the last change.
    expect(values((await watch(line, 'four').ended).stdout)).toEqual(['three', 'four']);
  });

  it('repeats a revision whose output was interrupted', async () => {
    for (const key of ['/big/1', '/big/2', '/big/3']) {
      await member.client.put(key, 'v'.repeat(600_000));
    }
    const { revision } = JSON.parse(ctl('del', '--prefix', '/big/', '-w', 'json')).header;
    const file = join(dir, 'large');
    await watch(`--prefix /big/ --prev-kv --rev ${revision} --resume ${file}`, '/big/3').ended;
    expect(readFileSync(file, 'utf8')).toMatch(`${revision} `);
  });

  it('fails if changes were compacted, or if the position is ahead of the cluster', async () => {
    const rev = put('/c', 'new');
    ctl('compact', String(rev));
    const compacted = await watch('--all --rev 1', 'PUT').ended;
    expect(compacted).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining(`--rev ${rev}`),
    });
    const file = join(dir, 'ahead');
    writeFileSync(file, '9999\n');
    expect((await watch(`--all --resume ${file}`, 'PUT').ended).code).toBe(1);
    writeFileSync(file, `${rev} abc123\n`);
    expect(await watch(`--all --resume ${file}`, 'PUT').ended).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('belongs to the cluster ID abc123'),
    });
    expect((await watch('--all --rev 9999', 'PUT').ended).stderr).toContain('check --rev');
    writeFileSync(file, 'notes');
    expect((await watch(`--all --resume ${file}`, 'PUT').ended).code).toBe(2);
    expect(readFileSync(file, 'utf8')).toBe('notes');
  });
});
