import { once } from 'node:events';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { BackupFolder } from '#services/backups/backup-folder.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

describe.runIf(hasEtcd)('the previous backup', () => {
  let member: TestMember;
  let dir: string;
  beforeAll(async () => {
    member = await startMember('etcd');
    await member.client.put('/a', 'intact'.repeat(100));
  });
  afterAll(() => member.dispose());
  beforeEach(async () => {
    dir = await tempDir();
  });

  const backUp = (endpoint: string, ...flags: string[]) => run(endpoint, '--keep', '1', ...flags);

  async function run(endpoint: string, ...flags: string[]) {
    const folders = ['--to', join(dir, 'to'), '--data-dir', join(dir, 'data')];
    const { code, stdout } = await runInProcess([
      'backup',
      '--endpoints',
      endpoint,
      '--json',
      ...folders,
      ...flags,
    ]);
    return { code, ...JSON.parse(stdout) };
  }

  it('is kept if the new snapshot is corrupted in transit', inFull, async () => {
    let isCorrupting = false;
    const proxy = createServer((near) => {
      const far = connect(Number(new URL(member.clientUrl).port), '127.0.0.1');
      near.on('error', () => far.destroy()).pipe(far);
      far.on('error', () => near.destroy());
      far.on('data', (data: Buffer) => {
        const at = data.indexOf('intact');
        if (isCorrupting && at >= 0) data.write('broken', at);
        near.write(data);
      });
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void proxy.close());
    const endpoint = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const { file, error } = await backUp(endpoint);
    expect(error).toBeUndefined();
    isCorrupting = true;
    expect(await backUp(endpoint)).toMatchObject({
      code: 1,
      error: { message: expect.stringContaining('the snapshot is corrupt') },
    });
    expect(await readdir(join(dir, 'to'))).toEqual([basename(file)]);
  });

  it(
    'is kept after a deletion of most keys until that is accepted, but not after leases end',
    inFull,
    async () => {
      const ctl = (...args: string[]) => etcdctl('--endpoints', member.address, ...args);
      const [, lease = ''] = ctl('lease', 'grant', '600').split(' ');
      for (const name of ['b', 'c', 'd']) await member.client.put(`/gone/${name}`, 'v');
      for (let i = 0; i < 10; i++) ctl('put', `/leased/${i}`, 'v', '--lease', lease);
      await backUp(member.address);
      ctl('lease', 'revoke', lease);
      const good = await backUp(member.address);
      expect(good).toMatchObject({ code: 0, keys: 4, deleted: [expect.any(String)] });

      ctl('del', '--prefix', '/gone/');
      const kept = { code: 3, deleted: [], warnings: [expect.stringContaining('1 instead of 4')] };
      expect(await backUp(member.address)).toMatchObject(kept);
      await rm(join(dir, 'data'), { recursive: true });
      expect(await backUp(member.address)).toMatchObject(kept);
      expect(await readdir(join(dir, 'to'))).toContain(basename(good.file));

      expect(await backUp(member.address, '--accept-new-history')).toMatchObject({ code: 0 });
      const { code, file } = await backUp(member.address);
      expect([code, await readdir(join(dir, 'to'))]).toEqual([0, [basename(file)]]);
    },
  );

  it('must be in a folder that still exists', async () => {
    await backUp(member.address);
    await rm(join(dir, 'to'), { recursive: true });
    const failure = { code: 1, error: { message: expect.stringContaining('no longer exists') } };
    expect(await backUp(member.address)).toMatchObject(failure);
    const ofMember = await run(member.address, '--node', member.name);
    expect(ofMember).toMatchObject(failure);
    expect(await backUp(member.address)).toMatchObject(failure);
    await mkdir(join(dir, 'to'));
    expect(await backUp(member.address)).toMatchObject({ code: 0 });
  });

  it('is kept with the new one if accepting a new history cannot be recorded', inFull, async () => {
    await backUp(member.address);
    const accept = vi
      .spyOn(BackupFolder.prototype, 'accept')
      .mockRejectedValue(new Error('ENOSPC'));
    onTestFinished(() => accept.mockRestore());
    expect(await backUp(member.address, '--accept-new-history')).toMatchObject({
      code: 3,
      warnings: ['cannot delete old backups: ENOSPC'],
    });
    expect(await readdir(join(dir, 'to'))).toHaveLength(2);
  });
});
