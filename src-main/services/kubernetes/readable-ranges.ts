import { compareBytes, prefixEnd, successor } from '../../base/bytes.ts';
import { CodedError } from '../../base/errors.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { isBefore } from '../keys/key-seek.ts';
import { findRole, findUser } from '../users/users.ts';

export interface KeyRange {
  key: Buffer;
  /** Exclusive. One zero byte means the end of the key space. */
  end: Buffer;
}

export function below(prefix: string | Uint8Array): KeyRange {
  const key = Buffer.from(prefix);
  return { key, end: prefixEnd(key) };
}

/** Returns the keys that two ranges share, as a list of at most one range. */
export function intersect(a: KeyRange, b: KeyRange): KeyRange[] {
  const key = compareBytes(a.key, b.key) < 0 ? b.key : a.key;
  const end = isBefore(a.end, b.end) ? a.end : b.end;
  return compareBytes(key, end) < 0 || end.equals(Buffer.of(0)) ? [{ key, end }] : [];
}

export function hasCode(error: unknown, code: 'PermissionDenied' | 'Compacted'): boolean {
  return error instanceof CodedError && error.code === code;
}

/**
 * Returns the parts of a range that the user may read, in order and without overlap. Throws PermissionDenied if access
 * to the range is restricted and the user's name is unknown.
 */
export async function readableRanges(
  etcd: EtcdConnection,
  user: string | null,
  range: KeyRange,
  signal: AbortSignal,
): Promise<{ ranges: KeyRange[]; isRestricted: boolean }> {
  // No key exists at revision 1, and the server checks permissions before it reports a compacted revision.
  const probe = { key: range.key, rangeEnd: range.end, revision: 1, countOnly: true };
  try {
    await etcd.range({ ...probe, serializable: true }, { signal, requireLeader: false });
  } catch (error) {
    if (hasCode(error, 'PermissionDenied') && user !== null) {
      const granted = await grantedRanges(etcd, user);
      return { ranges: merge(granted.flatMap((one) => intersect(one, range))), isRestricted: true };
    }
    if (!hasCode(error, 'Compacted')) throw error;
  }
  return { ranges: [range], isRestricted: false };
}

async function grantedRanges(etcd: EtcdConnection, user: string): Promise<KeyRange[]> {
  const names = (await findUser(etcd, user))?.roles ?? [];
  const roles = await Promise.all(names.map((name) => findRole(etcd, name)));
  return roles
    .flatMap((role) => role?.permissions ?? [])
    .filter(({ right }) => right !== 'write')
    .map(({ key, rangeEnd }) => ({
      key: Buffer.from(key),
      end: rangeEnd.length === 0 ? successor(key) : Buffer.from(rangeEnd),
    }));
}

function merge(ranges: readonly KeyRange[]): KeyRange[] {
  const merged: KeyRange[] = [];
  for (const range of ranges.toSorted((a, b) => compareBytes(a.key, b.key))) {
    const last = merged.at(-1);
    if (last === undefined || isBefore(last.end, range.key)) merged.push({ ...range });
    else if (isBefore(last.end, range.end)) last.end = range.end;
  }
  return merged;
}
