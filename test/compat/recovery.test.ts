// @module-tag full
/** etcd's two recipes for a lost quorum: restoring a snapshot with etcd's tools, and --force-new-cluster. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { restoreState } from '#node/bolt/from-etcd.ts';
import { LmdbStateStore } from '#node/storage/lmdb-store.ts';
import { META_APPLIED } from '#node/storage/schema/meta.ts';
import { hasOldEtcd } from '#remote/testing/etcd.ts';
import {
  addLearner,
  type ClusterOptions,
  type Engine,
  removeDir,
  runNode,
  TestCluster,
  type TestMember,
  tempDir,
} from '../support/cluster.ts';
import { has } from '../support/programs/find.ts';
import { etcdctlAlone } from './support/etcdctl.ts';
import { saveSnapshot } from './support/restored.ts';

async function prepare(options: ClusterOptions): Promise<TestCluster> {
  const cluster = await TestCluster.prepare(options);
  onTestFinished(() => cluster.dispose());
  return cluster;
}

async function start(options: ClusterOptions): Promise<TestCluster> {
  const cluster = await prepare(options);
  await cluster.start();
  return cluster;
}

const ctl = (member: TestMember, ...args: string[]) =>
  etcdctlAlone(['--endpoints', member.address, ...args]);
const memberLines = async (member: TestMember) =>
  (await ctl(member, 'member', 'list')).trim().split('\n');
const value = async (member: TestMember, key: string) =>
  (await member.client.get(key)).kvs[0]?.value.toString();

async function snapshotWithKey(): Promise<{ file: string; dir: string }> {
  const dir = tempDir();
  onTestFinished(() => removeDir(dir));
  const source = (await start({})).at(0);
  await source.client.put('saved', 'yes');
  return { file: await saveSnapshot(source, dir), dir };
}

/** Follows etcd's guide: the restore gets the members and the token, and the servers start without them. */
async function restoredCluster(engine: Engine, file: string, count: number): Promise<TestCluster> {
  const cluster = await prepare({ engine, count });
  const all = cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  for (const member of cluster.members) {
    await etcdctlAlone([
      ...['snapshot', 'restore', file, '--name', member.name, '--data-dir', member.dataDir],
      ...['--initial-cluster', all, '--initial-advertise-peer-urls', member.peerUrl],
      ...['--initial-cluster-token', 'restored'],
    ]);
    member.setFlag('initial-cluster', null);
    member.setFlag('initial-advertise-peer-urls', null);
  }
  await cluster.start();
  return cluster;
}

describe.skipIf(!hasOldEtcd)('a folder from `snapshot restore`', () => {
  it('starts and restarts with the members given to the restore', async () => {
    const cluster = await restoredCluster('raftdeck', (await snapshotWithKey()).file, 3);
    await cluster.at(1).client.put('later', 'yes');
    await cluster.at(2).kill();
    cluster.at(2).setFlag('initial-cluster-token', 'restored');
    await cluster.start();
    expect(await memberLines(cluster.at(2))).toHaveLength(3);
    expect(await value(cluster.at(2), 'saved')).toBe('yes');
    expect(await value(cluster.at(2), 'later')).toBe('yes');
  });

  it('is converted again after an interrupted first start', async () => {
    const member = (await restoredCluster('raftdeck', (await snapshotWithKey()).file, 1)).at(0);
    await member.kill();
    // An interrupted conversion has written keys, but no marker, log or metadata.
    rmSync(join(member.dataDir, 'raftdeck-node.json'));
    const stateDir = join(member.dataDir, 'member', 'state');
    removeDir(join(member.dataDir, 'member'));
    mkdirSync(stateDir, { recursive: true });
    const store = await LmdbStateStore.open(stateDir);
    await restoreState(store, join(member.dataDir, 'restored-member', 'snap', 'db'));
    store.delete('meta', META_APPLIED);
    store.endBatch();
    await store.flush();
    await store.close();

    await member.start();
    expect(await value(member, 'saved')).toBe('yes');
  });

  it('is found under etcd’s default directory name', async () => {
    const { file, dir } = await snapshotWithKey();
    await etcdctlAlone(['snapshot', 'restore', file, '--data-dir', join(dir, 'default.etcd')]);
    const { clientUrl, peerUrl, client } = (await prepare({})).at(0);
    for (const revision of [3, 4]) {
      const flags = ['--listen-client-urls', clientUrl, '--listen-peer-urls', peerUrl];
      const node = runNode(flags, { cwd: dir });
      onTestFinished(async () => void (await node.kill()));
      await node.waitUntilReady(clientUrl);
      expect((await client.put('saved', 'again')).header?.revision).toBe(revision);
      await node.kill();
    }
    expect(existsSync(join(dir, 'default.raftdeck'))).toBe(false);
  });

  it('is rejected unchanged once etcd has run on it', async () => {
    const etcd = (await restoredCluster('etcd', (await snapshotWithKey()).file, 1)).at(0);
    await etcd.client.put('only-in-the-log', 'yes');
    await etcd.kill();
    const node = runNode([
      ...['--data-dir', etcd.dataDir, '--force-new-cluster'],
      ...['--listen-client-urls', etcd.clientUrl, '--listen-peer-urls', etcd.peerUrl],
    ]);
    expect((await node.exit).code).toBe(2);
    expect(node.stderr).toMatch(/belongs to an etcd server.*--experimental-restore-from/s);
    expect(readdirSync(etcd.dataDir)).toEqual(['member']);
  });
});

describe.skipIf(!has('etcdctl'))('--force-new-cluster', () => {
  it('keeps every write that reached the survivor, and the cluster can grow again', async () => {
    const cluster = await start({ count: 3 });
    const leader = await cluster.leader();
    const [survivor, third] = cluster.others(leader) as [TestMember, TestMember];
    // With the third member down, each acknowledged write is in the survivor's log, but its last commit index is not.
    await third.kill();
    for (let i = 1; i <= 20; i++) await leader.client.put('count', String(i));
    const { header } = await leader.client.status();
    await cluster.kill();

    await survivor.start('--force-new-cluster');
    expect(await value(survivor, 'count')).toBe('20');
    expect(await memberLines(survivor)).toHaveLength(1);
    expect((await survivor.client.put('count', '21')).header).toMatchObject({
      clusterId: header?.clusterId,
      revision: 22,
    });

    // A former member must not lead the survivor, or replace its log.
    await leader.run().process.exit;
    expect(leader.log).toContain('removed from the cluster');

    await survivor.kill();
    await survivor.start();
    const learner = await addLearner([survivor]);
    onTestFinished(() => learner.dispose());
    await expect.poll(async () => (await learner.client.local('count')).get('count')).toBe('21');
  });

  it('completes after an interruption, even without the flag', async () => {
    const cluster = await start({ count: 3 });
    const survivor = cluster.at(0);
    await survivor.client.put('key', 'kept');
    await cluster.kill();
    const path = join(survivor.dataDir, 'raftdeck-node.json');
    const marker = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(path, JSON.stringify({ ...marker, forcing: true }));
    await survivor.start();
    expect(await value(survivor, 'key')).toBe('kept');
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(marker);
  });

  it('recovers the folder of a learner on another host', async () => {
    const voter = (await start({})).at(0);
    const learner = await addLearner([voter]);
    onTestFinished(() => learner.dispose());
    await voter.client.put('key', 'kept');
    await expect.poll(async () => (await learner.client.local('key')).get('key')).toBe('kept');
    await voter.kill();
    await learner.kill();

    const moved = (await prepare({})).at(0);
    moved.setFlag('data-dir', learner.dataDir);
    await moved.start('--force-new-cluster', '--initial-cluster-token=typed-for-the-recovery');
    await moved.kill();
    await moved.start();
    expect(await value(moved, 'key')).toBe('kept');
    expect(await memberLines(moved)).toEqual([expect.stringContaining(moved.peerUrl)]);
  });
});
