import { expect, it } from 'vitest';
import { Permission_Type, Role } from '../../proto/etcd/authpb.ts';
import { KeyPermissions } from './key-permissions.ts';

const { READ, WRITE, READWRITE } = Permission_Type;
type Grant = [type: Permission_Type, key: string, rangeEnd?: string];
const bytes = (text: string) => Buffer.from(text, 'latin1');

function rights(...grants: Grant[]): KeyPermissions {
  const keyPermission = grants.map(([permType, key, rangeEnd = '']) => ({
    permType,
    key: bytes(key),
    rangeEnd: bytes(rangeEnd),
  }));
  return new KeyPermissions([Role.fromPartial({ keyPermission })]);
}

const mayRead = (grants: Grant[], key: string, rangeEnd = '') =>
  rights(...grants).read.cover(bytes(key), bytes(rangeEnd));

it('covers a key, and a range only as a whole', () => {
  const range: Grant[] = [[READ, 'b', 'd']];
  const asked = ['a', 'b', 'c', 'c\xff', 'd'].map((key) => mayRead(range, key));
  expect(asked).toEqual([false, true, true, true, false]);
  expect(mayRead(range, 'b', 'd')).toBe(true);
  expect(mayRead(range, 'b', 'd\0')).toBe(false);
  expect(mayRead(range, 'a\xff', 'c')).toBe(false);
  expect(mayRead(range, 'b', '\0')).toBe(false);
  expect(mayRead([[READ, 'k']], 'k', 'k\0')).toBe(true);
  expect(mayRead([[READ, 'k']], 'k', 'k\0\0')).toBe(false);
  expect(mayRead([[READ, 'k']], 'k', '\0')).toBe(false);
});

it('goes to the end of the key space only from a right that does', () => {
  expect(mayRead([[READ, 'x', '\0']], 'y', '\0')).toBe(true);
  expect(mayRead([[READ, 'x', '\0']], 'w', '\0')).toBe(false);
  expect(mayRead([[READ, '\0', '\0']], '\0', '\0')).toBe(true);
  expect(mayRead([[READ, 'x', '\xff\xff']], 'x', '\0')).toBe(false);
});

it('joins rights that touch or overlap, in whatever order they came', () => {
  const grants: Grant[] = [
    [READ, 'f', 'h'],
    [READWRITE, 'a', 'c'],
    [READ, 'c', 'd'],
    [READ, 'b'],
    [READ, 'g', 'k'],
  ];
  expect(mayRead(grants, 'a', 'd')).toBe(true);
  expect(mayRead(grants, 'a', 'g')).toBe(false);
  expect(mayRead(grants, 'f', 'k')).toBe(true);
  expect(rights(...grants).write.cover(bytes('a'), bytes('c'))).toBe(true);
  expect(rights(...grants).write.cover(bytes('c'), bytes(''))).toBe(false);
});

it('gives nothing for ranges that are empty or reversed, and for types that it does not know', () => {
  expect(mayRead([[READ, 'c', 'a']], 'b')).toBe(false);
  expect(mayRead([[READ, 'c', 'c']], 'c')).toBe(false);
  expect(mayRead([[READ, '', '\0']], 'c')).toBe(false);
  expect(mayRead([[7 as never, 'c']], 'c')).toBe(false);
  expect(mayRead([[WRITE, 'c']], 'c')).toBe(false);
});
