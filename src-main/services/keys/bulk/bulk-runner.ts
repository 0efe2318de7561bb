/**
 * Runs many conditional changes in bounded transactions. A key that is not as it was expected is
 * left alone, with all of its step, and told; the rest goes on. Each transaction is written down
 * before it is sent and after it was answered, so that it can be gone on with, and undone.
 */
import { errorMessage } from '../../../base/errors.ts';
import type { BulkProgress } from '../../../contract/keys/bulk.ts';
import type { LeftKey } from '../../../contract/keys/operations.ts';
import type { TxnResponse } from '../../../proto/etcd/rpc.ts';
import type { EtcdConnection } from '../../../remote/connection.ts';
import { clusterReplaced, isOverLimit, RemoteError } from '../../../remote/errors.ts';
import { failure } from '../../shared/errors.ts';
import {
  type BulkChange,
  type BulkStep,
  type Cursor,
  StepBatcher,
  sizeOf,
  toReads,
  toTxn,
} from './bulk-change.ts';
import { sendAgain } from './bulk-doubt.ts';
import { type Patience, patiently } from './patience.ts';

/** Conflicts that are told by name; all are counted, and written down. */
export const MAX_CONFLICTS_NAMED = 20;
/** Of those that are too large, in the error that tells of them. */
const MAX_TOO_LARGE_NAMED = 5;

export type BulkEtcd = Pick<EtcdConnection, 'txn' | 'range' | 'leaseTimeToLive'>;

/** How far an operation has come. */
export interface Standing extends Omit<BulkProgress, 'id' | 'canUndo' | 'left'> {
  /** null: nothing is done yet. */
  at: Cursor | null;
  /** Keys that its steps were for, those that were left alone among them. */
  passed: number;
  /** Keys that its source has still to look at, of so many. */
  behind: number;
  total: number;
  /** What ended it, in words. */
  error: string | null;
}

export const NOTHING_DONE: Standing = {
  ...{ at: null, passed: 0, behind: 0, total: 0, error: null },
  ...{ changed: 0, conflicts: 0, conflictSample: [], transactions: 0, revision: 0 },
  ...{ ended: null, uncertain: 0, leaseEnded: 0 },
};

/** Steps that are left alone, since something of them is not as it must be. */
export interface LeftSteps {
  keys: readonly LeftKey[];
  /** Keys that the steps were for. */
  size: number;
}

/** Where the source is once its steps are dealt with, whether they were done or left alone. */
interface Reach {
  at: Cursor;
  /** Keys that it has still to look at, and had before. */
  behind: number;
  total: number;
}

/** What is sent at once, and what had to be taken out of it before. */
export interface Attempt {
  steps: readonly BulkStep[];
  left: LeftSteps;
  reach: Reach;
}

/** What outlives the process. Nothing is sent before `tried` has resolved. */
export interface BulkJournal {
  tried(attempt: Attempt): Promise<void>;
  /** What became of the last attempt; null: none of its steps was done. */
  answered(revision: number | null, left: readonly LeftKey[], now: Standing): Promise<void>;
}

export interface BulkOptions extends Patience {
  journal?: BulkJournal;
  /** Goes on from here. */
  standing?: Standing;
  /** Under way when it was cut off: nobody knows yet whether it was done. */
  doubtful?: Attempt | null;
  onProgress?: (now: Readonly<Standing>) => void;
}

/** Throws nothing: how it ended is told, and `thrown` is what ended it. */
export function runBulk(
  etcd: BulkEtcd,
  steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
  options: BulkOptions = {},
): Promise<Standing & { thrown?: unknown }> {
  return new BulkRun(etcd, options).run(steps);
}

class BulkRun {
  readonly #etcd: BulkEtcd;
  readonly #options: BulkOptions;
  readonly #batcher = new StepBatcher();
  /** Keys whose steps are larger than what the server takes at once; nothing of these was done. */
  readonly #tooLarge: Buffer[] = [];
  #now: Standing;

  constructor(etcd: BulkEtcd, options: BulkOptions) {
    this.#etcd = etcd;
    this.#options = options;
    this.#now = { ...(options.standing ?? NOTHING_DONE), ended: null, error: null, uncertain: 0 };
  }

  async run(
    steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
  ): Promise<Standing & { thrown?: unknown }> {
    try {
      const { doubtful } = this.#options;
      if (doubtful) await this.#attempt(doubtful, true);
      await this.#writeAll(steps);
      if (!this.#isCancelled() && this.#tooLarge.length > 0) throw tooLargeError(this.#tooLarge);
      if (this.#isCancelled()) return { ...this.#now, ended: 'cancelled' };
      return { ...this.#now, behind: 0, ended: 'done' };
    } catch (thrown) {
      const now = this.#now;
      // Reading what is to be done ends with the signal as well.
      if (this.#isCancelled() && now.uncertain === 0) return { ...now, ended: 'cancelled' };
      return { ...now, ended: 'failed', error: errorMessage(thrown), thrown };
    }
  }

  /** One transaction after the other; while one is under way the steps of the next are gathered. */
  async #writeAll(steps: AsyncIterable<BulkStep> | Iterable<BulkStep>): Promise<void> {
    let writing = Promise.resolve();
    const next = async (batch: readonly BulkStep[]) => {
      await writing;
      writing = this.#write(batch);
      // Whoever waits for it is told.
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

  /** One transaction, or several where the server takes less at once. */
  async #write(batch: readonly BulkStep[]): Promise<void> {
    const [first] = batch;
    if (first === undefined || this.#isCancelled()) return;
    try {
      await this.#attempt({ steps: batch, left: { keys: [], size: 0 }, reach: reachOf(batch) });
    } catch (error) {
      if (!isOverLimit(error)) throw error;
      if (batch.length === 1 && error.code !== 'TooLarge') throw error;
      if (batch.length === 1) {
        // Of a move the key that has the value.
        const big = first.changes.find(({ put }) => put === null) ?? first.changes[0];
        if (big !== undefined) this.#tooLarge.push(big.key);
        const left = { keys: keysOf(first, 'tooLarge'), size: sizeOf(first) };
        await this.#settle({ steps: [], left, reach: reachOf(batch) }, null);
      } else {
        this.#batcher.shrink(batch.flatMap(({ changes }) => changes).length);
        const middle = Math.ceil(batch.length / 2);
        await this.#write(batch.slice(0, middle));
        await this.#write(batch.slice(middle));
      }
    }
  }

  /** One transaction, and again without the steps whose keys were not as expected. */
  async #attempt(first: Attempt, isDoubtful = false): Promise<void> {
    const { reach } = first;
    let { steps, left } = first;
    let isUnsure = isDoubtful;
    while (steps.length > 0) {
      await this.#options.journal?.tried({ steps, left, reach });
      const response = await this.#send(steps, isUnsure);
      isUnsure = false;
      if (response !== 'leaseEnded' && response.succeeded) {
        await this.#settle({ steps, left, reach }, response.header?.revision ?? 0);
        return;
      }
      const out =
        response === 'leaseEnded'
          ? await this.#withEndedLeases(steps)
          : conflicting(steps, response);
      steps = steps.filter((step) => !out.has(step));
      const size = left.size + sizeOfAll([...out.keys()]);
      left = { keys: [...left.keys, ...[...out.values()].flat()], size };
    }
    await this.#settle({ steps, left, reach }, null);
  }

  /** An answer that was lost is asked for again. */
  async #send(steps: readonly BulkStep[], wasUnsure: boolean): Promise<TxnResponse | 'leaseEnded'> {
    const changes = steps.flatMap((step) => step.changes);
    let isUnsure = wasUnsure;
    const send = async () => {
      try {
        if (isUnsure) return await sendAgain({ txn: this.#txn }, changes);
        const txn = toTxn(changes);
        const response = await this.#txn(txn);
        if (response.succeeded) return response;
        // Mostly all keys are as expected: to ask for them each time would cost a sixth more.
        return await this.#txn({ ...txn, failure: toReads(changes) });
      } catch (error) {
        if (error instanceof RemoteError && error.outcome !== 'unknown') {
          if (error.code === 'NotFound') return 'leaseEnded';
        } else isUnsure = true;
        throw error;
      }
    };
    try {
      return await patiently(send, this.#options);
    } catch (error) {
      if (isUnsure) this.#now = { ...this.#now, uncertain: sizeOfAll(steps) };
      // A refusal leaves no doubt, whatever becomes of these keys later.
      else await this.#options.journal?.answered(null, [], this.#now);
      throw error;
    }
  }

  /** A cluster that is restored with the same flags keeps its ID, so only its lower revision reveals the restore. */
  readonly #txn: BulkEtcd['txn'] = async (request, options = {}) => {
    const response = await this.#etcd.txn(request, options);
    if (!response.header || response.header.revision >= this.#now.revision) return response;
    // This is not a RemoteError, so that the transaction counts as uncertain and is not sent again.
    const { code, message, hint } = clusterReplaced();
    throw failure(code, message, hint);
  };

  async #settle(attempt: Attempt, revision: number | null): Promise<void> {
    this.#now = standingAfter(this.#now, attempt, revision);
    await this.#options.journal?.answered(revision, attempt.left.keys, this.#now);
    this.#options.onProgress?.(this.#now);
  }

  async #withEndedLeases(steps: readonly BulkStep[]): Promise<ReadonlyMap<BulkStep, LeftKey[]>> {
    const leases = new Set(steps.flatMap(({ changes }) => changes.flatMap(leaseOf)));
    const ended = new Set<bigint>();
    for (const lease of leases) {
      const ask = () => this.#etcd.leaseTimeToLive(lease, false);
      if ((await patiently(ask, this.#options)).TTL <= 0) ended.add(lease);
    }
    const hit = steps.filter(({ changes }) => changes.flatMap(leaseOf).some((l) => ended.has(l)));
    if (hit.length === 0) throw failure('NotFound', 'a lease is not found, though all of them run');
    return new Map(hit.map((step) => [step, keysOf(step, 'leaseEnded')]));
  }
}

/**
 * Counts what was done of a batch and what was left alone at once: it may be cut off at any moment.
 */
export function standingAfter(
  now: Standing,
  { steps, left, reach: { at, behind, total } }: Attempt,
  revision: number | null,
): Standing {
  const changed = sizeOfAll(steps);
  const conflicts = left.keys.filter(({ why }) => why === 'changed');
  const isDone = revision !== null;
  return {
    ...now,
    at,
    behind,
    total: Math.max(now.total, total),
    passed: now.passed + changed + left.size,
    changed: now.changed + changed,
    transactions: now.transactions + (isDone ? 1 : 0),
    revision: isDone ? revision : now.revision,
    conflicts: now.conflicts + conflicts.length,
    conflictSample: [...now.conflictSample, ...conflicts].slice(0, MAX_CONFLICTS_NAMED),
    leaseEnded: now.leaseEnded + left.keys.filter(({ why }) => why === 'leaseEnded').length,
  };
}

function reachOf(batch: readonly BulkStep[]): Reach {
  const { at, behind = 0 } = batch.at(-1) as BulkStep;
  return { at, behind, total: (batch[0]?.behind ?? behind) + 1 };
}

function sizeOfAll(steps: readonly BulkStep[]): number {
  return steps.reduce((sum, step) => sum + sizeOf(step), 0);
}

/** Steps with keys that are not as expected, and these keys. */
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
      const left = { key, why: 'changed' as const, expectModRevision, modRevision };
      return modRevision === expectModRevision ? [] : [left];
    });
    if (keys.length > 0) out.set(step, keys);
  }
  return out;
}

/** Those that it would have changed. */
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
    `left alone, since the cluster takes no request of their size: ${named.join(', ')}${more}` +
      ` (${keys.length} in all); the others are done`,
    'etcd takes requests of up to 1.5 MiB unless --max-request-bytes says otherwise.',
  );
}
