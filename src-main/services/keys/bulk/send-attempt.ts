/** Sends the transaction of one attempt, and determines what became of it. */

import type { SkippedKey } from '#contract/keys/operations.ts';
import { keysMessage } from '#messages/keys.ts';
import type { TxnResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isOverLimit, RemoteError } from '#remote/errors.ts';
import { failure } from '../../shared/errors.ts';
import { type BulkChange, type BulkStep, leaseOf, toReads, toTxn } from '../bulk-change.ts';
import { sizeOfAll } from './bulk-progress.ts';
import { type LeaseAdapter, LeaseCheck } from './lease-check.ts';
import type { PendingAttempt } from './pending-writes.ts';
import { type RetryOptions, withRetries } from './retry.ts';
import { canApplyTwice, findOutcome, type OutcomeSource, type TxnOutcome } from './txn-outcome.ts';

export type AttemptEtcd = OutcomeSource & Pick<EtcdConnection, 'leaseTimeToLive'>;

export type SendResult =
  /** `error` is set if the server reported one although it applied the transaction. */
  | { kind: 'applied'; revision: number; isUnverified?: true; error?: unknown }
  /** Nothing was applied. Each refused step has the key to report as skipped. `steps` replaces those of the attempt. */
  | {
      kind: 'rejected';
      refusals: ReadonlyMap<BulkStep, SkippedKey>;
      steps?: readonly BulkStep[];
      isUnverified?: true;
    }
  /** With `checkedAt`, the outcome up to that revision cannot be determined, and `error` reports that. */
  | { kind: 'failed'; error: unknown; mayBeApplied: boolean; checkedAt?: number };

/** Never throws. Transient errors are retried only with `retries`, and a retry never applies a transaction twice. */
export async function sendAttempt(
  etcd: AttemptEtcd,
  attempt: PendingAttempt,
  {
    retries,
    adaptLeases = (step) => step,
    ...retry
  }: RetryOptions & { retries: boolean; adaptLeases?: LeaseAdapter | undefined },
): Promise<SendResult> {
  const { steps } = attempt;
  let { mayBeApplied } = attempt;
  const send = () =>
    (mayBeApplied ? sendAgain(etcd, attempt) : sendFirst(etcd, steps)).catch((error: unknown) => {
      if (!isRefusal(error)) mayBeApplied = true;
      throw error;
    });
  let error: unknown;
  try {
    return await (retries ? withRetries(send, retry) : send());
  } catch (thrown) {
    error = thrown;
  }
  if (!isRefusal(error)) return { kind: 'failed', error, mayBeApplied };
  if (error.code === 'NotFound') return findExpiredLeases(etcd, steps, adaptLeases, retry);
  // If the quota is reached between its two checks, etcd applies the transaction and still reports NoSpace.
  const isFull = error.code === 'NoSpace';
  if (!isFull && !(mayBeApplied && isOverLimit(error))) {
    return { kind: 'failed', error, mayBeApplied };
  }
  try {
    const outcome = await withRetries(() => findOutcome(etcd, attempt), retry);
    if (outcome.kind === 'applied') return { ...outcome, ...(isFull && { error }) };
    return {
      kind: 'failed',
      error,
      mayBeApplied: outcome.kind === 'unknown' || (mayBeApplied && isFull),
    };
  } catch {
    return { kind: 'failed', error, mayBeApplied: true };
  }
}

export function skippedKey(
  { key, expectModRevision }: BulkChange,
  why: SkippedKey['why'],
): SkippedKey {
  return { key, why, expectModRevision, modRevision: expectModRevision };
}

function isRefusal(error: unknown): error is RemoteError {
  return error instanceof RemoteError && error.outcome !== 'unknown';
}

async function sendFirst(etcd: AttemptEtcd, steps: readonly BulkStep[]): Promise<SendResult> {
  const response = await etcd.txn(toTxn(changesOf(steps)), {});
  // Conflicts are rare, and including the reads in every transaction would cost a sixth more.
  return response.succeeded ? appliedBy(response) : sendWithReads(etcd, steps);
}

/** Sends a transaction that may have been applied before, unless it was or that cannot be ruled out. */
async function sendAgain(etcd: AttemptEtcd, attempt: PendingAttempt): Promise<SendResult> {
  const { steps } = attempt;
  if (canApplyTwice(changesOf(steps))) {
    const earlier = await findOutcome(etcd, attempt);
    if (earlier.kind !== 'notApplied') return toResult(earlier, attempt);
  }
  const result = await sendWithReads(etcd, steps);
  if (result.kind !== 'rejected') return result;
  // The conflict may be with the first request, even if that arrived only now.
  const outcome = await findOutcome(etcd, attempt);
  return outcome.kind === 'notApplied' ? { ...outcome, ...result } : toResult(outcome, attempt);
}

function toResult(
  outcome: Exclude<TxnOutcome, { kind: 'notApplied' }>,
  attempt: PendingAttempt,
): SendResult {
  if (outcome.kind === 'applied') return outcome;
  const message = keysMessage('outcomeUnknown', { n: sizeOfAll(attempt.steps) });
  const error = failure('FailedPrecondition', message, keysMessage('resumeToWrite'));
  return { kind: 'failed', error, mayBeApplied: true, checkedAt: outcome.checkedAt };
}

async function sendWithReads(etcd: AttemptEtcd, steps: readonly BulkStep[]): Promise<SendResult> {
  const changes = changesOf(steps);
  const response = await etcd.txn({ ...toTxn(changes), failure: toReads(changes) }, {});
  if (response.succeeded) return appliedBy(response);
  return { kind: 'rejected', refusals: await conflicting(etcd, steps, response) };
}

function appliedBy({ header }: TxnResponse): SendResult {
  return { kind: 'applied', revision: header?.revision ?? 0 };
}

function changesOf(steps: readonly BulkStep[]): BulkChange[] {
  return steps.flatMap((step) => step.changes);
}

/** Maps each step with a failed condition to its first conflicting key, so that a moved key counts once. */
async function conflicting(
  etcd: AttemptEtcd,
  steps: readonly BulkStep[],
  { responses }: TxnResponse,
): Promise<ReadonlyMap<BulkStep, SkippedKey>> {
  const found = responses.map(({ response }) =>
    response?.$case === 'responseRange' ? (response.value.kvs[0]?.modRevision ?? 0) : 0,
  );
  const conflicts = steps.flatMap((step) => {
    const revisions = found.splice(0, step.changes.length);
    const at = step.changes.findIndex((one, i) => one.expectModRevision !== (revisions[i] ?? 0));
    const [change, modRevision = 0] = [step.changes[at], revisions[at]];
    if (change === undefined) return [];
    return { step, change, modRevision, lease: modRevision === 0 ? leaseOf(change.old) : 0n };
  });
  // If its lease cannot be read, a key is only reported as missing.
  const ended = await new LeaseCheck(etcd)
    .findExpired(conflicts.map(({ lease }) => lease))
    .catch(() => new Set<bigint>());
  return new Map(
    conflicts.map(({ step, change, modRevision, lease }) => [
      step,
      { ...skippedKey(change, ended.has(lease) ? 'leaseEnded' : 'changed'), modRevision },
    ]),
  );
}

/** Finds the steps for which the server reported a missing lease. */
async function findExpiredLeases(
  etcd: AttemptEtcd,
  sent: readonly BulkStep[],
  adaptLeases: LeaseAdapter,
  retry: RetryOptions,
): Promise<SendResult> {
  const leases = new LeaseCheck(etcd);
  let ended: ReadonlySet<bigint>;
  try {
    const ids = changesOf(sent).map(({ put }) => leaseOf(put));
    ended = await withRetries(() => leases.findExpired(ids), retry);
    if (ended.size === 0) throw failure('NotFound', keysMessage('leaseNotFound'));
  } catch (error) {
    return { kind: 'failed', error, mayBeApplied: false };
  }
  const steps = sent.map((step) => adaptLeases(step, ended));
  const refusals = new Map<BulkStep, SkippedKey>();
  for (const step of steps) {
    const expired = step.changes.find(({ put }) => ended.has(leaseOf(put)));
    if (expired !== undefined) refusals.set(step, skippedKey(expired, 'leaseEnded'));
  }
  return { kind: 'rejected', refusals, steps };
}
