/** Finds the newest entries of one replayed window that pass a filter, with bounded memory, reads and time. */
import { setImmediate } from 'node:timers/promises';
import { nameOf } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import type { ChangeFilter, FilteredChange } from '#common/changes/change-filter.ts';
import { isTooLarge } from '#common/values/summary-sizes.ts';
import type { HistoryEntry, KeyChange } from '#contract/history/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { inParallel } from '../shared/parallel.ts';
import { addChange, emptyEntry, markMatch } from './entry.ts';
import type { HistorySource } from './events.ts';

/** The memory for the changes whose values are searched. Beyond it, the oldest revisions are left for the next page. */
const MAX_RETAINED_BYTES = 32 * 1024 * 1024;
/** The limits may be exceeded by this factor during the replay, so that the revisions are sorted only now and then. */
const SLACK = 1.25;
const OVERHEAD_BYTES = 512;
/** The values of a revision's further changes are not searched. */
const MAX_CANDIDATES = 1_000;
/** A replay with previous values could make etcd load a deleted range of any size, so a few are read one by one. */
export const MAX_PREVIOUS_READS = 100;
const CONCURRENT_READS = 34;
const REVISIONS_PER_TICK = 200;
const SEARCH_TIMEOUT_MS = 3_000;

/** A change that its key does not decide. */
interface Candidate extends KeyChange, FilteredChange {
  /** How often the key has been written; 0 for a deletion. */
  version: number;
}

interface Revision {
  entry: HistoryEntry;
  isMatch: boolean;
  /** Whether some of its values were not searched. */
  isPartial: boolean;
  candidates: Candidate[];
  bytes: number;
}

interface WindowResult {
  /** Newest first. */
  entries: HistoryEntry[];
  /** The newest revision that did not fit, if any. The result covers only later ones. */
  lastDropped: number | undefined;
  unsearched: number;
}

export class WindowSearch {
  readonly #filter: ChangeFilter;
  readonly #limit: number;
  /** It includes those that do not pass so far, because the replay of another range may add to them. */
  readonly #revisions = new Map<number, Revision>();
  #matches = 0;
  #bytes = 0;
  #lastDropped: number | undefined;

  constructor(filter: ChangeFilter, limit: number) {
    this.#filter = filter;
    this.#limit = limit;
  }

  /** The changes of one key must be added oldest first. */
  add(change: KeyChange, { value, version }: Pick<KeyValue, 'value' | 'version'>): void {
    if (this.#matches > SLACK * this.#limit || this.#bytes > SLACK * MAX_RETAINED_BYTES) {
      if (!this.#revisions.has(change.revision)) this.#trim();
    }
    if (change.revision <= (this.#lastDropped ?? 0)) return;
    const current = this.#revisions.getOrInsertComputed(change.revision, emptyRevision);
    addChange(current.entry, change);
    const passes = this.#filter.testKey(change.key);
    if (passes && !current.isMatch) {
      markRevision(current, { ...change, version }, value.length);
      this.#matches += 1;
    }
    if (passes !== null) return;
    current.isPartial = current.candidates.length === MAX_CANDIDATES;
    if (current.isPartial) return;
    // The copies keep a change from retaining its entire response.
    const after = change.kind === 'deleted' ? null : Buffer.from(value);
    current.candidates.push({
      ...change,
      key: Buffer.from(change.key),
      before: null,
      after,
      version,
    });
    const bytes = change.key.length + value.length + OVERHEAD_BYTES;
    current.bytes += bytes;
    this.#bytes += bytes;
  }

  /** Searches the values from the newest revision on. Call it when the replay has ended. */
  async finish(
    { etcd, times: { clock } }: HistorySource,
    signal: AbortSignal,
  ): Promise<WindowResult> {
    const revisions = this.#trim();
    linkVersions(revisions.toReversed());
    await readPrevious(etcd, revisions, signal);
    const deadlineMs = clock.nowMs() + SEARCH_TIMEOUT_MS;
    const result: WindowResult = { entries: [], lastDropped: this.#lastDropped, unsearched: 0 };
    for (const [index, revision] of revisions.entries()) {
      if (result.entries.length === this.#limit || (index > 0 && clock.nowMs() > deadlineMs)) {
        return { ...result, lastDropped: revision.entry.revision };
      }
      if ((index + 1) % REVISIONS_PER_TICK === 0) await setImmediate();
      signal.throwIfAborted();
      if (!revision.isMatch) await this.#searchValues(revision);
      if (revision.isMatch) result.entries.push(revision.entry);
      else if (revision.isPartial) result.unsearched += 1;
    }
    return result;
  }

  async #searchValues(revision: Revision): Promise<void> {
    const results = await this.#filter.testDecoded(revision.candidates);
    const found = revision.candidates[results.indexOf(true)];
    if (found !== undefined) markRevision(revision, found, found.after?.length ?? 0);
    // The previous value of a large one is optional, because an unsearched revision makes `keys revert` fail.
    const isUnread = (change: Candidate) => lacksPrevious(change) && !isTooLarge(change);
    revision.isPartial ||= results.includes(null) || revision.candidates.some(isUnread);
  }

  /** Drops the oldest revisions beyond the limits. Returns the others that pass or may pass, newest first. */
  #trim(): Revision[] {
    const kept: Revision[] = [];
    let [matches, bytes, isFull] = [0, 0, false];
    for (const [number, revision] of [...this.#revisions].sort(([a], [b]) => b - a)) {
      if (!isFull && !revision.isMatch && revision.candidates.length === 0) continue;
      const [withMatches, withBytes] = [matches + Number(revision.isMatch), bytes + revision.bytes];
      const fits =
        kept.length === 0 || (withMatches <= this.#limit && withBytes <= MAX_RETAINED_BYTES);
      if (!isFull && fits) {
        kept.push(revision);
        [matches, bytes] = [withMatches, withBytes];
        continue;
      }
      if (!isFull) this.#lastDropped = number;
      isFull = true;
      this.#revisions.delete(number);
    }
    [this.#matches, this.#bytes] = [matches, bytes];
    return kept;
  }
}

function emptyRevision(): Revision {
  return { entry: emptyEntry(), isMatch: false, isPartial: false, candidates: [], bytes: 0 };
}

function markRevision(
  matched: Revision,
  change: KeyChange & { version: number },
  valueBytes: number,
): void {
  markMatch(matched.entry, change, { valueBytes, version: change.version });
  matched.isMatch = true;
}

/** Takes each previous value from the key's preceding change in the window. */
function linkVersions(revisions: readonly Revision[]): void {
  const values = new Map<string, Uint8Array | null>();
  for (const { candidates, isPartial } of revisions) {
    for (const candidate of candidates) {
      const name = nameOf(candidate.key);
      candidate.before = values.get(name) ?? null;
      values.set(name, candidate.after);
    }
    if (isPartial) values.clear();
  }
}

function lacksPrevious(change: Candidate): boolean {
  return change.kind !== 'created' && change.before === null;
}

/** Reads deleted and rarely written keys first, so that neither heartbeats nor large values use up the reads. */
async function readPrevious(
  etcd: HistorySource['etcd'],
  revisions: readonly Revision[],
  signal: AbortSignal,
): Promise<void> {
  const wanted = revisions
    .flatMap(({ isMatch, candidates }) => (isMatch ? [] : candidates.filter(lacksPrevious)))
    .sort((a, b) => Number(isTooLarge(a)) - Number(isTooLarge(b)) || a.version - b.version)
    .slice(0, MAX_PREVIOUS_READS);
  let bytes = 0;
  await inParallel(wanted, CONCURRENT_READS, async (change) => {
    if (bytes > MAX_RETAINED_BYTES) return;
    try {
      const request = { key: Buffer.from(change.key), revision: change.revision - 1 };
      change.before = (await etcd.range(request, { signal })).kvs[0]?.value ?? null;
      bytes += change.before?.length ?? 0;
    } catch (error) {
      if (!hasCode(error, 'Compacted')) throw error;
    }
  });
}
