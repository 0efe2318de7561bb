/**
 * The rules for writing a value to a destination key. A copy within or between clusters, a move, an import and an
 * applied comparison differ only in where their values come from.
 */
import { startsWith } from '#base/bytes.ts';
import type { WrittenLease } from '#common/leases/written-lease.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { failure } from '../../shared/errors.ts';
import type { BulkChange } from '../bulk-change.ts';

export interface CopyRules {
  overwrite: boolean;
  /** Also writes the keys that do not get their lease back. */
  includesLeased?: boolean | undefined;
}

/** The key at the destination. `createRevision` is needed if it was read after the preview. */
type Present = Pick<KeyValue, 'value' | 'lease' | 'modRevision'> & { createRevision?: number };

export type CopyVerdict = 'change' | 'same' | 'occupied' | 'leased';

/** Replaces the prefix `from` with `to`. Throws InvalidArgument. */
export function destinationOf(
  key: Uint8Array,
  { from, to }: Record<'from' | 'to', Uint8Array>,
): Buffer {
  if (!startsWith(key, from)) {
    throw failure(
      'InvalidArgument',
      keysMessage('keyOutsidePrefix', { key: Buffer.from(key).toString() }),
    );
  }
  const target = Buffer.concat([to, key.subarray(from.length)]);
  if (target.length === 0) throw failure('InvalidArgument', keysMessage('emptyTarget'));
  return target;
}

export function copyVerdict(
  value: Buffer,
  present: Present | null,
  { needsConsent }: WrittenLease<bigint>,
  { overwrite, includesLeased }: CopyRules,
): CopyVerdict {
  if (present?.value.equals(value)) return 'same';
  if (needsConsent && !includesLeased) return 'leased';
  return present === null || overwrite ? 'change' : 'occupied';
}

/** A destination that was taken after the preview gets a step too, whose failing condition reports it as skipped. */
export function needsStep(
  verdict: CopyVerdict,
  present: Present | null,
  checkedAt: number,
): boolean {
  return (
    verdict === 'change' || (verdict === 'occupied' && (present?.createRevision ?? 0) > checkedAt)
  );
}

/** Returns the write, on the condition that the destination is as it was at `checkedAt`. */
export function copyChange(
  { key, value, lease }: { key: Buffer; value: Buffer; lease: bigint },
  present: Present | null,
  checkedAt: number,
): BulkChange {
  if (present === null || (present.createRevision ?? 0) > checkedAt) {
    return { key, expectModRevision: 0, put: { value, lease }, old: null };
  }
  const keepsLease = lease === present.lease;
  return {
    key,
    expectModRevision: Math.min(present.modRevision, checkedAt),
    put: { value, lease: keepsLease ? null : lease },
    old: { value: present.value, lease: keepsLease ? null : present.lease },
  };
}
