// @module-tag full
/** Samples known workloads on real servers. */
import { randomUUID } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import type { CallInput } from '#contract/calls.ts';
import { SAMPLE_MS, type WriteSample } from '#contract/storage/writes.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE, hasEtcd } from '#remote/testing/etcd.ts';
import { SlowLink } from '#remote/testing/slow-link.ts';
import { etcdctl, removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { openApp, TestClient, text } from '../../testing/client.ts';
import { finalItem } from '../../testing/history-scene.ts';
import { MAX_SAMPLED_BYTES } from './bounded-watch.ts';

const KIB = 1024;

async function start(flags: string[] = []) {
  const member = await startMember(ANY_ENGINE, flags);
  const etcd = new EtcdConnection([member.clientUrl]);
  const dir = tempDir();
  const app = await openApp(dir);
  const client = new TestClient(app);
  const writers: (() => Promise<void>)[] = [];
  const stopWriters = () => Promise.all(writers.splice(0).map((stop) => stop()));
  onTestFinished(async () => {
    await stopWriters();
    await app.close();
    etcd.dispose();
    await member.dispose();
    removeDir(dir);
  });
  const put = (key: string, bytes: number) =>
    etcd.put({ key: Buffer.from(key), value: Buffer.alloc(bytes) });
  /** Writes as fast as the server responds. */
  const keepWriting = (name: () => string, bytes: number): void => {
    let isWriting = true;
    const writing = (async () => {
      while (isWriting) await put(name(), bytes);
    })();
    writers.push(() => {
      isWriting = false;
      return writing;
    });
  };
  const connect = async (options: Partial<CallInput<'clusters.addRemote'>> = {}) => {
    const profile = { name: randomUUID(), endpoints: [member.clientUrl], ...options };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);
    const sample = (durationMs = 500) =>
      finalItem(client, 'storage.sampleWrites', { clusterId, durationMs });
    return { clusterId, sample };
  };
  return { member, etcd, client, put, keepWriting, stopWriters, connect };
}

const upload = () => `/app/uploads/${randomUUID()}`;
const namesOf = ({ targets }: WriteSample) => targets.map(({ key }) => text(key));

async function openLink(clientUrl: string, bitsPerSecond?: number): Promise<SlowLink> {
  const link = await SlowLink.open({ roundTripMs: 20, bitsPerSecond });
  onTestFinished(() => link.close());
  link.leadsTo(clientUrl);
  return link;
}

it('names the folder that grows, and still names it after its writer has stopped', async () => {
  const { keepWriting, stopWriters, connect } = await start();
  const { sample } = await connect();
  keepWriting(() => '/app/heartbeat', 10);
  keepWriting(upload, 4 * KIB);
  const busy = await sample();
  expect(namesOf(busy)).toEqual(['/app/uploads/']);
  expect(busy.targets[0]?.createdShare).toBe(1);
  await stopWriters();
  const idle = await sample(100);
  expect(idle).toMatchObject({ writes: 0, targets: [], gaps: [], isDone: true });
  expect(text(idle.earlier?.key)).toBe('/app/uploads/');
});

describe('a sample', () => {
  it('stops receiving at its limit, and extrapolates the rate', async () => {
    expectToCross('storage: sample of writes at its limit');
    const { member, keepWriting, connect } = await start();
    const link = await openLink(member.clientUrl, 40e6);
    const { sample } = await connect({ endpoints: [link.url] });
    keepWriting(upload, 256 * KIB);
    const result = await sample(5_000);
    expect([namesOf(result), result.gaps]).toEqual([['/app/uploads/'], ['estimated']]);
    expect(link.deliveredBytes.back).toBeLessThan(2 * MAX_SAMPLED_BYTES);
    expect((result.bytesPerSecond * result.periodMs) / 1_000).toBeGreaterThan(result.bytes);
  });

  it('names a burst that ended before it started', async () => {
    const { client, put, connect } = await start();
    const { clusterId, sample } = await connect();
    const { items } = client.open('storage.follow', { clusterId });
    await until('two sizes', () => (items.at(-1)?.samples.length ?? 0) >= 2);
    for (let i = 0; i < 40; i++) await put(upload(), 48 * KIB);
    await until('the size', () => (items.at(-1)?.samples.at(-1)?.inUseBytes ?? 0) > 1_800 * KIB);
    expect(await sample(100)).toMatchObject({ writes: 40, targets: [{ keys: 40 }] });
  });

  it('names the current writer if a recent burst has been compacted', async () => {
    const { etcd, client, put, keepWriting, connect } = await start();
    const { clusterId, sample } = await connect();
    const { items } = client.open('storage.follow', { clusterId });
    await until('two sizes', () => (items.at(-1)?.samples.length ?? 0) >= 2);
    for (let i = 0; i < 40; i++) await put(upload(), 48 * KIB);
    await until('the size', () => (items.at(-1)?.samples.at(-1)?.inUseBytes ?? 0) > 1_800 * KIB);
    const { header } = await put(upload(), 1);
    await etcd.compact({ revision: header?.revision ?? 0, physical: false });
    keepWriting(upload, 4 * KIB);
    expect(namesOf(await sample())).toEqual(['/app/uploads/']);
  });

  it('keeps its result, marked as interrupted, if the connection is lost', async () => {
    const { member, client, keepWriting, connect } = await start();
    const link = await openLink(member.clientUrl);
    const { clusterId } = await connect({ endpoints: [link.url] });
    keepWriting(() => '/app/heartbeat', 10);
    const { items, ends } = client.open('storage.sampleWrites', { clusterId });
    await until('a result', () => items.length > 0);
    link.close();
    await until('the end', () => ends.length > 0);
    expect([ends, items.at(-1)?.gaps]).toEqual([[undefined], ['interrupted']]);
    expect(items.slice(-1).flatMap(namesOf)).toEqual(['/app/heartbeat']);
  });

  it.runIf(hasEtcd)(
    'covers only what a restricted user may read, and is marked as restricted',
    async () => {
      const { member, client, connect } = await start();
      const ctl = (line: string) => etcdctl([member.clientUrl], ...line.split(' '));
      ctl('role add shop');
      ctl('role grant-permission shop read /shop/ --prefix');
      ctl('role grant-permission shop read /till/ --prefix');
      for (const name of ['root', 'mia', 'guest']) ctl(`user add ${name}:secret`);
      ctl('user grant-role root root');
      ctl('user grant-role mia shop');
      ctl('auth enable');
      const { clusterId } = await connect({ user: { name: 'mia', password: 'secret' } });
      const { items } = client.open('storage.sampleWrites', { clusterId });
      await until('a result', () => items.length > 0);
      for (const key of ['/hidden/a', '/shop/a', '/till/a']) ctl(`--user root:secret put ${key} v`);
      const result = await until('the writes', () => items.find(({ writes }) => writes >= 2));
      expect([namesOf(result), result.gaps]).toEqual([['/shop/a', '/till/a'], ['restricted']]);
      const guest = await connect({ user: { name: 'guest', password: 'secret' } });
      await expect(guest.sample()).rejects.toMatchObject({ code: 'PermissionDenied' });
    },
  );
});

it.each([0, 200])(
  'names the last writer of a full database, %i deletions after the alarm',
  async (deletions) => {
    const { etcd, put, connect } = await start([`--quota-backend-bytes=${4 * KIB * KIB}`]);
    const sessions = Array.from({ length: deletions }, (_, i) => `/sessions/${i}`);
    await Promise.all(sessions.map((key) => put(key, 10)));
    const fill = async () => {
      for (;;) await Promise.all([put('/app/heartbeat', 10), put(upload(), 48 * KIB)]);
    };
    await expect(fill()).rejects.toMatchObject({ code: 'NoSpace' });
    await Promise.all(sessions.map((key) => etcd.deleteRange({ key: Buffer.from(key) })));
    const { sample } = await connect();
    const [top] = (await sample(SAMPLE_MS)).beforeAlarm ?? [];
    expect([text(top?.key), top?.share]).toEqual(['/app/uploads/', expect.closeTo(1, 1)]);
  },
);
