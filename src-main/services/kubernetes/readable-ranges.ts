/** Applies the permission rules of common/users/spans.ts to ranges in the form of etcd's requests. */

import { type KeyRange, prefixEnd, successor } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import { toSpan } from '#common/users/spans.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type ClusterAccess, knownOrThrow } from '../users/access.ts';
import { within } from '../users/permitted-ranges.ts';

export type UserAccess = Pick<ClusterAccess, 'current' | 'fresh'>;

export function below(prefix: string | Uint8Array): KeyRange {
  const key = Buffer.from(prefix);
  return { key, end: prefixEnd(key) };
}

/** Returns the keys that two ranges share, as a list of at most one range. */
export function intersect(a: KeyRange, b: KeyRange): KeyRange[] {
  return within(a, [toSpan(b.key, b.end)]);
}

export function only(key: Buffer): KeyRange {
  return { key, end: successor(key) };
}

/**
 * Returns the parts of a range that the user may read, in order and without overlap. Throws PermissionDenied if access
 * to the range is restricted and the permissions are unknown.
 */
export async function readableRanges(
  etcd: EtcdConnection,
  access: UserAccess,
  range: KeyRange,
  signal: AbortSignal,
): Promise<{ ranges: KeyRange[]; isRestricted: boolean }> {
  // No key exists at revision 1, and the server checks permissions before it reports a compacted revision.
  const probe = { key: range.key, rangeEnd: range.end, revision: 1, countOnly: true };
  try {
    await etcd.range({ ...probe, serializable: true }, { signal, requireLeader: false });
  } catch (error) {
    if (hasCode(error, 'PermissionDenied')) {
      const principal = knownOrThrow(await access.fresh());
      if (principal?.kind === 'unknownName') return { ranges: [], isRestricted: true };
      if (principal?.kind === 'restricted')
        return { ranges: within(range, principal.keys.readSpans), isRestricted: true };
    }
    if (!hasCode(error, 'Compacted')) throw error;
  }
  return { ranges: [range], isRestricted: false };
}
