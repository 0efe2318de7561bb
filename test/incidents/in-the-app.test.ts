/** The guards and the lasting findings, through the calls that the UI makes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { START_JITTER_MS } from '#services/diagnosis/rules/crash-loop.ts';
import { causesOf } from '#services/diagnosis/testing/recordings.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import type { TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { CONNECTIONS_UNTIL_EXHAUSTED, holdConnections, withDescriptorLimit } from './conditions.ts';
import { damageFollower, folder, hangDisk, repairFollower } from './incidents.ts';
import { onAll } from './name-causes.ts';
import { canDelaySyncs, ETCD_3_7, raftdeckJson, Scene } from './scene.ts';

async function connect(endpoints: string[], dataDir = folder()) {
  const app = await openApp(dataDir);
  onTestFinished(() => app.close());
  const client = new TestClient(app);
  const { id: clusterId } = await client.call('clusters.addRemote', { name: 'prod', endpoints });
  await client.overviewWhere(
    clusterId,
    ({ cluster }) => cluster.health === 'healthy',
    'it is healthy',
  );
  return { app, client, clusterId };
}

const rejection = (text: string) => ({
  code: 'FailedPrecondition',
  message: expect.stringContaining(text),
});

describe.skipIf(ETCD_3_7 === undefined)('the app', inFull, () => {
  test.skipIf(!canDelaySyncs)(
    'protects the healthy members while the disk of a follower hangs',
    async () => {
      const scene = await Scene.start();
      const [stalled, sound] = scene.followers;
      const { client, clusterId } = await connect(scene.endpoints);
      await hangDisk(scene, stalled);
      await scene.put('/after', 1);

      const removal = client.call('members.remove', { clusterId, id: scene.idOf(sound) });
      await expect(removal).rejects.toMatchObject({
        ...rejection('would lose the quorum'),
        hint: expect.stringContaining(stalled.name),
      });
      const defragmentation = client.call('storage.defragment', { clusterId, node: sound.name });
      await expect(defragmentation).rejects.toMatchObject(rejection('too few members'));
      await client.call('storage.defragment', { clusterId, node: sound.name, insist: true });
      await client.call('members.remove', { clusterId, id: scene.idOf(stalled) });
      expect((await scene.etcd.memberList()).members).toHaveLength(2);
    },
  );

  test('does not remove the leader while the followers cannot reach each other', async () => {
    const scene = await Scene.start({ hasRelays: true });
    const { client, clusterId } = await connect(scene.endpoints);
    const [first, second] = scene.followers.map((member) => scene.idOf(member)) as [string, string];
    scene.network.cut(first, [second]);
    const peers = () => scene.metric(scene.followers[0], 'etcd_network_active_peers');
    await expect.poll(peers).toBe(1);
    const removal = client.call('members.remove', { clusterId, id: scene.idOf(scene.leader) });
    await expect(removal).rejects.toMatchObject(rejection('would lose the quorum'));
  });

  test("rejects a removal that it cannot verify through one follower's forwarded port", async () => {
    const scene = await Scene.start({ isForwarded: true });
    const [seen, unseen] = scene.followers;
    const { client, clusterId } = await connect([seen.clientUrl]);
    const removal = client.call('members.remove', { clusterId, id: scene.idOf(scene.leader) });
    await expect(removal).rejects.toMatchObject(
      rejection(`the progress of ${unseen.name} is unknown`),
    );
    const defragmented = await client.call('storage.defragment', { clusterId, node: seen.name });
    expect(defragmented.unverified).toEqual([unseen.name]);
    // The reads of the follower prove that it and the leader work.
    await client.call('members.remove', { clusterId, id: scene.idOf(unseen) });
  });

  test('notices that no new client can connect, although its own connections work', async () => {
    const scene = await Scene.start({ command: withDescriptorLimit() });
    const { client, clusterId } = await connect(scene.endpoints);
    const releases = await Promise.all(
      scene.cluster.members.map((member) => holdConnections(member, CONNECTIONS_UNTIL_EXHAUSTED)),
    );
    const { diagnosis } = await client.call('diagnosis.run', { clusterId, depth: 'full' });
    expect(causesOf(diagnosis.findings)).toEqual(onAll('descriptors', scene));
    expect(diagnosis.findings.map(({ severity }) => severity)).toEqual(Array(3).fill('critical'));
    for (const release of releases) release();
    await client.overviewWhere(
      clusterId,
      ({ cluster }) => cluster.health === 'healthy',
      'it is healthy again',
    );
  });

  test('stays healthy after a rolling restart, and degraded between the restarts of a crash loop', async () => {
    const scene = await Scene.start();
    const { client, clusterId } = await connect(scene.endpoints);
    const restart = async (member: TestMember, signal: NodeJS.Signals) => {
      await member.kill(signal);
      // Start times that are closer together count as one.
      await sleep(START_JITTER_MS);
      await member.start();
      await client.overviewWhere(
        clusterId,
        ({ nodes }) => nodes.every(({ isWorking }) => isWorking),
        'all work',
      );
      return client.call('diagnosis.run', { clusterId, depth: 'status' });
    };
    const [looping, other] = scene.followers;
    await restart(scene.leader, 'SIGTERM');
    await restart(other, 'SIGTERM');
    expect((await restart(looping, 'SIGTERM')).diagnosis.findings).toEqual([]);
    await looping.kill();
    await sleep(START_JITTER_MS);
    await looping.start();
    const { cluster, diagnosis } = await restart(looping, 'SIGKILL');
    expect(causesOf(diagnosis.findings)).toEqual([`crash-loop ${looping.name}`]);
    expect(cluster.health).toBe('degraded');
  });

  test('remembers a data divergence after the app closes, until equal hashes clear it', async () => {
    const scene = await Scene.start();
    const dataDir = folder();
    const { app, client, clusterId } = await connect(scene.endpoints, dataDir);
    const causes = await damageFollower(scene, (rows) => rows.toSpliced(20, 1));
    await client.call('diagnosis.run', { clusterId, depth: 'status' });
    expect(await client.call('storage.hashes', { clusterId })).toMatchObject({ verdict: 'differ' });
    await app.close();

    const status = () => raftdeckJson('clusters', 'status', 'prod', '--data-dir', dataDir);
    expect(causesOf((await status()).findings)).toEqual(causes);
    await repairFollower(scene);
    expect(causesOf((await status()).findings)).toEqual(causes);
    const doctor = await raftdeckJson('doctor', '--cluster', 'prod', '--data-dir', dataDir);
    expect(doctor).toMatchObject({ code: 0, findings: [] });
    expect(await status()).toMatchObject({ health: 'healthy', findings: [] });
  });
});
