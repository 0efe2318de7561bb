import { expect, test } from 'vitest';
import { Member } from '#proto/etcd/rpc.ts';
import { type NodeConfig, parseNodeFlags } from '../../config.ts';
import { whyForeign } from './ownership.ts';

const STORED = [Member.fromPartial({ ID: 1n, peerURLs: ['http://a:1'] })];
const LOGGED = [
  { index: 6, memberId: 2n, peerUrls: ['http://b:2'] },
  { index: 5, memberId: 1n, peerUrls: ['http://a:2'] },
];

test.each([
  ['accepts the stored URL', 'http://a:1', true],
  ['accepts the stored URL with TLS', 'https://a:1', true],
  ['accepts a URL that is only in the log', 'http://a:2', true],
  ["rejects another member's URL in the log", 'http://b:2', false],
  ['rejects an unknown URL', 'http://a:3', false],
])('the ownership check of a data folder %s', (_title, url, isOwn) => {
  const config = parseNodeFlags([`--initial-advertise-peer-urls=${url}`]) as NodeConfig;
  expect(whyForeign(config, undefined, 1n, STORED, LOGGED) === undefined).toBe(isOwn);
});
