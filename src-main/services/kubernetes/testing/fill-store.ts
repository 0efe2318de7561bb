import type { EtcdConnection } from '#remote/connection.ts';
import { storedObjects } from '../../kubernetes-codec/testing/stored-objects.ts';

/** Writes the sample objects below a prefix, as an API server with that `--etcd-prefix` would. */
export async function fillStore(etcd: EtcdConnection, store = '/registry/'): Promise<void> {
  for (const { key, value } of storedObjects()) {
    await etcd.put({ key: Buffer.from(key.replace('/registry/', store)), value });
  }
}

export function storedValue(key: string): Buffer {
  const found = storedObjects().find((one) => one.key === key);
  if (found === undefined) throw new Error(`no sample object has the key ${key}`);
  return found.value;
}
