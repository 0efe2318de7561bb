/** Reproduces each incident on real etcd, and returns the causes that a diagnosis must name. */
import { once } from 'node:events';
import { copyFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { closedEndpoint, freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { BoltFile } from '#node/bolt/reader.ts';
import { writeFileOf } from '#node/bolt/testing/files.ts';
import type { BoltRow } from '#node/bolt/writer.ts';
import { WatchRequest } from '#proto/etcd/rpc.ts';
import { Authority } from '#remote/testing/certificates.ts';
import { addMember } from '#services/testing/members.ts';
import { callOn } from '../bench/client/call.ts';
import { ClientConnection } from '../bench/client/connection.ts';
import { fillRequest, Path } from '../bench/client/messages.ts';
import type { TestMember } from '../support/cluster.ts';
import { builtEtcd } from '../support/etcd-versions.mjs';
import { removeDir, tempDir } from '../support/tools.ts';
import { canDelaySyncs, ETCD_3_7, Scene, type SceneOptions } from './scene.ts';

export interface Incident {
  options?: SceneOptions;
  /** False if a program that it needs is missing. */
  isPossible?: boolean;
  /** Replaces `Scene.start`. */
  start?: () => Promise<Scene>;
  /** Resolves with the expected causes, each as "id" or "id member". */
  cause: (scene: Scene) => Promise<string[]>;
}

const MIB = 1024 ** 2;
const QUOTA = `--quota-backend-bytes=${16 * MIB}`;

const onAll = (id: string, { cluster }: Scene) =>
  cluster.members.map(({ name }) => `${id} ${name}`);

export const INCIDENTS: Record<string, Incident> = {
  'slow disks': {
    isPossible: canDelaySyncs,
    async cause(scene) {
      for (const member of scene.cluster.members) await scene.delaySyncs(member, '300ms');
      scene.keepWriting();
      return onAll('slow-disk', scene);
    },
  },
  'a slow disk on one follower': {
    isPossible: canDelaySyncs,
    async cause(scene) {
      await scene.delaySyncs(scene.followers[0], '300ms');
      scene.keepWriting();
      return [`slow-disk ${scene.followers[0].name}`];
    },
  },
  'a smaller quota on one member': {
    options: {
      beforeStart: (cluster) => cluster.at(1).setFlag('quota-backend-bytes', `${16 * MIB}`),
    },
    async cause(scene) {
      await fillTo(scene, scene.cluster.at(1), 0.85 * 16 * MIB);
      return ['quota m1'];
    },
  },
  'a full database': {
    options: { flags: [QUOTA] },
    async cause(scene) {
      await fillTo(scene, scene.leader, 32 * MIB).catch(() => {});
      return onAll('quota', scene);
    },
  },
  'no compaction': {
    async cause(scene) {
      // The benchmark's client is several times as fast as grpc-js.
      const address = { host: '127.0.0.1', port: Number(new URL(scene.leader.clientUrl).port) };
      const connection = await ClientConnection.connect(address);
      onTestFinished(() => connection.close());
      await scene.times(120_000, (i) =>
        callOn(connection, address, Path.txn, fillRequest(i % 20, (i % 20) + 1)),
      );
      return ['no-compaction'];
    },
  },
  'a dead member': {
    async cause({ followers: [dead] }) {
      await dead.kill();
      return [`member-down ${dead.name}`];
    },
  },
  'a frozen member': {
    async cause({ followers: [frozen] }) {
      frozen.signal('SIGSTOP');
      return [`member-down ${frozen.name}`];
    },
  },
  'a dead member behind one forwarded port': {
    options: { isForwarded: true },
    async cause(scene) {
      const [seen, dead] = scene.followers;
      scene.endpoints = [seen.clientUrl];
      await dead.kill();
      return [`member-down ${dead.name}`];
    },
  },
  "a frozen member of an idle cluster, seen through the leader's port": {
    options: { isForwarded: true },
    async cause(scene) {
      const [frozen] = scene.followers;
      scene.endpoints = [scene.leader.clientUrl];
      frozen.signal('SIGSTOP');
      return [`member-down ${frozen.name}`];
    },
  },
  'a frozen member whose address was not given': {
    async cause(scene) {
      const [seen, frozen] = scene.followers;
      scene.endpoints = [seen.clientUrl];
      frozen.signal('SIGSTOP');
      return [`member-down ${frozen.name}`];
    },
  },
  'a lost quorum': {
    async cause({ followers }) {
      await Promise.all(followers.map((member) => member.kill()));
      return ['no-quorum', ...followers.map(({ name }) => `member-down ${name}`)];
    },
  },
  'a leader that keeps pausing': {
    async cause(scene) {
      let pauses = 0;
      scene.keepWriting();
      scene.repeat(async () => {
        await scene.pause(await scene.cluster.leader(), 2_500);
        pauses += 1;
      }, 3_000);
      await until('five leaders were paused', () => pauses >= 5, 120_000);
      return ['leader-flapping'];
    },
  },
  'a certificate that expires tomorrow': {
    start: () => withCertificates([90, 1, 90]),
    cause: async () => ['certificate-expiry m1'],
  },
  'expired certificates': {
    start: () => withCertificates([-1, -1, -1]),
    cause: async ({ endpoints }) =>
      endpoints.map((url) => `certificate-expiry ${new URL(url).host}`),
  },
  'a voter that never started': {
    async cause(scene) {
      return [`member-unstarted ${await addUnstarted(scene, 'voter')}`, 'even-voters'];
    },
  },
  'a learner that never started': {
    cause: async (scene) => [`member-unstarted ${await addUnstarted(scene, 'learner')}`],
  },
  'a slow link to one follower': {
    options: { hasRelays: true },
    async cause(scene) {
      const id = scene.idOf(scene.followers[0]);
      scene.network.delayMs = (from, to) => (from === id || to === id ? 200 : 0);
      return [`slow-peer ${scene.followers[0].name}`];
    },
  },
  'a lossy link to one follower': {
    options: { hasRelays: true },
    async cause(scene) {
      const id = scene.idOf(scene.followers[0]);
      let chunks = 0;
      scene.network.delayMs = (from, to) =>
        (from === id || to === id) && ++chunks % 20 === 0 ? 600 : 0;
      scene.keepWriting();
      return [`slow-peer ${scene.followers[0].name}`];
    },
  },
  'an isolated member': {
    options: { hasRelays: true },
    async cause(scene) {
      const [isolated, other] = scene.followers;
      scene.network.cut(scene.idOf(isolated), [scene.idOf(other), scene.idOf(scene.leader)]);
      return [`member-isolated ${isolated.name}`];
    },
  },
  'a cut link between the followers': {
    options: { hasRelays: true },
    async cause(scene) {
      const [first, second] = scene.followers;
      scene.network.cut(scene.idOf(first), [scene.idOf(second)]);
      return [`peer-disconnected ${first.name}`];
    },
  },
  'a hung disk on a follower': {
    isPossible: canDelaySyncs,
    cause: (scene) => hangDisk(scene, scene.followers[0]),
  },
  "a hung disk on a follower, seen through the leader's port": {
    isPossible: canDelaySyncs,
    options: { isForwarded: true },
    cause(scene) {
      scene.endpoints = [scene.leader.clientUrl];
      return hangDisk(scene, scene.followers[0]);
    },
  },
  'a hung disk on the leader': {
    isPossible: canDelaySyncs,
    cause: (scene) => hangDisk(scene, scene.leader),
  },
  'clients that list 30 MB': {
    async cause(scene) {
      await scene.times(300, (i) => scene.put(`/big/${i}`, 100_000), 10);
      const list = () => once(scene.etcdctl('get', '/big/', '--prefix', '-w', 'protobuf'), 'exit');
      for (let i = 0; i < 4; i++) scene.repeat(list, 2_000);
      return [`large-reads ${scene.leader.name}`];
    },
  },
  'a leader without CPU time': {
    async cause(scene) {
      scene.repeat(() => scene.pause(scene.leader, 400), 50);
      return [`slow-member ${scene.leader.name}`];
    },
  },
  'a fragmented database': {
    async cause(scene) {
      await scene.times(300, () => scene.put('/big', 500_000), 4);
      const { header } = await scene.leader.client.status();
      await scene.etcd.compact({ revision: header?.revision ?? 0, physical: true });
      scene.keepWriting();
      const isFreed = async ({ client }: TestMember) =>
        (await client.status()).dbSizeInUse < 40 * MIB;
      for (const member of scene.cluster.members)
        await until('pages are free', () => isFreed(member));
      return onAll('fragmented', scene);
    },
  },
  'a member that lost its newest keys': {
    cause: (scene) => damageFollower(scene, (rows) => rows.slice(0, -10)),
  },
  'a member that lost an older key': {
    cause: (scene) => damageFollower(scene, (rows) => rows.toSpliced(20, 1)),
  },
  'watches that are never cancelled': {
    async cause(scene) {
      const stream = scene.leader.client.watch({ key: '/w' }, () => {});
      const add = async (count: number) => {
        for (let i = 0; i < count; i++) stream.write(watchRequest(`/w/${i}`));
      };
      await add(12_000);
      scene.repeat(() => add(20), 100);
      const watchers = () => scene.metric(scene.leader, 'etcd_debugging_mvcc_watcher_total');
      await until('the watches exist', async () => (await watchers()) > 12_000);
      return [`watch-leak ${scene.leader.name}`];
    },
  },
  'watches that are never read': {
    async cause(scene) {
      const count = (name: string) =>
        scene.metric(scene.leader, `etcd_debugging_mvcc_${name}_total`);
      const watcher = scene.etcdctl('watch', '/w');
      await until('the watch exists', async () => (await count('watcher')) > 0);
      watcher.kill('SIGSTOP');
      await scene.times(1_000, () => scene.put('/w', 10_000), 1);
      await until('the watcher is behind', async () => (await count('slow_watcher')) > 0);
      return [`slow-watchers ${scene.leader.name}`];
    },
  },
  'leases that are never revoked': {
    async cause(scene) {
      await scene.times(11_000, () => scene.etcd.leaseGrant({ TTL: 3_600, ID: 0n }));
      return ['lease-leak'];
    },
  },
  'an unfinished upgrade': {
    isPossible: builtEtcd('3.6.17') !== undefined,
    async start() {
      const program = join(folder(), 'etcd');
      symlinkSync(builtEtcd('3.6.17') as string, program);
      const scene = await Scene.start({ command: [program] });
      const [upgraded] = scene.followers;
      await until('the cluster has a version', () => /cluster-version":"3.6/.test(upgraded.log));
      await upgraded.kill('SIGTERM');
      rmSync(program);
      symlinkSync(ETCD_3_7 as string, program);
      await upgraded.start();
      return scene;
    },
    cause: async () => ['version-skew'],
  },
  'etcd 3.5.4': {
    isPossible: builtEtcd('3.5.4') !== undefined,
    options: { command: [builtEtcd('3.5.4') as string] },
    cause: async (scene) => onAll('unsafe-version', scene),
  },
  'four voters': { options: { count: 4 }, cause: async () => ['even-voters'] },
};

export async function hangDisk(scene: Scene, member: TestMember): Promise<string[]> {
  await scene.delaySyncs(member, '600s', 'wal');
  scene.keepWriting();
  return [`member-stalled ${member.name}`];
}

/** Rewrites the keys in the file of a stopped follower. */
export async function damageFollower(
  scene: Scene,
  change: (rows: BoltRow[]) => BoltRow[],
): Promise<string[]> {
  const [member] = scene.followers;
  await scene.times(100, (i) => scene.put(`/key/${i}`, 10), 1);
  await member.client.get('/key/0');
  await member.kill('SIGTERM');
  const path = join(member.dataDir, 'member', 'snap', 'db');
  copyFileSync(path, `${path}.intact`);
  const file = await BoltFile.open(path);
  const buckets = [];
  for (const name of await file.buckets()) {
    const rows: BoltRow[] = [];
    for await (const { key, value } of file.rows(name)) {
      rows.push({ key: Buffer.from(key), value: Buffer.from(value) });
    }
    buckets.push({ name, rows: name === 'key' ? change(rows) : rows });
  }
  await file.close();
  await writeFileOf(path, buckets);
  await member.start();
  return [`diverged ${member.name}`];
}

/** Undoes `damageFollower`. */
export async function repairFollower({ followers: [member] }: Scene): Promise<void> {
  await member.kill('SIGTERM');
  const path = join(member.dataDir, 'member', 'snap', 'db');
  renameSync(`${path}.intact`, path);
  await member.start();
}

export async function fillTo(scene: Scene, member: TestMember, bytes: number): Promise<void> {
  for (let i = 0; (await member.client.status()).dbSize < bytes; i++) {
    await scene.put(`/fill/${i}`, 100_000);
    // The size grows only when the member commits, which a hash forces.
    await scene.etcd.hashKv(member.clientUrl, 0).catch(() => {});
  }
}

async function addUnstarted(scene: Scene, kind: 'voter' | 'learner'): Promise<string> {
  await addMember(scene.etcd, `http://${await closedEndpoint()}`, kind);
  const { members } = await scene.etcd.memberList();
  return idToHex(members.find(({ name }) => name === '')?.ID ?? 0n);
}

/** Gives each member a second client port with a certificate that is valid for this many days. */
async function withCertificates(days: number[]): Promise<Scene> {
  const authority = new Authority(folder());
  const urls = (await freePorts(3)).map((port) => `https://127.0.0.1:${port}`);
  const scene = await Scene.start({
    advertise: (i) => urls[i] as string,
    async beforeStart({ members }) {
      for (const [i, member] of members.entries()) {
        const { cert, key } = await authority.sign(member.name, 'IP:127.0.0.1', days[i]);
        member.setFlag('listen-client-urls', `${member.clientUrl},${urls[i]}`);
        member.setFlag('cert-file', cert);
        member.setFlag('key-file', key);
      }
    },
  });
  scene.endpoints = urls;
  scene.ca = authority.ca;
  return scene;
}

function watchRequest(key: string): WatchRequest {
  const value = { key: Buffer.from(key) };
  return WatchRequest.fromPartial({ requestUnion: { $case: 'createRequest', value } });
}

export function folder(): string {
  const dir = tempDir();
  onTestFinished(() => removeDir(dir));
  return dir;
}
