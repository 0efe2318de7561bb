/** Checks which parts of a long history of small values are replayed, on a real etcd. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '#test/support/client.ts';
import { inFull } from '#test/support/full.ts';
import { ANY_RANGE_REVISIONS } from '../keys/revisions/replay-meter.ts';
import { inParallel } from '../shared/parallel.ts';
import { bytes, text } from '../testing/client.ts';
import { below, HistoryScene } from '../testing/history-scene.ts';

describe.skipIf(!hasEtcd)('a long history', inFull, () => {
  it('is complete for a quiet prefix, and is read from lists for a busy one', async () => {
    expectToCross('replay: long history', 'replay: busy range');
    const scene = await HistoryScene.start();
    const { client, clusterId } = scene;
    const writer = new TestClient(scene.etcd.at(0).clientUrl);
    onTestFinished(() => writer.close());
    await writer.put('/config/old', '1');
    await writer.compact(2);
    await writer.put('/config/sale', '1');
    for (const key of ['/config/sale', '/config/old']) await writer.delete(key);
    await inParallel([...Array(ANY_RANGE_REVISIONS + 10_000).keys()], 128, async (i) => {
      await writer.put(`/beat/${i % 9}`, '');
    });
    const readOld = async (prefix: string) => {
      const filter = below(prefix, { onlyDeletions: true });
      const input = { clusterId, filter, ifExpensive: 'refuse' } as const;
      const { after: upTo } = await client.call('history.page', input);
      const { entries } = await client.call('history.page', { ...input, upTo });
      return entries.map(({ revision }) => revision);
    };
    const listDeleted = async (prefix: string) => {
      const input = { clusterId, prefix: bytes(prefix), ifExpensive: 'refuse' } as const;
      const { keys, isComplete } = await client.call('keys.deleted', input);
      return [keys.map(({ key }) => text(key)), isComplete];
    };
    expect(await readOld('/config/')).toEqual([5, 4]);
    expect(await listDeleted('/config/')).toEqual([['/config/old', '/config/sale'], true]);
    expect(await listDeleted('/')).toEqual([['/config/old', '/config/sale'], true]);
    for (const busy of ['', '/'])
      await expect(readOld(busy)).rejects.toMatchObject({ code: 'Expensive' });
    expect(await listDeleted('')).toEqual([expect.arrayContaining(['/config/old']), false]);

    // A requested replay of old deletions ends at the next put, instead of catching up with all newer revisions.
    const countSentEvents = async () => {
      const metrics = await (await fetch(`${scene.etcd.at(0).clientUrl}/metrics`)).text();
      return Number(/^etcd_debugging_mvcc_events_total (.*)/m.exec(metrics)?.[1]);
    };
    const before = await countSentEvents();
    const filter = below('', { onlyDeletions: true });
    const step = { clusterId, filter, ifExpensive: 'once', upTo: 50 } as const;
    const { entries } = await client.call('history.page', step);
    expect(entries.map(({ revision }) => revision)).toEqual([5, 4]);
    await expect.poll(countSentEvents).toBeGreaterThan(before + 50);
    expect(await countSentEvents()).toBeLessThan(before + ANY_RANGE_REVISIONS / 2);
  });
});
