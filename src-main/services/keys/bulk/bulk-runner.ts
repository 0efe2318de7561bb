/**
 * Applies conditional changes in transactions of bounded size. If a key fails its condition, its whole step is skipped
 * and reported, and the rest continues.
 *
 * Transactions are sent in rounds (see write-window.ts). Each round is journaled before it is sent and after its
 * responses, so the operation can be resumed and undone. No further steps are sent until all transactions of a round
 * have an outcome, which may take more rounds without their skipped steps, or in halves.
 */

import { systemClock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import { displayBytes } from '#common/escapes.ts';
import type { SkippedKey } from '#contract/keys/operations.ts';
import { keysMessage } from '#messages/keys.ts';
import { clusterReplaced, isOverLimit, type RemoteError } from '#remote/errors.ts';
import type { Distance } from '../../shared/distance.ts';
import { failure } from '../../shared/errors.ts';
import { type BulkChange, type BulkStep, requestBytes } from '../bulk-change.ts';
import { blockedBy } from '../edit-undo.ts';
import { BatchQueue } from './batch-queue.ts';
import {
  addUnverified,
  NOTHING_DONE,
  positionAfter,
  type RunProgress,
  sizeOfAll,
} from './bulk-progress.ts';
import type { LeaseAdapter } from './lease-check.ts';
import {
  type AttemptOutcome,
  conclude,
  countUncertain,
  type PendingAttempt,
  type PendingWrites,
} from './pending-writes.ts';
import { isTransient, type RetryOptions } from './retry.ts';
import { type AttemptEtcd, type SendResult, sendAttempt, skippedKey } from './send-attempt.ts';
import { WriteWindow } from './write-window.ts';

/** Every round journals the steps that stay pending again. After this many bytes, the run stops and can be resumed. */
const MAX_HELD_BYTES_WRITTEN = 256 * 1024 * 1024;
/** Oversized keys that the error lists by name. */
const MAX_TOO_LARGE_NAMED = 5;

export type BulkEtcd = AttemptEtcd & Distance;

/** The durable record of an operation. */
export interface BulkJournal {
  /** Replaces the pending writes. A transaction is sent only after it was recorded with `mayBeApplied`. */
  recordPending(pending: PendingWrites): Promise<void>;
  recordOutcomes(outcomes: readonly AttemptOutcome[]): Promise<void>;
}

export interface BulkOptions extends RetryOptions {
  journal?: BulkJournal;
  /** Returns whether the user has named the key of a write. Any other write fails the run before its round is sent. */
  isNamed?: (change: BulkChange) => boolean;
  /** The progress to resume from. */
  resumeFrom?: RunProgress;
  /** The cluster's revision before this run. Without it, the history of a lost first transaction is not searched. */
  startRevision?: number;
  /** The writes that were pending when the operation stopped. They are completed before any step is read. */
  pending?: PendingWrites | null;
  /** Adapts the steps of those pending writes that were certainly not applied, before they are sent. */
  revise?: ((steps: readonly BulkStep[]) => Promise<readonly BulkStep[]>) | undefined;
  /** Once it returns true, the progress has the field of this name. */
  mayRestoreDeleted?: (() => boolean) | undefined;
  adaptLeases?: LeaseAdapter | undefined;
  /** Leaves an oversized step pending instead of skipping it, so that a resume sends it again. */
  holdsOversized?: boolean;
  /** Fails with Conflict instead of skipping a step, as long as nothing has been written. */
  rejectsConflicts?: boolean;
  /** Called once for each transaction that has an outcome. */
  onProgress?: (progress: Readonly<RunProgress>) => void;
}

type RunResult = RunProgress & { thrown?: unknown };
type Results = ReadonlyMap<PendingAttempt, SendResult>;

/** Runs the steps and returns the final progress. Never throws: a failure is returned in `thrown`. */
export function runBulk(
  etcd: BulkEtcd,
  steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
  options: BulkOptions = {},
): Promise<RunResult> {
  return new BulkRun(etcd, steps, options).run();
}

class BulkRun {
  readonly #etcd: BulkEtcd;
  readonly #options: BulkOptions;
  readonly #window: WriteWindow;
  readonly #queue: BatchQueue;
  /** Keys that were skipped because their step exceeds the server's request limit. */
  readonly #tooLarge: Buffer[] = [];
  /** The rejection of the last of them. */
  #sizeError: RemoteError | null = null;
  /** The steps of the oversized attempts that stay pending, and that this run does not send again. */
  readonly #held = new Set<readonly BulkStep[]>();
  #heldBytesWritten = 0;
  #progress: RunProgress;
  #pending: PendingWrites | null;
  #isReplaced = false;

  constructor(
    etcd: BulkEtcd,
    steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
    options: BulkOptions,
  ) {
    const { resumeFrom = NOTHING_DONE, pending = null, signal } = options;
    this.#etcd = etcd;
    this.#options = options;
    this.#window = new WriteWindow(etcd);
    this.#queue = new BatchQueue(steps, this.#window, signal);
    this.#progress = { ...resumeFrom, ended: null, error: null, uncertain: 0 };
    this.#pending = pending;
  }

  async run(): Promise<RunResult> {
    try {
      await this.#writeAll().finally(() => this.#stop());
      if (this.#isCancelled) return { ...this.#progress, ended: 'cancelled' };
      if (this.#tooLarge.length > 0) throw tooLargeError(this.#tooLarge, this.#sizeError);
      // A run that was killed during its last transaction has not recorded its doubt.
      if (this.#progress.changed > 0) this.#noteDoubt();
      return { ...this.#progress, unread: 0, ended: 'done' };
    } catch (thrown) {
      const progress = { ...this.#progress, uncertain: countUncertain(this.#pending) };
      // Cancellation also aborts the source of the steps, which then throws.
      if (this.#isCancelled && progress.uncertain === 0) return { ...progress, ended: 'cancelled' };
      return { ...progress, ended: 'failed', error: errorMessage(thrown), thrown };
    }
  }

  get #isCancelled(): boolean {
    return this.#options.signal?.aborted ?? false;
  }

  /** The highest revision that the cluster is known to have reached, or 0. */
  get #knownRevision(): number {
    return Math.max(this.#progress.revision, this.#options.startRevision ?? 0);
  }

  async #revisePending(): Promise<void> {
    const { revise } = this.#options;
    if (this.#pending === null || revise === undefined) return;
    const attempts: PendingAttempt[] = [];
    for (const one of this.#pending.attempts) {
      attempts.push(one.mayBeApplied ? one : { ...one, steps: await revise(one.steps) });
    }
    this.#pending = { ...this.#pending, attempts };
  }

  async #writeAll(): Promise<void> {
    await this.#revisePending();
    for (;;) {
      if (this.#pending?.attempts.every(({ steps }) => this.#held.has(steps)) ?? true) {
        this.#pending = (await this.#takeBatches()) ?? this.#pending;
      }
      if (this.#pending === null) return;
      // A cancelled operation still determines the outcome of what it has sent.
      const isDue = ({ mayBeApplied, steps }: PendingAttempt) =>
        !this.#held.has(steps) && (mayBeApplied || !this.#isCancelled);
      if (!this.#pending.attempts.some(isDue)) return;
      const sentAfter = this.#knownRevision || undefined;
      const attempts = this.#pending.attempts.map((one) =>
        one.mayBeApplied ? one : { ...one, sentAfter },
      );
      await this.#writeRound(
        { ...this.#pending, attempts },
        this.#window.fit(attempts.filter(isDue)),
      );
    }
  }

  /** Returns the held attempts followed by new ones. Returns null at the end of the source, and after a cancellation. */
  async #takeBatches(): Promise<PendingWrites | null> {
    const attempts = (await this.#queue.take()).map(({ steps }) => attemptOf(steps));
    const last = attempts.at(-1);
    if (last === undefined || this.#isCancelled) return null;
    this.#heldBytesWritten += requestBytes([...this.#held].flat());
    if (this.#heldBytesWritten > MAX_HELD_BYTES_WRITTEN) throw this.#sizeError;
    return { attempts: [...(this.#pending?.attempts ?? []), ...attempts], end: last.position };
  }

  async #stop(): Promise<void> {
    // Rejected transactions are recorded as not applied, before another client changes their keys. Without that record
    // they count as possibly applied, which a resume or an undo checks.
    if (this.#pending) await this.#options.journal?.recordPending(this.#pending).catch(() => {});
    await this.#queue.close();
  }

  #noteDoubt(): void {
    if (this.#options.mayRestoreDeleted?.()) {
      this.#progress = { ...this.#progress, mayRestoreDeleted: true };
    }
  }

  #requireNamed(round: readonly PendingAttempt[]): void {
    const { isNamed = () => true } = this.#options;
    for (const { changes } of round.flatMap(({ steps }) => steps)) {
      const stray = changes.find((change) => change.put !== 'stays' && !isNamed(change));
      if (stray === undefined) continue;
      const message = keysMessage('unnamedKey', { key: displayBytes(stray.key) });
      throw failure('Internal', message, keysMessage('unnamedKeyHint'));
    }
  }

  async #writeRound(pending: PendingWrites, round: readonly PendingAttempt[]): Promise<void> {
    this.#requireNamed(round);
    this.#noteDoubt();
    const attempts = pending.attempts.map((attempt) =>
      round.includes(attempt) ? { ...attempt, mayBeApplied: true } : attempt,
    );
    await this.#options.journal?.recordPending({ ...pending, attempts });
    this.#pending = { ...pending, attempts };
    const results = await this.#send(round);
    // Responses of another cluster prove nothing, even those with a high enough revision.
    if (this.#isReplaced) throw replacedError();
    const errors = this.#errorsOf(results);
    await this.#settle(pending, results);
    if (errors.length > 0) throw errors[0];
  }

  /** After a transient error in a larger round, the window shrinks to one transaction, and only that one is retried. */
  async #send(round: readonly PendingAttempt[]): Promise<Results> {
    const { clock = systemClock } = this.#options;
    const options = { ...this.#options, retries: round.length === 1 };
    const send = async (attempt: PendingAttempt) =>
      [attempt, await sendAttempt(this.#checkedEtcd, attempt, options)] as const;
    const startedAtMs = clock.nowMs();
    const results = new Map(await Promise.all(round.map(send)));
    const errors = [...results.values()].flatMap((one) =>
      one.kind === 'failed' ? [one.error] : [],
    );
    if (errors.length === 0) this.#window.complete(round, clock.nowMs() - startedAtMs);
    if (errors.some(isTransient)) this.#window.reset();
    return results;
  }

  /** A cluster that is restored with the same flags keeps its ID, so only its lower revision reveals the restore. */
  readonly #checkedEtcd: AttemptEtcd = {
    leaseTimeToLive: (...request) => this.#etcd.leaseTimeToLive(...request),
    replayKey: async (...request) =>
      (await this.#etcd.replayKey?.(...request)) ?? { versions: [], isComplete: false },
    txn: async (...request) => {
      const response = await this.#etcd.txn(...request);
      if (!response.header || response.header.revision >= this.#knownRevision) return response;
      this.#isReplaced = true;
      throw replacedError();
    },
  };

  /** Returns the errors that stop the operation. */
  #errorsOf(results: Results): unknown[] {
    const hasWritten =
      this.#progress.changed > 0 || [...results.values()].some(({ kind }) => kind === 'applied');
    return [...results].flatMap(([attempt, result]) => {
      if (result.kind === 'applied') return 'error' in result ? [result.error] : [];
      if (result.kind === 'failed') {
        const isRetried = results.size > 1 && isTransient(result.error);
        return isRetried || canShrink(attempt, result) ? [] : [result.error];
      }
      const [first] = result.refusals.values();
      return this.#options.rejectsConflicts && !hasWritten && first ? [blockedBy(first.key)] : [];
    });
  }

  /** Journals the attempts that are finished, and leaves the others pending in the form in which they are sent next. */
  async #settle(pending: PendingWrites, results: Results): Promise<void> {
    const revisions = new Map<PendingAttempt, number | null>();
    const attempts = pending.attempts.flatMap((attempt) => {
      const result = results.get(attempt);
      const successors = result === undefined ? [attempt] : this.#successorsOf(attempt, result);
      for (const successor of successors) {
        if (result?.kind === 'applied') revisions.set(successor, result.revision);
        else if (successor.steps.length === 0) revisions.set(successor, null);
      }
      return successors;
    });
    const unverified = [...results].flatMap(([attempt, result]) =>
      'isUnverified' in result ? [{ attempt, isApplied: result.kind === 'applied' }] : [],
    );
    const before = addUnverified(this.#progress, unverified);
    const { outcomes, rest } = conclude({ ...pending, attempts }, revisions, before);
    // If this fails, the whole round remains recorded as possibly applied.
    if (outcomes.length > 0) await this.#options.journal?.recordOutcomes(outcomes);
    this.#pending = rest;
    this.#progress = before;
    for (const { progress } of outcomes) {
      this.#progress = progress;
      this.#options.onProgress?.(progress);
    }
  }

  #successorsOf(attempt: PendingAttempt, result: SendResult): PendingAttempt[] {
    if (result.kind === 'applied') return [attempt];
    if (result.kind === 'rejected') {
      const isBlocked = this.#options.rejectsConflicts && this.#progress.changed === 0;
      if (isBlocked) return [{ ...attempt, mayBeApplied: false }];
      return [without({ ...attempt, steps: result.steps ?? attempt.steps }, result.refusals)];
    }
    // The error reports this, so the next resume searches only the later history. New steps make the journal record that.
    if (result.checkedAt !== undefined) {
      return [
        {
          ...attempt,
          steps: [...attempt.steps],
          mayBeApplied: true,
          sentAfter: result.checkedAt,
          isUndecided: true,
        },
      ];
    }
    if (!canShrink(attempt, result)) return [{ ...attempt, mayBeApplied: result.mayBeApplied }];
    const { steps, skipped, position } = attempt;
    if (steps.length === 1) return [this.#setAsideOversized(attempt, result.error)];
    this.#queue.batcher.shrink(steps, isTooLarge(result.error) ? 'bytes' : 'operations');
    const middle = Math.ceil(steps.length / 2);
    return [
      { ...attemptOf(steps.slice(0, middle)), skipped },
      { ...attemptOf(steps.slice(middle)), position },
    ];
  }

  #setAsideOversized(attempt: PendingAttempt, error: unknown): PendingAttempt {
    if (isOverLimit(error)) this.#sizeError = error;
    const [step] = attempt.steps as [BulkStep];
    // For a move, report the source key, which holds the value.
    const big = step.changes.find(({ put }) => put === null) ?? (step.changes[0] as BulkChange);
    this.#tooLarge.push(big.key);
    if (!this.#options.holdsOversized) {
      return without(attempt, new Map([[step, skippedKey(big, 'tooLarge')]]));
    }
    this.#held.add(attempt.steps);
    return { ...attempt, mayBeApplied: false };
  }
}

function attemptOf(steps: readonly BulkStep[]): PendingAttempt {
  const skipped = { keys: [], size: 0 };
  return { steps, skipped, position: positionAfter(steps), mayBeApplied: false };
}

/** Moves steps from an attempt that was not applied to its skipped steps. */
function without(
  { steps, skipped, position }: PendingAttempt,
  refusals: ReadonlyMap<BulkStep, SkippedKey>,
): PendingAttempt {
  const keys = [...skipped.keys, ...refusals.values()];
  return {
    steps: steps.filter((step) => !refusals.has(step)),
    skipped: { keys, size: skipped.size + sizeOfAll([...refusals.keys()]) },
    position,
    mayBeApplied: false,
  };
}

/** Returns whether an attempt exceeded a limit of the server, and can be halved or have its only step skipped. */
function canShrink(
  { steps }: PendingAttempt,
  { error, mayBeApplied }: Extract<SendResult, { kind: 'failed' }>,
): boolean {
  return !mayBeApplied && isOverLimit(error) && (steps.length > 1 || isTooLarge(error));
}

function isTooLarge(error: unknown): boolean {
  return isOverLimit(error) && error.code === 'TooLarge';
}

/** This is not a RemoteError, so that the transaction counts as uncertain and is not sent again. */
function replacedError(): Error {
  const { code, text, hintText } = clusterReplaced();
  return failure(code, text, hintText);
}

/** The rejection's hint shows who set the limit, which may be a proxy. */
function tooLargeError(keys: readonly Buffer[], rejection: RemoteError | null): Error {
  const named = keys.slice(0, MAX_TOO_LARGE_NAMED).map((key) => key.toString('utf8'));
  const more = keys.length > named.length ? ', …' : '';
  return failure(
    'TooLarge',
    keysMessage('oversizedSkipped', { keys: named.join(', ') + more, n: keys.length }),
    rejection?.hintText ?? keysMessage('requestLimit'),
  );
}
