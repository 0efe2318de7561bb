// @module-tag full
/** Compares the scan of a downloaded copy with the scan of the etcd that it came from. */
import { tmpdir } from 'node:os';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { retainedBytes, type ScanProgress } from '#contract/storage/usage.ts';
import { Access } from '#remote/access.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { putPairs } from '#test/bench/put-pairs.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { Cluster, type EquippedCluster } from '../clusters/cluster.ts';
import { lastItem } from '../testing/last-item.ts';
import { PartialUsage } from './partial-usage.ts';
import type { RetainedVersion } from './retained-version.ts';
import type { CopyRequest } from './store-copy.ts';
import { UsageInspector } from './usage.ts';
import { scanVersions } from './version-scan.ts';

const { signal } = new AbortController();
/** More than one page of versions, and more than the sampler takes. */
const MANY = 9_000;
const LARGE_BYTES = 1_200_000;

/** Returns a line for each version, with the values of the even revisions. */
async function scan(etcd: EtcdConnection, prefix: string): Promise<string[]> {
  const lines: string[] = [];
  const needsValue = ({ revision }: RetainedVersion) => revision % 2 === 0;
  const add = (version: RetainedVersion) => {
    const { key, value, bytes, revision, isDeletion, isCurrent, isKeyDeleted } = version;
    const text = needsValue(version) && !isDeletion ? value?.toString('hex', 0, 8) : '';
    const flags = [isDeletion, isCurrent, isKeyDeleted];
    lines.push([key.toString('hex'), text, bytes, revision, ...flags].join());
  };
  const options = { prefix: Buffer.from(prefix), isPaced: false, clock: systemClock, signal };
  await scanVersions(etcd, options, () => ({ add, needsValue }));
  return lines;
}

describe.skipIf(!hasEtcd)('a copy of a store', () => {
  let member: TestMember;
  let cluster: EquippedCluster;
  let deletedAt = 0;

  beforeAll(async () => {
    member = await startMember('etcd');
    const target = { id: 'far', endpoints: [member.clientUrl], access: new Access() };
    const flags = { throwAway: false, readOnly: false, guarded: false };
    const traits = { name: 'far', engine: null, color: null, group: null, ...flags };
    const times = { clock: systemClock, wallClockMs: Date.now };
    cluster = await Cluster.remote(target, () => traits, tmpdir(), times).equipped();
    const { client } = member;
    await putPairs(cluster.etcd, MANY, (i) => [`/many/${i + MANY}`.padEnd(20), `${i}`.padEnd(80)]);
    for (const key of ['/a/kept', '/a/again', '/a/old', '/a/old']) await client.put(key, key);
    const { header } = await cluster.etcd.deleteRange({ key: Buffer.from('/a/again') });
    deletedAt = header?.revision ?? 0;
    for (const key of ['/a/again', '/a/\0键', '/a/gone']) await client.put(key, '');
    for (const fill of 'xyz') await client.put('/large', fill.repeat(LARGE_BYTES));
    for (const key of ['/a/gone', '/a/old']) await client.delete(key);
  });
  afterAll(async () => {
    cluster?.dispose();
    await member?.dispose();
  });

  it.each([
    ['', [3 * LARGE_BYTES, 100 * MANY]],
    ['/m', [100 * MANY]],
  ])('estimates the sizes below "%s" from its download', async (prefix, sizes) => {
    let nowMs = 0;
    const clock = { ...systemClock, nowMs: () => nowMs };
    const openCopy = (...request: CopyRequest) => cluster.storage.openCopy(...request);
    const sent: ScanProgress[] = [];
    const usage = new PartialUsage(Buffer.from(prefix), { clock, openCopy }, (one) =>
      sent.push(one),
    );
    await (await usage.openCopy(signal)).close();
    for (nowMs of [0, 1_000, 1_001])
      usage.report({ phase: 'keys', done: 1, total: 2, bytesRead: 0 });
    expect(sent.map(({ partial }) => partial?.isSampled)).toEqual([undefined, true]);
    const entries = prefix === '' ? sent[1]?.partial?.children : [sent[1]?.partial?.totals];
    // Free pages hold earlier copies of some rows, which the estimate also counts.
    for (const [i, bytes] of sizes.entries()) {
      const entry = entries?.[i];
      expect(entry && retainedBytes(entry)).toBeGreaterThan(0.9 * bytes);
    }
  });

  it.each(['before', 'after'])('has the same versions %s a compaction', async (when) => {
    if (when === 'after') await cluster.etcd.compact({ revision: deletedAt, physical: true });
    const copy = await cluster.storage.openCopy(signal);
    onTestFinished(() => copy.close());
    for (const prefix of ['', '/a/', '/none']) {
      expect(await scan(copy.etcd, prefix)).toEqual(await scan(cluster.etcd, prefix));
    }
  });

  it('is abandoned if its download is cancelled', async () => {
    const controller = new AbortController();
    const opening = cluster.storage.openCopy(controller.signal, () => controller.abort());
    await expect(opening).rejects.toMatchObject({ name: 'AbortError' });
  });

  it('leaves the writes and the time of its download out of the overhead and the write rate', async () => {
    const { etcd, monitor, storage } = cluster;
    const putLarge = (i: number) => member.client.put(`/later/${i}`, 'v'.repeat(LARGE_BYTES));
    // This history is too large to replay, so the scan downloads a snapshot.
    for (let i = 0; i < 170; i++) await putLarge(i);
    const { revision, atMs } = await monitor.freshOverview();
    let downloadMs = 0;
    const overview = monitor.overview.bind(monitor);
    const clockSpy = vi.spyOn(monitor, 'overview');
    clockSpy.mockImplementation(() => ({ ...overview(), atMs: atMs + downloadMs }));
    onTestFinished(() => clockSpy.mockRestore());
    const usage = new UsageInspector({
      etcd,
      monitor,
      clock: systemClock,
      openCopy: async (...request) => {
        const copy = await storage.openCopy(...request);
        for (let i = 0; i < 30; i++) await putLarge(i);
        downloadMs = 240_000;
        return copy;
      },
      timeline: () => [{ atMs: atMs - 60_000, revision: (revision ?? 0) - 10 }],
      user: () => null,
      isInUseStale: () => false,
    });
    const input = { clusterId: 'far', prefix: new Uint8Array() };
    await lastItem<ScanProgress>((sink) => usage.open({ ...input, ifExpensive: 'copy' }, sink));
    const { scan } = usage.report({ ...input, order: 'bytes', limit: 1 }) ?? {};
    expect([downloadMs, scan?.observedMs]).toEqual([240_000, 60_000]);
    expect(scan?.file?.overheadBytes).toBeLessThan(10 * LARGE_BYTES);
  });
});
