import { CURRENT_BYTES } from '../storage/schema/current.ts';
import { isDelete, revisionUserKey, versionOf } from '../storage/schema/revisions.ts';
import { decodeEvents, type LogEvent } from './log-events.ts';
import { type Version, VersionRing } from './version-ring.ts';
import { nameOf } from './wants.ts';

const MAX_BYTES = 32 * 1024 * 1024;
/**
 * Once the memory is full only one in so many keys that are read is kept: among millions most are not asked for again. One that
 * is asked for often gets in all the same.
 */
const ONE_IN = 31;
/** Of key and value. A larger pair is worth its own way to the database. */
const MAX_PAIR_BYTES = 16 * 1024;
/** What is read of the log before a read is answered; with more changes than that it is quicker to ask for the keys. */
export const MAX_ROWS = 16;
export const MAX_EVENT_BYTES = 64 * 1024;
/** Reads that go without it after it was of no use: longer each time. */
const MAX_REST = 1_000;

/** Keys as they are at one revision, as far as they are known. */
export interface KeysAt {
  readonly revision: number;
  /** Only for the moment. Undefined if it is not known. */
  find(key: Uint8Array): Version | undefined;
}

export interface LogRow {
  first: number;
  last: number;
  /** Undefined if there are too many. */
  events: Buffer | undefined;
}

/**
 * Keys that were read lately. They are as good as new once the log says what has changed since, which the statement of
 * every read asks: so nothing old is ever answered, and most reads need nothing else from the database.
 */
export class KnownKeys implements KeysAt {
  readonly #versions = new VersionRing(MAX_BYTES);
  #newcomers = 0;
  /** All versions are as they were then. */
  #revision = 0;
  /** The log had nothing new when it was last asked. */
  isQuiet = false;
  #rest = 1;
  #restsLeft = 0;

  /** 0: nothing is known. */
  get revision(): number {
    return this.#versions.isEmpty ? 0 : this.#revision;
  }

  /** False after many changes: then for some reads it is left alone. */
  isOfUse(): boolean {
    if (this.#restsLeft === 0) return true;
    this.#restsLeft--;
    return false;
  }

  has(key: Uint8Array): boolean {
    return this.#versions.has(key);
  }

  find(key: Uint8Array): Version | undefined {
    return this.#versions.get(key);
  }

  /** As they will be at `to`, if these changes are written at `from`. Only for the moment: nothing is learned of it. */
  after(from: number, to: number, events: readonly LogEvent[]): KeysAt {
    const changed = new Map(events.map(({ row }) => [nameOf(revisionUserKey(row)), row]));
    // A read may have seen them in the log already.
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

  /** Keys that were asked for, as they are at `revision`. */
  learn(found: readonly { key: Buffer; version: Version }[], revision: number): void {
    if (this.#versions.isEmpty) this.#revision = revision;
    if (this.#revision !== revision) return;
    for (const { key, version } of found) {
      if (!this.#versions.isFull || ++this.#newcomers % ONE_IN === 0) this.#set(key, version);
    }
  }

  /** What this node has written itself, without anybody in between: these keys are known now, and the others still. */
  wrote(first: number, last: number, events: readonly LogEvent[]): void {
    // A read may have been here before.
    if (first > last || this.revision > last) return;
    if (this.revision !== first - 1 && this.revision !== last) this.#versions.clear();
    for (const { row } of events) this.#set(revisionUserKey(row), versionIn(row));
    this.#revision = last;
  }

  /** Goes on to `head`, or forgets everything if these are not all changes up to there. */
  follow(rows: readonly LogRow[], head: number): void {
    this.isQuiet = rows.length === 0;
    if (this.#versions.isEmpty) return;
    for (const { first, last, events } of rows) {
      // Another read may have been here before.
      if (last <= this.#revision) continue;
      if (first !== this.#revision + 1 || events === undefined) break;
      for (const { row } of decodeEvents(events)) {
        const key = revisionUserKey(row);
        if (this.has(key)) this.#set(key, versionIn(row));
      }
      this.#revision = last;
    }
    if (this.#revision >= head) {
      this.#rest = 1;
      return;
    }
    this.#versions.clear();
    this.#restsLeft = this.#rest;
    this.#rest = Math.min(2 * this.#rest, MAX_REST);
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
