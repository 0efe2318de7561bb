/** Runs the suggested cron line as cron would. */
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { scheduleOn } from '#views/storage/backups/commands.ts';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { requireBuild, tempDir } from './raftdeck.ts';

describe.skipIf(!hasEtcd || process.platform === 'win32')('the suggested schedule', inFull, () => {
  it("runs with cron's environment, and makes one backup a day", async () => {
    requireBuild();
    const member = await startMember('etcd');
    onTestFinished(() => member.dispose());
    const dir = await tempDir();
    const [dataDir, folder] = [join(dir, '50% data'), join(dir, "100% o'clock $HOME 备份")];
    const app = await openApp(dataDir);
    const client = new TestClient(app);
    const profile = { name: 'shop', endpoints: [member.clientUrl] };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);
    const { program } = await client.call('backups.status', { clusterId });
    await app.close();

    const plan = { program, clusterId, dataDir, folder, keep: 7 };
    const line = scheduleOn(process.platform, plan)('bash') ?? '';
    // cron ends the command at the first unescaped %.
    const [command = ''] = line.replace('0 * * * * ', '').split(/(?<!\\)%/);
    const shell = ['/bin/sh', '-c', command.replaceAll('\\%', '%')];
    const cron = () =>
      promisify(execFile)('env', ['-i', 'PATH=/usr/bin:/bin', `HOME=${dir}`, ...shell], {
        cwd: '/',
      });
    expect((await cron()).stdout).toContain('Saved');
    expect(await cron()).toEqual({ stdout: '', stderr: '' });
    expect(await readdir(folder)).toHaveLength(1);
  });
});
