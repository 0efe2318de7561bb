import { join } from 'node:path';
import { TestCluster, type TestMember } from '../../support/cluster.ts';
import { etcdctlAlone } from './etcdctl.ts';

/** The output of `etcdctl snapshot status`. */
export interface SnapshotStatus {
  hash: number;
  revision: number;
  totalKey: number;
  totalSize: number;
}

/** Saves a snapshot of the target with the real etcdctl, and returns its path. */
export async function saveSnapshot(target: TestMember, dir: string): Promise<string> {
  const path = join(dir, `${target.engine}-${Date.now()}.db`);
  await etcdctlAlone(['--endpoints', target.address, 'snapshot', 'save', path]);
  return path;
}

/** Returns a snapshot's status. bbolt checks every page of the file first. */
export async function snapshotStatus(path: string): Promise<SnapshotStatus> {
  return JSON.parse(await etcdctlAlone(['snapshot', 'status', path, '-w', 'json']));
}

/** Restores the file with the real etcdctl and starts a real etcd on the result. */
export async function startRestored(path: string): Promise<TestMember> {
  const etcd = (await TestCluster.prepare({ engine: 'etcd' })).at(0);
  const { name, dataDir, peerUrl } = etcd;
  const flags = ['--name', name, '--data-dir', dataDir, '--initial-cluster', `${name}=${peerUrl}`];
  flags.push('--initial-advertise-peer-urls', peerUrl);
  await etcdctlAlone(['snapshot', 'restore', path, ...flags]);
  await etcd.start();
  return etcd;
}
