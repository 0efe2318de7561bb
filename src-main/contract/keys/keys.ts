import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, hexId, inCluster, keyBytes, revision } from '../fields.ts';
import type { KeyDetail, KeyHistoryPage, KeyPage } from './rows.ts';
import { MAX_PUT_BYTES } from './size.ts';

export const MAX_PAGE_ROWS = 5_000;
/** Each version of a key costs a request to the cluster. */
export const MAX_HISTORY_PAGE = 100;

/** Half-open [key, rangeEnd); no rangeEnd is the one key, a rangeEnd of one zero byte is to the end of the key space. */
const range = { key: keyBytes, rangeEnd: keyBytes.optional() };

export const KEY_CALLS = {
  'keys.list': {
    input: inCluster({
      /** What all keys begin with; with `rangeEnd` the first key of a half-open range. */
      prefix: keyBytes,
      rangeEnd: keyBytes.optional(),
      /** Resume after this key. */
      after: keyBytes.optional(),
      /** Pass over so many keys first. They are counted by the server, not sent. */
      skip: z.number().int().nonnegative().default(0),
      limit: z.number().int().min(1).max(MAX_PAGE_ROWS),
      /** 0 or absent: now. */
      revision: revision.optional(),
      /** The first page need not wait until all keys are counted: `count` may then be null. */
      mayCountLater: z.boolean().optional(),
    }),
    output: gives<KeyPage>(),
    effect: 'read',
  },
  'keys.count': {
    input: inCluster({ ...range, revision: revision.optional() }),
    output: gives<{ count: number; revision: number }>(),
    effect: 'read',
  },
  'keys.get': {
    input: inCluster({ key: keyBytes, revision: revision.optional() }),
    output: gives<KeyDetail | null>(),
    effect: 'read',
  },
  'keys.put': {
    input: inCluster({
      key: keyBytes.refine((k) => k.length > 0, 'a key has at least one byte'),
      value: bytes(MAX_PUT_BYTES),
      /** null detaches; absent keeps the lease it has. */
      lease: hexId.nullable().optional(),
      /** Compare-and-swap: 0 demands that the key does not exist. Absent overwrites. */
      expectModRevision: revision.optional(),
      /**
       * With a revision that is not 0, the value that was read there: after the cluster was restored
       * another one may have the same revision by chance.
       */
      expectValue: bytes(MAX_PUT_BYTES).optional(),
    }),
    output: gives<{ revision: number }>(),
    effect: 'write',
  },
  /** For somebody who has none yet. Adds nothing where one of them exists. */
  'keys.addSamples': {
    input: inCluster({}),
    output: gives<{ added: number }>(),
    effect: 'write',
  },
  'keys.delete': {
    input: inCluster({
      keys: z.array(keyBytes).min(1).max(1_000),
      /** For a single key: only if it is still at this revision. */
      expectModRevision: revision.optional(),
    }),
    output: gives<{ deleted: number; revision: number }>(),
    effect: 'destroy',
  },
  'keys.deleteRange': {
    input: inCluster(range),
    output: gives<{ deleted: number; revision: number }>(),
    effect: 'destroy',
  },
  /** Versions of a key, newest first, below `before` or from now. */
  'keys.history': {
    input: inCluster({
      key: keyBytes.refine((k) => k.length > 0, 'a key has at least one byte'),
      before: revision.optional(),
      limit: z.number().int().min(1).max(MAX_HISTORY_PAGE),
    }),
    output: gives<KeyHistoryPage>(),
    effect: 'read',
  },
  /** Revisions at which a key was deleted: the server replays its history for it. */
  'keys.deletions': {
    input: inCluster({
      key: keyBytes.refine((k) => k.length > 0, 'a key has at least one byte'),
    }),
    output: gives<{
      /** Newest first. */
      revisions: number[];
      /** What came before this is not known; 0: nothing was compacted. */
      compactedAt: number;
      /** False: older ones may be missing. There were too many, or the search took too long. */
      isComplete: boolean;
    }>(),
    effect: 'read',
  },
} as const satisfies Calls;
