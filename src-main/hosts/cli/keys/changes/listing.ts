/** Lists the changes that a query selects. `keys changes` prints them, and `keys revert` reverts them. */

import { hasCode } from '#base/errors.ts';
import { firstIndex } from '#base/first-index.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import type { CallInput } from '#contract/calls.ts';
import {
  type HistoryEntry,
  type HistoryPage,
  MAX_NET_RUN,
  MAX_PAGE_ENTRIES,
  type RevisionSpan,
} from '#contract/history/history.ts';
import type { HistoryBounds } from '#contract/keys/past.ts';
import { failure } from '#remote/failure.ts';
import { mapInParallel } from '#services/shared/parallel.ts';
import type { Output } from '../../output/output.ts';
import type { Target } from '../../target/cluster.ts';
import { ExplainedDenial, explainDenial } from '../denial-hint.ts';
import type { ListedEntry } from './lines.ts';
import {
  type ChangeQuery,
  findPeriodStart,
  hasNamedRange,
  type PeriodStart,
  searchOf,
} from './query.ts';

/** Revision 1 is the empty store, and has no change. */
const EMPTY_REVISION = 1;
/** Spans that are closer together are read as one, which is cheaper than a request for each. */
const MAX_GAP = 1_000;
/** If the net changes lack at most this many revisions of a named span, each is read separately, which is exact. */
const MAX_REREAD = 32;
const CONCURRENT_REREADS = 8;

type PageInput = CallInput<'history.page'>;

export interface ListedPage extends RevisionSpan {
  /** Newest first. */
  entries: ListedEntry[];
}

/** The reasons why a listing may lack changes, as --json prints them. */
export interface Omissions {
  /** The newest revision of the part that has only its net changes. */
  netUpTo?: number;
  /** The number of unlisted revisions with a value that the search could not read. */
  unsearched?: number;
  /** The server did not confirm that it has sent every event. */
  isUnconfirmed?: true;
  /** The user may read only some keys with the prefix. */
  isRestricted?: true;
}

export class ChangeListing {
  readonly omissions: Omissions = {};
  readonly #target: Target;
  readonly query: ChangeQuery;
  readonly #output: Output;
  /** The selected revisions, oldest first and without overlaps. */
  readonly spans: readonly RevisionSpan[];
  readonly #bounds: HistoryBounds;
  #period: PeriodStart | null = null;
  /** The listed revisions that may be older than the period, newest first. */
  readonly #maybeOlder: number[] = [];
  /** With --replay, the first refusal provides the estimate for a warning. */
  #ifExpensive: PageInput['ifExpensive'];
  /** The newest revision that was listed among net changes, with or without a gap. */
  #newestNet = 0;

  private constructor(
    target: Target,
    query: ChangeQuery,
    output: Output,
    bounds: HistoryBounds,
    spans: readonly RevisionSpan[],
  ) {
    this.#target = target;
    this.query = query;
    this.#output = output;
    this.#bounds = bounds;
    this.spans = spans;
    this.#ifExpensive = query.replaysAll ? 'refuse' : 'net';
  }

  /** Fixes the newest revision, so that later writes are not listed. Throws if a named revision does not exist yet. */
  static async open(target: Target, query: ChangeQuery, output: Output): Promise<ChangeListing> {
    const { client, clusterId } = target;
    const { filter, periodMs } = query;
    // Unlike `keys.bounds`, an empty page finds a key that the user may read.
    const bounds = await client
      .call('history.page', { clusterId, filter, upTo: EMPTY_REVISION })
      .catch((error: unknown) => rethrow(error, target, query));
    const { newest } = bounds;
    for (const span of query.spans ?? []) requirePast(span, newest);
    const period = periodMs === undefined ? null : await findPeriodStart(target, periodMs);
    const spans = (query.spans ?? [{ after: 0, upTo: newest }]).map(({ after, upTo }) => ({
      after: Math.max(after, period?.after ?? 0, EMPTY_REVISION),
      upTo: Math.min(upTo, newest),
    }));
    const listing = new ChangeListing(target, query, output, bounds, withoutOverlaps(spans));
    listing.#period = period;
    if (await leavesOutKeys(target, query)) listing.omissions.isRestricted = true;
    return listing;
  }

  get newest(): number {
    return this.#bounds.newest;
  }

  /** Whether some selected revisions were read only as net changes. */
  get hasNet(): boolean {
    return this.#newestNet > 0;
  }

  /** The compact revision if it has removed any selected revisions, and otherwise null. */
  get compactedAt(): number | null {
    const { compactedAt } = this.#bounds;
    return compactedAt > (this.spans[0]?.after ?? compactedAt) ? compactedAt : null;
  }

  /** Returns a warning if the listed revisions may reach further back than --since, and otherwise an empty string. */
  describePeriod(): string {
    const [newest, oldest] = [this.#maybeOlder[0], this.#maybeOlder.at(-1)];
    const seconds = Math.ceil((this.#period?.earlyMs ?? 0) / 1_000);
    if (newest === undefined || seconds === 0) return '';
    const which = newest === oldest ? `revision ${newest}` : `revisions ${oldest} to ${newest}`;
    return `Warning: ${which} may be up to ${seconds} s older than --since, because etcd records no times. The revisions from ${newest + 1} on are within the period.\n`;
  }

  /** Returns a note on the net changes that no omission covers, because a list without a gap can still lack keys. */
  describeNet(): string {
    if (this.#newestNet <= (this.omissions.netUpTo ?? 0)) return '';
    return `Up to revision ${this.#newestNet}, these are net changes, which can miss a short-lived key in transactions with other keys. To read every change, add --replay.\n`;
  }

  addUnsearched(revisions: number): void {
    if (revisions > 0) this.omissions.unsearched = (this.omissions.unsearched ?? 0) + revisions;
  }

  /** Yields the pages newest first. `limit` only makes them smaller. */
  async *pages(limit = MAX_NET_RUN): AsyncGenerator<ListedPage> {
    try {
      for (const group of joinClose(this.spans).reverse()) yield* this.#readGroup(group, limit);
    } catch (error) {
      await rethrow(error, this.#target, this.query);
    }
  }

  async *#readGroup(group: RevisionSpan, limit: number): AsyncGenerator<ListedPage> {
    const { after } = group;
    let listedAt: number | undefined;
    for (let { upTo } = group; upTo > Math.max(after, this.#bounds.compactedAt);) {
      const sizes = {
        limit: Math.min(limit, MAX_PAGE_ENTRIES),
        maxRun: Math.min(limit, MAX_NET_RUN),
      };
      const page = await this.#read({ after, upTo, listedAt, ...sizes, mayEndEarly: true });
      if (page.refusal) listedAt = upTo;
      const missed = listedAt ? await this.#readMissed(page) : [];
      const pages = [page, ...missed];
      const entries = pages.flatMap((one) => one.entries).filter((one) => this.#spanOf(one));
      entries.sort((a, b) => b.revision - a.revision);
      if (listedAt) this.#markGaps(entries, group, page);
      for (const { revision } of entries) {
        if (revision <= (this.#period?.upTo ?? 0)) this.#maybeOlder.push(revision);
      }
      // A page also searches the revisions between the selected ones.
      const unsearched = Math.min(
        pages.reduce((sum, one) => sum + (one.unsearched ?? 0), 0),
        this.#countSelected(page) - entries.length,
      );
      this.addUnsearched(unsearched);
      yield { after: page.after, upTo, entries };
      upTo = page.after;
    }
  }

  async #read(part: Partial<PageInput>): Promise<HistoryPage> {
    const { client, clusterId } = this.#target;
    const { filter, words } = this.query;
    const { newest, compactedAt } = this.#bounds;
    const namesAll = this.query.namesAll || words.length > 0;
    const query = {
      filter,
      search: searchOf(this.query),
      namesAll,
      ifExpensive: this.#ifExpensive,
    };
    try {
      const page = await client.call('history.page', {
        clusterId,
        ...query,
        newest,
        compactedAt,
        ...part,
      });
      this.#bounds.compactedAt = Math.max(this.#bounds.compactedAt, page.compactedAt);
      if (!page.isConfirmed) this.omissions.isUnconfirmed = true;
      return page;
    } catch (error) {
      if (!hasCode(error, 'Expensive') || this.#ifExpensive !== 'refuse') throw error;
      this.#output.err(`Warning: ${error.message}.\n`);
      this.#ifExpensive = 'once';
      return this.#read(part);
    }
  }

  /** Reads the named revisions that a page of net changes lacks, or notes that it may be incomplete. */
  async #readMissed(page: HistoryPage): Promise<HistoryPage[]> {
    const listed = new Set(page.entries.map(({ revision }) => revision));
    const missing: number[] = [];
    for (const span of this.spans) {
      const [after, upTo] = [Math.max(span.after, page.after), Math.min(span.upTo, page.upTo)];
      // The net changes of a single revision are all of its changes.
      if (after >= upTo || page.upTo - page.after === 1) continue;
      this.#newestNet = Math.max(this.#newestNet, upTo);
      const unlisted = findUnlisted({ after, upTo }, listed);
      if (unlisted.length <= (this.query.spans === null ? 0 : MAX_REREAD)) {
        missing.push(...unlisted);
      } else this.#noteNet(upTo);
    }
    return mapInParallel(missing, CONCURRENT_REREADS, (revision) =>
      this.#read({ after: revision - 1, upTo: revision, listedAt: revision }),
    );
  }

  /**
   * Net changes lack the earlier writes of a busy key, and all writes of a key that was deleted afterwards. Those may be in
   * any range of the group, because its ranges are listed together.
   */
  #markGaps(entries: readonly ListedEntry[], group: RevisionSpan, page: RevisionSpan): void {
    if (!hasNamedRange(this.query) || this.query.filter.onlyDeletions) return;
    const first = this.spans.find(({ after, upTo }) => after >= group.after && upTo - after > 1);
    const netSince = (first?.after ?? Number.POSITIVE_INFINITY) + 1;
    const oldestWrite = entries.findLast(({ counts }) => counts.created + counts.changed > 0);
    for (const entry of entries) {
      const { revision, hidesEarlier, counts } = entry;
      const { upTo } = this.#spanOf(entry) as RevisionSpan;
      if (revision <= netSince || !(hidesEarlier || counts.deleted > 0)) continue;
      entry.netSince = netSince;
      // A listed revision may have written the key too, so finding every revision does not prove the list complete.
      const mayBeHidden = hidesEarlier || revision > (oldestWrite?.revision ?? revision);
      if (mayBeHidden) this.#noteNet(Math.min(upTo, page.upTo));
    }
  }

  #noteNet(upTo: number): void {
    this.omissions.netUpTo = Math.max(this.omissions.netUpTo ?? 0, upTo);
  }

  #countSelected(page: RevisionSpan): number {
    const overlap = ({ after, upTo }: RevisionSpan) =>
      Math.max(0, Math.min(upTo, page.upTo) - Math.max(after, page.after));
    return this.spans.reduce((sum, span) => sum + overlap(span), 0);
  }

  /** Returns the selected span that contains an entry, if any. */
  #spanOf({ revision }: HistoryEntry): RevisionSpan | undefined {
    const { spans } = this;
    const index = firstIndex(0, spans.length, (i) => (spans[i] as RevisionSpan).upTo >= revision);
    return (spans[index]?.after ?? revision) < revision ? spans[index] : undefined;
  }
}

/** The keys that --skip-forbidden leaves out do not count, because the user has excluded them. */
export function mayLackChanges({ netUpTo, unsearched, isUnconfirmed }: Omissions): boolean {
  return Boolean(netUpTo || unsearched || isUnconfirmed);
}

export function describeOmissions(omissions: Omissions): string {
  const { netUpTo, unsearched, isUnconfirmed, isRestricted } = omissions;
  return [
    isRestricted &&
      'The keys that this user may not read are left out. Ask an administrator to check whether they changed too.\n',
    netUpTo &&
      `Warning: up to revision ${netUpTo}, these are only net changes. Earlier versions of busy or deleted keys, and short-lived keys, may be missing. To read every change, add --replay.\n`,
    unsearched &&
      `Warning: the values of ${countRevisions(unsearched)} were not searched, because they are masked, encrypted or too many. Use a longer prefix or fewer revisions, or choose the lines of keys changes with grep.\n`,
    isUnconfirmed &&
      'Warning: changes may be missing, because the server did not confirm the end of its history. Connect to a member instead of a proxy.\n',
  ]
    .filter(Boolean)
    .join('');
}

export function countRevisions(count: number): string {
  return count === 1 ? '1 revision' : `${count} revisions`;
}

/** Adds the user's readable keys to a denial, and the flag that lists them. */
async function rethrow(error: unknown, target: Target, { filter }: ChangeQuery): Promise<never> {
  const explained = await explainDenial(error, target, true);
  if (!(explained instanceof ExplainedDenial) || filter.acceptsReadable) throw explained;
  const hint = `${explained.hint}, or add --skip-forbidden to leave out the other keys`;
  throw new ExplainedDenial(explained.code, explained.message, { cause: error, hint });
}

async function leavesOutKeys(
  { client, clusterId }: Target,
  { filter }: ChangeQuery,
): Promise<boolean> {
  if (!filter.acceptsReadable) return false;
  // Without a known role, etcd either serves all keys or denies the request.
  const user = await client.call('users.current', { clusterId }).catch(() => null);
  return !new KeyAccess(user).canReadPrefix(filter.prefix);
}

function requirePast({ after, upTo }: RevisionSpan, newest: number): void {
  const last = Number.isFinite(upTo) ? upTo : after + 1;
  if (last <= newest) return;
  throw failure(
    'InvalidArgument',
    `revision ${last} does not exist, because the cluster is at revision ${newest}`,
    'check the revision and the cluster; a range without an end reaches the newest one',
  );
}

/** Adjacent spans stay separate, so that a revision that was named individually is always read exactly. */
function withoutOverlaps(spans: readonly RevisionSpan[]): RevisionSpan[] {
  const result: RevisionSpan[] = [];
  for (const span of spans.toSorted((a, b) => a.after - b.after || a.upTo - b.upTo)) {
    const after = Math.max(span.after, result.at(-1)?.upTo ?? 0);
    if (after < span.upTo) result.push({ after, upTo: span.upTo });
  }
  return result;
}

function joinClose(spans: readonly RevisionSpan[]): RevisionSpan[] {
  const groups: RevisionSpan[] = [];
  for (const span of spans) {
    const last = groups.at(-1);
    if (last !== undefined && span.after - last.upTo <= MAX_GAP) last.upTo = span.upTo;
    else groups.push({ ...span });
  }
  return groups;
}

/** Stops after it has found more revisions than are ever read separately. */
function findUnlisted({ after, upTo }: RevisionSpan, listed: ReadonlySet<number>): number[] {
  const unlisted: number[] = [];
  for (let revision = upTo; revision > after && unlisted.length <= MAX_REREAD; revision--) {
    if (!listed.has(revision)) unlisted.push(revision);
  }
  return unlisted;
}
