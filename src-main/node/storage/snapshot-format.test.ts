import { crc32 } from 'node:zlib';
import { expect, it } from 'vitest';
import { SnapshotReader, SnapshotWriter } from './snapshot-format.ts';
import { TABLES } from './types.ts';

const TABLE_COUNT_AT = 12;
const FIRST_NAME_AT = 17;
const TRAILER_BYTES = 13;
const FIRST_ROW_AT = write([]).length - TRAILER_BYTES;

function write(keys: string[]): Buffer {
  const writer = new SnapshotWriter();
  for (const key of keys) writer.row(TABLES[0], { key: Buffer.from(key), value: Buffer.from('v') });
  return Buffer.concat(writer.finish());
}

function read(...chunks: Buffer[]): string[] {
  const reader = new SnapshotReader();
  const keys: string[] = [];
  for (const chunk of chunks) {
    reader.push(chunk);
    for (let row = reader.next(); row; row = reader.next()) keys.push(String(row.key));
  }
  reader.finish();
  return keys;
}

it.each([
  ['too many tables', TABLE_COUNT_AT + 1, 'a corrupt header'],
  ['an unknown table name', FIRST_NAME_AT, 'its table'],
  ['a row of an unknown table', FIRST_ROW_AT, 'a corrupt row'],
  ['an oversized key', FIRST_ROW_AT + 4, 'a corrupt row'],
  ['a wrong row count', write(['a']).length - TRAILER_BYTES + 1, 'rows missing'],
])('rejects a snapshot with %s although its CRC matches', (_, offset, reason) => {
  const stream = write(['a']);
  stream[offset] = 0x7f;
  stream.writeUInt32LE(crc32(stream.subarray(0, -4)), stream.length - 4);
  expect(() => read(stream)).toThrow(reason);
});

it('accepts only strictly ascending keys', () => {
  expect(read(write(['a', 'b']))).toEqual(['a', 'b']);
  expect(() => read(write(['b', 'a']))).toThrow('rows out of order');
  expect(() => read(write(['a', 'a']))).toThrow('rows out of order');
});

it('rejects a chunk that arrives after the trailer', () => {
  expect(() => read(write(['a']), Buffer.from('more'))).toThrow('bytes after its end');
});
