import { execFileSync } from 'node:child_process';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { hasSshd } from '#remote/testing/sshd.ts';
import { addLearner, type TestMember } from '../../support/cluster.ts';
import { builtEtcdutl } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { MIB } from '../incidents.ts';
import { onAll } from '../name-causes.ts';
import { ETCD_3_7, OLDER_ETCD, Scene } from '../scene.ts';
import { Operator, type PrintedStep } from './operator.ts';
import { Shell } from './shell.ts';

const ETCDUTL = builtEtcdutl();
const QUOTA = `--quota-backend-bytes=${4 * MIB}`;

/** Writes until the cluster rejects it. By default, the history of one key fills the database, and leaves few free pages. */
async function overflow(
  scene: Scene,
  keyOf = (_: number) => '/churn',
  bytes = 20_000,
): Promise<void> {
  const fill = async () => {
    for (let i = 0; ; i++) await scene.put(keyOf(i), bytes);
  };
  await expect(fill()).rejects.toThrow('quota');
}

async function overflowWithLearner() {
  const scene = await Scene.start({ count: 1, flags: [QUOTA] });
  const options = { command: [ETCD_3_7 as string], flags: [QUOTA] } as const;
  const learner = await addLearner([scene.leader], options);
  onTestFinished(() => learner.dispose());
  const operator = new Operator([scene.leader]);
  await overflow(scene);
  const restart = async (whileStopped?: () => void): Promise<void> => {
    await learner.kill('SIGTERM');
    whileStopped?.();
    await learner.start();
  };
  const compact = async (): Promise<void> => {
    const voter = ['--endpoints', scene.leader.clientUrl];
    const [{ Status }] = JSON.parse(etcdctl(...voter, 'endpoint', 'status', '-w', 'json'));
    etcdctl(...voter, 'compact', '--physical', `${Status.header.revision}`);
    const isCompacted = () => learner.log.includes('finished scheduled compaction');
    await until('the learner has compacted its history', isCompacted);
  };
  const defragment = () =>
    execFileSync(ETCDUTL as string, ['defrag', '--data-dir', learner.dataDir], { stdio: 'pipe' });
  const hands = { compact, 'defragment-learner': () => restart(defragment) };
  return {
    scene,
    learner,
    compact,
    follow: () => operator.follow({ hands, restartOthers: restart }),
  };
}

describe.runIf(OLDER_ETCD && ETCD_3_7)('the plan repairs', inFull, () => {
  test.runIf(hasSshd)(
    'NOSPACE with a dead member, on a guarded connection through SSH',
    async () => {
      const scene = await Scene.start({ command: [OLDER_ETCD as string], flags: [QUOTA] });
      const operator = new Operator(scene.cluster.members);
      const { shell } = operator;
      await overflow(scene);
      await scene.followers[0].kill();
      const folder = `--data-dir "$PWD/it's data"`;
      const route = `${await shell.throughSsh()} --endpoints ${scene.endpoints.join()}`;
      const saving = `connections add 'far away' ${route} --require-confirmation --no-test`;
      await shell.succeed(shell.line(`${saving} ${folder}`));
      expect(await operator.follow({ flags: `--cluster 'far away' ${folder}` })).toEqual([
        ...['start-member', 'find-growth', 'save-history', 'confirm-working', 'reclaim'],
      ]);
    },
  );

  test.each([
    ['an older etcd', OLDER_ETCD],
    ['etcd 3.7', ETCD_3_7],
  ])('NOSPACE on %s before a dead member returns', async (_, etcd) => {
    const scene = await Scene.start({ command: [etcd as string], flags: [QUOTA] });
    const operator = new Operator(scene.cluster.members);
    const [dead] = scene.followers;
    await dead.kill();
    await overflow(scene);
    const reclaimNow = async () => {
      const reclaim = operator.reports[0]?.steps.find(({ id }) => id === 'reclaim');
      const { stdout } = await operator.shell.paste(`${reclaim?.command} --force`);
      expect(stdout).toContain('Disarmed the NOSPACE alarm');
      await scene.put('/accepted', 1);
      await dead.start();
      await until('it has caught up', async () => (await dead.client.local('/accepted')).size > 0);
      await operator.shell.succeed(`${reclaim?.command}`);
    };
    const hands = { 'start-member': () => {}, 'reclaim-now': reclaimNow };
    expect(await operator.follow({ hands })).toContain('reclaim-now');
  });

  test('NOSPACE from free pages while a member is dead, without a compaction', async () => {
    const scene = await Scene.start({ flags: [QUOTA] });
    const [dead, follower] = scene.followers;
    const { leader } = scene;
    const spare = Array.from({ length: 100 }, (_, i) => `/spare/${i}`);
    for (const key of spare) await scene.put(key, 1);
    await dead.kill();
    await overflow(scene);
    const { header } = await leader.client.status();
    etcdctl('--endpoints', leader.clientUrl, 'compact', '--physical', `${header?.revision}`);
    // etcd reports the freed pages only after later commits.
    for (const { client, name } of [leader, follower]) {
      await until(`${name} reports its free space`, async () => {
        await scene.etcd.deleteRange({ key: Buffer.from(spare.pop() ?? '/churn') });
        return (await client.status()).dbSizeInUse < MIB;
      });
    }
    const shell = new Shell();
    const run = (args: string) =>
      shell.paste(shell.line(`${args} --endpoints ${scene.endpoints.join()}`));
    const { steps } = JSON.parse((await run('doctor --json')).stdout) as { steps: PrintedStep[] };
    expect(steps.filter(({ loses, isFallback }) => loses && !isFallback)).toEqual([]);
    const text = steps.find(({ id }) => id === 'defragment-now')?.text ?? '';
    const [defragment = '', disarm = ''] = text.match(/storage [a-z ]+ --force/g) ?? [];
    expect((await run(`${defragment} --yes`)).stderr).toContain(`skipping ${dead.name}`);
    expect(await run(disarm)).toMatchObject({ code: 0 });
    await scene.put('/accepted', 1);
  });

  test.runIf(ETCDUTL)('NOSPACE on a single voter with a full learner', async () => {
    const { follow } = await overflowWithLearner();
    expect(await follow()).toEqual([
      'find-growth',
      'save-history',
      'compact',
      'defragment-learner',
      'defragment',
      'disarm-nospace',
    ]);
  });

  test.runIf(ETCDUTL)('NOSPACE on a learner alone, without another compaction', async () => {
    const { scene, learner, compact, follow } = await overflowWithLearner();
    await compact();
    etcdctl('--endpoints', scene.leader.clientUrl, 'defrag');
    // etcd reports the freed pages only after later commits, and the alarm still allows deletions.
    await until('the learner reports its free space', async () => {
      await scene.etcd.deleteRange({ key: Buffer.from('/churn') });
      return (await learner.client.status()).dbSizeInUse < MIB;
    });
    // The alarm may name the voter too.
    expect((await follow()).join()).toMatch(/^(defragment,)?defragment-learner,disarm-nospace$/);
  });

  test('NOSPACE from a smaller quota on one member, without losing the history', async () => {
    const scene = await Scene.start({
      beforeStart: (cluster) => cluster.at(1).setFlag('quota-backend-bytes', `${16 * MIB}`),
    });
    await overflow(scene, (i) => `/fill/${i}`, 100_000);
    const operator = new Operator(scene.cluster.members);
    const taken = await operator.follow({
      hands: {
        'raise-quota': (members, { text }) => {
          const bytes = /--quota-backend-bytes=(\d+)/.exec(text)?.[1] ?? '';
          return operator.restart(members, (one) => one.setFlag('quota-backend-bytes', bytes));
        },
      },
    });
    expect(taken).toEqual(['raise-quota', 'disarm-nospace']);
    await scene.leader.client.at('/fill/0', 2);
  });

  test('fragmentation, with one member at a time and the leader last', async () => {
    const scene = await Scene.start();
    await scene.times(110, () => scene.put('/big', MIB), 2);
    const { header } = await scene.leader.client.status();
    await scene.etcd.compact({ revision: header?.revision ?? 0, physical: true });
    const operator = new Operator(scene.cluster.members);
    const isFreed = async ({ client }: TestMember) => (await client.status()).dbSizeInUse < 4 * MIB;
    for (const one of scene.cluster.members) await until('pages are free', () => isFreed(one));
    const leader = await scene.cluster.leader();
    const incident = { name: 'a fragmented database', scene, causes: onAll('fragmented', scene) };
    expect(await operator.follow({ incident })).toEqual(['defragment']);
    const timeOf = ({ log }: TestMember, message: string) =>
      Date.parse(new RegExp(`"ts":"([^"]+)".*"msg":"${message}"`).exec(log)?.[1] ?? '');
    const inOrder = [...scene.cluster.others(leader), leader];
    const times = inOrder.flatMap((member) => [
      timeOf(member, 'starting defragment'),
      timeOf(member, 'finished defragment'),
    ]);
    expect(times).not.toContain(Number.NaN);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });
});
