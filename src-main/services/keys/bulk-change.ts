/** The changes that a bulk operation makes, and how they are batched into transactions of bounded size. */
import type { PlannedWrite } from '#contract/keys/plan.ts';
import {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '#proto/etcd/rpc.ts';
import { compareMod } from './keys.ts';

/**
 * The default of etcd's --max-txn-ops, which counts compares and operations separately. A server with a lower limit
 * rejects the transaction (see isOverLimit).
 */
export const MAX_BULK_OPS = 128;
/** Limit on the keys and values of one transaction, well below etcd's request limit of 1.5 MiB. */
export const MAX_BULK_BYTES = 1024 * 1024;
/** Approximate encoding overhead of a change. Its key is also sent in the compare and in the read-back. */
const CHANGE_OVERHEAD_BYTES = 64;

export interface BulkPut {
  /** Null keeps the current value, and requires the key to exist. */
  value: Buffer | null;
  /** 0 means no lease. Null keeps the current lease, and requires the key to exist. */
  lease: bigint | null;
}

/** A conditional change to one key. */
export interface BulkChange {
  key: Buffer;
  /** The mod revision that the key must have, or 0 if it must not exist. */
  expectModRevision: number;
  /** Null deletes the key. 'stays' only checks the condition. */
  put: BulkPut | null | 'stays';
  /** The previous state, for undo. Null if the key did not exist. */
  old: BulkPut | null;
}

/** The position in the source of steps after a step is done. */
export type Cursor = Buffer | number | { entry: number; step: number };

/** Changes that are applied atomically, in one transaction. There are at most MAX_BULK_OPS. */
export interface BulkStep {
  changes: readonly BulkChange[];
  cursor: Cursor;
  /** Number of keys that the source has not read yet. */
  unread?: number | undefined;
}

/** Returns the number of keys that a step changes. */
export function sizeOf({ changes }: BulkStep): number {
  return changes.reduce((sum, { put }) => sum + (put === 'stays' ? 0 : 1), 0);
}

export function writeOf({ put, old }: BulkChange): PlannedWrite {
  if (put === null) return 'delete';
  return old === null ? 'add' : 'change';
}

/** Returns the lease that a put attaches its key to, or 0. */
export function leaseOf(put: BulkChange['put']): bigint {
  return put === 'stays' ? 0n : (put?.lease ?? 0n);
}

/** Groups steps into transactions without splitting a step. An oversized step gets its own transaction. */
export class StepBatcher {
  #maxOps = MAX_BULK_OPS;
  #maxBytes = MAX_BULK_BYTES;
  #steps: BulkStep[] = [];
  #names = new Set<string>();
  #ops = 0;
  #bytes = 0;

  /** Adds a step. If it does not fit into the current batch, returns that batch and starts a new one. */
  add(step: BulkStep): BulkStep[] | null {
    const { changes } = step;
    const bytes = requestBytes([step]);
    const names = changes.map((change) => change.key.toString('latin1'));
    const isFull =
      this.#ops + changes.length > this.#maxOps ||
      this.#bytes + bytes > this.#maxBytes ||
      // etcd rejects a transaction that writes a key twice.
      names.some((name) => this.#names.has(name));
    const closed = isFull ? this.take() : null;
    this.#steps.push(step);
    this.#ops += changes.length;
    this.#bytes += bytes;
    for (const name of names) this.#names.add(name);
    return closed;
  }

  /** Lowers a limit to half of a transaction that the server has rejected for exceeding it. */
  shrink(rejected: readonly BulkStep[], limit: 'operations' | 'bytes'): void {
    if (limit === 'bytes') this.#maxBytes = Math.min(this.#maxBytes, requestBytes(rejected) / 2);
    else {
      const ops = rejected.flatMap(({ changes }) => changes).length;
      this.#maxOps = Math.min(this.#maxOps, Math.max(1, Math.floor(ops / 2)));
    }
  }

  /** Removes and returns the current batch, or null if it is empty. */
  take(): BulkStep[] | null {
    if (this.#steps.length === 0) return null;
    const steps = this.#steps;
    this.#steps = [];
    this.#names = new Set();
    this.#ops = 0;
    this.#bytes = 0;
    return steps;
  }
}

/** Returns the approximate size of a transaction with these steps. */
export function requestBytes(steps: readonly BulkStep[]): number {
  let bytes = 0;
  for (const { changes } of steps) for (const change of changes) bytes += changeBytes(change);
  return bytes;
}

function changeBytes({ key, put }: BulkChange): number {
  const valueBytes = (put !== 'stays' && put?.value?.length) || 0;
  return 3 * key.length + valueBytes + CHANGE_OVERHEAD_BYTES;
}

/** Builds a transaction that applies all changes if every condition holds, and none otherwise. */
export function toTxn(changes: readonly BulkChange[]): Partial<TxnRequest> {
  return {
    compare: changes.map(({ key, expectModRevision }) => compareMod(key, expectModRevision)),
    success: changes.flatMap(toOp),
  };
}

/** Builds a read for each key, without its value. */
export function toReads(changes: readonly BulkChange[]): RequestOp[] {
  return changes.map((change) => ({
    request: {
      $case: 'requestRange',
      value: { ...RangeRequest.create(), key: change.key, keysOnly: true },
    },
  }));
}

function toOp({ key, put }: BulkChange): RequestOp[] {
  if (put === 'stays') return [];
  if (put === null) {
    const value = { ...DeleteRangeRequest.create(), key };
    return [{ request: { $case: 'requestDeleteRange', value } }];
  }
  const value: PutRequest = {
    ...PutRequest.create(),
    key,
    value: put.value ?? Buffer.alloc(0),
    ignoreValue: put.value === null,
    lease: put.lease ?? 0n,
    ignoreLease: put.lease === null,
  };
  return [{ request: { $case: 'requestPut', value } }];
}
