/** Runs the suggested cron line as cron would, and the suggested Windows command as far as PowerShell can here. */
import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { type BackupPlan, scheduleOn } from '#views/storage/backups/commands.ts';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has, programPath } from '../support/programs/find.ts';
import { requireBuild, tempDir } from './raftdeck.ts';

const run = promisify(execFile);

/** Saves a connection to a new etcd member in `dataDir`, and returns the plan for its backups. */
async function planFor(dataDir: string, folder: string): Promise<BackupPlan> {
  requireBuild();
  const member = await startMember('etcd');
  onTestFinished(() => member.dispose());
  const app = await openApp(dataDir);
  const client = new TestClient(app);
  const profile = { name: 'shop', endpoints: [member.clientUrl] };
  const { id: clusterId } = await client.call('clusters.addRemote', profile);
  const { program } = await client.call('backups.status', { clusterId });
  await app.close();
  return { program, clusterId, dataDir, folder, keep: 7 };
}

describe.skipIf(!hasEtcd || process.platform === 'win32')('the suggested schedule', inFull, () => {
  it("runs with cron's environment, and makes one backup a day", async () => {
    const dir = await tempDir();
    const plan = await planFor(join(dir, '50% data'), join(dir, "100% o'clock $HOME 备份"));
    const line = scheduleOn(process.platform, plan) ?? '';
    // cron ends the command at the first unescaped %.
    const [command = ''] = line.replace('0 * * * * ', '').split(/(?<!\\)%/);
    const shell = ['/bin/sh', '-c', command.replaceAll('\\%', '%')];
    const cron = () =>
      run('env', ['-i', 'PATH=/usr/bin:/bin', `HOME=${dir}`, ...shell], { cwd: '/' });
    expect((await cron()).stdout).toContain('Saved');
    expect(await cron()).toEqual({ stdout: '', stderr: '' });
    expect(await readdir(plan.folder)).toHaveLength(1);
  });

  it.skipIf(!has('powershell'))(
    'registers an hourly Windows task that runs on battery',
    async () => {
      const dir = await tempDir();
      const plan = await planFor(join(dir, 'my data'), join(dir, "o'clock ’ $HOME `n 备份"));
      const scheduler = await readFile(join(import.meta.dirname, 'task-scheduler.ps1'), 'utf8');
      const script = join(dir, 'pasted.ps1');
      await writeFile(script, `${scheduler}\n${scheduleOn('win32', plan)}\n`);
      const { stdout } = await run(programPath('powershell'), ['-NoProfile', '-File', script]);
      const task = JSON.parse(/^\{.*\}/m.exec(stdout)?.[0] ?? '');
      expect(task).toEqual({
        name: `Raftdeck backup ${plan.clusterId}`,
        everyMinutes: 60,
        runsOnBattery: true,
      });
      expect(stdout).toContain('Saved');
      expect(await readdir(plan.folder)).toHaveLength(1);
    },
  );
});
