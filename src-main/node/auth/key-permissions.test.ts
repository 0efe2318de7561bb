import { expect, it } from 'vitest';
import { Permission_Type, Role } from '#proto/etcd/authpb.ts';
import { KeyPermissions } from './key-permissions.ts';

const { READ, WRITE, READWRITE } = Permission_Type;
type Grant = [type: Permission_Type, key: string, rangeEnd?: string];
const bytes = (text: string) => Buffer.from(text, 'latin1');

function permissionsOf(...grants: Grant[]): KeyPermissions {
  const keyPermission = grants.map(([permType, key, rangeEnd = '']) => ({
    permType,
    key: bytes(key),
    rangeEnd: bytes(rangeEnd),
  }));
  return new KeyPermissions([Role.fromPartial({ keyPermission })]);
}

const mayRead = (grants: Grant[], key: string, rangeEnd = '') =>
  permissionsOf(...grants).read.cover(bytes(key), bytes(rangeEnd));

it('covers a key in a granted range, and a range only if all of it is granted', () => {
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

it('covers an open-ended range only with an open-ended permission', () => {
  expect(mayRead([[READ, 'x', '\0']], 'y', '\0')).toBe(true);
  expect(mayRead([[READ, 'x', '\0']], 'w', '\0')).toBe(false);
  expect(mayRead([[READ, '\0', '\0']], '\0', '\0')).toBe(true);
  expect(mayRead([[READ, 'x', '\xff\xff']], 'x', '\0')).toBe(false);
});

it('merges adjacent and overlapping permissions given in any order', () => {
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
  expect(permissionsOf(...grants).write.cover(bytes('a'), bytes('c'))).toBe(true);
  expect(permissionsOf(...grants).write.cover(bytes('c'), bytes(''))).toBe(false);
});

it('grants no read access for an empty or reversed range, or a type other than read', () => {
  expect(mayRead([[READ, 'c', 'a']], 'b')).toBe(false);
  expect(mayRead([[READ, 'c', 'c']], 'c')).toBe(false);
  expect(mayRead([[READ, '', '\0']], 'c')).toBe(false);
  expect(mayRead([[7 as never, 'c']], 'c')).toBe(false);
  expect(mayRead([[WRITE, 'c']], 'c')).toBe(false);
});
