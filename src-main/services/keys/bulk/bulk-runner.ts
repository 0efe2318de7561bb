/**
 * Applies conditional changes in transactions of bounded size. If a key fails its condition, its whole step is skipped
 * and reported, and the rest continues. Each transaction is journaled before it is sent and after its response, so the
 * operation can be resumed and undone.
 */

import { errorMessage } from '#base/errors.ts';
import type { LeftKey } from '#contract/keys/operations.ts';
import { keysMessage } from '#messages/keys.ts';
import type { TxnResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { clusterReplaced, isOverLimit, RemoteError } from '#remote/errors.ts';
import { failure } from '../../shared/errors.ts';
import { leaseTimeOf } from '../../shared/lease-time.ts';
import {
  type BulkChange,
  type BulkStep,
  StepBatcher,
  sizeOf,
  toReads,
  toTxn,
} from '../bulk-change.ts';
import { blockedBy } from '../edit-undo.ts';
import {
  type Attempt,
  NOTHING_DONE,
  positionAfter,
  progressAfter,
  type RunProgress,
  sizeOfAll,
} from './bulk-progress.ts';
import { type RetryOptions, withRetries } from './retry.ts';
import { resend } from './txn-outcome.ts';

/** Oversized keys that the error lists by name. */
const MAX_TOO_LARGE_NAMED = 5;

export type BulkEtcd = Pick<EtcdConnection, 'txn' | 'range' | 'leaseTimeToLive'>;

/** The durable record of an operation. A transaction is sent only after `recordAttempt` has resolved. */
export interface BulkJournal {
  recordAttempt(attempt: Attempt): Promise<void>;
  /** Records the outcome of the last attempt. `revision` is null if none of its steps was applied. */
  recordOutcome(
    revision: number | null,
    skipped: readonly LeftKey[],
    progress: RunProgress,
  ): Promise<void>;
}

export interface BulkOptions extends RetryOptions {
  journal?: BulkJournal;
  /** The progress to resume from. */
  resumeFrom?: RunProgress;
  /** The attempt that was in flight when the operation was interrupted. Its outcome is unknown. */
  inFlight?: Attempt | null;
  /** Fails with Conflict instead of skipping a step, as long as nothing has been written. */
  rejectsConflicts?: boolean;
  onProgress?: (progress: Readonly<RunProgress>) => void;
}

/** Runs the steps and returns the final progress. Never throws: a failure is returned in `thrown`. */
export function runBulk(
  etcd: BulkEtcd,
  steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
  options: BulkOptions = {},
): Promise<RunProgress & { thrown?: unknown }> {
  return new BulkRun(etcd, options).run(steps);
}

class BulkRun {
  readonly #etcd: BulkEtcd;
  readonly #options: BulkOptions;
  readonly #batcher = new StepBatcher();
  /** Keys that were skipped because their step exceeds the server's request limit. */
  readonly #tooLarge: Buffer[] = [];
  #progress: RunProgress;

  constructor(etcd: BulkEtcd, options: BulkOptions) {
    this.#etcd = etcd;
    this.#options = options;
    this.#progress = {
      ...(options.resumeFrom ?? NOTHING_DONE),
      ended: null,
      error: null,
      uncertain: 0,
    };
  }

  async run(
    steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
  ): Promise<RunProgress & { thrown?: unknown }> {
    try {
      const { inFlight } = this.#options;
      if (inFlight) await this.#attempt(inFlight, true);
      await this.#writeAll(steps);
      if (!this.#isCancelled() && this.#tooLarge.length > 0) throw tooLargeError(this.#tooLarge);
      if (this.#isCancelled()) return { ...this.#progress, ended: 'cancelled' };
      return { ...this.#progress, unread: 0, ended: 'done' };
    } catch (thrown) {
      const progress = this.#progress;
      // Cancellation also aborts the source of the steps, which then throws.
      if (this.#isCancelled() && progress.uncertain === 0)
        return { ...progress, ended: 'cancelled' };
      return { ...progress, ended: 'failed', error: errorMessage(thrown), thrown };
    }
  }

  /** Sends transactions in sequence, and collects the next batch while one is in flight. */
  async #writeAll(steps: AsyncIterable<BulkStep> | Iterable<BulkStep>): Promise<void> {
    let writing = Promise.resolve();
    const next = async (batch: readonly BulkStep[]) => {
      await writing;
      writing = this.#write(batch);
      // The error surfaces at the next `await writing`.
      writing.catch(() => {});
    };
    try {
      for await (const step of steps) {
        if (this.#isCancelled()) break;
        const batch = this.#batcher.add(step);
        if (batch !== null) await next(batch);
      }
      await next(this.#batcher.take() ?? []);
    } finally {
      await writing;
    }
  }

  #isCancelled(): boolean {
    return this.#options.signal?.aborted ?? false;
  }

  /** Writes a batch in one transaction, or splits it if it exceeds a server limit. */
  async #write(batch: readonly BulkStep[]): Promise<void> {
    const [first] = batch;
    if (first === undefined || this.#isCancelled()) return;
    try {
      await this.#attempt({
        steps: batch,
        skipped: { keys: [], size: 0 },
        position: positionAfter(batch),
      });
    } catch (error) {
      if (!isOverLimit(error)) throw error;
      if (batch.length === 1 && error.code !== 'TooLarge') throw error;
      if (batch.length === 1) {
        // For a move, report the source key, which holds the value.
        const big = first.changes.find(({ put }) => put === null) ?? first.changes[0];
        if (big !== undefined) this.#tooLarge.push(big.key);
        const skipped = { keys: keysOf(first, 'tooLarge'), size: sizeOf(first) };
        await this.#settle({ steps: [], skipped, position: positionAfter(batch) }, null);
      } else {
        this.#batcher.shrink(batch.flatMap(({ changes }) => changes).length);
        const middle = Math.ceil(batch.length / 2);
        await this.#write(batch.slice(0, middle));
        await this.#write(batch.slice(middle));
      }
    }
  }

  /** Sends one transaction, and retries it without the steps whose conditions failed. */
  async #attempt(first: Attempt, wasInFlight = false): Promise<void> {
    const { position } = first;
    let { steps, skipped } = first;
    let isUnsure = wasInFlight;
    while (steps.length > 0) {
      await this.#options.journal?.recordAttempt({ steps, skipped, position });
      const response = await this.#send(steps, isUnsure);
      isUnsure = false;
      if (response !== 'leaseEnded' && response.succeeded) {
        await this.#settle({ steps, skipped, position }, response.header?.revision ?? 0);
        return;
      }
      const out =
        response === 'leaseEnded'
          ? await this.#withEndedLeases(steps)
          : conflicting(steps, response);
      const failed = [...out.values()].flat();
      if (
        this.#options.rejectsConflicts &&
        this.#progress.changed === 0 &&
        failed[0] !== undefined
      ) {
        await this.#options.journal?.recordOutcome(null, [], this.#progress);
        throw blockedBy(failed[0].key);
      }
      steps = steps.filter((step) => !out.has(step));
      const size = skipped.size + sizeOfAll([...out.keys()]);
      skipped = { keys: [...skipped.keys, ...failed], size };
    }
    await this.#settle({ steps, skipped, position }, null);
  }

  /** Sends a transaction, and retries safely if its response is lost. */
  async #send(steps: readonly BulkStep[], wasUnsure: boolean): Promise<TxnResponse | 'leaseEnded'> {
    const changes = steps.flatMap((step) => step.changes);
    let isUnsure = wasUnsure;
    const send = async () => {
      try {
        if (isUnsure) return await resend({ txn: this.#txn }, changes);
        const txn = toTxn(changes);
        const response = await this.#txn(txn);
        if (response.succeeded) return response;
        // Conflicts are rare, and including the reads in every transaction would cost a sixth more.
        return await this.#txn({ ...txn, failure: toReads(changes) });
      } catch (error) {
        if (error instanceof RemoteError && error.outcome !== 'unknown') {
          if (error.code === 'NotFound') return 'leaseEnded';
        } else isUnsure = true;
        throw error;
      }
    };
    try {
      return await withRetries(send, this.#options);
    } catch (error) {
      if (isUnsure) this.#progress = { ...this.#progress, uncertain: sizeOfAll(steps) };
      // A rejected transaction was certainly not applied, so journal that before the keys change again.
      else await this.#options.journal?.recordOutcome(null, [], this.#progress);
      throw error;
    }
  }

  /** A cluster that is restored with the same flags keeps its ID, so only its lower revision reveals the restore. */
  readonly #txn: BulkEtcd['txn'] = async (request, options = {}) => {
    const response = await this.#etcd.txn(request, options);
    if (!response.header || response.header.revision >= this.#progress.revision) return response;
    // This is not a RemoteError, so that the transaction counts as uncertain and is not sent again.
    const { code, text, hintText } = clusterReplaced();
    throw failure(code, text, hintText);
  };

  async #settle(attempt: Attempt, revision: number | null): Promise<void> {
    this.#progress = progressAfter(this.#progress, attempt, revision);
    await this.#options.journal?.recordOutcome(revision, attempt.skipped.keys, this.#progress);
    this.#options.onProgress?.(this.#progress);
  }

  async #withEndedLeases(steps: readonly BulkStep[]): Promise<ReadonlyMap<BulkStep, LeftKey[]>> {
    const leases = new Set(steps.flatMap(({ changes }) => changes.flatMap(leaseOf)));
    const ended = new Set<bigint>();
    for (const lease of leases) {
      const readTtl = () => this.#etcd.leaseTimeToLive(lease, false);
      if (leaseTimeOf(await withRetries(readTtl, this.#options)) === null) ended.add(lease);
    }
    const hit = steps.filter(({ changes }) => changes.flatMap(leaseOf).some((l) => ended.has(l)));
    if (hit.length === 0) throw failure('NotFound', keysMessage('leaseNotFound'));
    return new Map(hit.map((step) => [step, keysOf(step, 'leaseEnded')]));
  }
}

/** Maps each step with a failed condition to its conflicting keys. */
function conflicting(
  steps: readonly BulkStep[],
  { responses }: TxnResponse,
): ReadonlyMap<BulkStep, LeftKey[]> {
  const found = responses.map(({ response }) =>
    response?.$case === 'responseRange' ? (response.value.kvs[0]?.modRevision ?? 0) : 0,
  );
  const out = new Map<BulkStep, LeftKey[]>();
  let at = 0;
  for (const step of steps) {
    const keys = step.changes.flatMap(({ key, expectModRevision }) => {
      const modRevision = found[at++] ?? 0;
      const conflict = { key, why: 'changed' as const, expectModRevision, modRevision };
      return modRevision === expectModRevision ? [] : [conflict];
    });
    if (keys.length > 0) out.set(step, keys);
  }
  return out;
}

/** Returns the keys that a skipped step would have changed. */
function keysOf({ changes }: BulkStep, why: LeftKey['why']): LeftKey[] {
  return changes.flatMap(({ key, expectModRevision, put }) =>
    put === 'stays' ? [] : [{ key, why, expectModRevision, modRevision: expectModRevision }],
  );
}

function leaseOf({ put }: BulkChange): bigint[] {
  return put === null || put === 'stays' || !put.lease ? [] : [put.lease];
}

function tooLargeError(keys: readonly Buffer[]): Error {
  const named = keys.slice(0, MAX_TOO_LARGE_NAMED).map((key) => key.toString('utf8'));
  const more = keys.length > named.length ? ', …' : '';
  return failure(
    'TooLarge',
    keysMessage('oversizedSkipped', { keys: named.join(', ') + more, n: keys.length }),
    keysMessage('requestLimit'),
  );
}
