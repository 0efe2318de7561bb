/** The changes to a cluster's keys, from the server's history and from the journals of this app's operations. */

import { z } from 'zod';
import type { CompareSummary } from '../compare/compare.ts';
import { type Calls, gives } from '../define.ts';
import type { ContractError } from '../errors.ts';
import { decodesKeys, inCluster, keyBytes, nonEmptyKey, revision, searchWords } from '../fields.ts';
import { type BulkProgress, bulkId, stays } from '../keys/bulk.ts';
import type { HistoryBounds } from '../keys/past.ts';
import { type PlanPreview, planRules } from '../keys/plan.ts';
import { ifExpensive } from './replay.ts';

const MAX_TIMES = 1_000;
export const MAX_PAGE_ENTRIES = 1_000;
/** Limits the memory that a page of net changes needs. */
export const MAX_NET_RUN = 12_800;
export const MAX_CHANGES_NAMED = 50;
export const MAX_SUMMARIES = 40;
export const MAX_MATCHED_CHANGES = 1_000;
export const MAX_SELECTED_REVISIONS = 100_000;
export const MAX_ENTRY_CHANGES = 100_000;

const REVERT_VERDICTS = [
  'restore',
  'delete',
  'same',
  'skipped',
  'leased',
  'terminating',
  'unwritable',
] as const;

const filter = z
  .object({
    prefix: keyBytes,
    /** The prefix is a full key. */
    isKey: z.boolean(),
    onlyDeletions: z.boolean(),
    /** Leaves out the keys that the user may not read, instead of failing. */
    acceptsReadable: z.boolean().optional(),
  })
  .strict();
export type HistoryFilter = z.output<typeof filter>;

const hidden = z.array(nonEmptyKey).max(100).optional();
/** A change passes if its key is not hidden, and each word is in the key, the new or deleted value, or the summary. */
const search = z
  .object({ words: searchWords, decodesKeys, hiddenKeys: hidden, hiddenPrefixes: hidden })
  .strict();

/** An entry names more than MAX_CHANGES_NAMED changes, as far as they fit into the page. */
const namesAll = z.boolean().optional();

/** Revision 1 is the empty store, so the first change has revision 2. */
const changeRevision = revision.refine((r) => r > 1, 'expected a revision above 1');
const selectedRevision = z
  .object({
    revision: changeRevision,
    /** The keys that its entry names. */
    keys: z.array(nonEmptyKey).max(MAX_ENTRY_CHANGES),
    /** Exactly these keys are reverted, so the revision need not be read again. They may be a part of its keys. */
    hasAllKeys: z.boolean().optional(),
    /**
     * The selection is meant to reach back to this revision, but may lack earlier changes of these keys. The preview
     * reports those that would get a value that was written since.
     */
    netSince: changeRevision.optional(),
  })
  .strict();
export type SelectedRevision = z.output<typeof selectedRevision>;
/** Several revisions, of which `revision` is the newest. */
const selection = z.array(selectedRevision).min(1).max(MAX_SELECTED_REVISIONS).optional();
const keyAtRevision = z.object({ key: nonEmptyKey, revision: changeRevision }).strict();
const preview = { checkedAt: changeRevision, digest: z.string().max(64) };

const reverted = {
  filter,
  revision: changeRevision,
  selection,
  /** Each of these is reverted as one change, instead of the selected revisions in it. That needs no list of its changes. */
  spans: z
    .array(z.object({ after: revision, upTo: changeRevision }).strict())
    .max(MAX_SELECTED_REVISIONS)
    .optional(),
  /** The digest does not cover the keys in `except`, so the run may name others than its preview. */
  rules: planRules,
  /** Without a `selection`: the keys that pass the filter, if an exact entry names them all. They save a replay, or a list of the filter's range. */
  keys: z.array(nonEmptyKey).min(1).max(MAX_CHANGES_NAMED).optional(),
  /** Has no effect, because an old revision is read from two lists of keys. */
  ifExpensive,
};

export const HISTORY_CALLS = {
  /**
   * Returns the newest entries after revision `after` and up to `upTo`, which defaults to the current revision. Where a
   * replay is expensive, they are net changes: the last write of each key, the earlier versions of rarely written keys,
   * and the deletions. The deletion of a key that was created after revision `after` may then be missing.
   */
  'history.page': {
    input: inCluster({
      filter,
      /** Lists only the entries with a change that passes. That change comes first, and the others remain. */
      search: search.optional(),
      after: revision.default(0),
      upTo: revision.optional(),
      /** The compact revision of an earlier page, which saves the search for it. */
      compactedAt: revision.default(0),
      /** The newest revision of an earlier page. The call fails with `history.wentBack` if the cluster is now below it. */
      newest: revision.optional(),
      /** A replayed page is full with this many entries. */
      limit: z.number().int().min(1).max(MAX_PAGE_ENTRIES).optional(),
      namesAll,
      /** Lets a slow page end with its first entries, before it is full. */
      mayEndEarly: z.boolean().optional(),
      /**
       * A page ends before the revisions that are expensive to replay, or whose range proves busy. This decides what a page
       * does that starts with them: it lists net changes, or fails with Expensive. `once` replays all revisions.
       */
      ifExpensive: z.enum(['net', 'refuse', 'once']).default('net'),
      /** Continues the net changes of the page that ended at this revision, so that no key is listed again. */
      listedAt: revision.optional(),
      /**
       * A full page of net changes continues up to this many entries if it has no gap, so that each of its revisions lists
       * one key. Every such page counts and sorts all keys, which makes small pages expensive for a caller that reads them all.
       */
      maxRun: z.number().int().min(1).max(MAX_NET_RUN).optional(),
    }),
    output: gives<HistoryPage>(),
    effect: 'read',
    // A filter that few changes pass reads further back, for as long as that is cheap.
    cost: 'store',
    needs: 'history',
  },
  /** Returns the exact entry of a revision, without a summary or a time. Throws Compacted. */
  'history.entry': {
    input: inCluster({
      filter,
      revision: changeRevision,
      /** Returns the combined effect of all revisions after this one instead. */
      after: revision.refine((r) => r > 0, 'expected a revision above 0').optional(),
      /** The number of changes that the entry names at most. The default is MAX_CHANGES_NAMED. */
      maxChanges: z.number().int().min(1).max(MAX_ENTRY_CHANGES).optional(),
    }),
    output: gives<HistoryEntry>(),
    effect: 'read',
    cost: 'result',
    needs: 'history',
  },
  /** Counts the keys that a revision or a selection changed outside the filter, and finds the selection's neighbours. Throws Compacted. */
  'history.otherKeys': {
    input: inCluster({
      filter,
      revision: changeRevision,
      selection,
    }),
    output: gives<OtherKeys>(),
    effect: 'read',
    cost: 'store',
    needs: 'history',
  },
  /**
   * Lists the keys of the last `history.revertCheck`, also after its run. Those that have changed again come first, each
   * with `ifOverwritten` and the summary of that write. Throws FailedPrecondition for any other preview.
   */
  'history.revertKeys': {
    input: inCluster({
      revision: changeRevision,
      ...preview,
      /** Lists only the keys with these verdicts. */
      verdicts: z.array(z.enum(REVERT_VERDICTS)).optional(),
      offset: z.number().int().min(0),
      limit: z.number().int().min(1).max(MAX_SUMMARIES),
    }),
    output: gives<RevertedKey[]>(),
    effect: 'read',
    cost: 'constant',
    needs: 'history',
  },
  /** Describes each change, or returns null for one whose values were compacted. All values are read concurrently. */
  'history.summaries': {
    input: inCluster({ changes: z.array(keyAtRevision).max(MAX_SUMMARIES) }),
    output: gives<(ValueSummary | null)[]>(),
    effect: 'read',
    cost: 'result',
    needs: 'history',
  },
  /** Returns for each change whether it passes a search, or null if its values cannot be searched. Throws Compacted. */
  'history.matches': {
    input: inCluster({ search, changes: z.array(keyAtRevision).max(MAX_MATCHED_CHANGES) }),
    output: gives<(boolean | null)[]>(),
    effect: 'read',
    cost: 'result',
    needs: 'history',
  },
  /** Describes an operation from its journal, which outlasts a compaction. */
  'history.operation': {
    input: inCluster({ filter, id: bulkId }),
    output: gives<OperationHistory>(),
    effect: 'read',
    cost: 'result',
  },
  /** Returns the values of a key before and after a revision. Throws Compacted, unless `operation` wrote it. */
  'history.values': {
    input: inCluster({ key: nonEmptyKey, revision: changeRevision, operation: bulkId.optional() }),
    output: gives<ChangedValues>(),
    effect: 'read',
    cost: 'constant',
    needs: 'history',
  },
  /** Returns when each existing revision was first seen, in Unix ms and up to 90 seconds late; null if unknown. */
  'history.times': {
    input: inCluster({
      revisions: z.array(revision).max(MAX_TIMES),
      /** Returns the time even if it is later than that. */
      acceptsLater: z.boolean().optional(),
    }),
    output: gives<(number | null)[]>(),
    effect: 'app',
    needs: 'history',
  },
  /** Like `history.times`, with the earliest possible time too. */
  'history.timeRanges': {
    input: inCluster({ revisions: z.array(revision).max(MAX_TIMES) }),
    output: gives<(TimeRange | null)[]>(),
    effect: 'app',
    needs: 'history',
  },
  /** Returns the revision that was current at each time, or up to 90 seconds earlier; null if unknown. */
  'history.revisions': {
    input: inCluster({
      timesMs: z.array(z.number()).max(MAX_TIMES),
      /** Replaces an unknown revision with the first one that was seen after the time. */
      acceptsLater: z.boolean().optional(),
    }),
    output: gives<(number | null)[]>(),
    effect: 'app',
    needs: 'history',
  },
} as const satisfies Calls;

export const HISTORY_STREAMS = {
  /**
   * Previews the revert of a revision's changes that pass the filter, with the totals so far. A selection is reverted as
   * if each of its revisions were, newest first. Throws Compacted.
   */
  'history.revertCheck': {
    input: inCluster(reverted),
    output: gives<RevertCheck>(),
    effect: 'read',
    cost: 'result',
    needs: 'history',
  },
  /** Runs a previewed revert as a bulk operation, which skips keys that have changed since the preview. */
  'history.revert': {
    input: inCluster({ ...reverted, ...preview, stays }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
    needs: 'write',
  },
} as const satisfies Calls;

export type ChangeKind = 'created' | 'changed' | 'deleted';

export interface KeyChange {
  key: Uint8Array;
  kind: ChangeKind;
  revision: number;
}

export interface ValueSummary extends CompareSummary {
  /** The field manager that changed a Kubernetes object, if the object's own data proves it. */
  manager?: string;
  /** The sizes of the values that exist, the previous one first. */
  sizesBytes: number[];
  /** The write left the value as it was. */
  isSame: boolean;
}

/** The changes of one revision or operation that pass the filter. */
export interface HistoryEntry {
  /** The revision of the last change. */
  revision: number;
  counts: Record<ChangeKind, number>;
  /** The first few changes. */
  changes: KeyChange[];
  /** The deepest folder that contains all keys, which may be empty. It is absent for a single change. */
  folder?: Uint8Array;
  /** The bytes that all keys start with. It is absent for a single change. */
  prefix?: Uint8Array;
  /** The entry is a net change, so it may lack keys. `history.entry` has all of them. */
  isNet?: true;
  /** One of its keys may have earlier writes that the net changes do not list, although they are in their span. */
  hidesEarlier?: true;
  /** Describes the first change. Null if its values are unknown, and in a page, whose rows use `history.summaries`. */
  summary: ValueSummary | null;
  /** The size of the value that the first change wrote. It estimates the cost of the summary. */
  valueBytes?: number;
  /** How often the key of the first change had been written since its creation. */
  version?: number;
  /** When the revision was first seen. */
  atMs: number | null;
  /** When the cluster was last seen without the revision. It is absent if `atMs` is null. */
  afterMs?: number;
}

/** The period in which a revision was written, in Unix ms. */
export interface TimeRange {
  afterMs: number;
  atMs: number;
}

/** The revisions above `after`, up to and including `upTo`. */
export interface RevisionSpan {
  after: number;
  upTo: number;
}

/** The span is the part of the request that was read. It never includes the compact revision. */
export interface HistoryPage extends RevisionSpan, HistoryBounds {
  /** Newest first. */
  entries: HistoryEntry[];
  /** False if the server, usually a proxy, did not confirm that it has sent every event of the span. */
  isConfirmed: boolean;
  /** The number of unlisted revisions with a value that `search` could not read. It is absent if there are none. */
  unsearched?: number;
  /** The page is not full, but the revisions before it may be expensive to replay. */
  isBeforeExpensive?: true | undefined;
  /** Set for the first page of net changes: why it was not replayed, with the estimated cost. */
  refusal?: ContractError;
  /** When the page's oldest revision was first seen, if that is known. */
  reachesMs?: number | undefined;
}

export interface OperationHistory {
  entry: HistoryEntry;
  /** The revisions that it wrote, oldest first. Empty if the cluster has been replaced or restored since. */
  spans: RevisionSpan[];
}

/** A value is null if the key did not exist, or if an operation changed only its lease. */
export interface ChangedValues extends Record<'before' | 'after', Uint8Array | null> {
  /** The lease that a deleted key had, if any. */
  formerLease?: string;
}

export interface OtherKeys {
  count: number;
  /** False if there may be more, because the user cannot read all keys or there are too many to list. */
  isComplete: boolean;
  /** Keys with the names of the deleted ones that unselected revisions created in another folder, as a move does. */
  copies?: { folder: Uint8Array; count: number };
  /** The unselected changes that continue the selection, at most one for each side. It is a hint, so an empty list proves nothing. */
  neighbours?: Neighbour[];
}

/** Unselected changes that continue a selection, and may belong to the same accident. */
export interface Neighbour {
  side: 'before' | 'among' | 'after';
  /** The nearest of them. */
  change: KeyChange;
  /** The number of their keys, as far as they were read. */
  count: number;
}

/** What a revert does to a key. Only `restore` and `delete` write it. The others are named like the counts of RevertCheck. */
export type RevertVerdict = (typeof REVERT_VERDICTS)[number];

export interface RevertedKey {
  key: Uint8Array;
  verdict: RevertVerdict;
  /** Set for a key that has changed again: its verdict if the rules' `except` names it. The fields below then describe that write. */
  ifOverwritten?: RevertVerdict;
  /** A restored key gets the value that it had before this revision. */
  revision: number;
  /** It had a lease then, and is restored without one. */
  losesLease: boolean;
  /** For a restored key, the change from its present value to that one. */
  summary: ValueSummary | null;
}

export interface RevertCheck extends PlanPreview {
  /** The keys that would get a value from inside the range of `netSince`, and the first of them with that value's revision. */
  intermediate?: { count: number; key: Uint8Array; revision: number } | undefined;
  /** The hash of the finished preview, to pass to `history.revert` with its revision as `checkedAt`. */
  digest: string;
}
