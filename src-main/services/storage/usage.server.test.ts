// @module-tag full
/** Checks the usage scan against known workloads on real servers. */
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { type ClusterOptions, removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { addVersion, emptyTotals } from './usage-totals.ts';
import { scanVersions, type VersionScanOptions } from './version-scan.ts';

const MIB = 1024 * 1024;
const ALL = new Uint8Array();
const LATEST = builtEtcd('3.7.4');

async function start({ engine, ...options }: ClusterOptions) {
  const member = await startMember(engine, [], options);
  const etcd = new EtcdConnection([member.clientUrl]);
  onTestFinished(async () => {
    etcd.dispose();
    await member.dispose();
  });
  /** Writes a version of exactly `size` bytes, including its key. */
  const put = async (key: string, size: number) => {
    const value = Buffer.alloc(size - key.length, 'v');
    return (await etcd.put({ key: Buffer.from(key), value })).header?.revision ?? 0;
  };
  const scan = async (change: Partial<VersionScanOptions> = {}) => {
    const { signal } = new AbortController();
    const all = { prefix: ALL, isPaced: false, clock: systemClock, signal, ...change };
    const { collector } = await scanVersions(etcd, all, (bounds) => {
      const totals = emptyTotals();
      return {
        totals,
        add: (version: Parameters<typeof addVersion>[1]) => addVersion(totals, version, bounds),
      };
    });
    return collector.totals;
  };
  return { member, etcd, put, scan };
}

async function connect(address: string) {
  const dir = tempDir();
  const app = await openApp(dir);
  onTestFinished(async () => {
    await app.close();
    removeDir(dir);
  });
  const client = new TestClient(app);
  const { id } = await client.call('clusters.addRemote', { name: 'far', endpoints: [address] });
  return { client, clusterId: id };
}

async function explainsKnownWorkload(options: ClusterOptions): Promise<void> {
  const hasQuota = options.engine !== 'database';
  const { member, etcd, put } = await start(options);
  await put('/registry/compacted', 5_000);
  await etcd.deleteRange({ key: Buffer.from('/registry/compacted') });
  let revision = 0;
  for (let i = 0; i < 72; i++) revision = await put(`/registry/pods/${i}`, MIB / 4);
  await etcd.compact({ revision, physical: true });
  for (let i = 0; i < 60; i++) await put('/registry/configmaps/shop/state', 700_000);
  await put('/registry/events/gone', MIB);
  await etcd.deleteRange({ key: Buffer.from('/registry/events/gone') });
  // The file's size depends on how the server batched the writes, so the quota is set afterwards.
  let quotaBytes = 0;
  if (hasQuota) {
    const fileBytes = async () => (await etcd.status(member.clientUrl)).dbSize;
    await until('the writes are in the file', async () => (await fileBytes()) > 58 * MIB);
    quotaBytes = Math.round(1.2 * (await fileBytes()));
    await member.kill('SIGTERM');
    member.setFlag('quota-backend-bytes', String(quotaBytes));
    await member.start();
    await until('the client has reconnected', () => fileBytes().catch(() => undefined));
  }

  const { client, clusterId } = await connect(member.address);
  const plan = await client.call('storage.usagePlan', { clusterId, prefix: ALL });
  expect(plan).toMatchObject({ keys: 73, revisions: 62, isHeavy: false });
  const stream = client.open('storage.scanUsage', { clusterId, prefix: ALL });
  await until('the scan ends', () => stream.ends.length > 0, 60_000);
  expect(stream.ends).toEqual([undefined]);
  const report = await client.call('storage.usage', {
    clusterId,
    prefix: ALL,
    order: 'bytes',
    limit: 3,
  });
  const tombstone = '/registry/events/gone'.length;
  const sizes = { currentBytes: 18 * MIB + 700_000, historyBytes: 59 * 700_000 + MIB + tombstone };
  expect(report?.totals).toMatchObject({ ...sizes, keys: 73, versions: 134, writes: 62 });
  // Each value was read once.
  expect(stream.items.at(-1)?.bytesRead).toBeLessThan(
    sizes.currentBytes + sizes.historyBytes + 5_000,
  );
  expect(report?.children.map(({ key }) => text(key))).toEqual(
    ['configmaps', 'pods', 'events'].map((kind) => `/registry/${kind}/`),
  );
  expect(report?.topKeys.slice(0, 2)).toMatchObject([
    { key: bytes('/registry/configmaps/shop/state'), versions: 60, currentBytes: 700_000 },
    { key: bytes('/registry/events/gone'), isDeleted: true, historyBytes: MIB + tombstone },
  ]);
  if (!hasQuota) return;

  const { dbSize } = await etcd.status(member.clientUrl);
  const { totalBytes = 0, overheadBytes = 0, freeBytes = 0 } = report?.scan.file ?? {};
  expect(report?.scan.file).toMatchObject({ ...sizes, totalBytes: dbSize });
  expect(sizes.currentBytes + sizes.historyBytes + overheadBytes + freeBytes).toBe(totalBytes);
  expect(overheadBytes).toBeLessThan(0.1 * totalBytes);
  // No view follows the storage.
  const { cluster } = await client.overviewWhere(
    clusterId,
    (overview) => overview.cluster.quotaWarning !== undefined,
    'the quota warning',
  );
  const quotaWarning = { quotaBytes, percent: Math.floor((100 * dbSize) / quotaBytes) };
  expect(cluster).toMatchObject({ health: 'degraded', quotaWarning });
}

describe('one key with 60 large versions among 18 MiB of other keys', () => {
  it.runIf(hasEtcd)('is found on etcd', () => explainsKnownWorkload({ engine: 'etcd' }));
  it('is found on a Raftdeck node', () => explainsKnownWorkload({ engine: 'raftdeck' }));
  it.runIf(LATEST)('is found on etcd 3.7', () =>
    explainsKnownWorkload({ engine: 'etcd', command: [LATEST ?? ''] }),
  );
  it.runIf(hasPostgres)('is found on a database', () =>
    explainsKnownWorkload({ engine: 'database' }),
  );
});

describe.each(['raftdeck', 'etcd'] as const)('a scan of %s', (engine) => {
  beforeEach(({ skip }) => skip(engine === 'etcd' && !hasEtcd));

  it('handles an empty store, a prefix, a compaction and a cancellation', async () => {
    const { etcd, put, scan } = await start({ engine });
    expect(await scan()).toEqual(emptyTotals());
    for (const key of ['/a/1', '/a/1', '/a/2']) await put(key, 100);
    await etcd.deleteRange({ key: Buffer.from('/a/2') });
    const revision = await put('/b', 100);
    // The last change of the prefix is a deletion, and not the last revision.
    const totals = { keys: 1, versions: 4, currentBytes: 100, historyBytes: 204 };
    expect(await scan({ prefix: bytes('/a/') })).toMatchObject(totals);
    expect(await scan({ prefix: bytes('/none/') })).toEqual(emptyTotals());

    const controller = new AbortController();
    const cancelled = scan({ signal: controller.signal, onProgress: () => controller.abort() });
    await expect(cancelled).rejects.toMatchObject({ name: 'AbortError' });

    // The pace pauses the scan after the large values, and the compaction happens in that pause.
    for (let i = 0; i < 3; i++) await put(`/c/${i}`, MIB);
    await etcd.compact({ revision: revision + 3, physical: true });
    await put('/c/0', 100);
    const newest = await put('/c/1', 100);
    let compaction: Promise<unknown> | undefined;
    const clock = {
      nowMs: () => 0,
      setTimer: (delayMs: number, callback: () => void) => {
        compaction ??= etcd.compact({ revision: newest, physical: true });
        let cancel = () => {};
        void compaction.then(() => (cancel = systemClock.setTimer(delayMs, callback)));
        return () => cancel();
      },
    };
    expect(await scan({ isPaced: true, clock })).toMatchObject({ keys: 5, historyBytes: 0 });
  });

  it('counts each version once in a long history and in a fragmented revision', async () => {
    const { etcd, put, scan } = await start({ engine });
    const write = async (writer: number) => {
      for (let i = 0; i < 90; i++) await put(`/${writer}/${i % 30}`.padEnd(700, 'k'), 800);
    };
    await Promise.all(Array.from({ length: 100 }, (_, writer) => write(writer)));
    await etcd.deleteRange({ key: Buffer.from('/'), rangeEnd: Buffer.from('0') });
    const historyBytes = 9_000 * 800 + 3_000 * 700;
    expect(await scan({ isPaced: true })).toMatchObject({
      keys: 0,
      versions: 12_000,
      historyBytes,
    });
  });
});
