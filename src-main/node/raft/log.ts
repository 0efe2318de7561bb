import { assert } from '#base/assert.ts';
import { EntryType } from '#proto/raftdeck/raft.ts';
import type { Entry } from './types.ts';

/** The bytes that size limits add to an entry's data for its term, index, type and framing. */
export const ENTRY_OVERHEAD_BYTES = 24;
/** The maximum number of entries in one Ready.committed, which the driver applies as a batch. */
export const MAX_COMMITTED_PER_READY = 8192;

export function entryBytes(entry: Entry): number {
  return entry.data.length + ENTRY_OVERHEAD_BYTES;
}

/** A batch of entries that the driver has received but not yet reported as durable. */
interface Write {
  /** The index and term of the last entry, by which the driver identifies the write. */
  readonly index: number;
  readonly term: number;
  /** The log is durable up to here once the write is. <= index, and lower if the log was truncated in the meantime. */
  stableTo: number;
}

/** The part of the log that can be used without changing it. */
export type LogReader = Pick<
  RaftLog,
  'firstIndex' | 'lastIndex' | 'commit' | 'term' | 'entry' | 'isUpToDate'
>;

/**
 * The in-memory log, starting after its base. These invariants always hold:
 *   base <= applied <= handedOut <= commit <= last
 *   handedOut <= stable <= written <= last
 */
export class RaftLog {
  /** Entry i has index baseIndex + 1 + i. Terms never decrease. */
  #entries: Entry[];
  /** The last compacted index, or 0. Never decreases. */
  #baseIndex: number;
  /** The term of the entry at the base, or 0. */
  #baseTerm: number;
  /** The highest index known to be committed. Never decreases. */
  #commit: number;
  /** The highest index applied to the state machine. Never decreases. */
  #applied: number;
  /** The highest index handed out as committed. Never decreases. */
  #handedOut: number;
  /** The highest index reported as locally durable. Decreases only by truncation. */
  #stable: number;
  /** The highest index handed to the driver for writing. Decreases only by truncation. */
  #written: number;
  /** The size of #entries, including overhead. */
  #bytes = 0;
  /** One element for each Ready whose entries are still being written, oldest first. */
  #writes: Write[] = [];

  constructor(
    base: { index: number; term: number },
    entries: readonly Entry[],
    commit: number,
    applied: number,
  ) {
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#entries = entries.slice();
    let term = base.term;
    for (const [i, entry] of this.#entries.entries()) {
      assert(entry.index === base.index + 1 + i, `log has a gap before index ${entry.index}`);
      assert(entry.term >= term, `term goes down at index ${entry.index}`);
      term = entry.term;
      this.#bytes += entryBytes(entry);
    }
    assert(applied >= base.index, 'applied index is before the start of the log');
    assert(commit >= applied, 'applied index is beyond the commit index');
    assert(commit <= this.lastIndex, 'commit index is beyond the end of the log');
    this.#commit = commit;
    this.#applied = applied;
    this.#handedOut = applied;
    this.#stable = this.lastIndex;
    this.#written = this.lastIndex;
  }

  get baseIndex(): number {
    return this.#baseIndex;
  }
  get firstIndex(): number {
    return this.#baseIndex + 1;
  }
  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }
  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }
  get commit(): number {
    return this.#commit;
  }
  get applied(): number {
    return this.#applied;
  }
  get stable(): number {
    return this.#stable;
  }

  /** The size of all entries, including overhead. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the lowest index that is followed by at most `maxBytes` of entries, or else the last index. */
  indexBefore(maxBytes: number): number {
    let index = this.#baseIndex;
    for (let over = this.#bytes - maxBytes; over > 0 && index < this.lastIndex; index++) {
      over -= entryBytes(this.#entries[index - this.#baseIndex] as Entry);
    }
    return index;
  }

  /** Returns undefined for an index that is compacted or beyond the end of the log. */
  term(index: number): number | undefined {
    if (index === this.#baseIndex) return this.#baseTerm;
    return this.#entries[index - this.firstIndex]?.term;
  }

  /** Returns undefined for an index that is compacted or beyond the end of the log. */
  entry(index: number): Entry | undefined {
    return this.#entries[index - this.firstIndex];
  }

  matches(index: number, term: number): boolean {
    return this.term(index) === term;
  }

  /** Returns true if a log with this last entry is at least as up to date as this log (thesis 3.6.1). */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  /** Returns the entries starting at `from` that fit into `maxBytes`, but at least one if any exists. */
  slice(from: number, maxBytes: number): Entry[] {
    assert(from >= this.firstIndex, `index ${from} is compacted`);
    const start = from - this.firstIndex;
    let end = start;
    let bytes = 0;
    for (; end < this.#entries.length; end++) {
      const entry = this.#entries[end];
      if (entry === undefined) break;
      bytes += entryBytes(entry);
      if (bytes > maxBytes && end > start) break;
    }
    return this.#entries.slice(start, end);
  }

  /** Returns the size of the entries in (after, upTo]. */
  bytesBetween(after: number, upTo: number): number {
    let bytes = 0;
    for (let i = after + 1; i <= upTo; i++) {
      const entry = this.#entries[i - this.firstIndex];
      if (entry !== undefined) bytes += entryBytes(entry);
    }
    return bytes;
  }

  /** Returns true if a configuration change is committed but not applied yet. */
  hasUnappliedConfChange(): boolean {
    for (let i = this.#applied + 1; i <= this.#commit; i++) {
      if (this.#entries[i - this.firstIndex]?.type === EntryType.CONF_CHANGE) return true;
    }
    return false;
  }

  /** Appends an entry without replacing any (Leader Append-Only, thesis 3.2). */
  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, `append of ${entry.index} leaves a gap`);
    assert(entry.term >= this.lastTerm, 'append of an older term');
    this.#entries.push(entry);
    this.#bytes += entryBytes(entry);
  }

  /**
   * Appends a leader's entries after (prevIndex, prevTerm). Existing entries are skipped, and the log is truncated at
   * the first conflict. Returns false if the logs do not match at prevIndex.
   */
  tryAppend(prevIndex: number, prevTerm: number, entries: readonly Entry[]): boolean {
    if (!this.matches(prevIndex, prevTerm)) return false;
    for (const [i, entry] of entries.entries()) {
      if (this.matches(entry.index, entry.term)) continue;
      if (entry.index <= this.lastIndex) this.#truncate(entry.index);
      for (const fresh of entries.slice(i)) this.append(fresh);
      return true;
    }
    return true;
  }

  #truncate(from: number): void {
    assert(from > this.#commit, `entry ${from} is committed and would be replaced`);
    this.#bytes -= this.bytesBetween(from - 1, this.lastIndex);
    this.#entries.length = from - this.firstIndex;
    this.#stable = Math.min(this.#stable, from - 1);
    this.#written = Math.min(this.#written, from - 1);
    // A pending write of the truncated entries does not make their replacements durable. This holds even if further
    // truncations bring the same entries back, because the disk held others in between.
    for (const write of this.#writes) write.stableTo = Math.min(write.stableTo, from - 1);
  }

  /**
   * Returns the highest index <= `index` whose term is <= `term`, which is the last position where the two logs can
   * match. This skips all entries of a conflicting term in one round trip (thesis 5.3).
   */
  findConflictByTerm(index: number, term: number): { index: number; term: number } {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#baseIndex) {
      const ours = this.term(at);
      if (ours === undefined || ours <= term) break;
      at--;
    }
    // Terms below the base are unknown and reported as 0.
    return { index: at, term: this.term(at) ?? 0 };
  }

  /** Returns true if the commit index advanced. */
  commitTo(index: number): boolean {
    if (index <= this.#commit) return false;
    assert(index <= this.lastIndex, `commit of ${index}, but the log ends at ${this.lastIndex}`);
    this.#commit = index;
    return true;
  }

  get hasUnwritten(): boolean {
    return this.#written < this.lastIndex;
  }

  /** Returns the entries that the driver must write next. */
  takeUnwritten(): Entry[] {
    if (!this.hasUnwritten) return [];
    const entries = this.#entries.slice(this.#written + 1 - this.firstIndex);
    this.#written = this.lastIndex;
    this.#writes.push({ index: this.lastIndex, term: this.lastTerm, stableTo: this.lastIndex });
    return entries;
  }

  /**
   * Marks the write with this last entry, and all earlier writes, as durable. An unknown entry is ignored. If several
   * pending writes end with it, the oldest is meant. Returns true if the durable index advanced.
   */
  persisted(index: number, term: number): boolean {
    const at = this.#writes.findIndex((write) => write.index === index && write.term === term);
    const before = this.#stable;
    for (const write of this.#writes.splice(0, at + 1)) {
      this.#stable = Math.max(this.#stable, write.stableTo);
    }
    return this.#stable > before;
  }

  get hasCommitted(): boolean {
    return this.#handedOut < Math.min(this.#commit, this.#stable);
  }

  /** Returns the entries to apply: committed, locally durable, and not handed out before. */
  takeCommitted(): Entry[] {
    const end = Math.min(this.#commit, this.#stable, this.#handedOut + MAX_COMMITTED_PER_READY);
    if (end <= this.#handedOut) return [];
    const first = this.#handedOut + 1 - this.firstIndex;
    const entries = this.#entries.slice(first, end + 1 - this.firstIndex);
    this.#handedOut = end;
    return entries;
  }

  /** Advances the applied index. An older index, such as one that a snapshot has overtaken, is ignored. */
  appliedTo(index: number): void {
    if (index <= this.#applied) return;
    assert(index <= this.#handedOut, `entry ${index} was applied but not given out`);
    this.#applied = index;
  }

  /** Discards the entries up to `index`, which must be applied. */
  compact(index: number): void {
    if (index <= this.#baseIndex) return;
    assert(index <= this.#applied, `entry ${index} is not applied and cannot be compacted`);
    const term = this.term(index);
    assert(term !== undefined, 'an applied entry is in the log');
    this.#bytes -= this.bytesBetween(this.#baseIndex, index);
    this.#entries = this.#entries.slice(index - this.#baseIndex);
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  /** Resets the log to a snapshot. Later entries are kept if the log contained the snapshot's last entry. */
  restore(index: number, term: number): void {
    assert(index > this.#handedOut, 'a snapshot would replace newer state');
    const keep = this.matches(index, term);
    this.#bytes = keep ? this.bytesBetween(index, this.lastIndex) : 0;
    this.#entries = keep ? this.#entries.slice(index - this.#baseIndex) : [];
    this.#baseIndex = index;
    this.#baseTerm = term;
    this.#commit = Math.max(this.#commit, index);
    assert(this.#commit <= this.lastIndex, 'a snapshot would drop committed entries');
    this.#applied = index;
    this.#handedOut = index;
    this.#stable = keep ? Math.max(this.#stable, index) : index;
    this.#written = keep ? Math.max(this.#written, index) : index;
    if (!keep) this.#writes = [];
  }
}
