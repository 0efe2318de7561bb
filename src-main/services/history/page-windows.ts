/** Divides a page into the windows that are replayed. etcd replays only forwards, so they grow towards the past. */
import type { CallParsed } from '#contract/calls.ts';
import type { HistoryPage } from '#contract/history/history.ts';
import { loadsAllHistory } from '../keys/revisions/replay-cost.ts';
import {
  type CheapReplay,
  estimateReplay,
  findSafeStart,
  planCheapReplay,
  refusalOf,
  refusalOfLong,
  type WantedReplay,
} from '../keys/revisions/replay-guard.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import { EMPTY_REVISION } from './entry.ts';
import type { HistorySource } from './events.ts';
import type { KeyRanges } from './listed-ranges.ts';

export const PAGE_ENTRIES = 100;
/** The next page would repeat a replay of all older revisions, so such a page has more entries. */
const OLD_PAGE_ENTRIES = 600;
/** The number of revisions in each window. A page ends after the last window, even if it is not full. */
const WINDOWS = [PAGE_ENTRIES, 2_000, 10_000, 40_000];
/** All revisions before these are one window, which takes a single round if the range is quiet. */
const RECENT_REVISIONS = 12_100;

export type PageInput = Omit<CallParsed<'history.page'>, 'ifExpensive'>;

export interface PageQuery extends PageInput {
  ranges: KeyRanges;
  policy: ReplayPolicy;
}

interface Window extends CheapReplay {
  /** The page is full with this many entries. */
  limit: number;
  /** The window was shortened, or is empty, because the revisions before it may be expensive. */
  isCut: boolean;
  /** Set for an old window of a requested replay, which would otherwise repeat all newer revisions to find deletions. */
  receivesPuts?: boolean | undefined;
}

/** Returns the window with this index, which ends where the page starts so far. Null if the page has no further window. */
export async function nextWindow(
  source: HistorySource,
  query: PageQuery,
  page: HistoryPage,
  index: number,
  signal: AbortSignal,
): Promise<Window | null> {
  const { etcd, growth } = source;
  const { ranges, filter, policy, limit = PAGE_ENTRIES } = query;
  const { newest, after: upTo } = page;
  // The events of the compact revision are left out: their previous values are gone, and so may be its deletions.
  const oldest = Math.max(query.after, page.compactedAt, EMPTY_REVISION);
  const after = Math.max(upTo - (WINDOWS[index] ?? 0), oldest);
  if (after >= upTo || page.entries.length >= limit) return null;
  const recent = newest - RECENT_REVISIONS;
  const receivesPuts = upTo <= recent;
  if (!policy.refuses) return { after, limit, isCut: false, receivesPuts };

  const findCheapStart = () => growth.findCheapStart(etcd, signal);
  const wanted: WantedReplay = {
    ranges,
    after,
    upTo,
    newest,
    onlyDeletions: filter.onlyDeletions,
    findCheapStart,
  };
  const reachesOld = after < recent && (await loadsAllHistory(etcd));
  if (reachesOld && page.upTo <= recent) {
    const cheap = await planCheapReplay(etcd, { ...wanted, after: oldest }, { signal });
    return { ...cheap, limit: Math.max(limit, OLD_PAGE_ENTRIES), isCut: cheap.after > oldest };
  }
  const start = reachesOld ? recent : after;
  const safe = Math.min(upTo, await findSafeStart(etcd, { ...wanted, after: start }, { signal }));
  return { after: safe, limit, isCut: safe > after };
}

/** Returns the error for a page that starts with expensive revisions. */
export async function refusePage(
  { etcd }: HistorySource,
  { ranges, after }: PageQuery,
  { newest, compactedAt }: HistoryPage,
  signal: AbortSignal,
): Promise<Error> {
  // A user who agrees may then read any older page, so the estimate covers all of them.
  const span = { key: ranges[0].key, from: after + 1, newest };
  const cost = await estimateReplay(etcd, span, { signal });
  return cost === null ? refusalOfLong(newest - Math.max(after, compactedAt)) : refusalOf(cost);
}
