// Interprets etcd's permissions: their ranges, and the access that they give to users.

import { contains, overlaps, spanOf, spansWith, toSpan } from '#common/users/spans.ts';
import { type Right, ROOT } from '#contract/users/rights.ts';
import type { Permission, UserTable } from '#contract/users/users.ts';
import { compareBytes, equalBytes, prefixRangeEnd } from './bytes.ts';

export { ROOT };

export const RANGE_KINDS = ['one', 'prefix', 'from', 'range', 'all'] as const;
export type RangeKind = (typeof RANGE_KINDS)[number];

const isOpenEnd = (end: Uint8Array) => end.length === 1 && end[0] === 0;

/** Classifies the key range of a permission. */
export function rangeKindOf({ key, rangeEnd }: Pick<Permission, 'key' | 'rangeEnd'>): RangeKind {
  if (rangeEnd.length === 0) return 'one';
  if (isOpenEnd(rangeEnd)) return isOpenEnd(key) ? 'all' : 'from';
  return equalBytes(rangeEnd, prefixRangeEnd(key)) ? 'prefix' : 'range';
}

/** Builds a permission from the form's values. This is the inverse of `rangeKindOf`. */
export function permissionFor(
  rangeKind: RangeKind,
  key: Uint8Array,
  end: Uint8Array,
  right: Right,
): Permission {
  const zero = Uint8Array.of(0);
  if (rangeKind === 'all') return { right, key: zero, rangeEnd: zero };
  if (rangeKind === 'from') return { right, key, rangeEnd: zero };
  if (rangeKind === 'prefix') return { right, key, rangeEnd: prefixRangeEnd(key) };
  return { right, key, rangeEnd: rangeKind === 'range' ? end : new Uint8Array() };
}

export interface Granted {
  permission: Permission;
  role: string;
}

/** Returns the permissions of all of a user's roles, in key order. */
export function grantedTo(name: string, { users, roles }: UserTable): Granted[] {
  const own = users.find((user) => user.name === name)?.roles ?? [];
  return roles
    .filter((role) => own.includes(role.name))
    .flatMap(({ name: role, permissions }) =>
      permissions.map((permission) => ({ permission, role })),
    )
    .sort((a, b) => compareBytes(a.permission.key, b.permission.key));
}

/** Returns whether a user has the root role. */
export function isRoot(name: string, { users }: UserTable): boolean {
  return users.find((user) => user.name === name)?.roles.includes(ROOT) ?? false;
}

/** Returns whether a user can write at least one key. */
export function canWrite(name: string, table: UserTable): boolean {
  return (
    isRoot(name, table) ||
    grantedTo(name, table).some(({ permission }) => permission.right !== 'read')
  );
}

export interface UserAccess {
  user: string;
  right: Right | 'all';
  /** The first permission that grants the access, or null for root. */
  by: Granted | null;
}

/** Returns the users who can read or write a key, those with the most access first. */
export function usersWithAccess(key: Uint8Array, table: UserTable): UserAccess[] {
  const answers = table.users.flatMap(({ name }): UserAccess[] => {
    if (isRoot(name, table)) return [{ user: name, right: 'all', by: null }];
    const granted = grantedTo(name, table);
    const may = (right: Right) =>
      granted.find(({ permission }) =>
        allow([permission], { right, key, rangeEnd: new Uint8Array() }),
      );
    const [read, write] = [may('read'), may('write')];
    const by = write ?? read;
    if (by === undefined) return [];
    return [{ user: name, right: read && write ? 'both' : write ? 'write' : 'read', by }];
  });
  const order = ['all', 'both', 'write', 'read'];
  return answers.sort((a, b) => order.indexOf(a.right) - order.indexOf(b.right));
}

/** Returns whether the permissions together cover `wanted`. Read and write access are checked separately. */
export function allow(permissions: readonly Permission[], wanted: Permission): boolean {
  const rights = wanted.right === 'both' ? (['read', 'write'] as const) : [wanted.right];
  const span = toSpan(wanted.key, wanted.rangeEnd);
  return rights.every((right) => contains(spansWith(permissions, right), span));
}

/** The access to a prefix. `part_…` applies to only some of its keys. */
export type Cover = Right | `part_${Right}` | 'none';

/** Returns the access that the permissions give to a prefix. */
export function coverOf(prefix: Uint8Array, granted: readonly Granted[]): Cover {
  const span = spanOf({ key: prefix, isPrefix: true });
  const permissions = granted.map(({ permission }) => permission);
  const rightWhere = (test: typeof contains): Right | null => {
    const canRead = test(spansWith(permissions, 'read'), span);
    if (test(spansWith(permissions, 'write'), span)) return canRead ? 'both' : 'write';
    return canRead ? 'read' : null;
  };
  const partial = rightWhere(overlaps);
  return rightWhere(contains) ?? (partial === null ? 'none' : `part_${partial}`);
}
