import { describe, expect, onTestFinished, test } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { addMember } from '#services/testing/members.ts';
import { TestCluster } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { blockDefragmentation, crashLoop, stage, titled } from '../conditions.ts';
import { canDelaySyncs, ETCD_3_7, OLDER_ETCD, Scene } from '../scene.ts';
import { type Hand, Operator } from './operator.ts';

/** Returns an operator whose writer has had a write acknowledged. */
async function operatorOf({ cluster }: Scene): Promise<Operator> {
  const operator = new Operator(cluster.members);
  await until('a write is acknowledged', () => operator.writer.hasWrittenSince(0));
  return operator;
}

/** Adds a voter to a single member, which costs the quorum. */
async function withUnstartedVoter(etcd: string) {
  const scene = await Scene.start({ count: 1, command: [etcd] });
  const operator = await operatorOf(scene);
  const added = (await TestCluster.prepare({ engine: 'etcd', command: [etcd] })).at(0);
  onTestFinished(() => added.dispose());
  await addMember(scene.etcd, added.peerUrl, 'voter');
  return { survivor: scene.leader, added, operator };
}

describe.runIf(OLDER_ETCD && ETCD_3_7)('the plan repairs', inFull, () => {
  test('a dead member and a learner that never started, with ETCDCTL_ENDPOINTS exported', async () => {
    const scene = await Scene.start();
    const operator = await operatorOf(scene);
    await addMember(scene.etcd, `http://${await closedEndpoint()}`, 'learner');
    await scene.followers[0].kill();
    operator.shell.env.ETCDCTL_ENDPOINTS = scene.endpoints.join();
    const { shell } = operator;
    const hands: Record<string, Hand> = {
      // Nothing listens at the learner's address, so the operator gives it up.
      'start-added': (_, { members }) =>
        shell.succeed(shell.line(`members remove ${members} --yes`)),
    };
    const taken = await operator.follow({ flags: '', hands });
    expect(taken).toEqual(['start-member', 'start-added']);
  });

  test('a lost quorum with a dead and a frozen member', async () => {
    const scene = await Scene.start();
    const operator = await operatorOf(scene);
    await scene.followers[0].kill();
    scene.followers[1].signal('SIGSTOP');
    const hands = { 'find-wait': () => scene.followers[1].signal('SIGCONT') };
    expect(await operator.follow({ hands })).toHaveLength(2);
  });

  test('a restarted member that waits for a quorum, without touching it', async () => {
    const scene = await Scene.start();
    const operator = await operatorOf(scene);
    const incident = await stage('a member that waits for a quorum', scene);
    expect(await operator.follow({ incident })).toEqual(['start-others']);
    // The third start is the one with which every test ends.
    expect(scene.leader.log.match(/^--- process/gm)).toHaveLength(3);
  });

  test('a voter that was added to a single member, by starting it', async () => {
    const { added, operator } = await withUnstartedVoter(ETCD_3_7 as string);
    added.setFlag('name', 'added');
    const taken = await operator.follow({
      hands: { 'start-added': (_, { text }) => operator.join(added, text) },
      restartOthers: () => operator.restart([added], () => {}),
    });
    expect(taken).toEqual(['start-added']);
  });

  test('a voter that was added to a single member and cannot start, on an older etcd', async () => {
    const { survivor, operator } = await withUnstartedVoter(OLDER_ETCD as string);
    const hands = { 'start-added': () => {}, ...operator.lastResortOn(survivor) };
    expect(await operator.follow({ hands })).toEqual([
      'start-added',
      'save-survivors',
      'force-new-cluster',
      'end-forced-start',
    ]);
  });

  test.each([
    ['an isolated member', true],
    ['a cut link between the followers', false],
  ])('%s', async (name, isIsolated) => {
    const scene = await Scene.start({ hasRelays: true });
    const operator = await operatorOf(scene);
    const [first, second] = scene.followers;
    const others = isIsolated ? [second, scene.leader] : [second];
    scene.network.cut(
      scene.idOf(first),
      others.map((member) => scene.idOf(member)),
    );
    const hands = { reconnect: () => scene.network.cutWhere(() => false) };
    const causes = [`${isIsolated ? 'member-isolated' : 'peer-disconnected'} ${first.name}`];
    const incident = { name, scene, causes };
    expect(await operator.follow({ incident, hands })).toEqual(['reconnect']);
  });

  test('a crash loop', async () => {
    const scene = await Scene.start();
    const operator = await operatorOf(scene);
    const hands = { 'stop-restarts': await crashLoop(scene, scene.followers[0]) };
    const causes = [`crash-loop ${scene.followers[0].name}`];
    const incident = { name: 'a crash loop', scene, causes };
    expect(await operator.follow({ incident, hands, lingers: true })).toEqual(['stop-restarts']);
  });

  test('a defragmentation that waits for a download, without a restart', async () => {
    const scene = await Scene.start();
    const operator = await operatorOf(scene);
    const hands = { 'end-download': await blockDefragmentation(scene, scene.followers[0]) };
    const incident = {
      name: 'a defragmentation that waits for a download',
      scene,
      causes: [`member-stalled ${scene.followers[0].name}`],
      check: titled('Defragmentation is held up by a snapshot download'),
    };
    expect(await operator.follow({ incident, hands })).toEqual(['end-download']);
  });

  test.runIf(canDelaySyncs)('a hung disk that needs a restart', async () => {
    const scene = await Scene.start();
    const operator = await operatorOf(scene);
    const release = await scene.delaySyncs(scene.followers[0], '600s', 'wal');
    const causes = [`member-stalled ${scene.followers[0].name}`];
    const taken = await operator.follow({
      incident: { name: 'a hung disk on a follower', scene, causes },
      hands: {
        'find-stall': () => {},
        'restart-stalled': async ([member]) => {
          await Promise.all([member?.kill(), release()]);
          await member?.start();
        },
      },
    });
    expect(taken).toEqual(['find-stall', 'restart-stalled']);
  });
});
