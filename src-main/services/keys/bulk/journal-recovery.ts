/** Reopens the journals of stopped operations, and determines the outcome of the writes that they had in flight. */
import type { Clock } from '#base/clock.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import { inParallel } from '../../shared/parallel.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import { addUnverified, type RunProgress } from './bulk-progress.ts';
import type { OperationFile } from './operation-file.ts';
import type { OperationFolder } from './operation-folder.ts';
import type { Operation } from './operation-state.ts';
import {
  conclude,
  countUncertain,
  type PendingAttempt,
  type PendingWrites,
} from './pending-writes.ts';
import { checkSameCluster } from './same-cluster.ts';
import { findOutcome, type OutcomeSource } from './txn-outcome.ts';

/** Each check reads all keys of a transaction. */
const CONCURRENT_CHECKS = 4;
/** After this time, an operation starts no further read on behalf of other operations. */
const OTHERS_TIMEOUT_MS = 5_000;

export interface OpenJournal {
  id: string;
  journal: OperationFile;
  /** The cluster's revision when the journal was opened. */
  startRevision: number;
}

export class JournalRecovery {
  readonly #etcd: PlanEtcd & OutcomeSource;
  readonly #folder: OperationFolder;
  readonly #clock: Clock;

  constructor(etcd: PlanEtcd & OutcomeSource, folder: OperationFolder, clock: Clock) {
    this.#etcd = etcd;
    this.#folder = folder;
    this.#clock = clock;
  }

  /** Opens a journal. Throws FailedPrecondition if the cluster has been replaced since. */
  async open(id: string): Promise<OpenJournal> {
    const journal = await this.#folder.open(id, { withPending: true });
    try {
      return { id, journal, startRevision: await checkSameCluster(this.#etcd, journal) };
    } catch (error) {
      await journal.close();
      throw error;
    }
  }

  /** Determines and records the outcomes of an operation's lost writes. Throws like `open`. */
  async settle(id: string, source: OutcomeSource = this.#etcd): Promise<void> {
    const { journal } = await this.open(id);
    try {
      const { pending } = journal;
      if (pending === null || countUncertain(pending) === 0) return;
      await this.#folder.setProgress(id, await resolvePending(source, journal, pending));
    } finally {
      await journal.close();
    }
  }

  /**
   * Returns an operation after the lost writes of its tree have been checked, because its state depends on them. The
   * operation that will be resumed checks its own.
   */
  async settleTree(
    id: string,
    resumedOf: (one: Operation) => Operation | undefined,
  ): Promise<Operation> {
    const operation = await this.#folder.get(id);
    const resumed = resumedOf(operation);
    for (const one of operation.root.tree) {
      if (one.progress.uncertain > 0 && one !== resumed) await this.settle(one.id);
    }
    return this.#folder.get(id);
  }

  /**
   * Checks the lost writes of unrelated operations, which could later mistake the same writes of `next` for their own, as
   * when a killed command is repeated. A check that fails or is slow leaves them uncertain.
   */
  async settleOthers(next: Operation, signal: AbortSignal): Promise<void> {
    const deadlineMs = this.#clock.nowMs() + OTHERS_TIMEOUT_MS;
    const isOver = () => signal.aborted || this.#clock.nowMs() > deadlineMs;
    const txn: PlanEtcd['txn'] = (...request) =>
      isOver() ? Promise.reject(new Error('out of time')) : this.#etcd.txn(...request);
    for (const { id, root, progress } of await this.#folder.all()) {
      if (root.id === next.root.id || progress.uncertain === 0 || isOver()) continue;
      await this.settle(id, { ...this.#etcd, txn }).catch(() => {});
    }
  }
}

/** An undo cannot revert writes whose outcome is still unknown, so it must not end as a plain success. */
export function findUnsettled(undo: Operation): Error | undefined {
  const n = (undo.parent?.tree ?? [])
    .filter(({ isReversal }) => isReversal !== undo.isReversal)
    .reduce((sum, { progress }) => sum + progress.uncertain + (progress.unverifiedSkips ?? 0), 0);
  if (n === 0) return undefined;
  return failure(
    'FailedPrecondition',
    keysMessage('outcomeUnknown', { n }),
    keysMessage('notUndone'),
  );
}

/**
 * Determines which pending writes were applied, and journals that. The others stay pending, for a resume. A write whose
 * outcome cannot be determined stays uncertain.
 */
async function resolvePending(
  etcd: OutcomeSource,
  journal: OperationFile,
  pending: PendingWrites,
): Promise<RunProgress> {
  const revisions = new Map<PendingAttempt, number>();
  const unknown = new Set<PendingAttempt>();
  const unverified: { attempt: PendingAttempt; isApplied: boolean }[] = [];
  const sent = pending.attempts.filter(({ mayBeApplied }) => mayBeApplied);
  await inParallel(sent, CONCURRENT_CHECKS, async (attempt) => {
    const outcome = await findOutcome(etcd, attempt);
    if (outcome.kind === 'applied') revisions.set(attempt, outcome.revision);
    else if (outcome.kind === 'unknown' || attempt.isUndecided) unknown.add(attempt);
    if ('isUnverified' in outcome) unverified.push({ attempt, isApplied: revisions.has(attempt) });
  });
  const before = addUnverified(journal.progress, unverified);
  const { outcomes, rest } = conclude(pending, revisions, before);
  await journal.recordOutcomes(outcomes);
  const remaining = rest && {
    ...rest,
    attempts: rest.attempts.map((one) => ({ ...one, mayBeApplied: unknown.has(one) })),
  };
  if (remaining !== null) await journal.recordPending(remaining);
  const confirmed = outcomes.at(-1)?.progress ?? before;
  const progress = { ...confirmed, uncertain: countUncertain(remaining) };
  await journal.recordStop(progress);
  return progress;
}
