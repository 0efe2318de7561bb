/** Computes the grants and revocations that turn a role's permissions into the wanted ones. It does no I/O. */
import { compareBytes, equalBytes, successor } from '#base/bytes.ts';
import type { Permission } from '#contract/users/users.ts';
import { featuresMessage } from '#messages/features.ts';
import { failure } from '../shared/errors.ts';

export interface Operation {
  kind: 'grant' | 'revoke';
  permission: Permission;
}

/**
 * Applies the difference between `seen` and `wanted` to `current`, and leaves each range with one entry.
 * Throws Conflict if a range that the caller changed has also been changed by another client or an interrupted save.
 */
export function planPermissions(
  seen: readonly Permission[],
  wanted: readonly Permission[],
  current: readonly Permission[],
): Operation[] {
  const [before, after, now] = [byRange(seen), byRange(wanted), byRange(current)];
  const target = new Map(now);
  for (const [id, range] of new Map([...before, ...after])) {
    const [old, next, actual] = [before.get(id), after.get(id), now.get(id)];
    if (old?.right === next?.right) continue;
    if (actual?.right !== old?.right && actual?.right !== next?.right) {
      throw failure(
        'Conflict',
        featuresMessage('permissionChanged', { range: rangeText(range) }),
        featuresMessage('reloadRole'),
      );
    }
    if (next === undefined) target.delete(id);
    else target.set(id, next);
  }
  return operations(current, target);
}

/**
 * Orders the operations so that every intermediate state allows no more than either the old or the new permissions.
 * Where that permits it, keys that stay accessible are accessible throughout.
 */
function operations(current: readonly Permission[], target: Map<string, Permission>): Operation[] {
  const wanted = [...target.values()];
  const [early, revokes, grants, late]: [Operation[], Operation[], Operation[], Operation[]] = [
    [],
    [],
    [],
    [],
  ];
  const now = byRange(current);
  for (const [id, permission] of now) {
    if (target.has(id)) continue;
    const isReplaced = wanted.some((one) => includes(one, permission));
    (isReplaced ? late : revokes).push({ kind: 'revoke', permission });
  }
  for (const [id, permission] of target) {
    if (hasExactly(current, permission)) continue;
    if (!isValidRange(permission)) {
      const hint = featuresMessage('rangeEndHint');
      throw failure(
        'InvalidArgument',
        featuresMessage('emptyRange', { range: rangeText(permission) }),
        hint,
      );
    }
    const old = now.get(id);
    // etcd updates only the first entry that starts at a key; for the others it appends a duplicate.
    const isAlone = (list: readonly Permission[]) =>
      list.filter(({ key }) => equalBytes(key, permission.key)).length === 1;
    const canUpdate =
      isAlone(current) && isAlone(wanted) && [old?.right, permission.right].includes('both');
    if (old !== undefined && !canUpdate) {
      revokes.push({ kind: 'revoke', permission: old });
      grants.push({ kind: 'grant', permission });
    } else {
      const isAllowed = current.some((one) => includes(one, permission));
      (isAllowed ? early : grants).push({ kind: 'grant', permission });
    }
  }
  return [...early, ...revokes, ...grants, ...late];
}

/** Whether `permission` is the only entry for its range. */
export function hasExactly(permissions: readonly Permission[], permission: Permission): boolean {
  const entries = permissions.filter((one) => isSameRange(one, permission));
  return entries.length === 1 && entries[0]?.right === permission.right;
}

export function isSameRange(a: Permission, b: Permission): boolean {
  return equalBytes(a.key, b.key) && equalBytes(a.rangeEnd, b.rangeEnd);
}

/** Returns a map key that identifies the range. */
export function rangeId({ key, rangeEnd }: Permission): string {
  return [key, rangeEnd].map((bytes) => Buffer.from(bytes).toString('hex')).join();
}

/** Formats a range as `etcdctl role get` does. */
export function rangeText({ key, rangeEnd }: Permission): string {
  const text = (bytes: Uint8Array) => Buffer.from(bytes).toString().replaceAll('\0', '\\0');
  if (rangeEnd.length === 0) return text(key);
  return `[${text(key)}, ${isOpenEnd(rangeEnd) ? '<open ended>' : text(rangeEnd)})`;
}

/** Merges entries for the same range into the permission that they add up to. */
function byRange(permissions: readonly Permission[]): Map<string, Permission> {
  const ranges = new Map<string, Permission>();
  for (const one of permissions) {
    const id = rangeId(one);
    const { right } = ranges.get(id) ?? one;
    ranges.set(id, { ...one, right: right === one.right ? right : 'both' });
  }
  return ranges;
}

/** Whether `outer` allows everything that `inner` allows. */
function includes(outer: Permission, inner: Permission): boolean {
  if (outer.right !== 'both' && outer.right !== inner.right) return false;
  if (compareBytes(outer.key, inner.key) > 0) return false;
  if (isOpenEnd(outer.rangeEnd)) return true;
  const end = ({ key, rangeEnd }: Permission) =>
    rangeEnd.length === 0 ? successor(key) : rangeEnd;
  return !isOpenEnd(inner.rangeEnd) && compareBytes(end(inner), end(outer)) <= 0;
}

function isValidRange({ key, rangeEnd }: Permission): boolean {
  return rangeEnd.length === 0 || isOpenEnd(rangeEnd) || compareBytes(key, rangeEnd) < 0;
}

function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
