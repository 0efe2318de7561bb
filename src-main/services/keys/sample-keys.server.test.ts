import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { addSampleKeys } from './sample-keys.ts';

const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };

let server: TestMember;
let etcd: EtcdConnection;

describe('sample keys', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });

  it('are added only once, and never overwrite an existing key', async () => {
    const mine = { key: Buffer.from('/features/gift-cards') };
    await etcd.put({ ...mine, value: Buffer.from('mine') });
    expect(await addSampleKeys(etcd)).toEqual({ added: 0 });
    expect((await etcd.range(ALL)).kvs.map(({ value }) => value.toString())).toEqual(['mine']);

    await etcd.deleteRange({ ...mine, rangeEnd: Buffer.alloc(0) });
    const { added } = await addSampleKeys(etcd);
    const { kvs } = await etcd.range(ALL);
    expect(kvs).toHaveLength(added);
    expect(kvs.some(({ version }) => version > 1)).toBe(true);
    expect(await addSampleKeys(etcd)).toEqual({ added: 0 });
    expect((await etcd.range(ALL)).kvs).toEqual(kvs);
  });
});
