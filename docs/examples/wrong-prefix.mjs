// Publishes a setting and waits for changes. It has a bug: it never sees one.
import { Etcd3 } from 'etcd3';

const etcd = new Etcd3({ hosts: process.argv[2] ?? '127.0.0.1:2379' });

const watcher = await etcd.watch().prefix('shop/settings/').create();
watcher.on('put', ({ key, value }) => console.log(`${key} is now ${value}`));
await etcd.put('/shop/settings/currency').value('EUR');
console.log('watching');
