// Registers a worker under a lease. It has a bug: the worker keeps running, but its registration disappears.
import { Etcd3 } from 'etcd3';

const etcd = new Etcd3({ hosts: process.argv[2] ?? '127.0.0.1:2379' });
const ttlSeconds = 10;

const lease = etcd.lease(ttlSeconds, { autoKeepAlive: false });
await lease.put('/shop/workers/packer').value('ready');
console.log('registered');
setInterval(() => lease.keepaliveOnce(), (ttlSeconds / 3) * 60_000);
