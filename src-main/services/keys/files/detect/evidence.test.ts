// @module-tag integration
/** A format is used only on evidence. Otherwise the user is asked, with a preview of each reading. */

import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import { inFull } from '#test/support/full.ts';
import { pairs, read } from '../testing/read.ts';
import { keyWriter } from '../write-keys.ts';
import { questionText } from './question-text.ts';

function previewsOf(content: string | Buffer): Record<string, string[]> {
  const { readings } = read(content).question ?? expect.unreachable('no question');
  return Object.fromEntries(
    readings.map((one) => [one.format, one.sample.map(({ key, value }) => `${key} = ${value}`)]),
  );
}

describe('format detection', () => {
  it.each<[string, Record<string, string>]>([
    ['foo\nbar\n', { foo: 'bar' }],
    ['app/host\ndb1\napp/port\n5432\n', { 'app/host': 'db1', 'app/port': '5432' }],
    ['key1\nvalue1\nkey2\nvalue2\n', { key1: 'value1', key2: 'value2' }],
    ['user:1\nhttp://a\nuser:2\nhttp://b\n', { 'user:1': 'http://a', 'user:2': 'http://b' }],
    ['/app/log\n/var/log\n/app/tmp\n/tmp\n', { '/app/log': '/var/log', '/app/tmp': '/tmp' }],
    ['/my key\ntwo words\n', { '/my key': 'two words' }],
    ['host,localhost\nport,80\nttl,5\n', { host: 'localhost', port: '80', ttl: '5' }],
    ['site_name,Shop\nport,80\nttl,5\n', { site_name: 'Shop', port: '80', ttl: '5' }],
    ['env,default\n', { env: 'default' }],
    ['log_dir,/var/log\ntmp_dir,/tmp\n', { log_dir: '/var/log', tmp_dir: '/tmp' }],
    ['Mode\nMy Shop\nUrl\neu\n', { Mode: 'My Shop', Url: 'eu' }],
    ['mode,fast\nport,80\nretries,3\n', { mode: 'fast', port: '80', retries: '3' }],
    ['color,en\nhost,30s\ntheme,5432\n', { color: 'en', host: '30s', theme: '5432' }],
    ['theme\tdefault\nmax_conn\t5\n', { theme: 'default', max_conn: '5' }],
    ['a\tNote: x\nb\t1\n', { a: 'Note: x', b: '1' }],
    ['# only\n# comments\n', {}],
    ['color,blue\nsize,large\n', { color: 'blue', size: 'large' }],
    ['user:1,Ann\nuser:2,Bob\n', { 'user:1': 'Ann', 'user:2': 'Bob' }],
    ['"top" :\n  a: 1\n', { 'top/a': '1' }],
    ["'it''s' : 1\n", { "it's": '1' }],
    ['? a\n: 1\n? b\n: 2\n', { a: '1', b: '2' }],
    [
      ' host    | db1\n timeout | "5",6\n empty   |\n\n',
      { host: 'db1', timeout: '"5",6', empty: '' },
    ],
    [' k    | v\n------+-----\n host | a|b\n(1 row)\n', { host: 'a|b' }],
    [
      '+---+---+\n| k | v |\n+---+---+\n| a | 1 |\n+---+---+\n1 row in set (0.00 sec)\n',
      { a: '1' },
    ],
    ['/* a\n b */\n{\n // c "\n "a": 1// d\n, "b": /* } */ "//x", }\n// e', { a: '1', b: '//x' }],
    ['// a\n[{"key": "a", // ]\n"value": "1", /* b */ },]', { a: '1' }],
    ['// a\n{"key":"a","value":"1"} // b\n', { a: '1' }],
    ['{"apiVersion":"v1","kind":"ConfigMap","data":{\n// x\n"a":"1"}}', { a: '1' }],
  ])('reads %j without asking', (content, keys) => {
    const found = read(content);
    expect([found.question, found.faults, found.omitted]).toEqual([undefined, [], []]);
    expect(Object.fromEntries(pairs(found))).toEqual(keys);
  });

  it.each<[string, ImportFormat, string]>([
    ['app/host:db1\napp/port:5432\n', 'pairs', 'app/host = db1'],
    ['app/:\napp/dir:C:\\new\n', 'pairs', 'app/ = '],
    ['app/hosts:a,b\napp/ports:1,2\n', 'pairs', 'app/hosts = a,b'],
    ['app/dsn:host=db\napp/port:1\n', 'pairs', 'app/dsn = host=db'],
    ['app/dsn:host=db\napp/opts:a=1\n', 'pairs', 'app/dsn = host=db'],
    ['host:db1\n', 'pairs', 'host = db1'],
    ['Köln,/shop/city\n8080,/shop/port\n', 'rows', 'Köln = /shop/city'],
    ['host:db1\nport:5432\n', 'pairs', 'host = db1'],
    ['/app/host db1\n/app/port 5432\n', 'properties', '/app/host = db1'],
    ['host\nname\nport\nuser\n', 'lines', 'host = name'],
    ['apple\nbanana\ncherry\ndate\n', 'lines', 'apple = banana'],
    ['app/host\napp/user\napp/name\napp/port\n', 'lines', 'app/host = app/user'],
    ['DB_HOST\nAPI_KEY\nLOG_DIR\nAPP_ENV\n', 'lines', 'DB_HOST = API_KEY'],
    ['config_key,config_value\nsite_name,Shop\n', 'csv', 'site_name = Shop'],
    ['option_name,option_value\nhome,x\n', 'csv', 'home = x'],
    ['flag,enabled\ndark_mode,true\n', 'csv', 'dark_mode = true'],
    ['service,replicas\nweb,3\ndb,1\n', 'csv', 'web = 3'],
    ['country,capital\nFrance,Paris\nPeru,Lima\n', 'csv', 'France = Paris'],
    ['name,default\nport,80\nhost,db1\n', 'csv', 'port = 80'],
    ['host,address\nweb1,a\ndb1,b\n', 'csv', 'web1 = a'],
    ['Column1,Column2\na,1\n', 'csv', 'a = 1'],
    ['配置名,配置值\nhost,db1\n', 'csv', 'host = db1'],
  ])('asks about %j, and previews it as %s', (content, format, entry) => {
    expect(previewsOf(content)[format]?.[0]).toBe(entry);
    expect(read(content).choices).toContain(format);
    const chosen = read(content, format);
    expect([chosen.question, chosen.faults]).toEqual([undefined, []]);
    expect(pairs(chosen).map((pair) => pair.join(' = '))).toContain(entry);
  });

  it.each<[string | Buffer, RegExp]>([
    ['app/host\napp/name\napp/port\napp/user\n', /keys without values/],
    ['"ClusterID" : 1484\n"Key" : "/a"\n"Value" : "1"\n', /-w fields/],
    ['{"a": /* 1}', /comment is not closed/],
    ['site,url,x\n', /3 cells/],
    ['{a: 1}', /name in double quotes, but found a/],
    [Buffer.from('fffe0000410000003d000000', 'hex'), /UTF-32/],
  ])('rejects %j', (content, message) => {
    const faults = [{ line: 1, message: expect.stringMatching(message) }];
    expect(read(content)).toMatchObject({ keys: [], faults });
  });

  it.each([
    'Dear team, the move is on Monday\nSee you all there, and bring boxes\n',
    "INSERT INTO t VALUES ('a','1');\nINSERT INTO t VALUES ('b','2');\n",
    'etcdctl put /a 1\netcdctl put /b 2\n',
  ])('does not import %j as keys without asking', (content) => {
    const { count, question } = read(content);
    expect(count === 0 || question !== undefined).toBe(true);
  });

  it('skips the header of a second table, and uses its column order', () => {
    const found = read('key,value\na,1\n\ufeffKey,Value\nb,2\nvalue,key\n3,c\n');
    expect(Object.fromEntries(pairs(found))).toEqual({ a: '1', b: '2', c: '3' });
    expect(found.omitted).toEqual([3, 5].map((line) => `line ${line}, which repeats the header`));
  });

  it('finds the columns of a wide table by the last words of their names', () => {
    expect(pairs(read('option_id,option_name,option_value\n1,home,x\n'))).toEqual([['home', 'x']]);
  });

  it('warns about padded keys in CSV', () => {
    expect(read('/a   ,1\n/long,2\n').warnings).toEqual([expect.stringContaining('spaces')]);
  });

  it('previews the first difference, wherever it is', () => {
    const long = 'x'.repeat(100);
    const { env, properties } = previewsOf(`a=1\nb=2\nc=3\nd=${long} # note\n`);
    expect([env, properties]).toEqual([
      [`d = …${'x'.repeat(16)}`],
      [`d = …${'x'.repeat(16)} # note`],
    ]);
  });
});

it('prints each reading with the option that selects it', () => {
  const question = read('flag,enabled\ndark,true\n').question ?? expect.unreachable();
  expect(questionText(question, '--seed-').split('\n')).toEqual([
    '  --seed-format csv (a table with a header row, 1 key)',
    '      dark = true',
    '  --seed-format rows (a table, 2 keys)',
    '      flag = enabled',
    '      dark = true',
  ]);
});

describe('a long file whose last line decides', () => {
  const long = (lineOf: (i: number) => string, last: string) =>
    `${Array.from({ length: 5_000 }, (_, i) => lineOf(i)).join('\n')}\n${last}\n`;

  it('gets a question if only that line has two readings', () => {
    const text = long((i) => `app.k${i}=${i}`, 'app.name="shop"');
    expect(previewsOf(text)).toEqual({
      properties: ['app.name = "shop"'],
      env: ['app.name = shop'],
    });
    expect(read(text).question?.readings.map(({ count }) => count)).toEqual([5_001, 5_001]);
  });

  it('gets a question if only one reading has a key in that line', () => {
    expect(read(long((i) => `k${i}=${i}`, 'name: shop')).choices).toEqual(['env', 'properties']);
  });

  it('gets a warning if the usual reading differs from the other only there', () => {
    expect(read(long((i) => `app.k${i}: ${i}`, 'app.name: "shop"'))).toMatchObject({
      format: 'yaml',
      choices: [],
      warnings: [expect.stringContaining('properties')],
    });
  });

  it.each(['/z,1,2', '/z,"unclosed'])('gets a question instead of the warning for %s', (last) => {
    const text = `name,data\n${long((i) => `/k${i},${i}`, last)}`;
    expect(read(text)).toMatchObject({ choices: ['csv', 'rows'], warnings: [] });
  });
});

describe('the import of a large file', () => {
  it('accepts its own export, however well it is compressed', inFull, () => {
    const { write } = keyWriter('jsonl', Buffer.alloc(0));
    const value = Buffer.alloc(2 ** 20, 'x');
    const members = Array.from({ length: 66 }, (_, i) => {
      const key = Buffer.from(`/k${i}`);
      return gzipSync(
        write([{ key, value, lease: 0n, createRevision: 2, modRevision: 2, version: 1 }]),
      );
    });
    expect(read(Buffer.concat(members))).toMatchObject({ count: 66, faults: [] });
  });

  it('reads a long YAML map in parts, with aliases and line numbers', () => {
    const entries = Array.from({ length: 600 }, (_, i) => `k${i}:\n- ${'x'.repeat(1_000)}\n`);
    const found = read(`a: &a 1\n${entries.join('')}z: *a\na: 2\n`);
    expect(found).toMatchObject({ count: 602, faults: [{ line: 1_203 }] });
    expect(pairs(found).at(-1)).toEqual(['z', '1']);
  });

  it('suggests exporting fewer objects for a Kubernetes List that is too large', () => {
    const items = `- ${'x'.repeat(2 ** 20)}\n`.repeat(17);
    const [parseError] = read(`apiVersion: v1\nkind: List\nitems:\n${items}`).faults;
    expect(parseError?.message).toMatch(/List is limited to 16 MiB; export fewer objects/);
  });
});
