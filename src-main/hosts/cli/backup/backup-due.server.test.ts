import { copyFile, readdir, rename, rm, truncate, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

async function start() {
  const dir = await tempDir();
  const member = await startMember('etcd');
  onTestFinished(() => member.dispose());
  await member.client.put('/a', '1');
  const run = (...args: string[]) => runInProcess([...args, '--data-dir', join(dir, 'data')]);
  const connect = (name: string) => run('connections', 'add', name, '--endpoints', member.address);
  await connect('shop');
  const backUp = async (to: string, ...flags: string[]) => {
    const target = ['--cluster', 'shop', '--to', join(dir, to)];
    const { code, stdout, stderr } = await run('backup', ...target, '--json', ...flags);
    return { code, stderr, ...JSON.parse(stdout) };
  };
  const daily = (...flags: string[]) => backUp('daily', '--every', '24', '--keep', '2', ...flags);
  return { dir, member, connect, backUp, daily };
}

/** Returns the name that a backup would have if it had been made this many hours ago. */
function dated(file: string, hoursAgo: number): string {
  const time = new Date(Date.now() - hoursAgo * 3_600_000).toISOString().replace(/[-:]/g, '');
  return file.replace(/[^-]+$/, `${time}.db`);
}

const MADE = { code: 0, keys: 1 };

describe.runIf(hasEtcd)('backup --every', inFull, () => {
  it('decides from the folder, whatever other schedules and the record say', async () => {
    const { dir, connect, backUp, daily } = await start();
    const { file, atMs } = await daily();
    const notDue = { code: 0, stderr: '', ok: true, isDue: false, file, atMs };
    await backUp('hourly');
    expect(await daily()).toEqual(notDue);
    await rm(join(dir, 'data', 'backups'), { recursive: true });
    await utimes(file, 0, 0);
    expect(await daily()).toEqual(notDue);
    await connect('same-id');
    expect(await daily('--cluster', 'same-id')).toMatchObject({ ...MADE, deleted: [] });
    const older = dated(file, 23.4);
    await rename(file, older);
    expect(await daily()).toMatchObject({ isDue: false, file: older });
    await rename(older, dated(file, 23.6));
    expect(await daily()).toMatchObject(MADE);
  });

  it('makes a backup and deletes none if the last one is missing, in the future or damaged', async () => {
    const { daily } = await start();
    await rm((await daily()).file);
    const { file } = await daily();
    await copyFile(file, dated(file, -48));
    await rename(file, dated(file, 30));
    const next = await daily();
    expect(next).toMatchObject({ ...MADE, deleted: [] });
    expect(await daily()).toMatchObject({ isDue: false, file: next.file });
    // Only the checksum is lost.
    await truncate(next.file, next.bytes - 32);
    const last = await daily('--keep', '9');
    expect(last).toMatchObject({ keys: 1, deleted: [] });
    await writeFile(last.file, 'not a snapshot');
    expect(await daily()).toMatchObject({ code: 3, keys: 1, deleted: [] });
  });

  it('backs up a wiped cluster, and repeats its warning after a backup to another folder', async () => {
    const { dir, member, backUp, daily } = await start();
    await daily();
    await member.kill();
    expect(await daily()).toMatchObject({ code: 0, isDue: false, stderr: '' });
    expect(await backUp('empty', '--every', '24')).toMatchObject({ code: 1, ok: false });
    await rm(member.dataDir, { recursive: true });
    await member.start();
    const { file, code } = await daily();
    expect(code).toBe(3);
    await backUp('hourly');
    const stderr = expect.stringContaining('wiped or restored');
    expect(await daily()).toMatchObject({ code: 3, isDue: false, file, stderr });
    expect(await readdir(join(dir, 'daily'))).toContain(basename(file));
    await daily('--accept-new-history');
    expect(await daily()).toMatchObject({ code: 0, isDue: false });
  });

  it('names the upgrade from 0.3.0 if an older backup has no origin', async () => {
    const { dir, member, backUp } = await start();
    await member.client.put('/newest', '1');
    await backUp('to');
    await rm(join(dir, 'data', 'backups', 'origins'), { recursive: true });
    const etcd = new EtcdConnection([member.clientUrl]);
    onTestFinished(() => etcd.dispose());
    await etcd.deleteRange({ key: Buffer.from('/newest') });
    await etcd.put({ key: Buffer.from('/other') });
    const { header } = await etcd.put({ key: Buffer.from('/other') });
    await etcd.compact({ revision: header?.revision ?? 0, physical: true });
    const warnings = [expect.stringContaining('first backup after an upgrade from 0.3.0')];
    expect(await backUp('to', '--keep', '1')).toMatchObject({ code: 3, warnings, deleted: [] });
  });
});
