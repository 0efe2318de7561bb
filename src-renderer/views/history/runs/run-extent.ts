/** Follows a run back to its first change and into the neighbouring folders, which the list may lack because of its pages, its search or net changes. */
import type { ContractClient } from '#api/client.ts';
import { isExpensive } from '#api/errors.ts';
import type {
  HistoryEntry,
  HistoryFilter,
  HistoryPage,
  RevisionSpan,
} from '#contract/history/history.ts';
import { bytesOf, type FolderScope, foldersOfEntry } from '../folders.ts';
import {
  candidatesOf,
  countKeys,
  findRuns,
  firstKeyOf,
  gapsOf,
  largestOf,
  MAX_GAP_REVISIONS,
  type Run,
  splitIntoChains,
} from './runs.ts';

const PAGE_ENTRIES = 1_000;
/** The start of a longer run stays unknown. */
export const MAX_RUN_PAGES = 100;

/** The changes around a run in its parent folder are read up to these limits on each side. */
const NEIGHBOUR_PAGES = 5;
const NEIGHBOUR_REVISIONS = 2 * MAX_GAP_REVISIONS;

type ReadPage = (folder: string, span: RevisionSpan) => Promise<HistoryPage>;
type FollowedRun = Run & Pick<RunExtent, 'start' | 'compactedAt'>;

export interface RunExtent {
  folder: string;
  /** The revision of the newest change that was found. */
  upTo: number;
  /** The oldest change that was found. */
  first: HistoryEntry;
  /** The number of keys between the two. */
  count: number;
  /** `compacted`: the run reaches the compact revision, so it may have begun earlier. */
  start: 'found' | 'compacted' | 'unknown';
  compactedAt: number;
}

export interface RunSource {
  client: ContractClient;
  clusterId: string;
  /** Words or hidden keys may have kept changes of the run from the list. */
  isSearch: boolean;
}

export async function readRunExtent(
  source: RunSource,
  scope: FolderScope,
  run: Run,
  signal: AbortSignal,
): Promise<RunExtent> {
  const filterOf = (folder: string) => ({
    prefix: bytesOf(folder),
    isKey: false,
    onlyDeletions: run.kind === 'deleted',
  });
  const read: ReadPage = (folder, span) => readPage(source, filterOf(folder), span, signal);
  const { entries, kind, ...found } = await followRun(run, scope, source.isSearch, read);
  const [{ revision: upTo }, first] = [entries[0], entries.at(-1)] as [HistoryEntry, HistoryEntry];
  const extent = { ...found, upTo, first, count: countKeys(entries) };
  if (found.start === 'compacted' || !entries.some(({ isNet }) => isNet)) return extent;
  const input = { filter: filterOf(found.folder), after: first.revision - 1, revision: upTo };
  const { counts } = await source.client.call(
    'history.entry',
    { ...input, clusterId: source.clusterId },
    { signal },
  );
  return { ...extent, count: Math.max(extent.count, counts[kind]) };
}

export async function followRun(
  run: Run,
  scope: FolderScope,
  isSearch: boolean,
  read: ReadPage,
): Promise<FollowedRun> {
  const followed = await followBack(run, isSearch, read);
  const wider = followed.start === 'unknown' ? undefined : await findWider(followed, scope, read);
  return wider === undefined ? followed : followRun(wider, scope, false, read);
}

/** Returns the run of the parent folder that this run is a part of, if there is one. */
async function findWider(
  { folder, entries }: Run,
  scope: FolderScope,
  read: ReadPage,
): Promise<Run | undefined> {
  const last = entries[0] as HistoryEntry;
  const parent = foldersOfEntry(last, scope).findLast(({ length }) => length < folder.length);
  if (parent === undefined) return undefined;
  const readNear = async (after: number): Promise<HistoryEntry[]> => {
    const span = { after: Math.max(0, after), upTo: after + NEIGHBOUR_REVISIONS };
    const found: HistoryEntry[] = [];
    for (let pages = 0; pages < NEIGHBOUR_PAGES; pages++) {
      const page = await read(parent, span);
      found.push(...page.entries);
      if (page.after <= Math.max(span.after, page.compactedAt, 1)) break;
      span.upTo = page.after;
    }
    return found;
  };
  const newer = await readNear(last.revision);
  const older = await readNear(beforeOf(entries) - NEIGHBOUR_REVISIONS);
  const wider = findRuns([...newer, ...entries, ...older], scope).find((one) =>
    one.entries.includes(last),
  );
  return wider?.folder === parent ? wider : undefined;
}

async function followBack(run: Run, isSearch: boolean, read: ReadPage): Promise<FollowedRun> {
  const known = new Map(run.entries.map((entry) => [entry.revision, entry]));
  const last = run.entries[0]?.revision ?? 0;
  let { entries } = run;
  let upTo = isSearch ? last : beforeOf(entries);
  let distance = MAX_GAP_REVISIONS;
  let isConfirmed = true;
  let compactedAt = 0;
  for (let pages = 0; pages < MAX_RUN_PAGES; pages++) {
    const before = beforeOf(entries);
    const page = await read(run.folder, { after: Math.max(0, before - distance), upTo });
    for (const entry of page.entries) known.set(entry.revision, entry);
    isConfirmed &&= page.isConfirmed;
    compactedAt = page.compactedAt;
    entries = extend(run, [...known.values()]);
    const isRead = page.after <= Math.max(before - MAX_GAP_REVISIONS, page.compactedAt, 1);
    if (beforeOf(entries) < before) {
      upTo = beforeOf(entries);
      distance = Math.max(MAX_GAP_REVISIONS, last - upTo);
    } else if (!isRead) upTo = page.after;
    else if (distance > MAX_GAP_REVISIONS || upTo > before) {
      // Net changes are most thorough just below the end of a short span.
      [upTo, distance] = [before, MAX_GAP_REVISIONS];
    } else if (isCompacted(entries, page))
      return { ...run, entries, compactedAt, start: 'compacted' };
    else return { ...run, entries, compactedAt, start: isConfirmed ? 'found' : 'unknown' };
  }
  return { ...run, entries, compactedAt, start: 'unknown' };
}

/** Returns the listed changes of a run, together with the chains that they turn out to be part of. */
function extend({ kind, entries: listed }: Run, known: HistoryEntry[]): HistoryEntry[] {
  const revisions = new Set(listed.map(({ revision }) => revision));
  const sorted = known.sort((a, b) => b.revision - a.revision);
  const chains = splitIntoChains(candidatesOf(sorted, kind));
  const members = new Set(
    chains.filter((chain) => chain.some(({ revision }) => revisions.has(revision))).flat(),
  );
  const entries = sorted.filter((entry) => members.has(entry) || revisions.has(entry.revision));
  const first = entries.at(-1) as HistoryEntry;
  // A script that deletes each key before it writes it has begun with a deletion.
  const previous = sorted.find(
    (entry) => entry.revision < first.revision && firstKeyOf(entry) === firstKeyOf(first),
  );
  const isReplaced =
    kind === 'created' &&
    previous?.counts.deleted === 1 &&
    first.revision - previous.revision <= MAX_GAP_REVISIONS;
  return isReplaced ? [...entries, previous] : entries;
}

/** Returns whether, at the run's pace, its previous change could have been compacted. */
function isCompacted(entries: readonly HistoryEntry[], { compactedAt }: HistoryPage): boolean {
  const longestGap = largestOf(gapsOf(entries));
  return compactedAt > 0 && beforeOf(entries) - compactedAt < 3 * longestGap;
}

function beforeOf(entries: readonly HistoryEntry[]): number {
  return (entries.at(-1)?.revision ?? 1) - 1;
}

async function readPage(
  { client, clusterId }: RunSource,
  filter: HistoryFilter,
  span: RevisionSpan,
  signal: AbortSignal,
): Promise<HistoryPage> {
  const input = { clusterId, filter, ...span };
  try {
    const rules = { omitsSummaries: true, refusesLong: true, ifExpensive: 'refuse' } as const;
    return await client.call(
      'history.page',
      { ...input, ...rules, limit: PAGE_ENTRIES },
      { signal },
    );
  } catch (error) {
    if (!isExpensive(error)) throw error;
    return client.call('history.netPage', { ...input, listsEarlier: true }, { signal });
  }
}
