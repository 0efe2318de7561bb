import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, leaseId, nonEmptyKey, revision } from '../fields.ts';
import { MAX_PUT_BYTES } from './size.ts';

/** The server enforces its own limit, --max-txn-ops, which is 128 by default. */
export const MAX_TXN_ITEMS = 1_024;
/** The number of keys returned for each read in a transaction. The count includes all keys. */
export const MAX_TXN_ROWS = 100;
/** The number of bytes returned of each value. */
export const MAX_TXN_SHOWN_BYTES = 1_024;

const key = nonEmptyKey;

const comparison = z
  .object({
    key,
    target: z.enum(['mod', 'create', 'version', 'value']),
    operator: z.enum(['=', '!=', '<', '>']),
    /** Bytes for 'value', a number for all others. */
    value: z.union([revision, bytes(MAX_PUT_BYTES)]),
  })
  .strict()
  .refine(({ target, value }) => (typeof value === 'number') !== (target === 'value'), {
    message: 'the target "value" takes bytes, and all other targets take a number',
  });

const operation = z.discriminatedUnion('kind', [
  z
    .object({
      kind: z.literal('put'),
      key,
      value: bytes(MAX_PUT_BYTES),
      lease: leaseId.optional(),
      /** Keeps the key's current lease. The key must exist. */
      ignoreLease: z.boolean().optional(),
    })
    .strict(),
  z.object({ kind: z.literal('delete'), key, prefix: z.boolean().optional() }).strict(),
  z.object({ kind: z.literal('get'), key, prefix: z.boolean().optional() }).strict(),
]);
const operations = z.array(operation).max(MAX_TXN_ITEMS);

export const KEY_TXN_CALLS = {
  /** Runs one transaction: `success` if all comparisons are true, otherwise `failure`. */
  'keys.txn': {
    input: inCluster({
      compare: z.array(comparison).max(MAX_TXN_ITEMS),
      success: operations,
      failure: operations,
      /** Records the writes as an operation, unless they are too many or cannot be read back. */
      undoable: z.boolean().optional(),
    }),
    output: gives<TxnOutcome>(),
    // A transaction can delete keys.
    effect: 'destroy',
    needs: 'transactions',
  },
} as const satisfies Calls;

export interface TxnRow {
  key: Uint8Array;
  modRevision: number;
  /** Truncated to MAX_TXN_SHOWN_BYTES. */
  value: Uint8Array;
  valueBytes: number;
}

/** The result of one operation in the branch that ran. */
export type TxnResult =
  | { kind: 'put' }
  | { kind: 'delete'; deleted: number }
  | { kind: 'get'; count: number; rows: TxnRow[] };

export interface TxnOutcome {
  succeeded: boolean;
  /** The store's revision after the transaction. */
  revision: number;
  results: TxnResult[];
}
