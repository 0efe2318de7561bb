/** Tests the guards against versions and databases of kine that the test set-up cannot provide. */
import { expect, it } from 'vitest';
import { KeyValue } from '#proto/etcd/kv.ts';
import { KVService, RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import { Kine, type Send } from './kine.ts';

function listAll(keys: string[]): Promise<RangeResponse> {
  const kvs = keys.map((key) => ({ ...KeyValue.create(), key: Buffer.from(key) }));
  const send = async () => ({ ...RangeResponse.create(), kvs, count: kvs.length });
  const all = { ...RangeRequest.create(), key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
  return new Kine('k3s').call(KVService.range, all, send as Send);
}

it('refuses to list if a range does not find the keys that every kine has', async () => {
  await expect(listAll([])).rejects.toThrow('k3s is an old version of kine');
});

it('rejects a list that is not in byte order', async () => {
  await expect(listAll(['/B', '/a'])).resolves.toMatchObject({ count: 2 });
  await expect(listAll(['/a', '/B'])).rejects.toThrow('does not sort keys by their bytes');
});
