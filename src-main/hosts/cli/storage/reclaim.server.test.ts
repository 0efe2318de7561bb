import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { addLearner, startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { suggest } from '../suggested-command.ts';
import { runInProcess } from '../testing/in-process.ts';

const QUOTA_BYTES = 16 * 1024 ** 2;
const LEARNER_QUOTA_BYTES = QUOTA_BYTES / 2;

describe.runIf(hasEtcd)('storage reclaim', inFull, () => {
  it('is the hint of an import that a full database interrupts', async () => {
    const member = await startMember('etcd', ['--quota-backend-bytes', String(QUOTA_BYTES)]);
    onTestFinished(() => member.dispose());
    const value = 'v'.repeat(700_000);
    const churn = async () => {
      for (;;) await member.client.put('churn', value);
    };
    await expect(churn()).rejects.toThrow('database space exceeded');
    const file = join(await tempDir(), 'keys.jsonl');
    await writeFile(file, `${JSON.stringify({ key: '/imported', value: 'v' })}\n`);
    const target = ['--endpoints', member.address, '--data-dir', await tempDir()];

    const { code, stdout, stderr } = await runInProcess([
      'keys',
      'import',
      file,
      ...target,
      '--json',
    ]);
    expect({ code, stdout }, stderr).toEqual({
      code: 1,
      stdout: expect.stringContaining('"ended":"failed"'),
    });
    const { error } = JSON.parse(stderr.trimEnd().split('\n').at(-1) ?? '');
    expect(error.code).toBe('NoSpace');
    const argsIn = (text: string) =>
      text
        .split(`run: ${suggest([])} `)[1]
        ?.split('\n')[0]
        ?.split(' ') ?? [];
    expect(await runInProcess([...argsIn(error.hint), '--yes'])).toMatchObject({ code: 0 });
    expect(await runInProcess(argsIn(stderr))).toMatchObject({ code: 0 });
    expect((await member.client.get('/imported')).kvs).toHaveLength(1);
  });

  it('still compacts a store that Kubernetes compacts, but suggests only defragmenting', async () => {
    const member = await startMember('etcd');
    onTestFinished(() => member.dispose());
    await member.client.put('compact_rev_key', '1');
    const target = ['--endpoints', member.address, '--data-dir', await tempDir()];
    const { stdout, stderr } = await runInProcess(['storage', 'reclaim', '--dry-run', ...target]);
    expect(stdout).toContain('Would compact');
    const args =
      stderr
        .split(`run instead: ${suggest([])} `)[1]
        ?.trim()
        .split(' ') ?? [];
    expect(await runInProcess([...args, '--yes'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Defragmented'),
    });

    const scripted = await runInProcess(['storage', 'reclaim', '--yes', ...target]);
    expect(scripted).toMatchObject({ code: 0, stdout: expect.stringContaining('Compacted to') });
    expect(scripted.stderr).toMatch(/^Warning: compacting as requested/m);
    expect(scripted.stderr).toContain(`next time, use: ${suggest([])} ${args.join(' ')}\n`);
  });

  it('keeps the alarm while a learner is full or unreachable, until it is removed', async () => {
    const flags = ['--quota-backend-bytes', String(QUOTA_BYTES)];
    const voter = await startMember('etcd', flags);
    onTestFinished(() => voter.dispose());
    const learner = await addLearner([voter], { flags });
    onTestFinished(() => learner.dispose());
    const etcd = new EtcdConnection([voter.clientUrl]);
    onTestFinished(() => etcd.dispose());
    const put = () => voter.client.put('churn', 'v'.repeat(700_000));
    const fill = async () => {
      for (;;) await put();
    };
    await expect(fill()).rejects.toThrow('database space exceeded');
    // etcd raises the alarm for a put that would not fit, so a file may end just below the quota.
    await learner.kill();
    await learner.start('--quota-backend-bytes', String(LEARNER_QUOTA_BYTES));
    const isFull = async () => (await learner.client.status()).dbSize >= LEARNER_QUOTA_BYTES;
    await until('the learner is full', isFull);
    const memberId = (await learner.client.status()).header?.memberId ?? 0n;
    const target = ['--endpoints', voter.address, '--data-dir', await tempDir()];
    const reclaim = (flag: string) =>
      runInProcess(['storage', 'reclaim', ...target, '--json', '--yes', flag]);

    expect(JSON.parse((await reclaim('--dry-run')).stdout)).toMatchObject({ disarms: false });
    const full = await reclaim('--force');
    expect(full.code).toBe(1);
    expect(JSON.parse(full.stdout)).toMatchObject({ members: [{ name: 'm0' }], disarmed: false });
    expect(full.stderr).toContain('learner still uses');
    expect(full.stderr).toContain(`stop learner (member ID ${memberId.toString(16)})`);

    // The Storage view makes this call.
    const app = await openApp(await tempDir());
    onTestFinished(() => app.close());
    const client = new TestClient(app);
    const profile = { name: 'shop', endpoints: [voter.clientUrl] };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);
    const alarm = { clusterId, memberId: memberId.toString(16), type: 'NOSPACE' } as const;
    await expect(client.call('storage.disarm', alarm)).rejects.toMatchObject({ code: 'NoSpace' });

    await learner.kill();
    expect((await reclaim('--yes')).stderr).toContain('the size of learner is unknown');
    expect((await etcd.alarms()).alarms).not.toEqual([]);

    await etcd.memberRemove(memberId);
    const freed = await reclaim('--yes');
    expect([freed.code, JSON.parse(freed.stdout).disarmed]).toEqual([0, true]);
    await put();
    await put();
  });
});
