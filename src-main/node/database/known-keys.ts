import { CURRENT_BYTES } from '../storage/schema/current.ts';
import { isDelete, revisionUserKey, versionOf } from '../storage/schema/revisions.ts';
import { decodeEvents, type LogEvent } from './log-events.ts';
import { nameOf } from './wants.ts';

const MAX_BYTES = 32 * 1024 * 1024;
/**
 * From here on only one new key in so many is kept: among millions most are not asked for again, and keeping them takes longer
 * than reading them. One that is asked for often gets in all the same.
 */
const FULL_BYTES = 0.9 * MAX_BYTES;
const ONE_IN = 31;
/** A larger value is worth its own way to the database. */
const MAX_VALUE_BYTES = 16 * 1024;
/** Of an entry beside key and value. */
const ENTRY_BYTES = 400;
/** What is read of the log before a read is answered; with more changes than that it is quicker to ask for the keys. */
export const MAX_ROWS = 16;
export const MAX_EVENT_BYTES = 64 * 1024;
/** Reads that go without it after it was of no use: longer each time. */
const MAX_REST = 1_000;

/** Null: there is no such key. */
type Version = Buffer | null;

export interface KnownKey {
  /** As it is at the revision that all have; undefined once it is no longer known. */
  version: Version | undefined;
}

/** Keys as they are at one revision, as far as they are known. */
export interface KeysAt {
  readonly revision: number;
  find(name: string): KnownKey | undefined;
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
  readonly #entries = new Map<string, KnownKey>();
  #bytes = 0;
  #newcomers = 0;
  /** All entries are as they were then. */
  #revision = 0;
  /** The log had nothing new when it was last asked. */
  isQuiet = false;
  #rest = 1;
  #restsLeft = 0;

  /** 0: nothing is known. */
  get revision(): number {
    return this.#entries.size === 0 ? 0 : this.#revision;
  }

  /** False after many changes: then for some reads it is left alone. */
  isOfUse(): boolean {
    if (this.#restsLeft === 0) return true;
    this.#restsLeft--;
    return false;
  }

  find(name: string): KnownKey | undefined {
    return this.#entries.get(name);
  }

  /** As they will be at `to`, if these changes are written at `from`. Only for the moment: nothing is learned of it. */
  after(from: number, to: number, events: readonly LogEvent[]): KeysAt {
    const changed = new Map(events.map(({ row }) => [nameOf(revisionUserKey(row)), row]));
    // A read may have seen them in the log already.
    const isUpToDate = this.revision === from || this.revision === to;
    return {
      revision: to,
      find: (name) => {
        const row = changed.get(name);
        if (row !== undefined) return { version: versionIn(row) };
        return isUpToDate ? this.find(name) : undefined;
      },
    };
  }

  /** Keys that were asked for, as they are at `revision`. */
  learn(versions: ReadonlyMap<string, Version>, revision: number): void {
    if (this.#entries.size === 0) this.#revision = revision;
    if (this.#revision !== revision) return;
    versions.forEach((version, name) => {
      if (this.#admits()) this.#set(name, version);
    });
    this.#dropOldest();
  }

  /** What this node has written itself, without anybody in between: these keys are known now, and the others still. */
  wrote(first: number, last: number, events: readonly LogEvent[]): void {
    // A read may have been here before.
    if (first > last || this.revision > last) return;
    if (this.revision !== first - 1 && this.revision !== last) this.#clear();
    for (const { row } of events) this.#note(row);
    this.#revision = last;
    this.#dropOldest();
  }

  /** Goes on to `head`, or forgets everything if these are not all changes up to there. */
  follow(rows: readonly LogRow[], head: number): void {
    this.isQuiet = rows.length === 0;
    if (this.#entries.size === 0) return;
    for (const { first, last, events } of rows) {
      // Another read may have been here before.
      if (last <= this.#revision) continue;
      if (first !== this.#revision + 1 || events === undefined) break;
      for (const { row } of decodeEvents(events)) {
        if (this.#entries.has(nameOf(revisionUserKey(row)))) this.#note(row);
      }
      this.#revision = last;
    }
    if (this.#revision >= head) {
      this.#rest = 1;
      return;
    }
    this.#clear();
    this.#restsLeft = this.#rest;
    this.#rest = Math.min(2 * this.#rest, MAX_REST);
  }

  #note(row: Buffer): void {
    const name = nameOf(revisionUserKey(row));
    if (this.#entries.has(name) || this.#admits()) this.#set(name, versionIn(row));
  }

  #admits(): boolean {
    return this.#bytes < FULL_BYTES || ++this.#newcomers % ONE_IN === 0;
  }

  /** Copies the version, into the place of the old one if it fits: that leaves no garbage. */
  #set(name: string, version: Version): void {
    const old = this.#entries.get(name)?.version;
    if (version && old?.length === version.length) {
      old.set(version);
      return;
    }
    this.#drop(name);
    if ((version?.length ?? 0) > CURRENT_BYTES + MAX_VALUE_BYTES) return;
    this.#entries.set(name, { version: version && copyOf(version) });
    this.#bytes += bytesOf(name, version);
  }

  #drop(name: string): void {
    const known = this.#entries.get(name);
    if (known?.version === undefined) return;
    this.#entries.delete(name);
    this.#bytes -= bytesOf(name, known.version);
    known.version = undefined;
  }

  #dropOldest(): void {
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= MAX_BYTES) break;
      this.#drop(oldest);
    }
  }

  #clear(): void {
    for (const known of this.#entries.values()) known.version = undefined;
    this.#entries.clear();
    this.#bytes = 0;
  }
}

function versionIn(row: Buffer): Version {
  return isDelete(row) ? null : versionOf(row);
}

/** In memory of its own: a small buffer of the usual kind would keep eight kilobytes. */
function copyOf(version: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(version.length);
  copy.set(version);
  return copy;
}

function bytesOf(name: string, version: Version): number {
  return ENTRY_BYTES + name.length + (version?.length ?? 0);
}
