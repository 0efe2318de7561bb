/** Takes a held lock through every way of writing keys. The window's ways send the requests of its dialogs. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CompareSide } from '#contract/compare/compare.ts';
import type { CompareKind } from '#contract/compare/kinds.ts';
import type { BulkAction } from '#contract/keys/bulk.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { prepareSeed } from '#services/clusters/setup/seed.ts';
import { bytes } from '#services/testing/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { runInProcess } from '../../testing/in-process.ts';
import { type RunningApp, runningApp } from '../../testing/running-app.ts';

type ClusterName = 'own' | 'other';

/** A folder of the cluster `own`, whose only key is a held lock. */
interface Scene {
  folder: string;
  lock: string;
  lease: bigint;
  /** The revision that created the lock. */
  revision: number;
}

/** Returns the exit code, or null in the window. */
type Write = (includesLeased: boolean) => Promise<number | null>;

interface Way {
  title: string;
  /** Runs while the lock is held. */
  prepare(scene: Scene): Promise<Write> | Write;
  /** A restore writes the lock's own key, which has been deleted. A copy writes to `other` or below /copy. */
  kind: 'restore' | 'copy';
}

const dataDir = tempDir();
let app: RunningApp;
const clusters = {} as Record<
  ClusterName,
  { member: TestMember; etcd: EtcdConnection; id: string }
>;

const keys = (line: string) => runInProcess(['keys', ...line.split(' '), '--data-dir', dataDir]);
const command =
  (line: string): Write =>
  async (includesLeased) =>
    (await keys(includesLeased ? `${line} --include-leased` : line)).code;

function saveSnapshot({ lease }: Scene): string {
  const file = join(dataDir, `${lease}.db`);
  etcdctl('--endpoints', clusters.own.member.clientUrl, 'snapshot', 'save', file);
  return file;
}

async function exported({ folder, lease }: Scene, format: string): Promise<string> {
  const file = join(dataDir, `${lease}.${format}`);
  await keys(`export --prefix ${folder} -o ${file} --cluster own`);
  return file;
}

const copied = (folder: string) => `/copy${folder}`;

/** The dialogs disable their button if there is nothing to write, and the app rejects such a run. */
const ignoreEmptyRun = (error: unknown) =>
  expect(error).toMatchObject({ code: 'FailedPrecondition' });

function apply(left: CompareSide, to: ClusterName, folder: string): Write {
  return async (includesLeased) => {
    const clusterId = clusters[to].id;
    const kinds: CompareKind[] = ['left', 'changed'];
    const selection = { filter: { kinds, text: '' }, isAll: true, folders: [], keys: [] };
    const sides = { left, right: { clusterId, prefix: bytes(folder) } };
    await app.client.follow('compare.run', sides, async ({ id, isDone }) => {
      if (!isDone) return false;
      const input = {
        clusterId,
        id,
        to: 'right',
        selection,
        rules: { overwrite: true, includesLeased },
      } as const;
      await app.client.follow('compare.apply', input, () => false).catch(ignoreEmptyRun);
      return true;
    });
    return null;
  };
}

const sideOf = (folder: string, revision = 0): CompareSide => ({
  clusterId: clusters.own.id,
  prefix: bytes(folder),
  revision,
});

function duplicate({ lock, revision }: Scene): Write {
  return async (includesLeased) => {
    const names = { from: bytes(lock), to: bytes(copied(lock)) };
    const action: BulkAction = { kind: 'copy', ...names };
    const scope = { kind: 'keys' as const, keys: [names.from] };
    const input = {
      clusterId: clusters.own.id,
      scope,
      action,
      rules: { includesLeased },
      revision,
    };
    await app.client.follow('keys.bulkRun', input, () => false);
    return null;
  };
}

const way = (kind: Way['kind'], title: string, prepare: Way['prepare']): Way => ({
  kind,
  title,
  prepare,
});

const WAYS: Way[] = [
  way('copy', 'a copy', ({ folder }) =>
    command(`copy --prefix ${folder} --to ${copied(folder)} --cluster own`),
  ),
  way('copy', 'a duplicate in the window', duplicate),
  way('copy', 'a copy to another cluster', ({ lock }) =>
    command(`copy ${lock} --cluster own --to-cluster other`),
  ),
  way('copy', 'a copy of a revision to another name', ({ lock, revision }) =>
    command(`copy ${lock} --to ${copied(lock)} --rev ${revision} --cluster own`),
  ),
  way('copy', 'a copy of a snapshot to another cluster', (scene) =>
    command(`copy ${scene.lock} --snapshot ${saveSnapshot(scene)} --to-cluster other`),
  ),
  way('copy', 'a comparison of two clusters', ({ folder }) =>
    apply(sideOf(folder), 'other', folder),
  ),
  way('copy', 'a comparison of two folders', ({ folder }) =>
    apply(sideOf(folder), 'own', copied(folder)),
  ),
  ...['jsonl', 'json', 'yaml', 'csv', 'env'].map((format) =>
    way('copy', `an import of ${format} into another cluster`, async (scene) => {
      const prefix = format === 'env' ? ` --to ${scene.folder}` : '';
      return command(`import ${await exported(scene, format)} --cluster other${prefix}`);
    }),
  ),
  way('copy', 'an import under another name', async (scene) =>
    command(`import ${await exported(scene, 'jsonl')} --to /copy --cluster own`),
  ),
  // A YAML export has no lease IDs.
  ...['jsonl', 'csv'].map((format) =>
    way('restore', `an import of ${format} into its own cluster`, async (scene) =>
      command(`import ${await exported(scene, format)} --cluster own`),
    ),
  ),
  way('restore', 'a copy of a revision', ({ lock, revision }) =>
    command(`copy ${lock} --rev ${revision} --cluster own`),
  ),
  way('restore', 'a copy of a snapshot', (scene) =>
    command(`copy ${scene.lock} --snapshot ${saveSnapshot(scene)} --to-cluster own`),
  ),
  way('restore', 'a comparison with a revision', ({ folder, revision }) =>
    apply(sideOf(folder, revision), 'own', folder),
  ),
  way('restore', 'a revert', ({ folder, revision }) =>
    command(`revert ${revision + 1} --prefix ${folder} --yes --cluster own`),
  ),
  way('restore', 'a restore of a deleted key', ({ lock }) =>
    command(`restore ${lock} --cluster own`),
  ),
  way('restore', 'a restore of a version', ({ lock, revision }) =>
    command(`restore ${lock} --rev ${revision} --cluster own`),
  ),
  way('restore', 'the undo of a bulk deletion', async ({ folder }) => {
    const { stdout } = await keys(`delete --prefix ${folder} --json --cluster own`);
    return command(`undo ${JSON.parse(stdout).id} --cluster own`);
  }),
  way('restore', 'the undo of a deletion in the window', async ({ lock, revision }) => {
    const input = {
      clusterId: clusters.own.id,
      keys: [bytes(lock)],
      expectModRevision: revision,
      undoable: true,
    };
    const { undoId } = await app.client.call('keys.delete', input);
    return command(`undo ${undoId} --cluster own`);
  }),
];

describe.runIf(hasEtcd)('a held lock', () => {
  beforeAll(async () => {
    app = await runningApp(dataDir);
    for (const name of ['own', 'other'] as const) {
      const member = await startMember('etcd');
      const endpoints = [member.clientUrl];
      const { id } = await app.client.call('clusters.addRemote', { name, endpoints });
      clusters[name] = { member, etcd: new EtcdConnection(endpoints), id };
    }
  });
  afterAll(async () => {
    await app.close('stop');
    for (const { etcd, member } of Object.values(clusters)) {
      etcd.dispose();
      await member.dispose();
    }
    removeDir(dataDir);
  });

  const grant = async () => (await clusters.own.etcd.leaseGrant({ ID: 0n, TTL: 3_600 })).ID;
  const put = (key: string, value: string, lease: bigint) =>
    clusters.own.etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease });

  async function holdLock(): Promise<Scene> {
    const lease = await grant();
    const folder = `/${lease}/`;
    const { header } = await put(`${folder}leader`, 'first', lease);
    return { folder, lock: `${folder}leader`, lease, revision: header?.revision ?? 0 };
  }

  /** Returns the lease of every key of the scene in both clusters. */
  async function leasesOf({ folder }: Scene): Promise<bigint[]> {
    const everything = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
    const all = await Promise.all(
      Object.values(clusters).map(({ etcd }) => etcd.range(everything)),
    );
    return all.flatMap(({ kvs }) =>
      kvs.flatMap(({ key, lease }) => (key.includes(folder) ? lease : [])),
    );
  }

  const release = ({ lock }: Scene) => clusters.own.etcd.deleteRange({ key: Buffer.from(lock) });

  it.for(WAYS.filter(({ kind }) => kind === 'copy'))(
    'is left out of $title, unless it is included',
    async ({ prepare }) => {
      const scene = await holdLock();
      const write = await prepare(scene);
      expect((await write(false)) ?? 1).toBe(1);
      expect(await leasesOf(scene)).toEqual([scene.lease]);
      expect((await write(true)) ?? 0).toBe(0);
      expect(await leasesOf(scene)).toEqual([scene.lease, 0n]);
    },
  );

  const restores = WAYS.filter(({ kind }) => kind === 'restore');

  it.for(restores)('gets its lease back in $title', async ({ prepare }) => {
    const scene = await holdLock();
    const write = await prepare(scene);
    await release(scene);
    expect((await write(false)) ?? 0).toBe(0);
    expect(await leasesOf(scene)).toEqual([scene.lease]);
  });

  it.for(restores)('is left out of $title once its lease has ended', async ({ prepare }) => {
    const scene = await holdLock();
    const write = await prepare(scene);
    await clusters.own.etcd.leaseRevoke(scene.lease);
    expect((await write(false)) ?? 1).toBe(1);
    expect(await leasesOf(scene)).toEqual([]);
    expect((await write(true)) ?? 0).toBe(0);
    expect(await leasesOf(scene)).toEqual([0n]);
  });

  it.for(['restore LOCK', 'copy LOCK --overwrite'])(
    'of a former leader replaces that of the new one only on request, in keys %s',
    async (line) => {
      const scene = await holdLock();
      const successor = await grant();
      await put(scene.lock, 'second', successor);
      const write = command(
        `${line.replace('LOCK', scene.lock)} --rev ${scene.revision} --cluster own`,
      );
      const value = async () => (await keys(`get ${scene.lock} --cluster own`)).stdout.trim();
      expect([await write(false), await value()]).toEqual([1, 'second']);
      expect([await write(true), await value()]).toEqual([0, 'first']);
      expect(await leasesOf(scene)).toEqual([successor]);
    },
  );

  it('is restored by the command that is suggested after an undo has skipped it', async () => {
    const scene = await holdLock();
    await put(`${scene.folder}config`, 'kept', 0n);
    const idOf = async (line: string) =>
      JSON.parse((await keys(`${line} --json --cluster own`)).stdout).id;
    const deletion = await idOf(`delete --prefix ${scene.folder} --yes`);
    await clusters.own.etcd.leaseRevoke(scene.lease);
    const { stderr } = await keys(`operations ${await idOf(`undo ${deletion}`)} --cluster own`);
    expect(await leasesOf(scene)).toEqual([0n]);
    const [suggested = ''] = /undo \S+ --include-leased --cluster own/.exec(stderr) ?? [];
    const preview = JSON.parse((await keys(`${suggested} --dry-run --json`)).stdout);
    expect(preview).toMatchObject({ restores: 1, skipped: 0 });
    expect([(await keys(suggested)).code, await leasesOf(scene)]).toEqual([0, [0n, 0n]]);
    expect((await keys(suggested)).stderr).toContain('already been undone');
  });

  it('stays deleted if a revert overwrites its expiry', async () => {
    const scene = await holdLock();
    await put(scene.lock, 'second', scene.lease);
    await clusters.own.etcd.leaseRevoke(scene.lease);
    const write = command(
      `revert ${scene.revision + 1} --overwrite ${scene.lock} --yes --cluster own`,
    );
    expect([await write(false), await leasesOf(scene)]).toEqual([1, []]);
    expect([await write(true), await leasesOf(scene)]).toEqual([0, [0n]]);
  });

  it('keeps its lease if it is moved', async () => {
    const scene = await holdLock();
    const { code } = await keys(`move ${scene.lock} --to ${copied(scene.lock)} --cluster own`);
    expect([code, await leasesOf(scene)]).toEqual([0, [scene.lease]]);
  });

  it.for(['copy', 'move'])('keeps its lease if a %s overwrites it', async (verb) => {
    const scene = await holdLock();
    await put('/plain', 'second', 0n);
    const { stdout } = await keys(`${verb} /plain --to ${scene.lock} --overwrite --cluster own`);
    expect([stdout.slice(0, 5), await leasesOf(scene)]).toEqual(['1 key', [scene.lease]]);
  });

  it('is left out of a seed, and counted', async () => {
    const scene = await holdLock();
    await put(`${scene.folder}config`, 'kept', 0n);
    const { pages = [], file } = await prepareSeed(await exported(scene, 'jsonl'), {}, dataDir);
    const seeded = (await Array.fromAsync(pages)).flat().map(({ key }) => `${key}`);
    expect([seeded, file?.leased]).toEqual([[`${scene.folder}config`], 1]);
  });
});
