/** Checks the outcome that a client receives for a failed write against what etcdctl finds in a real etcd. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { inFull } from '#test/support/full.ts';
import { bytes } from '../testing/client.ts';
import { HistoryScene } from '../testing/history-scene.ts';
import { FaultyProxy } from '../users/testing/faulty-proxy.ts';

const NOT_APPLIED = { outcome: 'notApplied' };

describe.skipIf(!hasEtcd)('the outcome of a failed write', () => {
  it('is "applied" for a transaction whose response is too large', inFull, async () => {
    const scene = await HistoryScene.start();
    const { client, clusterId } = scene;
    const key = bytes('/big');
    await client.call('keys.put', { clusterId, key, value: new Uint8Array(1_400_000) });
    const put = { kind: 'put', key: bytes('/flag'), value: bytes('set') } as const;
    const gets = Array.from({ length: 100 }, () => ({ kind: 'get', key }) as const);
    const txn = { clusterId, compare: [], success: [put, ...gets], failure: [] };
    await expect(client.call('keys.txn', txn)).rejects.toMatchObject({
      code: 'TooLarge',
      outcome: 'applied',
    });
    expect(scene.ctl('get', '/flag')).toBe('/flag\nset\n');
  });

  it('is "not applied" for a refusal, whichever layer refuses, and absent for a read', async () => {
    const scene = await HistoryScene.start();
    const { client, clusterId } = scene;
    scene.ctl('put', '/a', 'old');
    const put = { clusterId, key: bytes('/a'), value: bytes('new') };
    for (const [code, change] of [
      ['InvalidArgument', { expectModRevision: -1 }],
      ['Conflict', { expectModRevision: 0 }],
      ['NotFound', { lease: '7b' }],
    ] as const) {
      const refused = client.call('keys.put', { ...put, ...change });
      await expect(refused).rejects.toMatchObject({ code, ...NOT_APPLIED });
    }
    const read = client.call('keys.get', { clusterId, key: put.key, revision: 99 });
    expect(await read.catch((error: object) => Object.keys(error))).toSatisfy(
      (fields: string[]) => fields.includes('code') && !fields.includes('outcome'),
    );
    expect(scene.ctl('get', '/a')).toBe('/a\nold\n');
    await client.call('clusters.setReadOnly', { clusterId, readOnly: true });
    await expect(client.call('keys.put', put)).rejects.toMatchObject(NOT_APPLIED);
  });

  it('is "not applied" if the connection is refused', inFull, async () => {
    const scene = await HistoryScene.start();
    const { client, clusterId } = scene;
    await scene.etcd.at(0).kill();
    const put = client.call('keys.put', { clusterId, key: bytes('/a'), value: bytes('1') });
    await expect(put).rejects.toMatchObject({ code: 'Unavailable', ...NOT_APPLIED });
  });

  it('is "unknown" if a step is refused after an earlier step was applied', inFull, async () => {
    const scene = await HistoryScene.start();
    const proxy = await FaultyProxy.open(scene.etcd.at(0).clientUrl);
    onTestFinished(() => proxy.dispose());
    await scene.connect({ endpoints: [proxy.url] });
    scene.ctl('role', 'add', 'reader');
    const user = { clusterId: scene.clusterId, name: 'ann', password: null, roles: ['reader'] };
    const { error } = await proxy.during(
      () => scene.client.call('users.add', user),
      (index) => void (index === 1 && scene.ctl('role', 'delete', 'reader')),
    );
    expect(error).toMatchObject({ outcome: 'unknown' });
  });
});
