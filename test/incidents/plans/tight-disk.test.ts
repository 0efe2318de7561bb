/** Follows the plans for a full database whose disk has no space for a defragmentation. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestServer } from '#remote/testing/server.ts';
import { inFull } from '../../support/full.ts';
import { MIB } from '../incidents.ts';
import { ETCD, Lab } from '../startup/lab.ts';
import type { PrintedStep } from './operator.ts';
import { Shell } from './shell.ts';

const canUnshare = spawnSync('unshare', ['-rm', 'true']).status === 0;
const FREE_BYTES = 4 * MIB;

/** Mounts a small disk in a namespace that outlives etcd's restarts. Returns how to enter it, and the disk's path from outside. */
async function mountDisk(dir: string): Promise<{ wrapper: string[]; path: string }> {
  mkdirSync(dir);
  const script = 'mount -t tmpfs -o size=200m none "$0" && echo mounted >&2 && exec sleep infinity';
  const holder = new TestServer(['unshare', '-rm', 'sh', '-c', script, dir], []);
  onTestFinished(async () => void (await holder.kill('SIGKILL')));
  await holder.waitForLog('mounted');
  return {
    wrapper: ['nsenter', '-t', `${holder.pid}`, '-U', '-m', '--preserve-credentials'],
    path: `/proc/${holder.pid}/root${dir}`,
  };
}

test.runIf(canUnshare && ETCD['3.7'])(
  'the plan after a defragmentation on a tight disk frees the disk and restores the writes',
  { ...inFull, timeout: 300_000 },
  async () => {
    const lab = new Lab('3.7', { 'quota-backend-bytes': `${24 * MIB}` });
    onTestFinished(() => lab.dispose());
    const [member] = await lab.prepare(1);
    const { wrapper, path } = await mountDisk(member.dataDir);
    const start = async () => {
      await member.run({ wrapper }).waitForLog('published ');
      await lab.keys(member);
    };
    await start();
    const etcd = lab.connect(member);
    const put = (key: string) => etcd.put({ key: Buffer.from(key), value: Buffer.alloc(200_000) });
    const fill = async () => {
      for (let i = 0; ; i++) await put(`/key/${i % 50}`);
    };
    await expect(fill()).rejects.toThrow('quota');
    const freeBytes = () => statfsSync(path).bavail * statfsSync(path).bsize;
    writeFileSync(join(path, 'other'), Buffer.alloc(freeBytes() - FREE_BYTES));

    const shell = new Shell();
    const plan = async (): Promise<Record<string, PrintedStep>> => {
      const line = shell.line(`doctor --json --endpoints ${member.clientUrl}`);
      const { steps } = JSON.parse((await shell.paste(line)).stdout) as { steps: PrintedStep[] };
      return Object.fromEntries(steps.map((step) => [step.id, step]));
    };
    const { reclaim } = await plan();
    expect(reclaim?.text).toMatch(/needs up to 2\d MiB of free disk space/);
    const { stderr } = await shell.paste(`${reclaim?.command}`);
    const [file = ''] = /member\/snap\/db\.tmp\.\d+/.exec(stderr) ?? [];
    const left = readdirSync(join(path, 'member/snap')).map((name) => `member/snap/${name}`);
    expect(left, stderr).toContain(file);

    const next = await plan();
    const commands = Object.values(next).map(({ command }) => command);
    expect(commands.join()).not.toMatch(/storage (defragment|reclaim)/);
    expect(next['free-disk']?.text).toContain('member/snap/db.tmp.*');
    rmSync(join(path, file));
    expect(freeBytes()).toBeGreaterThan(FREE_BYTES / 2);
    const raise = next['raise-quota-instead']?.text ?? '';
    const [, flag = '', bytes = ''] = /--([\w-]+)=(\d+)/.exec(raise) ?? [];
    member.flags[flag] = bytes;
    await member.stop();
    await start();
    await shell.succeed(`${next['disarm-nospace']?.command}`);
    await until('a put succeeds', () => put('/accepted').catch(() => undefined));
    expect(await lab.keys(member)).toHaveLength(51);
  },
);
