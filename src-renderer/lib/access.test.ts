import { expect, test } from 'vitest';
import { CASE_PREFIX, SPAN_CASES } from '#common/users/testing/span-cases.ts';
import type { Right } from '#contract/users/rights.ts';
import { UserAccess } from './access.svelte.ts';
import { utf8Encode as bytes, displayBytes } from './bytes.ts';
import { allow, coverOf, permissionFor, type RangeKind } from './permissions.ts';

function accessWith(...rules: [Right, RangeKind, string, string?][]): UserAccess {
  const permissions = rules.map(([right, kind, key, end = '']) =>
    permissionFor(kind, bytes(key), bytes(end), right),
  );
  const access = new UserAccess();
  access.user = { name: 'mia', roles: ['r'], isRoot: false, permissions };
  return access;
}

test('everything is allowed while the user is unknown', () => {
  const access = new UserAccess();
  expect([access.canWrite(bytes('/a')), access.canWriteSome(), access.readable]).toEqual([
    true,
    true,
    [],
  ]);
});

test('a write needs read permission too, because it compares the key first', () => {
  const access = accessWith(
    ['read', 'prefix', '/app/'],
    ['write', 'prefix', '/app/own/'],
    ['write', 'one', '/x'],
  );
  const keys = ['/app/a', '/app/own/a', '/x', '/app0'];
  expect(keys.map((key) => access.canRead(bytes(key)))).toEqual([true, true, false, false]);
  expect(keys.map((key) => access.canWrite(bytes(key)))).toEqual([false, true, false, false]);
  expect(['/app/', '/app/b'].map((key) => access.canWriteSome(bytes(key)))).toEqual([true, false]);
  expect(accessWith(['read', 'all', '']).canWriteSome()).toBe(false);
});

test.each(SPAN_CASES)('the Keys and Users views agree on $title', ({ permissions, readable }) => {
  const prefix = bytes(CASE_PREFIX);
  const access = new UserAccess();
  access.user = { name: 'mia', roles: ['r'], isRoot: false, permissions };
  expect(access.canReadPrefix(prefix)).toBe(readable === 'all');
  expect(allow(permissions, permissionFor('prefix', prefix, prefix, 'read'))).toBe(
    readable === 'all',
  );
  const granted = permissions.map((permission) => ({ permission, role: 'r' }));
  expect(coverOf(prefix, granted)).toBe({ all: 'read', part: 'part_read', none: 'none' }[readable]);
});

test('readable ranges list prefixes first, and omit nested prefixes', () => {
  const { readable } = accessWith(
    ['read', 'one', '/a'],
    ['both', 'prefix', '/b/c/'],
    ['read', 'prefix', '/b/'],
    ['write', 'prefix', '/c/'],
  );
  expect(readable.map(({ key, isPrefix }) => [displayBytes(key), isPrefix])).toEqual([
    ['/b/', true],
    ['/a', false],
  ]);
  expect(accessWith(['read', 'all', '']).readable).toEqual([]);
});

test('a readable range keeps its end, even if it starts inside a prefix', () => {
  const { readable } = accessWith(['read', 'prefix', '/a/'], ['read', 'range', '/a/m', '/c']);
  expect(readable.map(({ rangeEnd }) => rangeEnd && displayBytes(rangeEnd))).toEqual([
    undefined,
    '/c',
  ]);
});
