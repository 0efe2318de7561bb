import { assert } from '#base/assert.ts';
import { CodedError } from '#base/errors.ts';
import { type ExternalKeys, KvState } from '../../mvcc/kv-state.ts';
import type { KvOperations } from '../../mvcc/types.ts';
import { CURRENT_BYTES } from '../../storage/schema/current.ts';
import { HEAD_MISSING, type Head, readHead } from '../head.ts';
import type { Gets } from '../read/gets.ts';
import type { KeyCache, KeysAt, LogRow } from '../read/key-cache.ts';
import type { Session } from '../session.ts';
import { ShardedLoad } from '../sharded/load.ts';
import type { Shards } from '../sharded/shards.ts';
import { LoadStatement } from './load-statement.ts';
import { LoadedCounts } from './loaded-counts.ts';
import { LoadedRows } from './loaded-rows.ts';
import type { MissingRows } from './missing-rows.ts';

/** Thrown for a read at a revision that the same batch has created. The request must wait for the next batch. */
export const TOO_NEW = new CodedError('TooNew', 'this revision is not written yet');

/** The rows loaded from one database snapshot, for the current revision and for past ones. */
export class LoadedState {
  #present: LoadedRows | undefined;
  readonly #past = new Map<number, LoadedRows>();
  readonly #gets: Gets[] = [];
  #head: Head | undefined;
  /** Undefined unless the tables are sharded. */
  readonly shards: Shards | undefined;
  readonly #isLocked: boolean;

  /** `isLocked` means that the session holds the lock on `head`, so that no key can change. */
  constructor(shards?: Shards, isLocked = false) {
    this.shards = shards;
    this.#isLocked = isLocked;
  }

  /** Valid only after a load. */
  get head(): Head {
    assert(this.#head !== undefined, 'nothing was loaded yet');
    return this.#head;
  }

  get present(): LoadedRows {
    this.#present ??= new LoadedRows();
    return this.#present;
  }

  get hasHead(): boolean {
    return this.#head !== undefined;
  }

  /** Returns the rows of a past revision. */
  at(revision: number): LoadedRows {
    return this.#past.getOrInsertComputed(revision, () => new LoadedRows());
  }

  /** Returns a KvState for the current revision. A writer needs its own instance, and must rewind `present` first. */
  keys(operations: KvOperations): KvState {
    const { revision, compacted } = this.head;
    const past = (asked: number): KvState => {
      // This batch's own writes are not in the database yet.
      if (asked > revision) throw TOO_NEW;
      const rows = this.at(asked);
      return keysIn(rows, asked, -1, { counts: new LoadedCounts(rows), operations, past });
    };
    const counts = new LoadedCounts(this.present);
    return keysIn(this.present, revision, compacted, { counts, operations, past });
  }

  /** Registers single-key reads for the next `load`. */
  want(gets: Gets): void {
    if (gets.all.length > 0) this.#gets.push(gets);
  }

  /** True if rows are missing and `load` must be called. */
  get hasMissing(): boolean {
    return (
      !this.present.missing.isEmpty ||
      [...this.#past.values()].some((rows) => !rows.missing.isEmpty)
    );
  }

  /** Fills missing keys from the cache, if it is at `head`. Uncached keys stay missing. */
  recall(cache: KeysAt, head: Head): void {
    this.#head = head;
    if (cache.revision !== head.revision) return;
    const { present } = this;
    const wanted = present.missing.keys;
    const found: MissingRows['keys'] = new Map();
    for (const [name, one] of wanted) {
      const version = cache.find(one.key);
      if (version === undefined) continue;
      found.set(name, one);
      wanted.delete(name);
      if (version === null) continue;
      const key = one.key as Buffer;
      const row = one.value ? version : version.subarray(0, CURRENT_BYTES);
      present.learnKey({ key, version: row, hasValue: one.value });
    }
    present.learnAsked(found);
  }

  /** Loads all missing rows in one statement, and so from one snapshot. Also updates the cache, if it is given. */
  async load(session: Session, cache?: KeyCache): Promise<Head> {
    if (this.shards !== undefined) return this.#loadShards(session, this.shards, cache);
    const since = cache?.revision ?? 0;
    const isQuiet = since === 0 || cache?.isQuiet === true;
    const gets = this.#gets.splice(0);
    if (isQuiet && this.#present === undefined && this.#past.size + gets.length === 0) {
      this.#head = await readHead(session);
      if (cache === undefined || since === 0 || this.#head.revision <= cache.revision) {
        return this.#head;
      }
    }
    const statement = new LoadStatement();
    const changes: LogRow[] = [];
    this.#head = undefined;
    statement.head((head) => {
      this.#head = head;
    });
    if (since > 0) statement.changes(since, changes);
    return this.#run(statement, session, { gets, changes, cache });
  }

  /** Shards have no common snapshot, so every load reads them at the revision that the first load has found. */
  async #loadShards(session: Session, shards: Shards, cache?: KeyCache): Promise<Head> {
    this.#head ??= await readHead(session);
    const statement = new ShardedLoad(shards, this.#head, this.#isLocked);
    const changes: LogRow[] = [];
    const since = cache?.revision ?? 0;
    if (since > 0 && since < this.#head.revision) statement.changes(since, changes);
    return this.#run(statement, session, { gets: this.#gets.splice(0), changes, cache });
  }

  async #run(
    statement: LoadStatement,
    session: Session,
    { gets, changes, cache }: { gets: Gets[]; changes: LogRow[]; cache: KeyCache | undefined },
  ): Promise<Head> {
    for (const some of gets) statement.gets(some);
    if (this.#present !== undefined) statement.add(this.#present, undefined);
    for (const [revision, rows] of this.#past) statement.add(rows, revision);
    await statement.run(session);
    assert(this.#head !== undefined, HEAD_MISSING);
    cache?.follow(changes, this.head.revision);
    for (const { all } of gets) cache?.learn(all, this.head.revision);
    return this.head;
  }
}

function keysIn(
  rows: LoadedRows,
  revision: number,
  compacted: number,
  external: ExternalKeys,
): KvState {
  // No background work is scheduled, because there is no count index to build.
  const never = () => {};
  const kv = new KvState(rows, never, never, external);
  kv.reset(revision, compacted, 0);
  return kv;
}
