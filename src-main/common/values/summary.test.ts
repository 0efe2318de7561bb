import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { ValueDecoder } from '#services/values/value-decoder.ts';
import { type Decoder, plainSummaryOf, summarize } from './summary.ts';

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
  [
    '{"read":{"ms":3},"write":{"ms":3}}',
    '{"read":{"ms":3},"write":{"ms":4}}',
    { left: 'write.ms: 3' },
  ],
  [
    '{"a":{"b":{"n":1}},"c":{"b":{"n":1}}}',
    '{"a":{"b":{"n":2}},"c":{"b":{"n":1}}}',
    { left: 'a.b.n: 1' },
  ],
  ['{"a":{"b":{"n":1}},"c":2}', '{"a":{"b":{"n":2}},"c":2}', { left: 'n: 1' }],
  ['{"to":[{"w":1},{"w":1}]}', '{"to":[{"w":1},{"w":5}]}', { left: 'to[1].w: 1', right: '5' }],
  ['{"allow":[1],"deny":[2,3]}', '{"allow":[1],"deny":[2,4]}', { left: 'deny[1]: 3', right: '4' }],
  ['{"a":{"n":1},"b":{}}', '{"a":{"n":1},"b":{"n":2}}', { left: null, right: 'b.n: 2' }],
  [
    'to:\n- id: a\n  w: 1\n# b\n- id: b\n  w: 1',
    'to:\n- id: a\n  w: 1\n# b\n- id: b\n  w: 2',
    { left: 'to[1].w: 1' },
  ],
  ['args:\n  - a\nn: 1', 'args:\n  - a\n  - b\nn: 1', { left: null, right: 'args[1]: b' }],
  ['[a]\nn=1\n[b]\nn=1', '[a]\nn=1\n[b]\nn=2', { left: 'b: n=1', right: 'n=2' }],
  ['a: 1\n', 'a: 1\nb: 2\n', { left: null, right: 'b: 2', lines: 1 }],
  [
    '{"a":{"port":80},"b":{"port":81}}',
    '{"a":{"port":81},"b":{"port":82}}',
    { left: 'a.port: 80', right: '81', lines: 2 },
  ],
  [
    '{"eu":{"on":true},"us":{"on":false}}',
    '{"eu":{"on":false},"us":{"on":true}}',
    { left: 'eu.on: true', right: 'false', lines: 2 },
  ],
  ['{"replicas":4}', '{"name":"x","replicas":9}', { left: 'replicas: 4', right: '9', lines: 2 }],
  ['- image: a\n', '- env: x\n  image: a\n', { left: null, right: 'env: x', lines: 1 }],
  ['a: {}\nz: 1', 'a:\n  b:\n    n: 3\nz: 1', { left: null, right: 'n: 3', lines: 1 }],
  ['a:\n  - x\nz: 1', 'a: []\nz: 1', { left: 'a[0]: x', right: null, lines: 1 }],
  ['{"a":null}', '{"a":{"n":3}}', { left: null, right: '"n": 3', lines: 1 }],
  ['{"a":1}', '{"a":{}}', { left: 'a: 1', right: '{}', lines: 1 }],
  ['{"a":1}', '{"a":1,"b":[]}', { left: null, right: '"b": []', lines: 1 }],
  ['a:\n  n: 1', 'b:\n  n: 1', { left: 'a:', right: 'b:', lines: 1 }],
  ['{"a":1,"b":2,"c":3}', '{"a":1,"c":3}', { left: '"b": 2', right: null, lines: 1 }],
  ['[main]\nhosts=a,b', '[main]\nhosts=a,c', { left: 'main: hosts=a,b', right: 'hosts=a,c' }],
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
  ['/db', '{"tokens":{"one":{"n":1},"two":{"n":1}}}', '{"tokens":{"one":{"n":1},"two":{"n":2}}}'],
  ['/db', '{"密码":"one"}', '{"密码":"two"}'],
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

it('describes further changes, with timestamps last and without credentials', async () => {
  const text = (n: number) => `ts: 179852129${n}\na: ${n}\ntoken: t${n}\nb: ${n}`;
  expect(await summaryOf('/app', text(1), text(2))).toMatchObject({
    left: 'a: 1',
    lines: 4,
    others: [{ left: 'b: 1', right: '2' }, { left: 'ts: 1798521291' }],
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
  expect(added.right).toBe('data.user: shop');
});

it("tells a Deployment's desired replicas from those of its status", async () => {
  const version = (desired: number, replicas?: number, image = 'web:1') => {
    const head = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' } };
    const template = { spec: { containers: [{ image }] } };
    const object = { ...head, spec: { replicas: desired, template }, status: { replicas } };
    const value = Buffer.from(JSON.stringify(object));
    return { key: Buffer.from('/web'), value, decoder: new ValueDecoder(null) };
  };
  expect((await summarize(version(2, 2), version(3, 2))).left).toBe('spec.replicas: 2');
  expect((await summarize(version(3, 3), version(3, 4))).left).toBe('status.replicas: 3');
  expect((await summarize(version(3), version(5))).left).toBe('spec.replicas: 3');
  expect((await summarize(version(3), version(3, undefined, 'web:2'))).left).toBe(
    'spec…image: web:1',
  );
  expect(await summarize(version(3), version(3, 3))).toEqual({
    left: null,
    right: 'status.replicas: 3',
    lines: 1,
  });
});

it('reports a value that no key decrypts as encrypted', async () => {
  const version = (data: string) => {
    const value = Buffer.from(`k8s:enc:aescbc:v1:key1:${data.repeat(32)}`);
    return { key: Buffer.from('/db'), value, decoder: new ValueDecoder(null) };
  };
  expect(await summarize(version('a'), version('b'))).toMatchObject({ isEncrypted: true });
  expect(await summarize(null, version('b'))).toMatchObject({ isEncrypted: true });
  const { key, value } = version('c'.repeat(4_096));
  expect(plainSummaryOf(key, { before: null, after: value })).toMatchObject({ isEncrypted: true });
});

const binary = (text: string) => Buffer.from(text, 'latin1');
const passwordEntry = (value: string) => binary(`\x1a\x0d\x0a\x08password\x12\x01${value}`);
const packedSecret = (data: string) => gzipSync(`{"kind":"Secret","data":{"a":"${data}"}}`);

it.each([
  [
    'protobuf',
    binary('\x12\x02db\x40\x02'),
    binary('\x12\x02db\x40\x01'),
    { left: '8: 2', right: '1' },
  ],
  [
    'nested protobuf',
    binary('\x0a\x02\x10\x05'),
    binary('\x0a\x02\x10\x06'),
    { left: '1.2: 5', right: '6' },
  ],
  [
    'a password in protobuf',
    passwordEntry('a'),
    passwordEntry('b'),
    { left: null, isMasked: true },
  ],
  ['MessagePack', binary('\x81\xa1n\x01'), binary('\x81\xa1n\x02'), { left: 'n: 1', right: '2' }],
  ['gzip', gzipSync('{"n":1}'), gzipSync('{"n":2}'), { left: 'n: 1', right: '2' }],
  ['a Secret in gzip', packedSecret('eA=='), packedSecret('eQ=='), { left: null, right: null }],
])('summarises %s without a schema', async (_, before, after, expected) => {
  const version = (value: Uint8Array) => ({ key: Buffer.from('/tablet'), value, decoder });
  expect(await summarize(version(before), version(after))).toMatchObject(expected);
});

it.each([
  ['8080', '8080\n', '8080', '8080\n'],
  ['on ', 'on', 'on ', 'on'],
  ['a: 1\nb: 2\n', 'a: 1\nb: 2\r\n', '…b: 2\n', '…b: 2\r\n'],
  ['{"a":1}', '{"a":1}\n', '{"a":1}', '{"a":1}\n'],
  ['', ' ', null, ' '],
])('shows the final whitespace in which %j and %j differ', async (before, after, left, right) => {
  expect(await summaryOf('/a', before, after)).toEqual({ left, right, lines: 1 });
});

it('masks a credential that has gained a final newline', async () => {
  const summary = await summaryOf('/db/password', 'hunter2', 'hunter2\n');
  expect(summary).toMatchObject({ left: null, right: null, isMasked: true });
});
