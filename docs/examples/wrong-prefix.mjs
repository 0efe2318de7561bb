// Publishes a setting and waits for changes. It has a bug: it never sees one.
import { Etcd3 } from 'etcd3';

const [, , hosts] = process.argv;
if (!hosts) throw new Error('Pass the address of a node, as shown in Overview.');
const etcd = new Etcd3({ hosts });

const watcher = await etcd.watch().prefix('shop/settings/').create();
watcher.on('put', ({ key, value }) => console.log(`${key} is now ${value}`));
await etcd.put('/shop/settings/currency').value('EUR');
console.log('watching');
