/** Tests `raftdeck keys diff` and `keys copy` from a plain etcd to one that requires TLS and a login. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { has } from '#test/support/programs/find.ts';
import { withDataFolder } from '../data-folder.ts';
import { runInProcess } from '../testing/in-process.ts';

describe.runIf(has('etcd', 'etcdctl', 'openssl'))('two clusters', () => {
  const dir = tempDir();
  const dataDir = join(dir, 'data');
  let plain: TestMember;
  let secure: SecureEtcd;
  beforeAll(async () => {
    [plain, secure] = await Promise.all([startMember('etcd'), SecureEtcd.start()]);
    for (const name of ['a', 'b']) ctl('put', `/app/${name}`, 'one');
    ctl('put', '/app/lock', 'held', '--lease', ctl('lease', 'grant', '600').split(' ')[1] ?? '');
    for (const name of ['b', 'c']) secure.ctl('put', `/app/${name}`, 'two');
    secure.enableAuth();
  });
  afterAll(async () => {
    await Promise.all([plain.dispose(), secure.dispose()]);
    removeDir(dir);
  });

  const ctl = (...args: string[]) => etcdctl('--endpoints', plain.address, ...args);
  const keys = (...args: string[]) => runInProcess(['keys', ...args, '--data-dir', dataDir]);
  const target = () => ['--to-endpoints', secure.url, '--to-cacert', secure.authority.ca];
  const across = (...args: string[]) =>
    keys(...args, '--endpoints', plain.address, ...target(), '--to-user', 'somebody:word');

  it('compares, copies and undoes', inFull, async () => {
    const before = { code: 1, stdout: '- /app/a\n~ /app/b\n+ /app/c\n- /app/lock\n' };
    expect(await across('diff', '/app/')).toMatchObject(before);
    expect(JSON.parse((await across('diff', '/app/b', '--json')).stdout)).toMatchObject({
      change: 'changed',
      key: '/app/b',
      to: { key: '/app/b', size: 3, leased: false },
    });
    const dry = await across('copy', '--prefix', '/app/', '--dry-run', '--json');
    expect(JSON.parse(dry.stdout)).toMatchObject({ changes: 1, occupied: 1, leased: 1 });

    const copied = await across('copy', '--prefix', '/app/', '--overwrite', '--skip-leased');
    expect(copied).toMatchObject({ code: 0, stdout: '2 keys copied\n' });
    expect(copied.stderr).toContain('This skips 1 key with a lease');
    expect(await across('diff', '/app/', '--skip-leased')).toMatchObject({ stdout: '+ /app/c\n' });
    expect(await across('diff', '/app/a')).toMatchObject({ code: 0, stdout: '' });

    const undo = /To undo, run: .*?raftdeck (keys .*)/.exec(copied.stderr)?.[1]?.split(' ') ?? [];
    expect(await runInProcess([...undo, '--password', 'word'])).toMatchObject({ code: 0 });
    expect(await across('diff', '/app/')).toMatchObject(before);
  });

  it('counts keys as deleted only if it compares the same keys at two times', async () => {
    const summary = async (run: ReturnType<typeof keys>) => (await run).stderr.split(' (')[0];
    const own = (...args: string[]) => keys('diff', ...args, '--endpoints', plain.address);
    expect(await summary(across('diff', '/app/a'))).toBe(
      `1 only in http://${plain.address}, 0 only in ${secure.url}, 0 different, 0 equal`,
    );
    expect(await summary(own('/app/a', '--to', '/none/a'))).toBe(
      '1 only in /app/a, 0 only in /none/a, 0 different, 0 equal',
    );
    expect(await summary(own('/app/a', '--rev', '1'))).toBe(
      '1 added, 0 changed, 0 deleted, 0 equal',
    );
  });

  it('counts the keys that differ only in ignored fields as equal', async () => {
    ctl('put', '/blue/1', '{"uri":"/a","create_time":1,"update_time":1}');
    ctl('put', '/green/1', '{"uri":"/a","create_time":2,"update_time":2}');
    const diff = (...fields: string[]) => {
      const flags = fields.flatMap((field) => ['--ignore-field', field]);
      return keys('diff', '/blue/', '--to', '/green/', '--endpoints', plain.address, ...flags);
    };
    expect(await diff('update_time')).toMatchObject({ code: 1, stdout: '~ /blue/1\n' });
    const { code, stdout, stderr } = await diff('update_time', 'create_time');
    expect([code, stdout]).toEqual([0, '']);
    expect(stderr).toContain('0 different, 1 equal');
    expect(stderr).toContain('1 key with differences only in update_time, create_time.');
  });

  it('exits with 2 on errors, and keeps ETCDCTL_ credentials from the second cluster', async () => {
    expect((await keys('diff', '--endpoints', plain.address)).code).toBe(2);
    const future = await keys('diff', '--endpoints', plain.address, '--rev', '999');
    expect(future).toMatchObject({ code: 2, stderr: expect.stringContaining('no revision 999') });
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('ETCDCTL_USER', 'somebody:word');
    const first = ['--endpoints', secure.url, '--cacert', secure.authority.ca];
    expect((await keys('diff', '/app/', ...first, '--to', '/app/x/')).code).toBe(1);
    expect(await keys('diff', '/app/', ...first, ...target())).toMatchObject({
      code: 2,
      stdout: '',
    });
  });

  it('compares two snapshots, and names them in the summary', async () => {
    const [first, second] = [join(dir, 'first.db'), join(dir, 'second.db')];
    ctl('snapshot', 'save', first);
    ctl('put', '/later', 'one');
    ctl('snapshot', 'save', second);
    ctl('del', '/later');
    expect(await keys('diff', '--all', '--snapshot', first, '--to-snapshot', second)).toEqual({
      code: 1,
      stdout: '+ /later\n',
      stderr: expect.stringContaining(`0 only in ${first}, 1 only in ${second}, 0 different`),
    });
    expect((await keys('diff', '--snapshot', first, '--to-snapshot', first)).code).toBe(0);
    expect((await keys('diff', '--endpoints', plain.address, '--to-snapshot', first)).code).toBe(0);
  });

  it('compares a file with the cluster that either set of flags names', async () => {
    const file = join(dir, 'settings.yaml');
    writeFileSync(file, 'b: one\na: one\n');
    const diff = (...args: string[]) => keys('diff', '--file', file, '--to', '/app/', ...args);
    expect(await diff('--endpoints', plain.address)).toMatchObject({ code: 0, stdout: '' });
    expect(await diff(...target(), '--to-user', 'somebody:word')).toMatchObject({
      code: 1,
      stdout: '- a\n~ b\n+ /app/c\n',
    });
    expect(await diff('--endpoints', plain.address, ...target())).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('only one cluster'),
    });
    writeFileSync(file, Array.from({ length: 20_000 }, (_, i) => `key${i}: one\n`).join(''));
    expect(await diff('--endpoints', await closedEndpoint())).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining('refused'),
    });
    writeFileSync(file, 'a: one\nb: [\n');
    expect(await diff('--endpoints', plain.address)).toMatchObject({ code: 2, stdout: '' });
  });

  it('restores from a snapshot to a saved cluster, and obeys its confirmation', async () => {
    const file = join(dir, 'snapshot.db');
    ctl('snapshot', 'save', file);
    ctl('del', '/app/a');
    await withDataFolder({ dataDir }, async (client) => {
      for (const name of ['live', 'twin']) {
        const { id } = await client.call('clusters.addRemote', {
          name,
          endpoints: [plain.address],
        });
        await client.call('clusters.guard', { clusterId: id });
      }
    });
    const sides = ['--snapshot', file, '--to-cluster', 'live'];
    expect(await keys('diff', ...sides)).toMatchObject({ code: 1, stdout: '- /app/a\n' });
    expect((await keys('copy', '/app/a', ...sides)).stderr).toContain('add --confirm');
    expect((await keys('copy', '/app/a', ...sides, '--confirm', 'live')).stdout).toBe(
      '1 key copied\n',
    );
    expect((await keys('diff', '--cluster', 'live', '--to-cluster', 'twin')).code).toBe(0);
    expect(ctl('get', '/app/a', '--print-value-only').trim()).toBe('one');
  });
});
