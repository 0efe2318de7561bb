import type { Database, Transaction } from 'lmdb';
import type { LentRows } from './lent-rows.ts';
import {
  CHUNK_BYTES,
  childPrefix,
  decodePointer,
  isPointer,
  nodeEnd,
  pointerKey,
  ROOT_PREFIX,
  rowKey,
} from './physical-keys.ts';
import { keySuffix } from './row-copies.ts';
import type { RangeBounds } from './types.ts';

export type BinaryDatabase = Database<Buffer, Buffer>;
export type ReadTransaction = Transaction;

/** A table whose rows use reused memory, available to one cursor at a time. */
export interface LentTable {
  readonly database: BinaryDatabase;
  readonly rows: LentRows;
  isLent: boolean;
}

export interface StoredRow {
  key: Buffer;
  /** Empty if the cursor reads only keys. */
  value: Buffer;
}

/** A bound relative to one node: the part of the key below that node. */
interface Bound {
  rest: Uint8Array;
  inclusive: boolean;
}

interface Frame {
  prefix: Buffer;
  /** The key bytes that lead from the parent to this node. */
  chunk: Buffer;
  lower: Bound | undefined;
  upper: Bound | undefined;
  rows: Iterator<StoredRow | Buffer>;
}

const NOTHING: Buffer = Buffer.alloc(0);

/** Scans one table in key order, descending into the nodes of long keys at their pointers. */
export class TableCursor {
  readonly #database: BinaryDatabase;
  readonly #values: boolean;
  readonly #reverse: boolean;
  readonly #transaction: ReadTransaction | undefined;
  /** Set until the cursor returns the table. */
  #lent: LentTable | undefined;
  readonly #frames: Frame[] = [];

  constructor(
    database: BinaryDatabase,
    bounds: RangeBounds,
    options: { values: boolean; transaction?: ReadTransaction; lent?: LentTable },
  ) {
    this.#database = database;
    this.#values = options.values;
    this.#transaction = options.transaction;
    this.#lent = options.lent;
    if (this.#lent !== undefined) this.#lent.isLent = true;
    this.#reverse = bounds.reverse === true;
    const lower = bounds.gt ?? bounds.gte;
    const upper = bounds.lte ?? bounds.lt;
    this.#enter(
      ROOT_PREFIX,
      NOTHING,
      lower && { rest: lower, inclusive: bounds.gt === undefined },
      upper && { rest: upper, inclusive: bounds.lte !== undefined },
    );
  }

  next(): StoredRow | undefined {
    for (;;) {
      const frame = this.#frames[this.#frames.length - 1];
      if (frame === undefined) {
        this.#giveBack();
        return undefined;
      }
      const result = frame.rows.next();
      if (result.done) {
        this.#frames.pop();
        continue;
      }
      // The package creates a new object for each row, so it can be modified.
      const row = this.#values
        ? (result.value as StoredRow)
        : { key: result.value as Buffer, value: NOTHING };
      if (isPointer(frame.prefix, row.key)) this.#follow(frame, row.key, row.value);
      else {
        row.key = this.#keyOf(frame, row.key);
        return row;
      }
    }
  }

  close(): void {
    for (const frame of this.#frames.splice(0).reverse()) frame.rows.return?.();
    this.#giveBack();
  }

  #giveBack(): void {
    if (this.#lent !== undefined) this.#lent.isLent = false;
    this.#lent = undefined;
  }

  #keyOf(frame: Frame, physical: Buffer): Buffer {
    const isRoot = this.#frames.length === 1;
    if (isRoot && this.#lent !== undefined) return this.#lent.rows.withoutFirstByte(physical);
    const rest = keySuffix(physical, frame.prefix.length);
    if (isRoot) return rest;
    return Buffer.concat([...this.#frames.map(({ chunk }) => chunk), rest]);
  }

  #follow(frame: Frame, physical: Buffer, value: Buffer): void {
    const chunk = physical.subarray(frame.prefix.length, physical.length - 1);
    const stored = this.#values ? value : this.#database.get(physical, this.#options());
    const { child } = decodePointer(stored as Buffer);
    const prefix = childPrefix(child);
    this.#enter(prefix, chunk, below(frame.lower, chunk), below(frame.upper, chunk));
  }

  #enter(prefix: Buffer, chunk: Buffer, lower: Bound | undefined, upper: Bound | undefined): void {
    const from = lower === undefined ? { rest: NOTHING, inclusive: true } : lower;
    const low = physicalBound(prefix, from);
    const high =
      upper === undefined
        ? { key: nodeEnd(prefix), inclusive: false }
        : physicalBound(prefix, upper);
    const range = {
      start: this.#reverse ? high.key : low.key,
      exclusiveStart: !(this.#reverse ? high.inclusive : low.inclusive),
      end: this.#reverse ? low.key : high.key,
      inclusiveEnd: this.#reverse ? low.inclusive : high.inclusive,
      reverse: this.#reverse,
      ...this.#options(),
    };
    const rows = this.#values ? this.#database.getRange(range) : this.#database.getKeys(range);
    this.#frames.push({ prefix, chunk, lower, upper, rows: rows[Symbol.iterator]() });
  }

  #options(): { transaction?: ReadTransaction } {
    return this.#transaction === undefined ? {} : { transaction: this.#transaction };
  }
}

/** A long bound lies inside the node that its pointer leads to, so the pointer itself is always included. */
function physicalBound(prefix: Buffer, bound: Bound): { key: Buffer; inclusive: boolean } {
  if (bound.rest.length <= CHUNK_BYTES) {
    return { key: rowKey(prefix, bound.rest), inclusive: bound.inclusive };
  }
  return { key: pointerKey(prefix, bound.rest), inclusive: true };
}

/**
 * Returns the part of a bound inside the node that `chunk` leads to, or undefined if the whole node is within the
 * bound.
 */
function below(bound: Bound | undefined, chunk: Buffer): Bound | undefined {
  if (bound === undefined || bound.rest.length <= CHUNK_BYTES) return undefined;
  if (Buffer.compare(bound.rest.subarray(0, CHUNK_BYTES), chunk) !== 0) return undefined;
  return { rest: bound.rest.subarray(CHUNK_BYTES), inclusive: bound.inclusive };
}
