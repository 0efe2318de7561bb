/**
 * The rules for writing a value to a destination key. A copy within or between clusters, a move, an import and an
 * applied comparison differ only in where their values come from.
 */
import { equalBytes, startsWith } from '#base/bytes.ts';
import { writtenLease } from '#common/leases/written-lease.ts';
import { decide, isWrite, type Verdict } from '#common/plans/verdict.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { failure } from '../../shared/errors.ts';
import type { BulkChange } from '../bulk-change.ts';
import type { Decision } from './plan-tally.ts';

/** The rules of a stored operation. */
export interface KeptRules extends PlanRules {
  /**
   * It was started by a release up to 0.12.0, in which an overwritten key lost its lease, except with `keepsLeases` or if
   * a value from the cluster's own past had one.
   */
  former?: Partial<Record<'keepsLeases' | 'isOwnPast', boolean | undefined>>;
}

export interface Source {
  value: Uint8Array;
  isLeased?: boolean | undefined;
  /** The lease that it had, if the value returns to its own key. */
  lease?: bigint | undefined;
}

export interface WriteContext {
  /** The leases that a key can be attached to. */
  live?: { has(lease: bigint): boolean } | undefined;
  isExcepted?: boolean;
}

/** The key at the destination. `createRevision` is needed if it was read after the preview. */
export interface Present {
  value: Uint8Array;
  lease: bigint;
  createRevision?: number;
}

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

export function planWrite(
  { value, isLeased = false, lease: formerLease = 0n }: Source,
  present: Present | null,
  rules: KeptRules,
  { live, isExcepted }: WriteContext = {},
): Required<Decision> {
  const currentLease = present?.lease ?? 0n;
  const liveLease = live?.has(formerLease) ? formerLease : 0n;
  const written = writtenLease({ hadLease: isLeased, liveLease, formerLease, currentLease });
  const { former } = rules;
  const detaches = former && !former.keepsLeases && !(former.isOwnPast && isLeased);
  const isSame = present && equalBytes(present.value, value) && !(detaches && currentLease);
  const write = isSame ? null : present ? 'change' : 'add';
  const { needsConsent } = written;
  const verdict = decide({ write, needsConsent, isExcepted }, rules);
  return { verdict, needsConsent, lease: detaches ? 0n : written.lease };
}

/** A destination that was taken after the preview gets a step too, whose failing condition reports it as skipped. */
export function needsStep(verdict: Verdict, present: Present | null, checkedAt: number): boolean {
  return isWrite(verdict) || (verdict === 'kept' && (present?.createRevision ?? 0) > checkedAt);
}

/** Returns the write, on the condition that the destination is as it was at `checkedAt`. */
export function copyChange(
  { key, value, lease }: { key: Buffer; value: Buffer; lease: bigint },
  present: (Present & Pick<KeyValue, 'value' | 'modRevision'>) | null,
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
