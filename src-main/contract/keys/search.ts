import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes, revision } from '../fields.ts';
import type { KeyRow } from './rows.ts';

/** The maximum number of results. */
export const MAX_SEARCH_HITS = 5_000;
/** Longest text or pattern, in UTF-16 units. */
export const MAX_SEARCH_CHARS = 4_096;

export const KEY_SEARCH_STREAMS = {
  /** Searches the keys below a prefix, page by page. Closing the stream cancels the search. */
  'keys.search': {
    input: inCluster({
      /** The key prefix or, with `rangeEnd`, the start of a half-open range. */
      prefix: keyBytes,
      rangeEnd: keyBytes.optional(),
      mode: z.enum(['contains', 'regex']),
      text: z.string().min(1).max(MAX_SEARCH_CHARS),
      foldCase: z.boolean().default(false),
      /** Also searches values, which takes time in proportion to their size. */
      inValues: z.boolean().default(false),
      /** Returns keys that start with the text first, without waiting for the full scan. */
      beginsFirst: z.boolean().default(false),
      /**
       * Defaults to the current revision. With an explicit revision, the search fails if that is compacted meanwhile.
       */
      revision: revision.optional(),
    }),
    output: gives<SearchProgress>(),
    effect: 'read',
  },
} as const satisfies Calls;

/** A match with its surrounding text. */
export interface TextMatch {
  before: string;
  match: string;
  after: string;
}

export interface SearchHit {
  row: KeyRow;
  /** null if only the value matches. */
  inKey: TextMatch | null;
  /** null if the value does not match, or was not searched because the key matches. */
  inValue: TextMatch | null;
}

export interface SearchProgress {
  /** The results since the previous item, in key order; see `beginsFirst`. */
  hits: SearchHit[];
  /** The number of keys searched so far. */
  looked: number;
  /** The number of keys below the prefix. */
  total: number;
  revision: number;
  /** A compaction happened during the search, so the results come from more than one revision. */
  isMixed: boolean;
  /** The search stopped at MAX_SEARCH_HITS, and there are more matches. */
  isCapped: boolean;
  isDone: boolean;
}
