import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { connectToApp } from '#hosts/control/client.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { freeBasePort, startMember, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

describe.skipIf(!hasEtcd)('a snapshot file', () => {
  let member: TestMember;
  let saved: Buffer;

  beforeAll(async () => {
    requireBuild();
    member = await startMember('etcd');
    for (const value of ['old', 'new']) await member.client.put('/app/a', value);
    await member.client.put('/app/gone', 'x');
    await member.client.delete('/app/gone');
    const path = join(member.dir, 'saved.db');
    etcdctl('--endpoints', member.clientUrl, 'snapshot', 'save', path);
    saved = readFileSync(path);
  });
  afterAll(() => member.dispose());

  /** Returns a command line whose data folder and temporary folder are its own. */
  async function sandbox() {
    const dir = await tempDir();
    const [data, tmp] = [join(dir, 'data'), join(dir, 'tmp')];
    mkdirSync(tmp);
    const start = (...args: string[]) => raftdeck(args, { RAFTDECK_DATA_DIR: data, TMPDIR: tmp });
    const file = (name: string, bytes: Uint8Array) => {
      writeFileSync(join(dir, name), bytes);
      return join(dir, name);
    };
    return { data, tmp, start, file, run: (...args: string[]) => start(...args).exit };
  }

  test('is read by the keys commands, which leave nothing behind', inFull, async () => {
    const { data, tmp, file, run } = await sandbox();
    const packed = file('backup', gzipSync(saved));
    expect(await run('keys', 'get', '/app/a', '--rev', '2', '--snapshot', packed)).toMatchObject({
      code: 0,
      stdout: 'old\n',
      stderr: '',
    });
    const flipped = file('flipped', Buffer.concat([saved.subarray(0, -32), Buffer.alloc(32)]));
    expect(await run('keys', 'list', '--deleted', '--json', '--snapshot', flipped)).toMatchObject({
      code: 3,
      stdout: '{"key":"/app/gone","deletedRevision":5,"snapshotDamaged":true}\n',
      stderr: expect.stringContaining('checksum does not match. Keys may be missing'),
    });
    expect([existsSync(data), readdirSync(tmp)]).toEqual([false, []]);
  });

  test('overwrites keys only with --allow-damaged if it is damaged', inFull, async () => {
    const { file, run } = await sandbox();
    const corrupt = file(
      'corrupt',
      Buffer.from(saved.toString('latin1').replaceAll('new', 'bad'), 'latin1'),
    );
    const copy = async (...flags: string[]) => {
      const sides = ['--snapshot', corrupt, '--to-endpoints', member.address];
      const { code } = await run('keys', 'copy', '/app/a', '--overwrite', ...sides, ...flags);
      return [code, `${(await member.client.get('/app/a')).kvs[0]?.value}`];
    };
    expect(await copy()).toEqual([1, 'new']);
    expect(await copy('--allow-damaged')).toEqual([3, 'bad']);
  });

  test('leaves no cluster if it cannot be restored', inFull, async () => {
    const { data, file, run } = await sandbox();
    const restore = async (path: string) =>
      run(
        'clusters',
        'restore',
        path,
        'copy',
        '--nodes',
        '1',
        '--base-port',
        `${await freeBasePort(2)}`,
      );
    const erased = Buffer.from(saved.subarray(0, -32)).fill(0, 8_192);
    for (const [bytes, reason] of [
      [saved.subarray(0, 8_192), 'is truncated'],
      [gzipSync(erased), 'is damaged'],
    ] as const) {
      const failed = await restore(file('bad', bytes));
      expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) });
    }
    // The pages are intact, so only the conversion finds that a bucket is missing.
    const renamed = Buffer.from(
      saved.toString('latin1', 0, saved.length - 32).replaceAll('authUsers', 'authUserz'),
      'latin1',
    );
    expect(await restore(file('bad', renamed))).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/could not be restored: .* has no bucket "authUsers"/),
    });
    expect((await run('clusters', 'list')).stderr).toContain('No local clusters');
    expect(readdirSync(data).filter((name) => name.endsWith('.snapshot'))).toEqual([]);

    const restored = await restore(file('db.gz', gzipSync(saved.subarray(0, -32))));
    expect(restored).toMatchObject({ code: 0, stderr: expect.stringContaining('has no checksum') });
    expect((await run('keys', 'get', '/app/a')).stdout).toBe('new\n');
  });

  test(
    'opens in the app, is not listed as a cluster, and is closed when the app is killed',
    inFull,
    async () => {
      const { data, tmp, file, start, run } = await sandbox();
      expect(await run('open', join(data, 'missing'))).toMatchObject({ code: 1 });
      const app = start('open', file('a.gz', gzipSync(saved)));
      await until('the snapshot is open', () => app.stderr().includes('Opened') || undefined);
      expect(await run('open', file('b.db', saved))).toMatchObject({ code: 0 });
      expect((await run('clusters', 'list', '--all', '--json')).stdout).not.toContain('snapshot');

      const client = await connectToApp(data);
      if (client === null) throw new Error('the app is not running');
      const list = await client.call('clusters.list', { snapshots: true });
      const opened = list.filter(({ kind }) => kind === 'snapshot');
      expect(opened.map(({ name, health }) => `${name} ${health}`)).toEqual([
        'a.gz healthy',
        'b.db healthy',
      ]);
      const clusterId = opened[0]?.id ?? '';
      await expect(client.call('clusters.remove', { clusterId, deleteData: true })).rejects.toThrow(
        'is a snapshot',
      );
      const sockets = () =>
        readdirSync(tmp).filter((name) => existsSync(join(tmp, name, 'snapshot')));
      expect(sockets()).toHaveLength(2);
      await client.call('snapshots.close', { clusterId });
      expect(sockets()).toHaveLength(1);
      client.close();
      app.process.kill('SIGKILL');
      await until('the server has exited', () => sockets().length === 0 || undefined);
    },
  );
});
