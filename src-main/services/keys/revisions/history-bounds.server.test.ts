import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { historyBounds } from './history-bounds.ts';

describe('historyBounds', () => {
  let server: TestMember;
  let etcd: EtcdConnection;
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });

  it('returns the compact revision and the newest revision', async () => {
    expect(await historyBounds(etcd, null, {})).toEqual({ compactedAt: 0, newest: 1 });
    for (let i = 0; i < 40; i++) await etcd.put({ key: Buffer.from('k'), value: Buffer.from('v') });
    expect(await historyBounds(etcd, null, {})).toEqual({ compactedAt: 0, newest: 41 });
    await etcd.compact({ revision: 23, physical: false });
    expect(await historyBounds(etcd, null, {})).toEqual({ compactedAt: 23, newest: 41 });
    await etcd.compact({ revision: 41, physical: false });
    // The cached bound may be stale.
    expect(await historyBounds(etcd, 23, {})).toEqual({ compactedAt: 41, newest: 41 });
  });
});
