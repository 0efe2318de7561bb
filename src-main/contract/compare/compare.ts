/** Comparisons of two sets of keys. Each side is a prefix or a key of a cluster, at a revision. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId, decodesKeys, inCluster, keyBytes, revision, searchWords } from '../fields.ts';
import { type BulkProgress, bulkScope, stays } from '../keys/bulk.ts';
import { type PlannedWrite, type PlanPreview, planRules } from '../keys/plan.ts';
import {
  COMPARE_KINDS,
  COMPARE_PAGE_ROWS,
  type CompareKind,
  MAX_COMPARE_MARKS,
  MAX_SELECTION_STEPS,
} from './kinds.ts';
import type { Obstacles } from './obstacles.ts';

/** Revision 0 is the current one. */
const side = z.object({ clusterId, prefix: keyBytes, revision: revision.default(0) }).strict();
const sideName = z.enum(['left', 'right']);
const id = z.uuid();
const index = z.number().int().nonnegative();
const kinds = z.array(z.enum(COMPARE_KINDS)).max(COMPARE_KINDS.length);

/** Every word of `text` must occur in the key. Each of `words` must be in the key, a value or the summary. */
const filter = z
  .object({
    kinds,
    text: z.string().max(1_000),
    words: searchWords.optional(),
    decodesKeys,
    /** Only the keys that the comparison `inherits` pass. */
    onlyInherited: z.boolean().optional(),
  })
  .strict();

/** Keys or folders, without the prefix of a side, and whether each is selected. */
const marks = z
  .array(z.object({ name: keyBytes, isOn: z.boolean() }).strict())
  .max(MAX_COMPARE_MARKS);

/**
 * Selects and deselects differences that pass the filter. `isAll` applies to all of them, unless it is null. `folders`
 * override it for the keys directly in them, and `keys` override both.
 */
const selectionStep = z
  .object({
    filter,
    isAll: z.boolean().nullable(),
    folders: marks,
    keys: marks,
  })
  .strict();
/** What was selected under other filters, oldest first. A step changes the result of those before it. */
const earlier = z.array(selectionStep).max(MAX_SELECTION_STEPS).optional();
const selection = selectionStep.extend({ earlier });

export type CompareSide = z.output<typeof side>;
export type SideName = z.output<typeof sideName>;
export type CompareFilter = z.output<typeof filter>;
export type SelectionStep = z.output<typeof selectionStep>;
export type CompareSelection = z.output<typeof selection>;

/** Makes the selected keys of side `to` equal to those of the other side. */
const applied = { id, to: sideName, selection, rules: planRules };

export const COMPARE_CALLS = {
  /** Identifies the store behind a connection. The user must have permission to read `prefix`. */
  'compare.locate': {
    input: inCluster({ prefix: keyBytes }),
    output: gives<StorePosition>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Returns one page of a finished comparison, grouped by folder. Throws NotFound once its stream has closed. */
  'compare.page': {
    input: z
      .object({
        id,
        filter,
        page: index,
        /** The rows report which keys these steps select. */
        earlier,
      })
      .strict(),
    output: gives<ComparePage>(),
    effect: 'app',
  },
  /** Returns the summaries of the entries with these indexes. */
  'compare.summaries': {
    input: z.object({ id, indexes: z.array(index).max(COMPARE_PAGE_ROWS) }).strict(),
    output: gives<CompareSummary[]>(),
    effect: 'app',
  },
  /** Returns both values of a difference, as they were compared. */
  'compare.values': {
    input: z.object({ id, index }).strict(),
    output: gives<Record<SideName, Uint8Array | null>>(),
    effect: 'app',
  },
  /** Returns the fields in which the values of a difference differ, for `ignoredFields`. */
  'compare.fields': {
    input: z.object({ id, index }).strict(),
    output: gives<string[]>(),
    effect: 'app',
  },
  /** Counts the selected differences, and names the first `limit` of each kind. */
  'compare.preview': {
    input: z.object({ id, selection, limit: index.max(MAX_COMPARE_MARKS) }).strict(),
    output: gives<ComparePreview>(),
    effect: 'app',
  },
  /** Previews `compare.apply`. The sample has the first keys of each kind of write, the deletions first. */
  'compare.applyCheck': {
    input: z.object(applied).strict(),
    output: gives<ApplyCheck>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const COMPARE_STREAMS = {
  /** Compares two sides. The stream stays open after the last item, and closing it discards the result. */
  'compare.run': {
    input: z
      .object({
        left: side,
        right: side,
        /** Each prefix is a full key. */
        isKey: z.boolean().default(false),
        /** Reports only these keys, as they are named on the left side. */
        within: bulkScope.optional(),
        /** Keys that differ only in these fields count as equal. Each is a name, or the end of a dotted path. */
        ignoredFields: z.array(z.string().min(1)).optional(),
        /** The keys that are selected in another comparison, which must stay open until this one is done. If it is closed, there are none. */
        inherits: z.object({ id, selection }).strict().optional(),
      })
      .strict(),
    output: gives<CompareProgress>(),
    effect: 'read',
    cost: 'result',
  },
  /** Runs as a bulk operation of the written side's cluster. Keys that have changed since the comparison are skipped. */
  'compare.apply': {
    input: inCluster({ ...applied, stays }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
    needs: 'write',
  },
  /** Lists what a copy of these keys to etcd cannot carry over. */
  'compare.obstacles': {
    input: inCluster({ scope: bulkScope }),
    output: gives<Obstacles>(),
    effect: 'read',
    cost: 'result',
  },
  /** Reads keys at one revision, for a client that compares or copies between two apps. */
  'compare.rows': {
    input: inCluster({ scope: bulkScope, revision }),
    output: gives<CompareRows>(),
    effect: 'read',
    cost: 'result',
  },
} as const satisfies Calls;

export interface StorePosition {
  /** etcd's cluster ID in hex. */
  etcdId: string;
  revision: number;
}

export interface CompareProgress {
  id: string;
  /** The revisions being read. */
  revisions: Record<SideName, number>;
  /** The number of keys read from both sides so far, out of `total`. */
  read: number;
  total: number;
  counts: Record<CompareKind, number>;
  same: number;
  /** How many of the `same` keys differ only in ignored fields. */
  ignored: number;
  /** Keys that are not compared, because one prefix contains the other or their counterpart would be the empty key. */
  excluded: number;
  /** Both sides are one store, through the same connection or two. */
  isSameStore: boolean;
  isDone: boolean;
}

export interface CompareVersion {
  modRevision: number;
  sizeBytes: number;
  isLeased: boolean;
}

/** One line about the values, decoded and with secrets masked. */
export interface CompareSummary {
  /** The start of the value or, for a changed key, its first difference. Null if there is none to show. */
  left: string | null;
  right: string | null;
  /** The number of differing fields or lines; 0 if it is unknown. */
  lines: number;
  /** The next few differences, for a row that has space for them. `lines` includes them. */
  others?: Pick<CompareSummary, 'left' | 'right'>[];
  /** What looks like the name of a field may be part of a plain text, such as `Error:`. */
  isText?: true;
  /** The text is left out, because it looks like a credential. */
  isMasked?: true;
  /** The path of the masked field, up to its first sensitive name. `others` may then describe further fields. */
  maskedField?: string;
  /** The left value is valid in this format, and the right one is not. */
  brokenFormat?: 'JSON' | 'YAML' | 'TOML';
  /** A value is encrypted, and was not decrypted. */
  isEncrypted?: true;
  /** The bytes differ, but the parser of their format returns the same data. */
  isReformatted?: true;
}

export interface CompareEntry {
  kind: CompareKind;
  /** The position in the comparison, whatever the filter. */
  index: number;
  /** The key without the prefix of its side. */
  name: Uint8Array;
  left: CompareVersion | null;
  right: CompareVersion | null;
  summary: CompareSummary;
  /** The values are long, so the summary is empty and `compare.summaries` provides it. Most rows are never seen. */
  isDeferred?: true;
  /** The row has no heading, because it is one of several consecutive folders that have one key each. */
  isLone?: true;
  /** The `earlier` steps select the key. */
  isSelected?: true;
}

export interface CompareFolder {
  kind: 'folder';
  /** The folder without the prefix of a side. */
  name: Uint8Array;
  keys: number;
  /** How many of the keys the `earlier` steps select. */
  selected: number;
}

export interface ComparePage {
  rows: (CompareEntry | CompareFolder)[];
  /** The number of rows in all pages, including folders. */
  rowCount: number;
  /** The number of keys in all pages. */
  keyCount: number;
}

export type ComparePreview = Record<CompareKind, { keys: number; names: Uint8Array[] }>;

export interface ApplyCheck extends PlanPreview<CompareSummary> {
  /** For each kind of write in the selection, the number of keys that it changes if the rules allow it. */
  offered: Partial<Record<PlannedWrite, number>>;
}

export interface CompareRows {
  /** `lease` is the ID in hex, if the key has one. */
  rows: {
    key: Uint8Array;
    value: Uint8Array;
    modRevision: number;
    isLeased: boolean;
    lease?: string | undefined;
  }[];
  revision: number;
  /** The number of keys left, including this page. */
  remaining: number;
  /** Set once ZooKeeper or Consul has denied access to some keys of the scope. */
  isPartial?: true;
}
