import { hostname } from 'node:os';
import { expect, it } from 'vitest';
import { peerTlsUrlOf } from './peer-url.ts';

const ROUTABLE = 'https://cp1.example:2380';
const LOOPBACK = 'https://127.0.0.1:2380';

it.each([
  ['https://127.0.0.1:2379', [ROUTABLE], ROUTABLE],
  ['https://balancer.example:443', [ROUTABLE], ROUTABLE],
  ['https://localhost:2379', [LOOPBACK], LOOPBACK],
  ['unix:///run/etcd.sock', [LOOPBACK], LOOPBACK],
  [`https://${hostname()}:2379`, [LOOPBACK], LOOPBACK],
  ['https://cp1.example:2379', [LOOPBACK, ROUTABLE], ROUTABLE],
  ['https://cp1.example:2379', [LOOPBACK], undefined],
  ['https://cp1.example:2379', ['http://cp1.example:2380'], undefined],
])('chooses the peer URL of a member at %s among %s', (url, peerUrls, expected) => {
  expect(peerTlsUrlOf({ url, peerUrls })).toBe(expected);
});
