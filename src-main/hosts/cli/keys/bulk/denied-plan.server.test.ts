import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { runInProcess } from '../../testing/in-process.ts';

const ROLES = {
  reader: ['read /app/'],
  other: ['read /app/', 'readwrite /other/'],
  dropper: ['write /drop/'],
};

describe.runIf(hasEtcd)('a plan that the role forbids', () => {
  const dir = tempDir();
  const file = join(dir, 'keys.jsonl');
  let etcd: TestMember;
  const ctl = (...args: string[]) => etcdctl('--endpoints', etcd.address, ...args);
  const raftdeck = (line: string) => {
    const words = line.split(' ').map((word) => (word === 'FILE' ? file : word));
    return runInProcess([...words, '--endpoints', etcd.address, '--data-dir', join(dir, 'data')]);
  };
  beforeAll(async () => {
    etcd = await startMember('etcd', ['--bcrypt-cost', '4']);
    for (const value of ['first', 'second']) ctl('put', '/app/a', value);
    await raftdeck('keys copy /app/a --to /app/copy');
    writeFileSync(file, '{"key":"/app/a","value":"w"}\n{"key":"/app/new","value":"w"}\n');
    for (const [name, permissions] of Object.entries(ROLES)) {
      ctl('role', 'add', name);
      for (const one of permissions)
        ctl('role', 'grant-permission', name, '--prefix', ...one.split(' '));
      ctl('user', 'add', `${name}:word`);
      ctl('user', 'grant-role', name, name);
    }
    enableAuth(ctl);
  });
  afterAll(async () => {
    await etcd.dispose();
    removeDir(dir);
  });

  it.each([
    ['keys import FILE --overwrite', '2 keys\n  /app/a\n  /app/new\n'],
    ['keys move /app/a --to /app/b', '2 keys\n  /app/b\n  /app/a\n'],
    ['keys copy /app/a --rev 2 --to /app/b', '1 key\n  /app/b\n'],
    ['keys undo b1', '1 key\n  /app/copy\n'],
  ])('is previewed by %s as for root, and succeeds only for a reviewer', async (line, keys) => {
    const preview = (login: string) => raftdeck(`${line} --dry-run --user ${login}`);
    const { stdout } = await preview('root:secret');
    expect(stdout).toContain('/app/');
    const stderr = expect.stringContaining(`Forbidden for this user: ${keys}`);
    expect(await preview('reader:word')).toEqual({ code: 0, stdout, stderr });
    expect(await preview('other:word')).toEqual({ code: 1, stdout, stderr });
    expect(await raftdeck(`${line} --user reader:word`)).toMatchObject({ code: 1, stdout: '' });
  });

  it('restores a key only without a lease that also holds a forbidden key', async () => {
    const root = (line: string) => ctl(...line.split(' '), '--user', 'root:secret');
    const [, lease] = root('lease grant 3600').split(' ');
    for (const key of ['/other/shared', '/elsewhere']) root(`put ${key} v --lease ${lease}`);
    root('del /other/shared');
    const restore = 'keys restore /other/shared --user other:word';
    expect((await raftdeck(restore)).stderr).toContain('add --include-leased');
    expect(await raftdeck(`${restore} --include-leased`)).toMatchObject({ code: 0 });
    expect(root('get /other/shared -w fields')).toContain('"Lease" : 0');
  });

  it('has its forbidden keys in the JSON', async () => {
    const { stdout, stderr } = await raftdeck(
      'keys delete /app/a --dry-run --json --user reader:word',
    );
    expect(JSON.parse(stdout).forbidden).toEqual({ count: 1, keys: [{ key: '/app/a' }] });
    expect(stderr).toContain('Warning: this user has no write permission');
  });

  it('fails for a reviewer who cannot read its keys', async () => {
    expect(
      (await raftdeck('keys copy /app/a --to /hidden --dry-run --user reader:word')).code,
    ).toBe(1);
  });

  it('calls no key modified after the export if the file has no revisions', async () => {
    const { stdout } = await raftdeck('keys import FILE --overwrite --dry-run --user reader:word');
    expect(stdout).toContain('1 with a different value');
    expect(stdout).not.toContain('modified after');
  });

  it('calls no key new that the user may not read', async () => {
    const line = 'keys import FILE --dry-run --user dropper:word';
    expect(await raftdeck(line)).toMatchObject({
      code: 1,
      stdout: '2 keys in the file\n  2 not compared, because this user may not read them\n',
    });
    const { stdout } = await raftdeck(`${line} --json`);
    expect(JSON.parse(stdout)).toMatchObject({ adds: 0, unreadable: 2, forbidden: { count: 2 } });
  });

  it('names the read permission that a write needs', async () => {
    const { stderr } = await raftdeck('keys put /drop/new 1 --user dropper:word');
    expect(stderr).toContain('read permission on the prefix /drop/');
  });

  it('keeps the history if it is a reclaim', async () => {
    const preview = await raftdeck('storage reclaim --dry-run --json --user reader:word');
    expect([preview.code, JSON.parse(preview.stdout).members]).toEqual([0, ['m0']]);
    for (const login of ['', ' --user reader:word']) {
      expect((await raftdeck(`storage reclaim --yes${login}`)).code).toBe(1);
    }
    expect(ctl('get', '/app/a', '--rev', '2', '--user', 'root:secret')).toContain('first');
  });
});
