import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, keyBytes, leaseId, nonEmptyKey, revision } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';
import { MAX_TTL_SECONDS } from '../leases/lease-time.ts';
import type { KeyDetail, KeyHistoryPage, KeyPage } from './rows.ts';
import { MAX_PUT_BYTES } from './size.ts';

export const MAX_PAGE_ROWS = 5_000;
/** Each version of a key costs a request to the cluster. */
export const MAX_HISTORY_PAGE = 100;

/** The half-open range [key, rangeEnd). Without rangeEnd it is one key; a single zero byte means no upper bound. */
const range = { key: keyBytes, rangeEnd: keyBytes.optional() };

/**
 * Records the change as an operation, whose id `keys.bulkUndo` takes. It needs `expectModRevision`. The result has no
 * `undoId` if the record could not be written.
 */
const undoable = z.boolean().optional();

export const KEY_CALLS = {
  'keys.list': {
    input: inCluster({
      /** The key prefix or, with `rangeEnd`, the start of a half-open range. */
      prefix: keyBytes,
      rangeEnd: keyBytes.optional(),
      /** Resume after this key. */
      after: keyBytes.optional(),
      /** Skips this many keys first. The server counts them without sending them. */
      skip: z.number().int().nonnegative().default(0),
      limit: z.number().int().min(1).max(MAX_PAGE_ROWS),
      /** 0 or absent for the current revision. */
      revision: revision.optional(),
      /** Lets the first page return before all keys are counted, in which case `count` is null. */
      mayCountLater: z.boolean().optional(),
      /** Lets `lease` be null where reading it would make the server load every value, as on etcd 3.7. */
      mayOmitLeases: z.boolean().optional(),
    }),
    output: gives<KeyPage>(),
    effect: 'read',
    cost: 'result',
  },
  'keys.count': {
    input: inCluster({ ...range, revision: revision.optional() }),
    output: gives<{ count: number; revision: number }>(),
    effect: 'read',
    cost: 'result',
  },
  /** Reports whether a member serves keys through etcd's v2 API. No other call sees those keys. */
  'keys.hasV2': {
    input: inCluster({}),
    output: gives<{ hasKeys: boolean }>(),
    effect: 'read',
    cost: 'constant',
  },
  /** The Keys view also calls it for a few small values that the user is about to open. */
  'keys.get': {
    input: inCluster({
      key: keyBytes,
      revision: revision.optional(),
      /** Succeeds for a compacted revision if the key's version at that revision survived the compaction. */
      mayBeCompacted: z.boolean().optional(),
    }),
    output: gives<KeyDetail | null>(),
    effect: 'read',
    cost: 'constant',
  },
  'keys.put': {
    input: inCluster({
      key: nonEmptyKey,
      value: bytes(MAX_PUT_BYTES),
      /** null detaches the lease. If absent, the key keeps its lease. */
      lease: leaseId.nullable().optional(),
      /** Instead of `lease`: grants a lease of this many seconds for the key, and revokes it if the put is rejected. */
      ttl: z.number().int().min(1).max(MAX_TTL_SECONDS).optional(),
      /** Compare-and-swap on this revision; 0 requires that the key does not exist. If absent, the put overwrites. */
      expectModRevision: revision.optional(),
      /**
       * The value read at `expectModRevision`. It is compared too, because after a restore a different value can have
       * the same revision.
       */
      expectValue: bytes(MAX_PUT_BYTES).optional(),
      undoable,
    }),
    output: gives<{ revision: number; undoId?: string }>(),
    effect: 'write',
    needs: 'write',
  },
  'keys.delete': {
    input: inCluster({
      keys: z.array(keyBytes).min(1).max(1_000),
      /** For a single key: delete it only if it is still at this revision. */
      expectModRevision: revision.optional(),
      undoable,
    }),
    output: gives<{ deleted: number; revision: number; undoId?: string }>(),
    effect: 'destroy',
    needs: 'write',
  },
  /** Lists the versions of a key, newest first, starting below `before` or at the current revision. */
  'keys.history': {
    input: inCluster({
      key: nonEmptyKey,
      before: revision.optional(),
      limit: z.number().int().min(1).max(MAX_HISTORY_PAGE),
    }),
    output: gives<KeyHistoryPage>(),
    effect: 'read',
    cost: 'result',
    needs: 'history',
  },
  /** Lists the revisions at which a key was deleted, by replaying its history from the server. */
  'keys.deletions': {
    input: inCluster({
      key: nonEmptyKey,
      ifExpensive,
      /** Searches only the newest revisions if the complete search would be expensive. */
      mayShorten: z.boolean().optional(),
    }),
    output: gives<{
      /** Newest first. */
      revisions: number[];
      /** Earlier deletions are unknown; 0 if nothing was compacted. */
      compactedAt: number;
      /** False if older deletions may be missing, because there were too many or the search timed out. */
      isComplete: boolean;
    }>(),
    effect: 'read',
    cost: 'store',
    needs: 'history',
  },
} as const satisfies Calls;
