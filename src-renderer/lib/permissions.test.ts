import { describe, expect, it } from 'vitest';
import { readableRanges } from '#common/users/spans.ts';
import type { Right } from '#contract/users/rights.ts';
import type { Permission, UserTable } from '#contract/users/users.ts';
import { utf8Decode, utf8Encode } from './bytes.ts';
import {
  allow,
  canWrite,
  coverOf,
  grantedTo,
  permissionFor,
  type RangeKind,
  rangeKindOf,
  usersWithAccess,
} from './permissions.ts';

const none = new Uint8Array();
const one = (right: Right, rangeKind: RangeKind, key = '', end = ''): Permission =>
  permissionFor(rangeKind, utf8Encode(key), utf8Encode(end), right);

const table: UserTable = {
  enabled: true,
  me: 'root',
  isPartial: false,
  users: [
    { name: 'billing', roles: ['invoices', 'reader'] },
    { name: 'ops', roles: ['operator'] },
    { name: 'report', roles: ['reader'] },
    { name: 'root', roles: ['root'] },
  ],
  roles: [
    {
      name: 'invoices',
      permissions: [one('both', 'prefix', '/billing/'), one('read', 'one', '/config/limits')],
    },
    {
      name: 'operator',
      permissions: [one('read', 'prefix', '/config/'), one('write', 'prefix', '/c')],
    },
    { name: 'reader', permissions: [one('read', 'prefix', '/config/shared/')] },
    { name: 'root', permissions: [] },
  ],
};

describe('permissions', () => {
  it.each(['one', 'prefix', 'from', 'range', 'all'] as const)(
    'of the kind "%s" are classified as that kind again',
    (rangeKind) => {
      expect(rangeKindOf(one('read', rangeKind, '/a', '/k'))).toBe(rangeKind);
    },
  );

  it('determine which users can access a key, and through which role', () => {
    const may = (key: string) =>
      usersWithAccess(utf8Encode(key), table).map(({ user, right, by }) => [user, right, by?.role]);
    expect(may('/config/limits')).toEqual([
      ['root', 'all', undefined],
      ['ops', 'both', 'operator'],
      ['billing', 'read', 'invoices'],
    ]);
    expect(may('/config')).toEqual([
      ['root', 'all', undefined],
      ['ops', 'write', 'operator'],
    ]);
    expect(may('/nobody')).toEqual([['root', 'all', undefined]]);
  });

  it('determine which users can write any key', () => {
    const writers = table.users.filter(({ name }) => canWrite(name, table));
    expect(writers.map(({ name }) => name)).toEqual(['billing', 'ops', 'root']);
  });

  it('determine the prefixes and keys that a user can read', () => {
    const begins = (name: string) =>
      readableRanges(grantedTo(name, table).map(({ permission }) => permission)).map(
        ({ key, isPrefix }) => [utf8Decode(key), isPrefix],
      );
    expect(begins('billing')).toEqual([
      ['/billing/', true],
      ['/config/shared/', true],
      ['/config/limits', false],
    ]);
  });

  it('are implied by permissions with a wider range', () => {
    const now = [one('read', 'from', '/config/'), one('write', 'prefix', '/config/a')];
    expect(allow(now, one('read', 'prefix', '/config/shared/'))).toBe(true);
    expect(allow(now, one('both', 'one', '/config/a/1'))).toBe(true);
    expect(allow(now, one('both', 'prefix', '/config/'))).toBe(false);
    expect(allow(now, one('read', 'one', '/billing'))).toBe(false);
  });

  it('cover a folder completely, partially or not at all', () => {
    const granted = grantedTo('billing', table);
    const cover = (prefix: string) => coverOf(utf8Encode(prefix), granted);
    expect(
      ['/billing/', '/billing/a/', '/config/', '/jobs/', '/config/shared/'].map(cover),
    ).toEqual([...['both', 'both', 'part_read', 'none'], 'read']);
    expect(coverOf(utf8Encode('/x/'), [{ permission: one('both', 'all'), role: 'r' }])).toBe(
      'both',
    );
    expect(
      coverOf(utf8Encode('/x/'), [{ permission: one('read', 'from', '/x/k'), role: 'r' }]),
    ).toBe('part_read');
    expect(coverOf(none, granted)).toBe('part_both');
  });
});
