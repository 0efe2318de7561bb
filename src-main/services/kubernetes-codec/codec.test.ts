// @module-tag integration
import { encode } from 'cborg';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { seededRandom } from '#base/prng.ts';
import { loadCodec } from './codec.ts';
import { CUSTOM_TYPES } from './custom-types.ts';
import { type JsonObject, toJson } from './json.ts';
import { mask } from './mask.ts';
import { recognize, summarize } from './recognize.ts';
import { TYPES } from './schema-table.ts';
import { envelope, field } from './testing/protobuf.ts';
import { storedObject, storedObjects } from './testing/stored-objects.ts';
import { toYaml } from './yaml.ts';

const codec = await loadCodec();
const NAME = field(1, field(1, 'a'));
const CBOR_TAG = Buffer.from('d9d9f7', 'hex');

it.each([
  ['Service', field(15, 'IPv4'), { ipFamily: 'IPv4' }],
  [
    'PersistentVolumeClaim',
    field(2, field(3, field(1, 'a'))),
    { resources: { claims: [{ name: 'a' }] } },
  ],
])('decodes a field that only older releases have in a %s', (kind, stored, spec) => {
  expect(codec.decode(envelope('v1', kind, NAME, field(2, stored)))).toMatchObject({
    isComplete: true,
    object: { spec },
  });
});

describe('stored objects', () => {
  // The API server does not serve its range allocations.
  it.each(storedObjects().filter(({ object }) => object !== null))(
    'decodes $key to the JSON of the API server',
    ({ value, object }) => {
      const { name, namespace = '', uid, resourceVersion } = object.metadata as JsonObject;
      const decoded = codec.decode(value, resourceVersion as string);
      expect(decoded?.object).toEqual(object);
      expect(decoded?.isComplete).toBe(true);
      expect(summarize(value)).toMatchObject({ kind: object.kind, name, namespace, uid });
      expect(parse(toYaml(object))).toEqual(object);
    },
  );

  it('decodes a range allocation', () => {
    const decoded = codec.decode(storedObject('/registry/ranges/servicenodeports').value);
    expect(decoded).toMatchObject({ isComplete: true, object: { range: '30000-32767' } });
  });

  it('decodes a master lease', () => {
    const value = envelope('v1', 'Endpoints', field(1), field(2, field(1, field(1, '10.0.0.5'))));
    expect(codec.decode(value)?.object.subsets).toEqual([{ addresses: [{ ip: '10.0.0.5' }] }]);
  });

  it('shows a CustomResourceDefinition in the version that kubectl accepts', () => {
    const schema = { openAPIV3Schema: { type: 'object' } };
    const spec = {
      version: 'v1',
      validation: schema,
      additionalPrinterColumns: [{ JSONPath: '.a' }],
    };
    const type = { apiVersion: 'apiextensions.k8s.io/v1beta1', kind: 'CustomResourceDefinition' };
    const decoded = codec.decode(Buffer.from(toJson({ ...type, metadata: {}, spec })));
    const version = { name: 'v1', served: true, storage: true, schema };
    expect(decoded?.apiVersion).toBe('apiextensions.k8s.io/v1');
    expect(decoded?.object.spec).toEqual({
      preserveUnknownFields: true,
      versions: [{ ...version, additionalPrinterColumns: [{ jsonPath: '.a' }] }],
    });
  });

  it('accepts the empty clusterName that Kubernetes wrote before 1.25', () => {
    const decoded = codec.decode(envelope('v1', 'ConfigMap', field(1, field(15, ''))));
    expect(decoded?.problems).toEqual([]);
    expect(codec.knows('policy/v1beta1', 'PodSecurityPolicy')).toBe(true);
  });

  it('has a definition of every type that the table uses', () => {
    const defined = new Set(TYPES.split('\n').map((line) => line.split('=')[0]));
    const used = [...TYPES.matchAll(/[=,]\d+ \S+ \W*([A-Z][\w.]*)/g)].map(([, type = '']) => type);
    expect(used.filter((type) => !defined.has(type) && !CUSTOM_TYPES.has(type))).toEqual([]);
  });

  it.each([
    [0, '0s'],
    [1_500_000, '1.5ms'],
    [90e9, '1m30s'],
    [3_600e9, '1h0m0s'],
  ])('formats a duration of %d ns as %s', (nanos, text) => {
    expect(CUSTOM_TYPES.get('Duration')?.convert({ nanos })).toBe(text);
  });
});

describe('custom resources', () => {
  const head = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'a' } };
  const spec = {
    id: 2n ** 63n - 1n,
    low: -(2n ** 53n) - 1n,
    text: ':9007199254740993',
    ratio: 0.5,
  };
  const json = toJson({ ...head, spec });

  it.each([
    ['json', Buffer.from(json)],
    ['cbor', Buffer.concat([CBOR_TAG, encode({ ...head, spec })])],
    ['protobuf', envelope(head.apiVersion, head.kind, json)],
  ])('keeps large integers exact in %s', (encoding, value) => {
    const decoded = codec.decode(value, 7);
    expect(decoded).toMatchObject({ encoding, isComplete: true, name: 'a' });
    const metadata = { name: 'a', resourceVersion: '7' };
    expect(decoded?.object).toEqual({ ...head, metadata, spec });
    expect(toYaml(decoded?.object ?? null)).toContain('id: 9223372036854775807\n');
  });

  it.each(['', 'k8s', '{"kind":"a"}', '{"apiVersion":1,"kind":"a","metadata":{}}', '{"apiVersion'])(
    'does not recognize %j as an object',
    (text) => {
      expect([recognize(Buffer.from(text)), codec.decode(Buffer.from(text))]).toEqual([null, null]);
    },
  );
});

describe('data that the schema table does not define', () => {
  it('shows an unknown field by number', () => {
    const spec = field(2, field(1, 3), field(900, field(1, 'new'), field(2, 5)));
    const decoded = codec.decode(envelope('apps/v1', 'Deployment', NAME, spec));
    expect(decoded).toMatchObject({
      isComplete: false,
      problems: [{ reason: 'unknownField', path: 'spec.(unknown field 900)' }],
      object: { spec: { replicas: 3, '(unknown field 900)': { 1: 'new', 2: 5 } } },
    });
  });

  it('shows the metadata of an unknown kind by name, and the rest by number', () => {
    const decoded = codec.decode(envelope('route.example.com/v1', 'Route', NAME, field(2, 'b')));
    expect(decoded).toMatchObject({
      problems: [{ reason: 'unknownKind', path: 'route.example.com/v1 Route' }],
      object: { metadata: { name: 'a' }, '(unknown field 2)': 'b' },
    });
  });

  it('keeps a field of the wrong type', () => {
    const decoded = codec.decode(envelope('v1', 'Secret', NAME, field(3, 7)));
    expect(decoded).toMatchObject({ isComplete: false, object: { '(damaged field 3)': 7 } });
  });
});

describe('damaged values', () => {
  it('never decodes a truncated object as a different, complete one', () => {
    const { value } = storedObject('/registry/services/specs/shop/web');
    const intact = codec.decode(value)?.object;
    for (let length = 4; length < value.length; length++) {
      const decoded = codec.decode(value.subarray(0, length));
      if (decoded?.isComplete !== false) expect(decoded?.object).toEqual(intact);
    }
  });

  it('decodes, masks and prints any mutation without throwing', () => {
    const random = seededRandom(37);
    const small = storedObjects().filter(({ value }) => value.length < 2_000);
    const values = small.flatMap(({ value, object }) => [
      value,
      Buffer.concat([CBOR_TAG, encode(object)]),
    ]);
    let incomplete = 0;
    for (let i = 0; i < 1_500; i++) {
      const value = Buffer.from(values[random.below(values.length)] as Buffer);
      for (let n = random.below(4); n >= 0; n--)
        value[random.below(value.length)] = random.below(256);
      summarize(value);
      const decoded = codec.decode(value, 1);
      if (decoded === null) continue;
      if (!decoded.isComplete) incomplete++;
      toYaml(mask(decoded.object).object);
      JSON.parse(toJson(decoded.object));
    }
    expect(incomplete).toBeGreaterThan(100);
  });

  it('limits nesting in every encoding', () => {
    const deep = `${'['.repeat(50_000)}${']'.repeat(50_000)}`;
    const json = `{"apiVersion":"v1","kind":"A","metadata":{},"a":${deep}}`;
    expect(codec.decode(Buffer.from(json))).toBeNull();
    const cbor = Buffer.concat([CBOR_TAG, Buffer.alloc(50_000, 0x81), encode('apiVersion')]);
    expect(codec.decode(cbor)).toBeNull();
    // Field 28 of a CRD's schema is `not`, another schema.
    let schema = field(5, 'object');
    for (let i = 0; i < 3_000; i++) schema = field(28, schema);
    const spec = field(2, field(7, field(4, field(1, schema))));
    const crd = codec.decode(envelope('apiextensions.k8s.io/v1', 'CustomResourceDefinition', spec));
    expect(crd?.problems).toMatchObject([{ reason: 'damaged' }]);
  });
});
