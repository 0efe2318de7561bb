import { assert } from '../../base/assert.ts';
import { CodedError } from '../../base/errors.ts';
import { type ExternalKeys, KvState } from '../mvcc/kv-state.ts';
import type { KeyRange, KvOperations } from '../mvcc/types.ts';
import { CURRENT_BYTES } from '../storage/schema/current.ts';
import { idKey } from '../storage/schema/numbers.ts';
import { encodeLease } from '../storage/schema/small-tables.ts';
import { arrayOf, type RowReader } from './binary.ts';
import { countIn, END } from './blocks.ts';
import { prepared } from './connections.ts';
import type { Gets } from './gets.ts';
import {
  decodeBatchName,
  HEAD_MISSING,
  HEAD_TABLE,
  type Head,
  LAST_BATCH,
  readHead,
} from './head.ts';
import { type KeyCache, type KeysAt, type LogRow, MAX_EVENT_BYTES, MAX_ROWS } from './key-cache.ts';
import { LoadedCounts } from './loaded-counts.ts';
import { LoadedRows } from './loaded-rows.ts';
import type { MissingRows, WantedSpan } from './missing-rows.ts';
import type { Session, SqlValue } from './session.ts';
import { keyOf, VERSION_COLUMNS } from './version-rows.ts';

/** Thrown for a read at a revision that the same batch has created. The request must wait for the next batch. */
export const TOO_NEW = new CodedError('TooNew', 'this revision is not written yet');

/** One SELECT of a UNION, with the handler for its rows. All parts have the same columns. */
interface Part {
  select: string;
  take(row: RowReader): void;
  /** Called after the last row. */
  end?(): void;
}

const COLUMNS = VERSION_COLUMNS.join(', ');
const WITHOUT_VALUE = COLUMNS.replace('value', 'NULL::bytea AS value');

/** Returns a select list that carries two numbers in the columns of a key row. */
function numbers(first: string, second = '0'): string {
  return `NULL::bytea, NULL::bytea, ${first}::int8, ${second}::int8, 0, 0::int8, 0::int8`;
}

function numbersOf(row: RowReader): [bigint, number] {
  row.bytes();
  row.bytes();
  return [row.int8(), row.number()];
}

/** The rows loaded from one database snapshot, for the current revision and for past ones. */
export class LoadedState {
  #present: LoadedRows | undefined;
  readonly #past = new Map<number, LoadedRows>();
  readonly #gets: Gets[] = [];
  #head: Head | undefined;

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
    let rows = this.#past.get(revision);
    if (rows === undefined) {
      rows = new LoadedRows();
      this.#past.set(revision, rows);
    }
    return rows;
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

/**
 * Returns a SELECT over `live`, and for a past revision also over `past`. `order` is applied to each table, so that
 * neither is read beyond the limit.
 */
function sourceAt(
  revision: string | undefined,
  columns: string,
  where: string,
  order = '',
): string {
  if (revision === undefined) return `SELECT ${columns} FROM live WHERE ${where} ${order}`;
  const then = `modified <= ${revision}`;
  return (
    `(SELECT ${columns} FROM live WHERE ${where} AND ${then} ${order}) UNION ALL ` +
    `(SELECT ${columns} FROM past WHERE ${where} AND ${then} AND until > ${revision} ${order}) ${order}`
  );
}

class LoadStatement {
  readonly #parts: Part[] = [];
  readonly #values: SqlValue[] = [];

  head(take: (head: Head) => void): void {
    this.#parts.push({
      select: `NULL::bytea, ${LAST_BATCH}, turn, revision, ${HEAD_TABLE}, compacted, settings FROM head`,
      take: (row) => {
        row.bytes();
        const [lastBatch, sequence, revision] = [decodeBatchName(row), row.number(), row.number()];
        const [table, compacted, settings] = [row.int4(), row.number(), row.number()];
        take({ sequence, revision, compacted, settings, lastBatch, table });
      },
    });
  }

  /** Fetches the log after a revision, up to the limits of the cache. */
  changes(since: number, found: LogRow[]): void {
    const events = `CASE WHEN octet_length(events) <= ${MAX_EVENT_BYTES} THEN events END`;
    this.#parts.push({
      select:
        `NULL::bytea, ${events}, first, last, 0, 0::int8, 0::int8 FROM log ` +
        `WHERE last > ${this.#value(since)}::int8 AND first <= last ORDER BY last LIMIT ${MAX_ROWS}`,
      take: (row) => {
        row.bytes();
        const bytes = row.bytes();
        found.push({
          events: bytes && Buffer.from(bytes),
          first: row.number(),
          last: row.number(),
        });
      },
    });
  }

  gets(gets: Gets): void {
    gets.forget();
    const keys = this.#value(
      arrayOf(
        'bytea',
        gets.all.map(({ key }) => key),
      ),
    );
    this.#parts.push({
      select: `${COLUMNS} FROM live WHERE key = ANY(${keys}::bytea[])`,
      take: (row) => gets.found(row),
    });
  }

  add(rows: LoadedRows, revision: number | undefined): void {
    const { missing } = rows;
    if (missing.isEmpty) return;
    rows.clearMissing();
    const at = revision === undefined ? undefined : `${this.#value(revision)}::int8`;
    this.#addKeys(rows, missing, at);
    for (const span of missing.spans) this.#addSpan(rows, span, at);
    for (const range of missing.counts.values()) this.#addCount(rows, range, at);
    if (missing.leases.size > 0) this.#addLeases(rows, [...missing.leases]);
    for (const lease of missing.leaseKeys) this.#addLeaseKeys(rows, lease);
  }

  async run(session: Session): Promise<void> {
    const selects = this.#parts.map(({ select }, i) => `(SELECT ${i}, ${select})`);
    const text = selects.join(' UNION ALL ');
    const statement = prepared(text, this.#values);
    await session.read(statement, (row) => this.#parts[row.int4()]?.take(row));
    for (const { end } of this.#parts) end?.();
  }

  #value(value: SqlValue): string {
    return `$${this.#values.push(value)}`;
  }

  #between(from: Uint8Array, to: Uint8Array | undefined): string {
    const start = `key >= ${this.#value(Buffer.from(from))}::bytea`;
    return to === undefined ? start : `${start} AND key < ${this.#value(Buffer.from(to))}::bytea`;
  }

  #addKeys(rows: LoadedRows, missing: MissingRows, at: string | undefined): void {
    const all = [...missing.keys.values()];
    rows.learnAsked(missing.keys);
    for (const withValue of [true, false]) {
      const keys = all.filter(({ value }) => value === withValue).map(({ key }) => key as Buffer);
      if (keys.length === 0) continue;
      const columns = withValue ? COLUMNS : WITHOUT_VALUE;
      const where = `key = ANY(${this.#value(arrayOf('bytea', keys))}::bytea[])`;
      this.#parts.push({
        select: `k.* FROM (${sourceAt(at, columns, where)}) AS k`,
        take: (row) => rows.learnKey(keyOf(row)),
      });
    }
  }

  #addSpan(rows: LoadedRows, span: WantedSpan, at: string | undefined): void {
    const { from, to, reverse, limit, values, sink } = span;
    const columns = values ? COLUMNS : WITHOUT_VALUE;
    const where = this.#between(from, to);
    const order = `ORDER BY key ${reverse ? 'DESC' : 'ASC'} LIMIT ${limit}`;
    let count = 0;
    let last: Buffer | undefined;
    this.#parts.push({
      select: `s.* FROM (${sourceAt(at, columns, where, order)}) AS s`,
      take: (row) => {
        const found = keyOf(row);
        if (sink === undefined) rows.learnKey(found);
        else sink.add(found);
        if (++count === limit) last = Buffer.from(found.key);
      },
      end: () => {
        if (sink !== undefined) sink.isCut = last !== undefined;
        else if (last === undefined) rows.learnSpan({ from, to });
        else if (reverse) rows.learnSpan({ from: last, to });
        else rows.learnSpan({ from, to: Buffer.concat([last, Buffer.of(0)]) });
      },
    });
  }

  #addCount(rows: LoadedRows, range: KeyRange, at: string | undefined): void {
    const from = `${this.#value(Buffer.from(range.key))}::bytea`;
    const to = `${this.#value(Buffer.from(openEnd(range.end) ?? END))}::bytea`;
    const count = countIn(from, to, at, (first, behind) => {
      const where = `key >= ${first} AND key < ${behind}`;
      return `(SELECT count(*) FROM (${sourceAt(at, '1', where)}) AS c)`;
    });
    this.#parts.push({
      select: `${numbers('c.count')} FROM (${count}) AS c`,
      take: (row) => rows.learnCount(range, Number(numbersOf(row)[0])),
    });
  }

  #addLeases(rows: LoadedRows, ids: bigint[]): void {
    const where = `id = ANY(${this.#value(ids)}::int8[])`;
    for (const id of ids) rows.learnNoLease(id);
    this.#parts.push({
      select: `${numbers('id', 'ttl')} FROM lease WHERE ${where}`,
      take: (row) => {
        const [id, ttl] = numbersOf(row);
        rows.learn('leases', idKey(id), encodeLease({ id, ttl, remainingTtl: 0 }));
      },
    });
  }

  /** Also loads the keys' rows, because the caller is about to delete them. */
  #addLeaseKeys(rows: LoadedRows, lease: bigint): void {
    const where = `lease = ${this.#value(lease)}::int8 AND lease <> 0`;
    const keys: Buffer[] = [];
    this.#parts.push({
      select: `${WITHOUT_VALUE} FROM live WHERE ${where}`,
      take: (row) => {
        const found = keyOf(row);
        rows.learnKey(found);
        keys.push(Buffer.from(found.key));
      },
      end: () => rows.learnLeaseKeys(lease, keys),
    });
  }
}

/** Returns undefined for an end of one zero byte, which means "no end". */
function openEnd(end: Uint8Array | undefined): Uint8Array | undefined {
  return end?.length === 1 && end[0] === 0 ? undefined : end;
}
