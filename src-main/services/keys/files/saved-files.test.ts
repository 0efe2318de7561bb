// @module-tag integration
/** Reads files with their names, as editors, Java and git leave them. */
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { KeyValue } from '#proto/etcd/kv.ts';
import { inFull } from '#test/support/full.ts';
import { pairs, read } from './testing/read.ts';
import { keyWriter } from './write-keys.ts';

const URL_LINE = String.raw`db.url=jdbc\:mysql\://db1/shop`;

it.each([
  ['conf/db.properties', URL_LINE, 'jdbc:mysql://db1/shop'],
  ['DB.PROPERTIES', 'db.name: "shop"', '"shop"'],
  ['db.properties', 'db.name=shop ', 'shop '],
  ['.env', 'db.name="shop"', 'shop'],
  ['app/.env.local', 'name="shop"', 'shop'],
  ['db.yml', 'db.name: "shop"', 'shop'],
])('lets the name %s decide how to read %s', (fileName, text, value) => {
  const found = read(text, null, '', { fileName });
  expect(found).toMatchObject({ keys: [{ value }], choices: [], warnings: [] });
});

it.each([
  ['db.txt', URL_LINE],
  ['people.csv', 'first name,last name\nAda King,Byron\n'],
])('still asks about %s', (fileName, text) => {
  expect(read(text, null, '', { fileName }).question).toBeDefined();
});

it.each(['\r\n', '\n', '\r'])('reads a CSV export whose line endings are all %j', (ending) => {
  const stored = [
    ['/app/x', 'a\nb'],
    ['/app/line\nbreak', '\n=1\n'],
    ['/app/windows', 'a\r\nb'],
  ] as const;
  const { head, write } = keyWriter('csv', Buffer.alloc(0));
  const rows = stored.map(([key, value]) =>
    KeyValue.create({ key: Buffer.from(key), value: Buffer.from(value) }),
  );
  const found = read((head + write(rows)).replace(/\r?\n/g, ending));
  expect(pairs(found).sort()).toEqual([...stored].sort());
});

it('refuses a file that repeats a key too often', inFull, () => {
  const { faults } = read('A=1\n'.repeat(100_002), 'env');
  expect(faults).toEqual([
    { line: 100_002, message: expect.stringContaining('repeat an earlier key') },
  ]);
});

it('refuses a compressed export that repeats a record, long before its end', () => {
  const member = gzipSync(`{"key":"/a","value":"${'x'.repeat(1_000)}"}\n`.repeat(8_000));
  const { faults } = read(Buffer.concat(Array(900).fill(member)));
  expect(faults).toMatchObject([{ message: expect.stringContaining('64 MiB') }]);
});
