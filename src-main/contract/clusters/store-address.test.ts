import { expect, it } from 'vitest';
import { readStoreAddress } from './store-address.ts';

it.each([
  ['zookeeper://A', 'zookeeper://a:2181'],
  [' zk://a:1, b,[::1]:3/kafka/eu/ ', 'zookeeper://a:1,b:2181,[::1]:3/kafka/eu'],
  ['zookeeper://a:1,zookeeper://b:2/', 'zookeeper://a:1,b:2'],
  ['Consul+TLS://a/?dc=eu-1', 'consul+tls://a:8500?dc=eu-1'],
])('reads %s', (text, url) => {
  expect(readStoreAddress(text)?.url).toBe(url);
});

it.each([
  'http://a:2379',
  'zookeeper://',
  'zookeeper://a,',
  'zookeeper://a:70000',
  'zookeeper://me:secret@a',
  'zookeeper://a//b',
  'zookeeper://a/b/../c',
  'zookeeper://a?dc=eu',
  'zookeeper://a:1,consul://b:2',
  'consul://a/v1/kv',
  'consul://a?token=secret',
])('rejects %s', (text) => {
  expect(readStoreAddress(text)).toBeNull();
});
