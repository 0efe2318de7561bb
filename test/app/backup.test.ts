import { open, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { checkSnapshotFile } from '#services/snapshots/check.ts';
import { startMember, TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { trials } from '../support/trials.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

describe.skipIf(!hasEtcd)('raftdeck backup', () => {
  let etcd: TestMember;

  beforeAll(async () => {
    requireBuild();
    etcd = await startMember('etcd');
    await etcd.client.put('/a', '1');
  });
  afterAll(() => etcd.dispose());

  async function folder() {
    const dir = await tempDir();
    const to = join(dir, 'backups');
    const start = (endpoint: string, ...flags: string[]) => {
      const where = ['--endpoints', endpoint, '--to', to, '--data-dir', join(dir, 'data')];
      return raftdeck(['backup', ...where, '--json', ...flags]);
    };
    const run = async (endpoint: string, ...flags: string[]) => {
      const { code, stdout } = await start(endpoint, ...flags).exit;
      return { code, ...JSON.parse(stdout) };
    };
    return { to, start, run, names: async () => (await readdir(to)).sort() };
  }

  it('replaces its own old backup and no other file', async () => {
    const { to, run, names } = await folder();
    const first = await run(etcd.address);
    await writeFile(join(to, 'notes.db'), '');
    const second = await run(etcd.address, '--keep', '1');
    expect(second).toMatchObject({ code: 0, ok: true, deleted: [first.file], warnings: [] });
    expect(await names()).toEqual(['notes.db', basename(second.file)]);
    expect(second).toMatchObject({ revision: 2, keys: 1 });
  });

  it('deletes nothing if the cluster is unreachable or hangs', inFull, async () => {
    const { run, names } = await folder();
    await run(etcd.address);
    await run(etcd.address);
    const before = await names();
    const [closed] = await freePorts(1);
    const refused = await run(`127.0.0.1:${closed}`, '--keep', '1');
    expect(refused).toMatchObject({ code: 1, ok: false, error: { code: 'Unavailable' } });
    etcd.signal('SIGSTOP');
    const hung = await run(etcd.address, '--keep', '1', '--timeout', '1').finally(() =>
      etcd.signal('SIGCONT'),
    );
    expect(hung).toMatchObject({ code: 1, ok: false, error: { code: 'Timeout' } });
    expect(await names()).toEqual(before);
  });

  it.each(['etcd', 'raftdeck'] as const)(
    'prunes across a compaction of %s, but not across a wipe',
    inFull,
    async (engine) => {
      const member = await startMember(engine);
      onTestFinished(() => member.dispose());
      const { run, names } = await folder();
      const backUp = (...flags: string[]) => run(member.address, '--keep', '1', ...flags);
      const write = async (key: string, count: number, revision: number) => {
        for (let i = 0; i < count; i++) await member.client.put(key, `${i}`);
        etcdctl('--endpoints', member.clientUrl, 'compact', `${revision}`, '--physical');
      };
      await write('/a', 2, 3);
      const first = await backUp();
      await write('/a', 2, 5);
      expect(await backUp()).toMatchObject({ code: 0, deleted: [first.file] });
      // No key survives, so only the member's process links this backup to the previous one.
      etcdctl('--endpoints', member.clientUrl, 'del', '/a');
      await write('/c', 1, 7);
      expect(await backUp()).toMatchObject({ code: 0, warnings: [] });
      await member.kill();
      await rm(member.dataDir, { recursive: true });
      await member.start();
      await write('/b', 9, 10);
      const acceptCommand = expect.stringContaining('--keep 1 --accept-new-history');
      expect(await backUp()).toMatchObject({ code: 3, deleted: [], acceptCommand });
      const accepted = await backUp('--accept-new-history');
      expect([accepted.code, await names()]).toEqual([0, [basename(accepted.file)]]);
    },
  );

  it('deletes nothing during a CORRUPT alarm', inFull, async () => {
    const member = await startMember('etcd');
    const connection = new EtcdConnection([member.address]);
    onTestFinished(() => member.dispose());
    onTestFinished(() => connection.dispose());
    const { run, names } = await folder();
    const first = await run(member.address);
    const action = AlarmRequest_AlarmAction.ACTIVATE;
    await connection.alarm({ action, memberID: 1n, alarm: AlarmType.CORRUPT });
    const warnings = [expect.stringContaining('CORRUPT')];
    expect(await run(member.address, '--keep', '1')).toMatchObject({ code: 3, warnings });
    expect(await names()).toContain(basename(first.file));
  });

  it('deletes nothing if a member is damaged or has no quorum', inFull, async () => {
    const cluster = await TestCluster.start({ engine: 'etcd', count: 2, fastElections: true });
    onTestFinished(() => cluster.dispose());
    const { run, names } = await folder();
    const backUp = () => run(cluster.endpoints.join(), '--keep', '1');
    for (let i = 0; i < 30; i++) await cluster.at(0).client.put(`/k/${i}/`, 'v'.repeat(500));
    etcdctl('--endpoints', cluster.endpoints.join(), 'defrag');
    const damage = async ({ dataDir }: TestMember) => {
      const file = await open(join(dataDir, 'member', 'snap', 'db'), 'r+');
      const at = (await file.readFile()).indexOf('/k/10/');
      await file.write(Buffer.alloc(4_096), 0, 4_096, at - (at % 4_096));
      await file.close();
    };
    const kept = (warning: string) => ({
      code: 3,
      keys: 30,
      deleted: [],
      warnings: [expect.stringContaining(warning)],
    });
    const isFirstPreferred = (await backUp()).node === 'm0';
    const preferred = cluster.at(isFirstPreferred ? 0 : 1);
    await damage(preferred);
    expect(await backUp()).toMatchObject(kept('is damaged'));
    await preferred.kill();
    expect(await backUp()).toMatchObject(kept('no quorum'));
    await damage(cluster.at(isFirstPreferred ? 1 : 0));
    expect(await backUp()).toMatchObject({ code: 1, error: { code: 'FailedPrecondition' } });
    expect(await names()).toHaveLength(3);
  });

  it('always leaves complete backups when it is killed at a random moment', inFull, async () => {
    for (let i = 0; i < 20; i++) await etcd.client.put(`/large/${i}`, 'v'.repeat(1_000_000));
    const { to, start, run, names } = await folder();
    const { durationMs } = await run(etcd.address);
    await run(etcd.address);
    const random = seededRandom(7);
    const isPartial = (name: string) => name.endsWith('.partial');
    for (let trial = 0; trial < trials(8); trial++) {
      const before = await names();
      const backup = start(etcd.address, '--keep', '2');
      await until('a new file', async () => (await names()).some((name) => !before.includes(name)));
      await delay(random.below(1 + random.below(durationMs)));
      backup.process.kill('SIGKILL');
      await backup.exit;
      const backups = (await names()).filter((name) => !isPartial(name));
      expect(backups.length).toBeGreaterThanOrEqual(2);
      for (const name of backups) await checkSnapshotFile(join(to, name));
    }
    await run(etcd.address, '--keep', '2');
    expect((await names()).map(isPartial)).toEqual([false, false]);
  });
});
