import { snapshotsMessage } from '#messages/snapshots.ts';
import { failure } from '../shared/errors.ts';

const MEMBER_DATABASE = /(^|\/)member\/snap\/db$/;

/** Decides which database of an archive to unpack, while the entries stream by. */
export class EntryChoice {
  /** A name that occurs again gets a number, as in `db#2`. */
  readonly names: string[] = [];
  readonly #wanted: string | undefined;
  readonly #counts = new Map<string, number>();
  #memberDatabases = 0;

  constructor(wanted: string | undefined) {
    this.#wanted = wanted;
  }

  /** Returns the database's unique name if it replaces the choice so far, and null otherwise. */
  offer(name: string): string | null {
    const count = (this.#counts.get(name) ?? 0) + 1;
    const unique = count === 1 ? name : `${name}#${count}`;
    this.#counts.set(name, count);
    this.names.push(unique);
    if (this.#wanted !== undefined) return unique === this.#wanted ? unique : null;
    const isFirstMember = MEMBER_DATABASE.test(name) && ++this.#memberDatabases === 1;
    return isFirstMember || this.names.length === 1 ? unique : null;
  }

  /** Throws InvalidArgument if the user has to choose. The UI parses `entries` to offer the names. */
  requireUnambiguous(path: string): void {
    const { names } = this;
    const entry = this.#wanted;
    const isClear =
      entry === undefined
        ? names.length === 1 || this.#memberDatabases === 1
        : names.includes(entry);
    if (isClear || names.length === 0) return;
    const entries = names.map((name) => JSON.stringify(name)).join(', ');
    const message =
      entry === undefined
        ? snapshotsMessage('severalEntries', { path, entries })
        : snapshotsMessage('noSuchEntry', { path, entry, entries });
    throw failure('InvalidArgument', message, snapshotsMessage('entryHint'));
  }
}
