import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { decodesKeys, inCluster, keyBytes, nonEmptyKey, revision } from '../fields.ts';
import type { UnsearchedValues } from '../values/decoded.ts';
import type { ValuePreview } from '../values/preview.ts';
import type { KeyRow } from './rows.ts';

/** The maximum number of results. */
export const MAX_SEARCH_HITS = 5_000;
/** Longest text or pattern, in UTF-16 units. */
export const MAX_SEARCH_CHARS = 4_096;
/** The maximum number of texts in `also`, and of ranges in `moreRanges`. */
export const MAX_SEARCH_PARTS = 100;
/** The maximum number of keys in one `keys.previews` call. */
export const MAX_PREVIEW_KEYS = 100;

/** The key prefix or, with `rangeEnd`, the start of a half-open range. */
const range = { prefix: keyBytes, rangeEnd: keyBytes.optional() };
const text = z.string().min(1).max(MAX_SEARCH_CHARS);

const search = {
  ...range,
  /** Further ranges to search, in this order. They must not overlap. */
  moreRanges: z.array(z.object(range).strict()).max(MAX_SEARCH_PARTS).optional(),
  /** With `contains`, a text such as `"port": 80` matches that field of JSON, however it is spaced. */
  mode: z.enum(['contains', 'regex']),
  /** Further texts that must all match too, each in the key or, with `inValues`, in the value. */
  also: z.array(text).max(MAX_SEARCH_PARTS).optional(),
  foldCase: z.boolean().default(false),
  /** `foldCase` does not apply to such a field. */
  foldsFieldCase: z.boolean().optional(),
  /** Each character of a text and of a match stands for one byte, so that a search finds bytes that are not UTF-8. */
  isLatin1: z.boolean().optional(),
  decodesKeys,
  /** Also searches the decoded, masked values, which takes time in proportion to their size. */
  inValues: z.boolean().default(false),
  /** Quotes the most readable spelling of a value instead of the stored one, and masks likely credentials. */
  isForList: z.boolean().optional(),
  /** Defaults to the current revision. With an explicit revision, the search fails if that is compacted meanwhile. */
  revision: revision.optional(),
};

const order = z.object({ by: z.enum(['modRevision', 'size']), isDescending: z.boolean() }).strict();
export type KeyOrder = z.output<typeof order>;

export const KEY_SEARCH_STREAMS = {
  /** Returns the keys of a range in order and at one revision, page by page. */
  'keys.scan': {
    input: inCluster({
      ...range,
      /** With `names`, the `lease` of a key may be null although it has one. `values` includes the leases. */
      detail: z.enum(['names', 'leases', 'values']),
      /** Defaults to the current revision. */
      revision: revision.optional(),
      limit: z.number().int().positive().optional(),
    }),
    output: gives<ScannedKeys>(),
    effect: 'read',
    cost: 'result',
  },
  /** Searches the keys below a prefix, page by page. Closing the stream cancels the search. */
  'keys.search': {
    input: inCluster({
      ...search,
      /** Without a text, every key matches. */
      text: text.optional(),
      /** Skips the keys with this prefix, because the caller lists them. */
      exceptPrefix: keyBytes.optional(),
      /** Allows a `lease` of null for a key that has one, which saves requests on some servers. */
      mayOmitLeases: z.boolean().optional(),
    }),
    output: gives<SearchProgress>(),
    effect: 'read',
    cost: 'store',
  },
  /**
   * Returns the first MAX_SEARCH_HITS of the matching keys in an order, or of all keys if there is no text. The results
   * follow the last progress report, because any key may come first.
   */
  'keys.sort': {
    input: inCluster({ ...search, text: text.optional(), order }),
    output: gives<SearchProgress>(),
    effect: 'read',
    cost: 'store',
  },
} as const satisfies Calls;

export const KEY_PREVIEW_CALLS = {
  /** Returns the size and a masked one-line preview of each key's value, or null if the key does not exist. */
  'keys.previews': {
    input: inCluster({
      keys: z.array(nonEmptyKey).max(MAX_PREVIEW_KEYS),
      revision: revision.optional(),
      /** Lets the call stop after a few large values. It then returns fewer previews than there are keys. */
      mayStop: z.boolean().optional(),
      /** No other key is known to lie between these keys, so one range can read them without reading other values. */
      areAdjacent: z.boolean().optional(),
    }),
    output: gives<{ previews: (KeyPreview | null)[] }>(),
    effect: 'read',
    cost: 'result',
  },
} as const satisfies Calls;

export interface ScannedKeys {
  /** A `value` is empty unless the values were requested. */
  rows: (KeyRow & { value: Uint8Array })[];
  /** ZooKeeper or Consul denied access to some keys of the range. */
  isPartial?: true;
}

export interface KeyPreview {
  valueBytes: number;
  preview: ValuePreview;
}

/** A match with its surrounding text. */
export interface TextMatch {
  before: string;
  match: string;
  after: string;
  /** With `isForList`: the excerpt may show a credential, so its three texts are empty. */
  isMasked?: true;
}

export interface SearchHit {
  row: KeyRow;
  /** null if only the value matches. */
  inKey: TextMatch | null;
  /** null if the value does not match, or was not searched because the key matches. */
  inValue: TextMatch | null;
}

export interface SearchProgress {
  /** The results since the previous item, in key order. */
  hits: SearchHit[];
  /** The number of keys searched so far. */
  scanned: number;
  /** The number of keys below the prefix. */
  total: number;
  revision: number;
  /** A compaction happened during the search, so the results come from more than one revision. */
  isMixed: boolean;
  /** The search stopped at MAX_SEARCH_HITS, and there are more matches. */
  isCapped: boolean;
  /** The totals so far. Absent while every value was searched completely. */
  unsearched?: UnsearchedValues;
  /** ZooKeeper or Consul denied access to some keys of the ranges. */
  isPartial?: true;
  isDone: boolean;
}
