import { nameOf } from '#base/bytes.ts';
import { CURRENT_BYTES } from '../../storage/schema/current.ts';
import { isDelete, revisionUserKey, versionOf } from '../../storage/schema/revisions.ts';
import { decodeEvents, type LogEvent } from '../log/log-events.ts';
import { type Version, VersionRing } from './version-ring.ts';

const MAX_BYTES = 32 * 1024 * 1024;
/**
 * When the cache is full, it admits only one in this many keys, because among millions of keys most are not read again.
 * A frequently read key still gets in.
 */
const ONE_IN = 31;
/** The largest key and value that is cached. For a larger pair, a database read adds little. */
const MAX_PAIR_BYTES = 16 * 1024;
/** Limits how much of the log a read fetches to update the cache. Beyond that, reading the keys is faster. */
export const MAX_ROWS = 16;
export const MAX_EVENT_BYTES = 64 * 1024;
/** The maximum number of reads that bypass the cache after it fell behind. The backoff doubles each time. */
const MAX_BACKOFF = 1_000;

/** The cached keys at one revision. */
export interface KeysAt {
  readonly revision: number;
  /** Returns a temporary view, or undefined if the key is not cached. */
  find(key: Uint8Array): Version | undefined;
}

export interface LogRow {
  first: number;
  last: number;
  /** Undefined if the events exceed MAX_EVENT_BYTES. */
  events: Buffer | undefined;
}

/**
 * A cache of recently used keys. Every read also fetches the log since the cache's revision and applies it, so the
 * cache never serves stale data, and most reads need nothing else from the database.
 */
export class KeyCache implements KeysAt {
  readonly #versions = new VersionRing(MAX_BYTES);
  #newcomers = 0;
  /** The revision at which all cached versions are current. */
  #revision = 0;
  /** True if the last read of the log found no changes. */
  isQuiet = false;
  #backoff = 1;
  #bypassesLeft = 0;

  /** 0 if the cache is empty. */
  get revision(): number {
    return this.#versions.isEmpty ? 0 : this.#revision;
  }

  /** Returns false while the cache is bypassed after a burst of changes. Each call counts down the backoff. */
  isOfUse(): boolean {
    if (this.#bypassesLeft === 0) return true;
    this.#bypassesLeft--;
    return false;
  }

  has(key: Uint8Array): boolean {
    return this.#versions.has(key);
  }

  find(key: Uint8Array): Version | undefined {
    return this.#versions.get(key);
  }

  /**
   * Returns a temporary view of the keys at `to`, assuming these events are written at `from`. The cache is not
   * changed.
   */
  after(from: number, to: number, events: readonly LogEvent[]): KeysAt {
    const changed = new Map(events.map(({ row }) => [nameOf(revisionUserKey(row)), row]));
    // A read may already have applied these events from the log.
    const isUpToDate = this.revision === from || this.revision === to;
    return {
      revision: to,
      find: (key) => {
        const row = changed.get(nameOf(key));
        if (row !== undefined) return versionIn(row);
        return isUpToDate ? this.find(key) : undefined;
      },
    };
  }

  /** Caches keys that were read at `revision`. */
  learn(found: readonly { key: Buffer; version: Version }[], revision: number): void {
    if (this.#versions.isEmpty) this.#revision = revision;
    if (this.#revision !== revision) return;
    for (const { key, version } of found) {
      if (!this.#versions.isFull || ++this.#newcomers % ONE_IN === 0) this.#set(key, version);
    }
  }

  /** Caches this node's own write. The other entries stay valid if no other write came in between. */
  wrote(first: number, last: number, events: readonly LogEvent[]): void {
    // A read may already have advanced the cache further.
    if (first > last || this.revision > last) return;
    if (this.revision !== first - 1 && this.revision !== last) this.#versions.clear();
    for (const { row } of events) this.#set(revisionUserKey(row), versionIn(row));
    this.#revision = last;
  }

  /** Advances the cache to `head`, or clears it if `rows` do not cover every change up to there. */
  follow(rows: readonly LogRow[], head: number): void {
    this.isQuiet = rows.length === 0;
    if (this.#versions.isEmpty) return;
    for (const { first, last, events } of rows) {
      // Another read may already have applied this row.
      if (last <= this.#revision) continue;
      if (first !== this.#revision + 1 || events === undefined) break;
      for (const { row } of decodeEvents(events)) {
        const key = revisionUserKey(row);
        if (this.has(key)) this.#set(key, versionIn(row));
      }
      this.#revision = last;
    }
    if (this.#revision >= head) {
      this.#backoff = 1;
      return;
    }
    this.#versions.clear();
    this.#bypassesLeft = this.#backoff;
    this.#backoff = Math.min(2 * this.#backoff, MAX_BACKOFF);
  }

  #set(key: Buffer, version: Version): void {
    const bytes = key.length + (version?.length ?? 0);
    if (bytes > CURRENT_BYTES + MAX_PAIR_BYTES) this.#versions.delete(key);
    else this.#versions.set(key, version);
  }
}

function versionIn(row: Buffer): Version {
  return isDelete(row) ? null : versionOf(row);
}
