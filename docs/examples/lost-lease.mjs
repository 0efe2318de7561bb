// Registers a worker under a lease. It has a bug: the worker keeps running, but its registration disappears.
import { Etcd3 } from 'etcd3';

const [, , hosts] = process.argv;
if (!hosts) throw new Error('Pass the address of a node, as shown in Overview.');
const etcd = new Etcd3({ hosts });
const ttlSeconds = 10;

const lease = etcd.lease(ttlSeconds, { autoKeepAlive: false });
await lease.put('/shop/workers/packer').value('ready');
console.log('registered');
setInterval(() => lease.keepaliveOnce(), (ttlSeconds / 3) * 60_000);
