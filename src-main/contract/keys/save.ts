/** Saves changes to several keys in one guarded transaction, and records them as one operation. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import type { ContractError } from '../errors.ts';
import { bytes, inCluster, leaseId, nonEmptyKey, revision } from '../fields.ts';
import { MAX_PUT_BYTES } from './size.ts';
import { MAX_TXN_ITEMS } from './txn.ts';

const put = z.strictObject({
  key: nonEmptyKey,
  value: bytes(MAX_PUT_BYTES),
  /** If absent, the key keeps its lease. */
  lease: leaseId.optional(),
  /** 0 requires that the key does not exist. */
  expectModRevision: revision,
  /** The value at that revision. After a restore, another value can have the same revision. */
  expectValue: bytes(MAX_PUT_BYTES).optional(),
});
/** A null value deletes the key. */
const putOrDelete = put.extend({ value: put.shape.value.nullable() });
/** Allows several transactions if the server rejects a single one for its size. */
const maySplit = z.boolean().optional();

export const KEY_SAVE_CALLS = {
  'keys.putAll': {
    input: inCluster({ changes: z.array(put).min(1).max(MAX_TXN_ITEMS), maySplit }),
    output: gives<SaveResult>(),
    effect: 'write',
    needs: 'transactions',
  },
  /** Like `keys.putAll`, but it can delete keys, so a guarded cluster requires its name. */
  'keys.changeAll': {
    input: inCluster({ changes: z.array(putOrDelete).min(1).max(MAX_TXN_ITEMS), maySplit }),
    output: gives<SaveResult>(),
    effect: 'destroy',
    needs: 'transactions',
  },
} as const satisfies Calls;

export type KeyChange = z.infer<typeof putOrDelete>;

/** The reason that the remaining changes were not saved. */
export type SaveStop =
  | { kind: 'conflict'; keys: Uint8Array[] }
  | { kind: 'overLimit'; limit: 'operations' | 'bytes' }
  | { kind: 'failed'; error: ContractError }
  /** The next `count` changes were all written or all not written. The changes after them were not sent. */
  | { kind: 'unknown'; count: number; error: ContractError };

export interface SaveResult {
  /** The revision of each saved change, in order. Only a split save can end after some of the changes. */
  revisions: number[];
  /** The number of transactions that wrote. It is 0 if the keys already had these changes. */
  transactions: number;
  undoId?: string | undefined;
  /** Null if every change was saved. */
  stop: SaveStop | null;
}
