import { expect, it } from 'vitest';
import { ValueDecoder } from '#services/values/value-decoder.ts';
import { type Decoder, summarize } from './summary.ts';

const decoder: Decoder = { decode: async () => [] };

function summaryOf(key: string, before: string | null, after: string | null) {
  const version = (value: string | null) =>
    value === null ? null : { key: Buffer.from(key), value: Buffer.from(value), decoder };
  return summarize(version(before), version(after));
}

it.each([
  ['2500', '9000', { left: '2500', right: '9000', lines: 1 }],
  [
    '{"a":1,"tries":3,"ms":1}',
    '{"a":1,"tries":5,"ms":2}',
    { left: 'tries: 3', right: '5', lines: 2 },
  ],
  ['{"id":9007199254740993}', '{"id":9007199254740992}', { right: '9007199254740992' }],
  ['a: 1\n', 'a: 1\nb: 2\n', { left: null, right: 'b: 2', lines: 1 }],
  [
    '{"a":{"port":80},"b":{"port":81}}',
    '{"a":{"port":81},"b":{"port":82}}',
    { left: 'port: 80', right: '81', lines: 2 },
  ],
  [
    '{"eu":{"on":true},"us":{"on":false}}',
    '{"eu":{"on":false},"us":{"on":true}}',
    { left: 'on: true', right: 'false', lines: 2 },
  ],
  ['{"replicas":4}', '{"name":"x","replicas":9}', { left: 'replicas: 4', right: '9', lines: 2 }],
  ['- image: a\n', '- env: x\n  image: a\n', { left: null, right: 'env: x', lines: 1 }],
  ['status: {}\n', 'status:\n  ready:\n    status: no\n', { left: 'status: {}', right: 'status:' }],
  ['{"a":1,"b":2,"c":3}', '{"a":1,"c":3}', { left: '"b": 2', right: null, lines: 1 }],
  ['[main]\nhosts=a,b', '[main]\nhosts=a,c', { left: 'hosts=a,b', right: 'hosts=a,c' }],
  [
    'https://pay.example.com/v2?timeout=30',
    'https://pay.example.com/v2?timeout=90',
    { left: '…timeout=30', right: '…timeout=90' },
  ],
  ['{"city":"\\u5317"}', '{"city":"\\u4eac"}', { left: 'city: "北"', right: '"京"' }],
  ['{"password":"a","n":1}', '{"password":"a","n":2}', { left: 'n: 1', right: '2' }],
  [
    '{"at":"2026-12-29T05:14:53.657Z","queueDepth":8}',
    '{"at":"2026-12-29T05:15:01.790Z","queueDepth":13}',
    { left: 'queueDepth: 8', right: '13', lines: 2 },
  ],
  ['seenAt: 1798521293\nup: yes', 'seenAt: 1798521301\nup: no', { left: 'up: yes', lines: 2 }],
  ['bytes: 1798521293\nup: yes', 'bytes: 1798521301\nup: no', { left: 'bytes: 1798521293' }],
  ['ts: 1798521293000', 'ts: 1798521301000\ndraining: true', { right: 'draining: true' }],
  [
    '{"at":"2026-12-29T05:14:53Z"}',
    '{"at":"2026-12-29T05:15:01Z"}',
    { left: 'at: 05:14:53Z', right: '05:15:01Z', lines: 1 },
  ],
  ['at: 2026-12-29T05:14:53Z', 'at: 2026-12-30T05:15:01Z', { right: '2026-12-30T05:15:01Z' }],
])('summarises %j against %j', async (before, after, summary) => {
  expect(await summaryOf('/app', before, after)).toMatchObject(summary);
});

it.each([
  ['/db/password', 'one', 'two'],
  ['/db/password', 'one', null],
  ['/db', 'ts: 1798521293\ntoken: one', 'ts: 1798521301\ntoken: two'],
  ['/db', null, 'postgres://shop:one@db/shop'],
  ['/db', '{"password":"one"}', '{"password":"two"}'],
  ['/db', '{"credentials":{"shop":"one"}}', '{"credentials":{"shop":"two"}}'],
  ['/db', '{"pa\\u0073sword":"one"}', '{"pa\\u0073sword":"two"}'],
  ['/db', null, '{"url":"redis:\\/\\/shop:one@db"}'],
  ['/tls', '-----BEGIN PRIVATE KEY-----\none', '-----BEGIN PRIVATE KEY-----\ntwo'],
])('masks the credential in %s: %j against %j', async (key, before, after) => {
  expect(await summaryOf(key, before, after)).toMatchObject({
    left: null,
    right: null,
    isMasked: true,
  });
});

it('masks a changed credential in a Kubernetes object, but not its other fields', async () => {
  const version = (data: object) => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'db' }, data };
    const value = Buffer.from(JSON.stringify(object));
    return { key: Buffer.from('/db'), value, decoder: new ValueDecoder(null) };
  };
  const before = version({ password: 'one' });
  expect(await summarize(before, version({ password: 'two' }))).toMatchObject({ isMasked: true });
  const added = await summarize(before, version({ password: 'one', user: 'shop' }));
  expect(added.right).toBe('user: shop');
});
