// @module-tag integration
import { spawnSync } from 'node:child_process';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import { pairs, read } from './testing/read.ts';
import { openText } from './text.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const TWO = [
  ['/shop/a', 'on'],
  ['/shop/b', 'two words, 010'],
];
const etcd = ([key = '', value = '']: string[]) => ({
  key: base64(key),
  create_revision: 2,
  mod_revision: 7,
  version: 1,
  value: base64(value),
});
const consul = ([key = '', value = '']: string[]) => ({ key, flags: 0, value: base64(value) });

const SAMPLES: Record<string, [ImportFormat, string]> = {
  'an export': [
    'jsonl',
    '{"key":"/shop/a","value":"on","createRevision":2,"modRevision":7,"version":1}\n' +
      '{"key":"/shop/b","value":"two words, 010","createRevision":3,"modRevision":3,"version":1}\n',
  ],
  'an export as YAML': [
    'yaml',
    '- key: /shop/a\n  value: "on"\n  version: 1\n- key: /shop/b\n  value: two words, 010\n  version: 1\n',
  ],
  'etcdctl -w json': [
    'etcdctl',
    `${JSON.stringify({ header: { cluster_id: 1 }, kvs: TWO.map(etcd), count: 2 })}\n`,
  ],
  'etcdctl -w json | jq -c .kvs[]': [
    'etcdctl',
    `${TWO.map((one) => JSON.stringify(etcd(one))).join('\n')}\n`,
  ],
  'etcdctl -w json | jq .kvs[]': [
    'etcdctl',
    `${TWO.map((one) => JSON.stringify(etcd(one), null, 2)).join('\n')}\n`,
  ],
  'etcdctl as text': ['lines', `${TWO.flat().join('\n')}\n`],
  'consul kv export': ['consul', `${JSON.stringify(TWO.map(consul), null, '\t')}\n`],
  'a list of objects': [
    'jsonl',
    JSON.stringify(
      TWO.map(([key, value]) => ({ key, value })),
      null,
      2,
    ),
  ],
  'nested objects': [
    'json',
    JSON.stringify({ '/shop': { a: 'on', b: 'two words, 010' } }, null, 2),
  ],
  'nested names': ['yaml', '/shop:\n  # lights\n  a: on\n  b: two words, 010\n'],
  'a table': ['csv', 'Key,Value,Note\n/shop/a,on,\n/shop/b,"two words, 010",x\n'],
  'a table with semicolons under a title': [
    'csv',
    'Keys of the shop;\n;\nvalue;key\non;/shop/a\n\ntwo words, 010;/shop/b\n',
  ],
  'a table for Excel, with blanks': [
    'csv',
    'sep=,\nkey, value\n/shop/a, on\n/shop/b, "two words, 010"\n',
  ],
  'a table without a header': ['rows', '/shop/a\ton\n/shop/b\ttwo words, 010\n'],
  'a .env file': ['env', "# lights\n/SHOP/A=on\n/SHOP/B='two words, 010' # b\n"],
  properties: ['properties', '! lights\n/shop/a = on\n/shop/b=two words, \\\n    010\n'],
};

const SAVED: Record<string, (text: string) => Buffer> = {
  'as it is': (text) => Buffer.from(text),
  'with a BOM': (text) => Buffer.from(`\ufeff${text}`),
  'with Windows line ends': (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  'with the line ends of old Macs': (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'without the last line end': (text) => Buffer.from(text.trimEnd()),
  'as UTF-16': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'as big-endian UTF-16': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  compressed: (text) => gzipSync(text),
};

describe.each(Object.entries(SAMPLES))('%s', (_, [format, text]) => {
  it.each(Object.entries(SAVED))('saved %s gives the same keys', (_how, save) => {
    const found = read(save(text));
    const wanted =
      format === 'env' ? TWO.map(([key = '', value]) => [key.toUpperCase(), value]) : TWO;
    expect([found.faults, found.format, found.choices]).toEqual([[], format, []]);
    expect(pairs(found)).toEqual(wanted);
  });
});

describe('an ambiguous format', () => {
  it('is reported with the possible formats', () => {
    const plain = TWO.map(([key = '', value = '']) => ({ key: base64(key), value: base64(value) }));
    const lines = plain.map((one) => JSON.stringify(one)).join('\n');
    expect(read(lines).choices).toEqual(['jsonl', 'etcdctl']);
    expect(pairs(read(lines, 'etcdctl'))).toEqual(TWO);
    expect(pairs(read(lines, 'jsonl'))[0]).toEqual([base64('/shop/a'), base64('on')]);
    expect(read('host="a b"\nport=1\n').choices).toEqual(['env', 'properties']);
    expect(read('shop.host="a b"\n').choices).toEqual(['properties', 'env']);
    expect(read('Schlüssel,Wert\n/a,1\n/b,2\n').choices).toEqual(['csv', 'rows']);
  });

  it('is not resolved in favour of a lenient format because of an invalid line', () => {
    const lines = ['NAME="Anna B"', "GREETING='hi there'", 'this line is broken', 'PORT=80 # web'];
    const env = read(lines.join('\n'));
    expect(env).toMatchObject({ format: 'env', choices: [], faults: [{ line: 3 }] });
    expect(env.keys.map(({ value }) => value)).toEqual(['hi there', 'Anna B', '80']);
    const lower = lines.join('\n').toLowerCase();
    expect(read(lower).choices).toEqual(['env', 'properties']);
    expect(read(`app.${lower}`).choices).toEqual(['properties', 'env']);
    expect(read('A="x\nB=1\n')).toMatchObject({ format: 'env', faults: [{ line: 1 }] });
    expect(read("name='x\n").choices).toEqual(['env', 'properties']);
    const plain = TWO.map(([key = '', value = '']) => ({ key: base64(key), value: base64(value) }));
    const records = [...plain, { key: '%', value: '' }].map((one) => JSON.stringify(one));
    expect(read(records.join('\n')).choices).toEqual(['jsonl', 'etcdctl']);
    expect(read('/a,1\n/b,2\n/c\n/d,4\n').choices).toEqual(['rows', 'lines']);
    const decimals = '/a;1,5\n/b;2,5\n/c\n';
    expect(read(decimals).choices[0]).toBe('rows');
    expect(read(decimals, 'rows').faults).toMatchObject([{ line: 3 }]);
    expect(read('broken\nname=a\nzeta=b\nzone=c\n').choices).toEqual(['env', 'properties']);
    const json =
      'broken\n{"key":"a","value":"1"}\n{"key":"b","value":"2"}\n{"key":"c","value":"3"}';
    expect(read(json)).toMatchObject({ format: 'jsonl', choices: [], faults: [{ line: 1 }] });
  });

  it('resolves to properties if a line continuation is the only evidence', () => {
    const found = read('app.name=x\napp.list=a,\\\n  b,\\\n  c\n');
    expect(found).toMatchObject({ format: 'properties', choices: [], count: 2, faults: [] });
    const marked = read('NAME="Anna B"\nLIST=a,\\\n  b\n');
    expect(marked).toMatchObject({ format: 'env', choices: [], faults: [{ line: 3 }] });
    expect(read('app.name="x"\napp.list=a,\\\n  b\n').choices).toEqual(['properties', 'env']);
  });

  it('needs no choice if all formats give the same keys, or only one is valid', () => {
    expect(read('host=a\nport=1\n')).toMatchObject({ format: 'env', choices: [], count: 2 });
    expect(read('{"key":"/app","value":"true"}')).toMatchObject({ format: 'jsonl', choices: [] });
  });
});

describe('a problematic import file', () => {
  const faults = (text: string | Buffer) => {
    const found = read(text);
    return { keys: found.keys.map(({ key }) => key), lines: found.faults.map(({ line }) => line) };
  };

  it.each<[string, string, string[], number[]]>([
    [
      'JSON lines',
      `{"key":"a","value":"1"}\n\nno json\n{"key":"a","value":"2"}\n{"key":"","value":"x"}\n{"key":"b"}\n[]\n{"key":"z","value":""}`,
      ['a', 'z'],
      [3, 4, 5, 6, 7],
    ],
    ['JSON with a comment', '# mine\n{"key":"a","value":"1"}\n', ['a'], [1]],
    [
      'a list',
      '[\n{"key":"a","value":"1"},\n{"key":b},\n{"key":"c","value":"1"}]',
      ['a', 'c'],
      [3],
    ],
    ['a truncated list', '[{"key":"a","value":"1"},\n{"key":"b","va', ['a'], [2]],
    ['YAML', '- key: a\n  value: 1\n- key: b\n- key: c\n  value: 0x1\n', ['a', 'c'], [3]],
    ['a table', 'key,value\na,1\nb\n,2\nc,3\n', ['a', 'c'], [3, 4]],
    ['.env', 'A=1\nexport B\nC="x\nD=2\n', ['A', 'D'], [2, 3]],
    ['etcdctl text output', '/a\none\ntwo\n/b\n1\n', ['/a'], [3]],
  ])('in %s yields its valid keys and the lines of its errors', (_, text, keys, lines) => {
    expect(faults(text)).toEqual({ keys, lines });
  });

  it('with several gzip members is read completely, even byte by byte', () => {
    const file = Buffer.concat(['a=1\n', 'b=2\n'].map((part) => gzipSync(part)));
    const pieces = Array.from(file, (_, at) => file.subarray(at, at + 1));
    expect([...openText(() => pieces).text()].join('')).toBe('a=1\nb=2\n');
  });

  it('that is an archive or is truncated reports the cause', () => {
    const message = (content: Buffer) =>
      read(content).faults.map((one) => `${one.line} ${one.message}`);
    expect(message(Buffer.from('PK\x03\x04...', 'latin1'))[0]).toMatch(/zip archive/);
    expect(message(gzipSync('a=1\n'.repeat(9_999)).subarray(0, 60))[0]).toMatch(/truncated/);
    const flipped = (part: Buffer) => {
      const at = part.indexOf('100');
      part[at] = '9'.charCodeAt(0);
      return part;
    };
    const good = gzipSync('PRICE=1\n', { level: 0 });
    const bad = flipped(gzipSync('PRICE=100\n', { level: 0 }));
    // Covers a corrupt single member, either member of a multi-member file, and a truncated trailer.
    for (const file of [[bad], [bad, good], [good, bad], [good.subarray(0, -3)]]) {
      expect(message(Buffer.concat(file))[0]).toMatch(/damaged/);
    }
  });

  it('with exponentially expanding YAML aliases is rejected', () => {
    const bomb = ['a: &a [x, x, x, x, x, x, x, x, x, x]'];
    for (const [name, last] of ['ba', 'cb', 'dc', 'ed', 'fe', 'gf', 'hg'].map((s) => [...s])) {
      bomb.push(`${name}: &${name} [${Array(10).fill(`*${last}`).join(', ')}]`);
    }
    expect(read(bomb.join('\n')).faults).toHaveLength(1);
  });
});

describe('a file without values', () => {
  const bare = TWO.map(etcd).map(({ value: _, ...rest }) => rest);

  it.each([
    ['etcdctl get --keys-only', '/shop/a\n\n/shop/b\n\n'],
    ['the same with one key', 'a\n\n'],
    ['the same without its last empty line', '/shop/a\n\n/shop/b\n'],
    ['the same with an odd number of keys', '/shop/a\n/shop/b\n/shop/c\n'],
    ['etcdctl get --keys-only -w json', JSON.stringify({ header: {}, kvs: bare, count: 2 })],
    ['the same through jq', bare.map((one) => JSON.stringify(one)).join('\n')],
    ['the same, cut off', JSON.stringify({ header: {}, kvs: bare }).slice(0, -9)],
  ])('can only create keys: %s', (_, text) => {
    const warnings = [expect.stringContaining('without their values')];
    expect(read(text)).toMatchObject({ isCreateOnly: true, warnings });
  });

  it('yields no keys for a list of paths, unless the format is given', () => {
    const text = '/a/1\n/b/1\n/c/1\n/d/1\n';
    expect(read(text, 'lines')).toMatchObject({ count: 2, isCreateOnly: true });
    const parseError = { line: 1, message: expect.stringContaining('keys without values') };
    expect(read(text)).toMatchObject({ keys: [], faults: [parseError] });
  });

  it.each([
    ['/a\n\n/b\n1\n', 2],
    ['/app/dir\n/var/lib\n', 1],
    [JSON.stringify({ header: {}, kvs: [bare[0], etcd(['/z', '1'])] }), 2],
    ['{"key":"/a","value":""}', 1],
    ['key,value\n/a,\n', 1],
    ['A=\n', 1],
  ])('is distinguished from %j', (text, count) => {
    expect(read(text)).toMatchObject({ count, faults: [], isCreateOnly: false });
  });
});

it('names the table columns that are not imported', () => {
  expect(read('key;value;note;\n/a;1;x;\n')).toMatchObject({
    omitted: ['column "note"'],
    count: 1,
  });
  expect(read('key,value,base64\n/a,1,\n').omitted).toEqual([]);
  expect(read('/a,1\n/b,2\n').omitted).toEqual([]);
});

it('imports the data of ConfigMaps and Secrets', () => {
  const map =
    'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\ndata:\n  a: "on"\n  b: |\n    x\n    y\n';
  const secret = `apiVersion: v1\nkind: Secret\nmetadata:\n  name: door\ndata:\n  a: ${base64('1234')}\n`;
  expect(pairs(read(map, null, '/app/'))).toEqual([
    ['/app/a', 'on'],
    ['/app/b', 'x\ny\n'],
  ]);
  const both = pairs(read(`${map}---\n${secret}`));
  expect(both).toEqual([
    ['door/a', '1234'],
    ['shop/a', 'on'],
    ['shop/b', 'x\ny\n'],
  ]);
});

it('Kubernetes objects of several namespaces get distinct keys, and their errors have line numbers', () => {
  const objectIn = (namespace: string, value: string) =>
    `kind: Secret\n  metadata: { name: door, namespace: ${namespace} }\n  data:\n    a: ${base64('1')}\n    b: ${value}\n`;
  const items = [objectIn('north', base64('2')), objectIn('south', '"%"')];
  const list = `apiVersion: v1\nkind: List\nitems:\n${items.map((one) => `- ${one}`).join('')}`;
  const found = read(list);
  const wanted = [
    ['north/door/a', '1'],
    ['north/door/b', '2'],
    ['south/door/a', '1'],
  ];
  expect(pairs(found)).toEqual(wanted);
  expect(found.faults).toEqual([{ line: 13, message: '"b" is not valid base64' }]);
  const namespace = 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: north\n---\n';
  const north = `${namespace}apiVersion: v1\n${items[0]?.replaceAll('\n  ', '\n')}`;
  expect(pairs(read(north))[0]).toEqual(['door/a', '1']);
  const documents = items.map((one) => `apiVersion: v1\n${one.replaceAll('\n  ', '\n')}`);
  const apart = read(documents.join('---\n'));
  expect(pairs(apart)).toEqual(wanted);
  expect(apart.faults).toEqual([{ line: 13, message: '"b" is not valid base64' }]);
});

it('.env files are read as a shell reads them', () => {
  const text = `A=1\nexport B="x \\"y\\" \\$z"\nC='it # is'  # so\nD="two\nlines"\nE=\n`;
  const run = spawnSync('sh', ['-c', `${text}\nprintf '%s|' "$A" "$B" "$C" "$D" "$E"`], {
    encoding: 'utf8',
  });
  const values = pairs(read(text))
    .map(([, value]) => `${value}|`)
    .join('');
  expect(values).toBe(
    process.platform === 'win32' ? '1|x "y" $z|it # is|two\nlines||' : run.stdout,
  );
});

it('accepts a repeated line, unless it has another value', () => {
  expect(read('A=1\nB=1\nA=1\n')).toMatchObject({ count: 2, faultCount: 0 });
  expect(read('A=1\nB=1\nA=2\n')).toMatchObject({ count: 2, faultCount: 1 });
});

it('reads a YAML list whose bracket closes below its name, as the editor does', () => {
  expect(pairs(read('hosts: [\n  a,\n  b\n]\nport: 80\n'))).toEqual([
    ['hosts/0', 'a'],
    ['hosts/1', 'b'],
    ['port', '80'],
  ]);
});
