// Sells one item every second with a compare-and-swap. It has a bug: only the first sale succeeds.
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

const [, , hosts] = process.argv;
if (!hosts) throw new Error('Pass the address of a node, as shown in Overview.');
const etcd = new Etcd3({ hosts });
const key = '/shop/stock/lamp';

await etcd.put(key).value('100');
const { kvs } = await etcd.get(key).exec();
const [{ value, mod_revision: revision }] = kvs;
for (let left = Number(value) - 1; left >= 0; left--) {
  const sale = etcd.if(key, 'Mod', '==', revision).then(etcd.put(key).value(left));
  console.log((await sale.commit()).succeeded ? 'sold' : 'not sold');
  await sleep(1_000);
}
etcd.close();
