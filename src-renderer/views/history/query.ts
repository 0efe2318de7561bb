/** What the History view lists. */
import type { HistoryFilter } from '#contract/history/history.ts';
import { typedBytes } from '#lib/bytes.ts';
import type { Hidden } from '#lib/hidden.ts';
import type { ViewParams } from '#lib/view.ts';

export const AGES_MS: Readonly<Record<string, number>> = { '10m': 600_000, '1h': 3_600_000 };

export interface HistoryQuery {
  prefix: string;
  /** The prefix is a full key. */
  isKey: boolean;
  only: 'all' | 'deletions' | 'own';
  /** An age, 'visit', a revision, or '' for all history. */
  since: string;
  /** The text of the search field after the prefix. */
  words: string;
  hidden: readonly Hidden[];
}

export function queryOf({ prefix = '', key, only, since = '' }: ViewParams): HistoryQuery {
  return {
    prefix: key || prefix,
    isKey: Boolean(key),
    only: only === 'deletions' || only === 'own' ? only : 'all',
    since: /^(10m|1h|visit|\d{1,15})$/.test(since) ? since : '',
    words: '',
    hidden: [],
  };
}

/** Returns the parameter that limits this or another view to the same keys. */
export function prefixParams({ prefix, isKey }: HistoryQuery): ViewParams {
  return { [isKey ? 'key' : 'prefix']: prefix };
}

export function filterOf({ prefix, isKey, only }: HistoryQuery): HistoryFilter {
  return {
    prefix: typedBytes(prefix),
    isKey,
    onlyDeletions: only === 'deletions',
    acceptsReadable: true,
  };
}

/** Returns the parameters that compare the listed keys at a revision with a later one, by default the current one. */
export function compareParams(
  query: HistoryQuery,
  clusterId: string,
  from: number,
  to?: number,
): ViewParams {
  const only = query.only === 'deletions' ? 'left' : 'all';
  const [rev, toRev] = [String(Math.max(1, from)), String(to ?? '')];
  return { ...prefixParams(query), to: clusterId, rev, toRev, only };
}
