// Interprets etcd's permissions: their ranges, and the access that they give to users.
import { type Right, ROOT } from '../../src-main/contract/users/rights.ts';
import type { Permission, UserTable } from '../../src-main/contract/users/users.ts';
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

/** Builds a permission from the form's values. This is the inverse of `reachOf`. */
export function permissionFor(
  reach: RangeKind,
  key: Uint8Array,
  end: Uint8Array,
  right: Right,
): Permission {
  const zero = Uint8Array.of(0);
  if (reach === 'all') return { right, key: zero, rangeEnd: zero };
  if (reach === 'from') return { right, key, rangeEnd: zero };
  if (reach === 'prefix') return { right, key, rangeEnd: prefixRangeEnd(key) };
  return { right, key, rangeEnd: reach === 'range' ? end : new Uint8Array() };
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

/** Returns the distinct starts of the ranges that a user can read. The list is empty if the user can read every key. */
export function readableBy(
  name: string,
  table: UserTable,
): { key: Uint8Array; isPrefix: boolean }[] {
  const granted = grantedTo(name, table).flatMap(({ permission }) =>
    permission.right === 'write' ? [] : [permission],
  );
  if (isRoot(name, table) || granted.some((one) => rangeKindOf(one) === 'all')) return [];
  const ranges = granted.map((one) => ({ key: one.key, isPrefix: rangeKindOf(one) !== 'one' }));
  return ranges.filter(
    ({ key, isPrefix }, i) =>
      ranges.findIndex((one) => equalBytes(one.key, key) && one.isPrefix === isPrefix) === i,
  );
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

/** Returns whether a permission covers [start, end). An empty `end` means the single key `start`. */
export function covers({ key, rangeEnd }: Permission, start: Uint8Array, end: Uint8Array): boolean {
  if (rangeEnd.length === 0) return end.length === 0 && equalBytes(key, start);
  if (compareBytes(key, start) > 0) return false;
  if (isOpenEnd(rangeEnd)) return true;
  if (end.length === 0) return compareBytes(start, rangeEnd) < 0;
  return !isOpenEnd(end) && compareBytes(end, rangeEnd) <= 0;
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
    const granted = grantedTo(name, table).filter(({ permission }) =>
      covers(permission, key, new Uint8Array()),
    );
    const may = (right: Right) =>
      granted.find(({ permission }) => permission.right === right || permission.right === 'both');
    const [read, write] = [may('read'), may('write')];
    const by = write ?? read;
    if (by === undefined) return [];
    return [{ user: name, right: read && write ? 'both' : write ? 'write' : 'read', by }];
  });
  const order = ['all', 'both', 'write', 'read'];
  return answers.sort((a, b) => order.indexOf(a.right) - order.indexOf(b.right));
}

/** Returns whether a single permission covers `wanted`. Read and write access are checked separately. */
export function allow(permissions: readonly Permission[], wanted: Permission): boolean {
  const rights: Right[] = wanted.right === 'both' ? ['read', 'write'] : [wanted.right];
  return rights.every((right) =>
    permissions.some(
      (one) =>
        (one.right === right || one.right === 'both') && covers(one, wanted.key, wanted.rangeEnd),
    ),
  );
}

/** The access to a prefix. `part_…` applies to only some of its keys. */
export type Cover = Right | `part_${Right}` | 'none';

/** Returns the access that the permissions give to a prefix. */
export function coverOf(prefix: Uint8Array, granted: readonly Granted[]): Cover {
  const end = prefixRangeEnd(prefix);
  const permissions = granted.map(({ permission }) => permission);
  const whole = (right: Right) => allow(permissions, { right, key: prefix, rangeEnd: end });
  const [read, write] = [whole('read'), whole('write')];
  if (read || write) return read && write ? 'both' : write ? 'write' : 'read';
  const touches = ({ permission: { key, rangeEnd } }: Granted) =>
    (isOpenEnd(end) || compareBytes(key, end) < 0) &&
    (isOpenEnd(rangeEnd) ||
      compareBytes(rangeEnd.length === 0 ? key : rangeEnd, prefix) >=
        (rangeEnd.length === 0 ? 0 : 1));
  const rights = granted.filter(touches).map(({ permission }) => permission.right);
  const [first] = rights;
  if (first === undefined) return 'none';
  return `part_${rights.every((right) => right === first) ? first : 'both'}`;
}
