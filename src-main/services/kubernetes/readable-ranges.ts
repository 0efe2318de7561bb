/** Applies the permission rules of common/users/spans.ts to ranges in the form of etcd's requests. */
import { prefixEnd, successor } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import * as spans from '#common/users/spans.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterAccess } from '../users/access.ts';

/** `read` throws if the role cannot be read, so that a failure is not taken for a role without keys. */
export type UserAccess = Pick<ClusterAccess, 'read'>;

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
  return within(a, [spans.toSpan(b.key, b.end)]);
}

export function only(key: Buffer): KeyRange {
  return { key, end: successor(key) };
}

/** Returns the parts of a range that lie in the spans. */
export function within(range: KeyRange, others: readonly spans.Span[]): KeyRange[] {
  return spans
    .intersect(others, [spans.toSpan(range.key, range.end)])
    .map(({ start, end }) => ({ key: Buffer.from(start), end: Buffer.from(end ?? [0]) }));
}

export function hasCode(error: unknown, code: 'PermissionDenied' | 'Compacted'): boolean {
  return error instanceof CodedError && error.code === code;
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
      const { kind, keys } = await access.read();
      if (kind === 'unknownName') return { ranges: [], isRestricted: true };
      if (kind === 'restricted')
        return { ranges: within(range, keys.readSpans), isRestricted: true };
    }
    if (!hasCode(error, 'Compacted')) throw error;
  }
  return { ranges: [range], isRestricted: false };
}
