// @module-tag integration
import { deflateSync, gzipSync } from 'node:zlib';
import { encode } from '@msgpack/msgpack';
import { describe, expect, it } from 'vitest';
import { plainPreview } from '#common/values/preview.ts';
import { isSensitive, mayBeKubernetes } from '#common/values/sensitive.ts';
import { envelope, field } from '../kubernetes-codec/testing/protobuf.ts';
import { storedObject, storedObjects } from '../kubernetes-codec/testing/stored-objects.ts';
import { ENCRYPTION_CONFIGURATION, encrypt, secret } from './testing/secrets.ts';
import { ValueDecoder } from './value-decoder.ts';

const item = (key: string, value: string | Uint8Array) => ({
  key: Buffer.from(key),
  value: Buffer.from(value),
});
const PASSWORD = 'hunter2hunter2';
const BASE64 = Buffer.from(PASSWORD).toString('base64');
const LEAK = new RegExp(`${PASSWORD}|${BASE64}`);
const asJson = (kind: string, name: string, more = {}) =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name }, data: { a: BASE64 }, ...more });

const SECRETS = {
  protobuf: item('/anywhere', secret({ password: PASSWORD })),
  truncated: item('/anywhere', secret({ password: PASSWORD, z: 'z' }).subarray(0, -12)),
  json: item('/anywhere', asJson('Secret', 'db')),
  'JSON without metadata': item('/anywhere', ` {"kind": "Secret", "data": {"a": "${BASE64}"}}`),
  'a list': item(
    '/anywhere',
    asJson('List', '', { data: 0, items: [JSON.parse(asJson('Secret', 'db'))] }),
  ),
  'a Helm 3 release': item(
    '/registry/configmaps/shop/sh.helm.release.v1.web.v1',
    asJson('ConfigMap', 'sh.helm.release.v1.web.v1'),
  ),
  'a Helm 2 release': item(
    '/registry/configmaps/kube-system/web.v1',
    envelope(
      'v1',
      'ConfigMap',
      field(1, field(1, 'web.v1'), field(11, field(1, 'OWNER'), field(2, 'TILLER'))),
      field(2, field(1, 'release'), field(2, PASSWORD)),
    ),
  ),
};

describe('Kubernetes objects', () => {
  const decoder = new ValueDecoder(null);

  it('are YAML with the mod revision, and have managedFields only on request', async () => {
    const { key, value } = storedObject('/registry/deployments/shop/web');
    const items = [{ ...item(key, value), modRevision: 42 }, item('/plain', '{"kind": 1}')];
    const [object, plain] = await decoder.decode(items);
    expect(plain).toBeNull();
    expect(object).toMatchObject({ title: 'Deployment shop/web', hasManagedFields: true });
    expect(object?.text).toContain('resourceVersion: "42"');
    expect(object?.text).not.toContain('managedFields');
    expect((await decoder.decode(items, { managedFields: true }))[0]?.text).toContain(
      'managedFields',
    );
    expect((await decoder.previews(items))[0]?.text).toMatch(/^spec: \{.*replicas: \d/);
  });

  it('of an unknown kind are marked as incomplete', async () => {
    const value = envelope('x/v1', 'Odd', field(1, field(1, 'one')), field(2, 5));
    const [decoded] = await decoder.decode([item('/k', value)]);
    expect(decoded).toMatchObject({
      isComplete: false,
      text: expect.stringContaining('unknown field 2'),
    });
    expect(decoded?.problems[0]?.message).toContain('Odd');
  });

  it('are recognised without the decoder, and only Secrets count as sensitive', () => {
    for (const { key, value } of storedObjects()) {
      const found = [key, mayBeKubernetes(value), isSensitive(Buffer.from(key), value)];
      expect(found).toEqual([key, true, key.startsWith('/registry/secrets/')]);
    }
    const gateway = item('/g', asJson('Gateway', 'g', { spec: { ref: { kind: 'Secret' } } }));
    expect(isSensitive(gateway.key, gateway.value)).toBe(false);
  });

  it.each(Object.entries(SECRETS))('never expose a secret until revealed: %s', async (_, one) => {
    const searched = (await decoder.searchable([one])).map(({ bytes }) =>
      Buffer.from(bytes).toString(),
    );
    const [decoded] = await decoder.decode([one]);
    const shown = [
      decoded,
      searched,
      await decoder.previews([one]),
      plainPreview(one.key, one.value),
    ];
    expect(JSON.stringify(shown)).not.toMatch(LEAK);
    expect([decoded?.isMasked, isSensitive(one.key, one.value)]).toEqual([true, true]);
    const [revealed] = await decoder.decode([one], { reveal: true });
    expect(revealed?.isMasked).toBe(false);
    expect(revealed?.text ?? one.value.toString()).toMatch(LEAK);
  });

  it('are decrypted only while the keys are loaded, and stay masked', async () => {
    const items = [item('/registry/secrets/shop/db', encrypt(secret({ password: PASSWORD })))];
    const locked = { format: 'encrypted', text: null, title: 'aescbc:key1' };
    expect(await decoder.decode(items)).toMatchObject([locked]);
    await decoder.loadDecryptionKeys(ENCRYPTION_CONFIGURATION.replace('name: key1', 'name: key2'));
    expect((await decoder.decode(items))[0]?.problems[0]?.message).toContain('key1');
    await decoder.loadDecryptionKeys(ENCRYPTION_CONFIGURATION);
    const decrypted = await decoder.decode(items);
    expect(decrypted).toMatchObject([{ title: 'Secret shop/db', encryption: { keyName: 'key1' } }]);
    expect(JSON.stringify([decrypted, await decoder.previews(items)])).not.toMatch(LEAK);
    expect((await decoder.decode(items, { reveal: true }))[0]?.text).toContain(BASE64);
    const asText = async (reveal: boolean) =>
      (await decoder.decode(items, { reveal, stringData: true }))[0]?.text;
    expect(await asText(true)).toContain(`stringData:\n  password: ${PASSWORD}`);
    expect(await asText(false)).not.toMatch(LEAK);
    decoder.forgetDecryptionKeys();
    expect(await decoder.decode(items)).toMatchObject([locked]);
  });
});

describe('protobuf type assignments', () => {
  const content = Buffer.from(
    'syntax = "proto3"; message A { int32 a = 1; } message B { int32 b = 1; }',
  );
  const files = [{ name: 'ab.proto', content }];
  const assign = (prefix: string, type: string) => ({ prefix: Buffer.from(prefix), type });

  it('apply by the longest prefix, and a value that does not match is shown as plain text', async () => {
    const decoder = new ValueDecoder(null);
    await decoder.setSchemas(files, [assign('/x/y/', 'B'), assign('/x/', 'A')]);
    const items = ['/x/1', '/x/y/1', '/z'].map((key) => item(key, field(1, 7)));
    const texts = (await decoder.decode(items)).map((one) => one && JSON.parse(one.text ?? ''));
    expect(texts).toEqual([{ a: 7 }, { b: 7 }, null]);
    const text = item('/x/text', 'plain text');
    expect(await decoder.decode([text])).toMatchObject([{ text: null, problems: [{}] }]);
    expect(await decoder.previews([text])).toMatchObject([{ kind: 'text', text: 'plain text' }]);
    expect((await decoder.searchable([text]))[0]?.bytes).toBe(text.value);
  });

  it('stay as they were if the new ones are invalid', async () => {
    const decoder = new ValueDecoder(null);
    await decoder.setSchemas(files, [assign('/', 'A')]);
    await expect(decoder.setSchemas(files, [assign('/', 'C')])).rejects.toThrow(
      'no message type C',
    );
    const twice = [assign('/', 'A'), assign('/', 'B')];
    await expect(decoder.setSchemas(files, twice)).rejects.toThrow('more than one');
    expect((await decoder.settings()).assignments).toEqual([assign('/', 'A')]);
  });
});

it('previews text on one line, without splitting a character', () => {
  const textOf = (value: string) => plainPreview(Buffer.from('k'), Buffer.from(value)).text;
  expect(textOf('{\r\n  "a": 1,\n\n  "b": 2\n}')).toBe('{ "a": 1, "b": 2 }');
  expect(textOf('键'.repeat(1_000))).toBe('键'.repeat(160));
  expect(textOf(`a${'😀'.repeat(1_000)}`)).toBe(`a${'😀'.repeat(79)}`);
  expect(plainPreview(Buffer.from('k'), Uint8Array.of(1, 2)).kind).toBe('binary');
});

it.each<[string, Buffer, boolean, string | null]>([
  ['gzip', gzipSync(PASSWORD), true, null],
  ['zlib', deflateSync(PASSWORD), true, null],
  ['text that starts like zlib', Buffer.from(`x^2 ${PASSWORD}`), true, null],
  ['truncated gzip', gzipSync(PASSWORD).subarray(0, -6), false, 'undecoded'],
  [
    'a gzip bomb',
    Buffer.concat(Array(17).fill(gzipSync(Buffer.alloc(2 ** 20)))),
    false,
    'undecoded',
  ],
  ['zstd', Buffer.from('28b52ffd0000', 'hex'), false, 'undecoded'],
  ['zstd in gzip', gzipSync(Buffer.from('28b52ffd0000', 'hex')), false, 'undecoded'],
  [
    'gzip five times',
    [1, 2, 3, 4].reduce((inner) => gzipSync(inner), gzipSync(PASSWORD)),
    false,
    'undecoded',
  ],
  ['a Secret in base64', Buffer.from(SECRETS.json.value.toString('base64')), false, 'masked'],
  ['a Secret in gzip', gzipSync(SECRETS.protobuf.value), false, 'masked'],
])('searches the content of %s, or reports the gap', async (_, value, isFound, gap) => {
  const decoder = new ValueDecoder(null);
  const items = [item('/a', value)];
  const [searched] = await decoder.searchable(items);
  expect(Buffer.from(searched?.bytes ?? []).includes(PASSWORD)).toBe(isFound);
  expect([searched?.gap, await decoder.decodesAny(items)]).toEqual([gap, true]);
});

it('previews and masks compressed values, MessagePack and objects', async () => {
  const values = [
    gzipSync(String.raw`["\u5317"]`),
    encode({ port: 1 }),
    gzipSync(`password=${PASSWORD}`),
    encode({ password: PASSWORD }),
    asJson('ConfigMap', 'db', { data: { password: PASSWORD } }),
  ];
  expect(await new ValueDecoder(null).previews(values.map((value) => item('/a', value)))).toEqual([
    { kind: 'decoded', label: 'gzip', text: '["北"]' },
    { kind: 'decoded', label: 'MessagePack', text: '{ "port": 1 }' },
    { kind: 'masked', label: 'gzip', text: '' },
    { kind: 'masked', label: 'MessagePack', text: '' },
    { kind: 'masked', label: 'ConfigMap', text: '' },
  ]);
});

it.each([
  [
    'a custom resource',
    asJson('Deep', 'd', { spec: 0 }).replace(
      '"spec":0',
      `"spec":${'['.repeat(50_000)}${']'.repeat(50_000)}`,
    ),
  ],
  ['MessagePack', Buffer.from('dcffff'.repeat(100_000), 'hex')],
])('previews and searches %s that is nested too deeply', async (_, value) => {
  const [decoder, items] = [new ValueDecoder(null), [item('/a', value)]];
  expect(await decoder.previews(items)).toHaveLength(1);
  expect((await decoder.searchable(items))[0]?.bytes).toBe(items[0]?.value);
});
