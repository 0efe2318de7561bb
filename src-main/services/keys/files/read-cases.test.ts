// @module-tag integration
/** Ordinary files with unusual content: each gives the right keys, a question, or an error. */
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { pairs, read } from './testing/read.ts';

const base64 = (text: string | Buffer) => Buffer.from(text).toString('base64');
const json = JSON.stringify;
const CONFIG_MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\n';
const PADDING = 'x'.repeat(400_000);

it.each<[string, string | Buffer, Record<string, string>, string[]?]>([
  [
    'a row that resembles a header',
    'host,db1\nport,5432\npath,data\nuser,ann\n',
    { host: 'db1', port: '5432', path: 'data', user: 'ann' },
  ],
  ['the header Setting,Value', 'Setting,Value\nhost,db1\n', { host: 'db1' }],
  ['the header 配置项,值', '配置项,值\nhost,db1\n', { host: 'db1' }],
  ['decimal commas', '/a;1,5\n/b;2,5\n', { '/a': '1,5', '/b': '2,5' }],
  ['decimal commas after tabs', '/a\t1,5\n/b\t2,5\n', { '/a': '1,5', '/b': '2,5' }],
  ['commas in keys before tabs', '/a,b\t1\n/c,d\t2\n', { '/a,b': '1', '/c,d': '2' }],
  ['semicolons in values', '/a,x;y\n/b,u;v\n', { '/a': 'x;y', '/b': 'u;v' }],
  ['CR LF in a cell', 'key,value\r\n/a,"x\r\ny"\r\n', { '/a': 'x\r\ny' }],
  [
    'a title and an index column',
    'Shop\n,name,key,value\n0,A,/a,1\n',
    { '/a': '1' },
    ['line 1, above the header', 'column "1"', 'column "name"'],
  ],
  ["a shell's apostrophes", `A='it'\\''s'\nB='a'"'"'b'\n`, { A: "it's", B: "a'b" }],
  ['a .env value that starts with #', 'COLOR=#f00\nA= # none\n', { COLOR: '#f00', A: '' }],
  ['an indented Secret', '  apiVersion: v1\n  kind: Secret\n  data:\n    a: eA==\n', { a: 'x' }],
  [
    'fields named action and node',
    json({ action: 'allow', node: 'n1' }),
    { action: 'allow', node: 'n1' },
  ],
  [
    'a version that is no revision',
    json({ key: 'a', value: '1', version: '2.0' }),
    { a: '1' },
    ['field "version"'],
  ],
  ['a Windows path in .env', 'DIR="C:\\temp"\n', { DIR: 'C:\\temp' }],
  ['a value of several lines in .env', "a='x\n! y\n[z]'\n", { a: 'x\n! y\n[z]' }],
  [
    'a field named header',
    json({ header: { title: 'Shop' }, footer: { text: 'Bye' } }),
    { 'header/title': 'Shop', 'footer/text': 'Bye' },
  ],
  [
    'a record with other fields',
    json({ name: 'x', key: 'abc', value: 'def', port: 1 }),
    { abc: 'def' },
    ['field "name"', 'field "port"'],
  ],
  ['a field named key', json({ key: 'abc', secret: 'def' }), { key: 'abc', secret: 'def' }],
  [
    "flags that are not Consul's",
    json([{ key: 'cart', value: 'true', flags: 'beta' }]),
    { cart: 'true' },
    ['field "flags"'],
  ],
  ['capital field names', json([{ Key: 'env', Value: 'prod' }]), { env: 'prod' }],
  [
    'values that are not strings',
    '{"key":"/a","value":1.50}\n{"key":"/b","value":{"n":12345678901234567890}}',
    { '/a': '1.50', '/b': '{"n":12345678901234567890}' },
  ],
  [
    'empty JSON objects',
    json({ router: { tls: {}, rule: 'x', list: [] } }),
    { 'router/rule': 'x' },
    ['the empty object or list "router/tls"', 'the empty object or list "router/list"'],
  ],
  [
    'empty YAML mappings',
    'router:\n  tls: {}\n  rule: !Ref x\n',
    { 'router/rule': 'x' },
    ['tag !Ref', 'the empty object or list "router/tls"'],
  ],
  ['a kept final line break', 'a: |+\n  x\n\n', { a: 'x\n\n' }],
  ['binary YAML', 'a: !!binary aGVsbG8=\n', { a: 'hello' }],
  [
    'merge keys',
    '%YAML 1.2\n---\nbase: &b {x: 1, y: 2}\nown:\n  <<: *b\n  y: 3\n...\n',
    { 'base/x': '1', 'base/y': '2', 'own/x': '1', 'own/y': '3' },
  ],
  ['a final ---', `${CONFIG_MAP}data: {a: b}\n---\n`, { a: 'b' }],
  [
    'null data',
    json({ apiVersion: 'v1', kind: 'ConfigMap', data: null, binaryData: { a: base64('b') } }),
    { a: 'b' },
  ],
  [
    'a large Secret in YAML',
    `apiVersion: v1\ndata:\n  pw: ${base64(PADDING)}\nkind: Secret\n`,
    { pw: PADDING },
  ],
  [
    'a large Secret in JSON',
    json({ data: { pw: base64(PADDING) }, apiVersion: 'v1', kind: 'Secret' }),
    { pw: PADDING },
  ],
  [
    'a late kvs field',
    json({ note: PADDING, kvs: [{ key: base64('/a'), mod_revision: 2, value: base64('1') }] }),
    { '/a': '1' },
    ['field "note"'],
  ],
  [
    'an alias to an earlier part of a long list',
    `- {key: a, value: &v x}\n- {key: b, value: ${PADDING}}\n- {key: c, value: *v}\n`,
    { a: 'x', b: PADDING, c: 'x' },
  ],
  ["empty lines after etcdctl's output", '/a\n1\n\n\n', { '/a': '1' }],
  ['etcdctl --hex', '\\x2f\\x61\n\\x31\n', { '/a': '1' }],
  [
    "etcd's v2 response",
    json({
      action: 'get',
      node: {
        dir: true,
        nodes: [
          { key: '/d', nodes: [{ key: '/d/a', value: '1', createdIndex: 4 }], dir: true },
          { key: '/e', dir: true },
          { value: '2', key: '/f' },
        ],
      },
    }),
    { '/d/a': '1', '/f': '2' },
    ['the empty object or list "/e"'],
  ],
])('reads %s', (_, content, keys, omitted = []) => {
  const found = read(content);
  expect([found.faults, found.choices, found.omitted]).toEqual([[], [], omitted]);
  expect(Object.fromEntries(pairs(found))).toEqual(keys);
});

it.each([
  ['Option,Value\nhost,db1\n', 'csv', 'rows'],
  ['Schlüssel;Wert\nhost;db1\n', 'csv', 'rows'],
  ['Sleutel;Waarde\nhost;db1\n', 'csv', 'rows'],
  ['key,default\nhost,db1\n', 'csv', 'rows'],
  ['host,db1\nkey,data\nuser,ann\n', 'csv', 'rows'],
  [json({ key: base64('/a'), value: base64(Buffer.from([0, 255])) }), 'jsonl', 'etcdctl'],
  [json({ total: 1, list: [{ key: '/apisix/routes/1', value: { uri: '/' } }] }), 'jsonl', 'json'],
  ['DB_URL=jdbc\\:pg\\://h\n', 'env', 'properties'],
  [`A=${PADDING}\nNAME=M\\u00FCller\n`, 'env', 'properties'],
  ['a.b: x\nc.d=y\n', 'yaml', 'properties'],
  ['color blue\nsize large\n', 'lines', 'properties'],
])('asks how to read file %#', (content, ...choices) => {
  expect(read(content).choices).toEqual(choices);
});

it.each<[string | Buffer, number, RegExp]>([
  ['key,value\n/hosts,a,b,c\n', 2, /4 cells, but the header has 2/],
  ['key,value,base64\n/price,12,50\n', 2, /quote values/],
  ['key,value\n/a,"x\ny"\n/b,"open\n', 4, /quote is not closed/],
  ['J="{"a":"b"}"\n', 1, /text follows the closing quote/],
  ["A=1\nM='Don't stop'\n", 2, /text follows the closing quote/],
  ['<?xml version="1.0"?>\n<a>1</a>\n', 1, /XML files and Markdown/],
  ['| key | value |\n| --- | --- |\n| /a | 1 |\n', 1, /XML files and Markdown/],
  ['{"key":"/a","value":"1","value":"2"}', 1, /"value" is given twice/],
  ['; settings\n[database]\nhost=db\n', 1, /INI and TOML/],
  ['debug=1\n[database]\nhost=db\n', 2, /INI and TOML/],
  [json({ error: 'no', code: 16, message: 'no' }), 1, /error response/],
  [json({ code: 3, message: 'etcdserver: key is not provided' }), 1, /error response/],
  [json({ tls: {} }), 1, /contains no keys/],
  [`${CONFIG_MAP}data:\n  a: {b: c}\n`, 5, /"a" is not a string/],
  ['{"a":"\\ud800"}', 1, /not a valid Unicode/],
  [Buffer.concat([Buffer.from('A=ä\n'), Buffer.from('B=ä\n', 'latin1')]), 2, /not valid UTF-8/],
])('rejects file %#, naming the line', (content, line, message) => {
  expect(read(content).faults).toEqual([{ line, message: expect.stringMatching(message) }]);
});

it.each([
  ['path,data\nhost,db1\n', 'csv', 'rows'],
  ['Shop,2024\nkey,value\nhost,db1\n', 'csv', 'rows'],
  ['item,apple\nprice,3\n', 'rows', 'csv'],
  [json([{ key: 'a', value: base64('text'), flags: 3 }]), 'consul', 'jsonl'],
  [json({ kvs: [{ key: base64('/a'), value: base64('1') }] }), 'etcdctl', 'jsonl'],
  [json({ name: 'x', tags: [{ key: 'env', value: 'prod' }] }), 'json', 'jsonl'],
  ['db.name: "shop"\n', 'yaml', 'properties'],
  ['user:1\nfirst user\n', 'lines', 'properties'],
])('reads %j as %s, and warns that %s also fits', (content, format, other) => {
  const warnings = [expect.stringContaining(`: ${other}`)];
  expect(read(content)).toMatchObject({ format, choices: [], faults: [], warnings });
});

it('lets a possible error response overwrite keys only if its format is given', () => {
  const text = json({ code: 404, message: 'Not Found' });
  expect(read(text)).toMatchObject({ count: 2, isCreateOnly: true });
  expect(read(text, 'json')).toMatchObject({ count: 2, isCreateOnly: false });
});

it("warns of spaces around the keys of etcdctl's lines, and keeps them", () => {
  const found = read('/a\n1\n/b \n2 \n/c \n3 \n');
  expect(found.warnings).toEqual([expect.stringMatching(/end with spaces.*line 3/)]);
  expect(pairs(found)[1]).toEqual(['/b ', '2 ']);
});

it('counts the keys that had a lease', () => {
  const text = `${json({ key: '/leader', value: 'n1', lease: '7a' })}\n${json({ key: '/config', value: '1' })}`;
  expect(read(text)).toMatchObject({ leased: 1, count: 2, omitted: [] });
});

it('warns of a dump that is incomplete, and of a value that etcd rejects by default', () => {
  const kvs = [{ key: base64('/a'), mod_revision: 2, value: base64('v'.repeat(2_000_000)) }];
  expect(read(json({ header: {}, kvs, more: true, count: 9 })).warnings).toEqual([
    expect.stringContaining('incomplete'),
    expect.stringContaining('1.5 MiB: 1, the first in line 1'),
  ]);
});

describe('import limits', () => {
  const longLine = (start: string) => gzipSync(start + 'x'.repeat(17 * 2 ** 20), { level: 1 });

  it.each<[string, () => string | Buffer, RegExp]>([
    ['a long line in .env', () => longLine('A='), /limit of 16 MiB/],
    ['a long JSON value', () => longLine('{"a":"'), /limit of 16 MiB/],
    ['deep JSON', () => '{"a":'.repeat(100_000), /100 levels/],
    ['deep JSON lists', () => `${'['.repeat(101)}1${']'.repeat(101)}`, /100 levels/],
    ['a deep JSON line', () => `{"key":"a","value":"1"}\n${'['.repeat(101)}`, /100 levels/],
    [
      'empty lines in a compressed export',
      () => gzipSync(`{"key":"a","value":"1"}${'\n'.repeat(3_000_000)}`),
      /lines for each of its bytes/,
    ],
    [
      'an endless line in a compressed export',
      () => Buffer.concat([gzipSync('{"key":"'), ...Array(65).fill(gzipSync('x'.repeat(2 ** 20)))]),
      /unpacks to more than 64 MiB/,
    ],
    ['deep YAML', () => `a: ${'['.repeat(100_000)}`, /100 levels/],
    ['a recursive alias', () => 'a: &a\n  b: *a\n', /refers to itself/],
    [
      'a gzip bomb',
      () => Buffer.concat(Array(65).fill(gzipSync(`A=${'1'.repeat(61)}\n`.repeat(2 ** 14)))),
      /unpacks to more than 64 MiB/,
    ],
  ])('reject %s', (_, content, message) => {
    expect(read(content()).faults).toEqual([
      { line: expect.any(Number), message: expect.stringMatching(message) },
    ]);
  });

  it('allow an anchor that is used often', () => {
    const uses = Array.from({ length: 1_000 }, (_, i) => `s${i}: *d\n`).join('');
    expect(read(`d: &d {a: 1, b: 2}\n${uses}`)).toMatchObject({ count: 2_002, faults: [] });
  });
});

describe('output that is no list of keys', () => {
  const header = { cluster_id: 1, member_id: 2, revision: 3, raft_term: 2 };
  const kv = { key: base64('/a'), create_revision: 3, mod_revision: 3, value: base64('1') };
  const response = (events: object[] | null) =>
    `${json({ Header: header, Events: events, CompactRevision: 0, Canceled: false, Created: false })}\n`;

  it.each([
    ['one response of etcdctl', response([{ kv }])],
    ['several responses of etcdctl', response([{ kv }]) + response([{ type: 1, kv }])],
    ['a progress notification first', response(null) + response([{ kv }])],
    ['indented JSON', json(JSON.parse(response([{ kv }])), null, 2)],
    ['the HTTP gateway', `${json({ result: { header, created: true } })}\n`],
    ['plain text', 'PUT\n/a\n1\nDELETE\n/a\n\n'],
  ])('rejects a watch: %s', (_, content) => {
    expect(read(content)).toMatchObject({
      count: 0,
      faults: [{ line: 1, message: expect.stringContaining('output of a watch') }],
    });
  });

  it('reads a watch as nested JSON if that format is given', () => {
    expect(pairs(read(response([{ kv }]), 'json'))).toContainEqual(['Canceled', 'false']);
  });

  it('warns about a member list, but not about a document with similar names', () => {
    const members = read(json({ header, members: [{ ID: 2, name: 'm0' }] }));
    expect(members.warnings).toEqual([expect.stringContaining('lists no keys')]);
    const own = read(json({ Header: { title: 'Shop' }, Events: ['sale'], result: 1 }));
    expect(own).toMatchObject({ count: 3, warnings: [] });
  });
});

it.each<[string, number[]]>([
  ['Shop settings,\n/a,1\n/b,2\n', [1]],
  ['settings\t\n/a\t1\n/b\t2\n', [1]],
  ['Shop settings;;\n;;\n/a;1;\n/b;2;\n', [1]],
  ['Settings,\nhost,db1\nport,5432\n', [1]],
  ['配置表,\n/a,1\n/b,2\n', [1]],
  ['Shop,\nExported 2026,\n\n/a,1\n/b,2\n/c,3\n', [1, 2]],
  ['Shop settings,2026-01-03\napp.a,1\napp.b,2\n', [1]],
  ['/empty,\n/a,1\n/b,2\n', []],
  ['password,\nhost,db1\nport,5432\n', []],
  ['DB_PASSWORD,\nDB_HOST,db1\n', []],
  ['/a,1\nShop settings,\n/b,2\n', []],
])('warns about the titles above the table %j', (content, lines) => {
  const titles = read(content).warnings.flatMap(
    (warning) => /^Line (\d+) looks like a title/.exec(warning)?.[1] ?? [],
  );
  expect(titles.map(Number)).toEqual(lines);
});

it.each([
  ['Key,Value encoding,Revision\n/a,utf8,3\n/b,utf8,4\n', ['Key', 'Value encoding']],
  ['Key,Revision,Value\n/a,3,one\n/b,4,two\n', []],
  ['option_id,option_name,option_value\n1,/a,one\n2,/b,two\n', []],
])('names the columns that it reads from %j, unless the header does', (content, columns) => {
  const named = read(content).warnings.flatMap(
    (warning) => /column "(.*)", and the values from "(.*)"\./.exec(warning)?.slice(1) ?? [],
  );
  expect(named).toEqual(columns);
});

it.each([
  [[base64('8080'), base64('db.example.com')], true],
  [[base64('8080'), 'db.example.com'], false],
  [['true', '8080'], false],
  [['', ''], false],
])('records with the values %j get a warning about base64: %s', (values, warns) => {
  const found = read(json(values.map((value, i) => ({ key: `app/k${i}`, value }))));
  expect(pairs(found).map(([, value]) => value)).toEqual(values);
  expect(found.warnings.some((text) => text.includes('format consul'))).toBe(warns);
});

it.each([{ value: null }, {}])('explains a folder of a v2 dump with the fields %j', (fields) => {
  const folder = { key: '/app', dir: true, ...fields };
  const found = read(json([folder, { key: '/app/a', value: 'x y', dir: false }]));
  expect(pairs(found)).toEqual([['/app/a', 'x y']]);
  expect(found.faults).toMatchObject([{ message: expect.stringContaining('folder of etcd v2') }]);
});

describe('a CSV row that starts with #', () => {
  const rows = '# Database,\ndb/host,db1\n#db/port,5433\n"#tag",x\n';

  it.each([
    ['a header', `key,value\n${rows}`],
    ['CR LF', `key,value\n${rows}`.replaceAll('\n', '\r\n')],
    ['no header', `db/name,shop\n${rows}`],
  ])('is invalid unless it is quoted, in a file with %s', (name, text) => {
    const found = read(text, name === 'no header' ? 'rows' : null);
    const valid = pairs(found).map(([key]) => key);
    expect(valid.filter((key) => key !== 'db/name')).toEqual(['#tag', 'db/host']);
    expect(found.faults.map(({ line }) => line)).toEqual([2, 4]);
  });

  it('is a key in our export', () => {
    expect(pairs(read('key,value,base64\n#tag,x,\n'))).toEqual([['#tag', 'x']]);
  });
});
