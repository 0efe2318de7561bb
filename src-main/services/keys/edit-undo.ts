/** Decides whether an edit can be undone. */

import { type CodedError, hasCode } from '#base/errors.ts';
import { writtenLease } from '#common/leases/written-lease.ts';
import { editsMessage } from '#messages/edits.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../shared/errors.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';

export interface RecordedEdit {
  key: Buffer;
  /** The revision of the change, or of the undo that has last returned the key to it. */
  revision: number;
  /** The value that was written, or null if the key was deleted. */
  written: Buffer | null;
  /** Whether the user edited an existing value, which the app can also revert after a later write. */
  isValueEdit?: boolean;
  /** The key's lease before the change, or 0. */
  formerLease: bigint;
  /** The lease that the change left the key with, if any. */
  lease?: bigint;
}

/**
 * Throws Conflict if the key has changed since, and FailedPrecondition if its former lease has ended. The undo's
 * transaction would skip such a key too, but it would use up the undo, and the user may want to try again after undoing
 * the later edit.
 */
export async function requireUndoable(
  etcd: Pick<EtcdConnection, 'range' | 'leaseTimeToLive'>,
  { key, revision, written, isValueEdit, formerLease, lease = 0n }: RecordedEdit,
): Promise<void> {
  const current = (await etcd.range({ key }, {})).kvs[0];
  const hint = editsMessage('undoLaterChange');
  if (current === undefined && written !== null) {
    const hasExpired = lease !== 0n && (await hasEnded(etcd, lease));
    throw hasExpired
      ? failure('Conflict', editsMessage('expiredLater'), editsMessage('seeHistory'))
      : failure('Conflict', editsMessage('deletedLater'), hint);
  }
  if (current && (current.modRevision !== revision || !written?.equals(current.value))) {
    const nextStep = isValueEdit ? editsMessage('revertOwnEdit') : hint;
    throw failure('Conflict', editsMessage('changedLater'), nextStep);
  }
  if (formerLease === 0n) return;
  // An overdue lease is restored too, or else the key would outlive the other keys of that lease.
  const liveLease = (await hasEnded(etcd, formerLease)) ? 0n : formerLease;
  // The undo also reverts a change of the lease, so the current lease does not stay.
  if (!writtenLease({ hadLease: true, liveLease, currentLease: 0n }).needsConsent) return;
  const message = editsMessage('leaseEnded', { key: key.toString() });
  throw failure('FailedPrecondition', message, editsMessage('revertWithLeased'));
}

async function hasEnded(
  etcd: Pick<EtcdConnection, 'leaseTimeToLive'>,
  lease: bigint,
): Promise<boolean> {
  return leaseTimeOf(await etcd.leaseTimeToLive(lease, false)) === null;
}

/** Checks the undo of keys that were saved together. If one has changed since, it throws and names that key. */
export async function requireAllUndoable(
  etcd: Pick<EtcdConnection, 'range' | 'leaseTimeToLive'>,
  edits: readonly RecordedEdit[],
): Promise<void> {
  for (const edit of edits) {
    try {
      await requireUndoable(etcd, edit);
    } catch (error) {
      if (!hasCode(error, 'Conflict')) throw error;
      throw blockedBy(edit.key, error.text, error.hintText);
    }
  }
}

/** Returns the error for an undo that is rejected entirely because of one key. */
export function blockedBy(
  key: Uint8Array,
  cause: CodedError['text'] = editsMessage('keyOrLeaseChanged'),
  hint: CodedError['text'] = editsMessage('undoLaterChange'),
): Error {
  const message = editsMessage('blockedBy', { key: Buffer.from(key).toString(), cause });
  return failure('Conflict', message, hint);
}
