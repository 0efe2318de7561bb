import { equalBytes } from '#base/bytes.ts';
import {
  type EndCause,
  type EndedKey,
  type EndedLease,
  MAX_ENDED_KEYS,
  MAX_ENDED_LEASES,
} from '#contract/leases/ended.ts';

/** A deletion may be looked up long after it happened, so this many further leases keep their cause. */
const MAX_OLDER_CAUSES = 10_000;

export interface EndRecord extends EndedLease {
  /** The lease still existed after the store had reached this revision; 0 if that is unknown. */
  outlivedRevision: number;
}

/** Keeps the most recently ended leases of a cluster. */
export class EndedLeases {
  /** The oldest record is first. Leases that only a deletion has named are apart, so that they never evict the others. */
  readonly #observed = new Map<string, EndRecord>();
  readonly #named = new Map<string, EndRecord>();
  /** The records with a cause that those two have evicted, without their keys and plots. */
  readonly #older = new Map<string, EndRecord>();
  /** The number of leases that were seen to end but are missing from `list`. */
  unlisted = 0;

  add(record: EndRecord): void {
    this.delete(record.id);
    const records = record.lastSeenAtMs === null ? this.#named : this.#observed;
    records.set(record.id, record);
    const evicted = evictOldest(records, MAX_ENDED_LEASES);
    if (evicted === undefined) return;
    if (records === this.#observed) this.unlisted += 1;
    if (evicted.cause === 'ended') return;
    const { history, ...facts } = evicted;
    this.#older.set(facts.id, { ...facts, keys: [] });
    evictOldest(this.#older, MAX_OLDER_CAUSES);
  }

  get(id: string): EndRecord | undefined {
    return this.#observed.get(id) ?? this.#named.get(id) ?? this.#older.get(id);
  }

  /** Returns the leases that were seen before they ended, newest first. The others may have ended long ago. */
  list(): EndRecord[] {
    return [...this.#observed.values()].reverse();
  }

  /** Records a cause that a request proves, which outranks an inferred one. */
  setCause(id: string, cause: EndCause): void {
    const record = this.get(id);
    if (record !== undefined) record.cause = cause;
  }

  /** Adds a key that the lease had at a revision, or updates it if that revision is not older. */
  addKey(id: string, { key, revision, leftEarlier }: EndedKey): void {
    const record = this.get(id);
    if (record === undefined) return;
    const known = record.keys.find((one) => equalBytes(one.key, key));
    if (known !== undefined) {
      if (revision >= known.revision) Object.assign(known, { revision, leftEarlier });
      return;
    }
    if (record.keys.length >= MAX_ENDED_KEYS) return;
    record.keys.push({ key: new Uint8Array(key), revision, leftEarlier });
    record.keyCount = Math.max(record.keyCount, record.keys.length);
  }

  delete(id: string): void {
    this.#observed.delete(id);
    this.#named.delete(id);
    this.#older.delete(id);
  }

  clear(): void {
    this.#observed.clear();
    this.#named.clear();
    this.#older.clear();
    this.unlisted = 0;
  }
}

/** Removes and returns the oldest record if there are more than `max`. */
function evictOldest(records: Map<string, EndRecord>, max: number): EndRecord | undefined {
  const [oldest] = records.values();
  if (oldest === undefined || records.size <= max) return undefined;
  records.delete(oldest.id);
  return oldest;
}
