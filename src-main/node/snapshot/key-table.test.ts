// @module-tag integration
import { expect, test } from 'vitest';
import { KeyTable } from './key-table.ts';

test('stores each key once, and sorts keys with shared prefixes and zero bytes in byte order', () => {
  const alphabet = [0, 1, 0x2f, 0xff];
  const keys = Array.from({ length: 20_000 }, (_, i) => {
    const digits = [...((i * 7_919) % 6_007).toString(4)].map(
      (digit) => alphabet[Number(digit)] ?? 0,
    );
    return Buffer.concat([Buffer.alloc(i % 15), Buffer.from(digits)]);
  });
  keys.push(Buffer.alloc(5 * 1024 * 1024, 1), ...keys.slice(0, 1_000));
  const table = new KeyTable();
  const ids = keys.map((key) =>
    table.intern(Buffer.concat([Buffer.of(9), key]), 1, key.length + 1),
  );
  const text = (key: Buffer) => key.toString('latin1');
  expect(ids.map((id) => text(table.key(id)))).toEqual(keys.map(text));
  expect(Array.from(table.sort(), (id) => text(table.key(id)))).toEqual(
    [...new Set(keys.map(text))].sort(),
  );
});
