/** Applies the hidden keys and the words of a search to net changes, whose values have not been read. */

import { keyOf } from '#base/bytes.ts';
import type { ChangeFilter } from '#common/changes/change-filter.ts';
import type { HistoryEntry, KeyChange } from '#contract/history/history.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ListedKey } from '../../keys/revisions/key-listing.ts';
import { inParallel } from '../../shared/parallel.ts';
import { addChange, emptyEntry, markMatch, readValues } from '../entry.ts';

/** Reading every value would download the database, so a page searches only this many changes, or bytes. */
export const MAX_SEARCHED_CHANGES = 400;
const MAX_SEARCHED_BYTES = 16 * 1024 * 1024;
const CONCURRENT_READS = 32;
/** The size of a value is unknown until it has been read. This estimate makes the UI read summaries in small batches. */
const ASSUMED_VALUE_BYTES = 64 * 1024;

/** The keys that one revision is known to have written and deleted. */
export interface NetRevision {
  revision: number;
  written: readonly ListedKey[];
  deleted: readonly ListedKey[];
  /** At least the length of `deleted`. */
  deletedCount: number;
}

/** A change that its key does not decide. */
interface Candidate {
  revision: number;
  key: ListedKey;
  kind: KeyChange['kind'];
}

interface SearchResult {
  /** Newest first. */
  entries: HistoryEntry[];
  /** The number of unlisted revisions with a value that was not searched. */
  unsearched: number;
}

/** The revisions are newest first. Throws Compacted. */
export async function searchRevisions(
  etcd: EtcdConnection,
  revisions: readonly NetRevision[],
  filter: ChangeFilter,
  signal: AbortSignal,
  maxNamed?: number,
): Promise<SearchResult> {
  const matches = new Map<number, Candidate>();
  const candidates: Candidate[] = [];
  for (const one of revisions) {
    const changes = changesOf(one);
    const results = changes.map(({ key }) => filter.testKey(keyOf(key.name)));
    const match = changes[results.indexOf(true)];
    if (match !== undefined) matches.set(one.revision, match);
    else
      for (const [i, change] of changes.entries()) if (results[i] === null) candidates.push(change);
  }
  const undecided = new Set(candidates);
  let bytes = 0;
  const searched = candidates.sort(byInterest).slice(0, MAX_SEARCHED_CHANGES);
  await inParallel(searched, CONCURRENT_READS, async (candidate) => {
    if (bytes > MAX_SEARCHED_BYTES) return;
    const change = toChange(candidate);
    const values = await readValues(etcd, change, signal);
    bytes += (values.before?.length ?? 0) + (values.after?.length ?? 0);
    const [passes = null] = await filter.testDecoded([{ ...change, ...values }]);
    if (passes !== null) undecided.delete(candidate);
    if (passes) matches.set(candidate.revision, candidate);
  });
  const entries = revisions.flatMap((one) => {
    const match = matches.get(one.revision);
    return match === undefined ? [] : toEntry(one, match, maxNamed);
  });
  const open = new Set([...undecided].map(({ revision }) => revision));
  return { entries, unsearched: [...open].filter((revision) => !matches.has(revision)).length };
}

/** Rarely rewritten and deleted keys come first, so that neither heartbeats nor a bulk load use up the reads. */
function byInterest(a: Candidate, b: Candidate): number {
  const rank = ({ kind, key }: Candidate): number => {
    if (kind === 'created') return 10;
    return kind === 'deleted' ? 5 : key.version;
  };
  return rank(a) - rank(b);
}

function changesOf({ revision, written, deleted }: NetRevision): Candidate[] {
  const puts = written.map(
    (key): Candidate => ({
      revision,
      key,
      kind: key.createRevision === revision ? 'created' : 'changed',
    }),
  );
  return [...puts, ...deleted.map((key): Candidate => ({ revision, key, kind: 'deleted' }))];
}

function toChange({ key, kind, revision }: Candidate): KeyChange {
  return { key: keyOf(key.name), kind, revision };
}

function toEntry(one: NetRevision, match: Candidate, maxNamed?: number): HistoryEntry {
  const entry: HistoryEntry = { ...emptyEntry(), isNet: true };
  for (const change of changesOf(one)) addChange(entry, toChange(change), maxNamed);
  entry.counts.deleted = one.deletedCount;
  markMatch(entry, toChange(match), {
    valueBytes: ASSUMED_VALUE_BYTES,
    version: match.key.version,
  });
  return entry;
}
