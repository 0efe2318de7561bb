/* The SQL that loads missing rows, and the decoding of its results. */
import { idKey } from '../../storage/schema/numbers.ts';
import { encodeLease } from '../../storage/schema/small-tables.ts';
import { arrayOf, type RowReader } from '../binary.ts';
import { countIn, END } from '../blocks.ts';
import { prepared } from '../connections.ts';
import { decodeBatchName, HEAD_TABLE, type Head, LAST_BATCH } from '../head.ts';
import type { Gets } from '../read/gets.ts';
import { type LogRow, MAX_EVENT_BYTES, MAX_ROWS } from '../read/key-cache.ts';
import type { Session, SqlValue } from '../session.ts';
import { keyOf, VERSION_COLUMNS } from '../version-rows.ts';
import type { LoadedRows } from './loaded-rows.ts';
import type { MissingRows, WantedSpan } from './missing-rows.ts';

/** One SELECT of a UNION, with the handler for its rows. All parts have the same columns. */
export interface Part {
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

/** Loads rows in one statement. sharded/load.ts overrides the protected methods, which write the SQL. */
export class LoadStatement {
  readonly #parts: Part[] = [];
  protected readonly values: SqlValue[] = [];

  head(take: (head: Head) => void): void {
    this.push({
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
    this.push({
      select: `NULL::bytea, ${events}, first, last, 0, 0::int8, 0::int8 FROM ${this.logAfter(since)} ORDER BY last LIMIT ${MAX_ROWS}`,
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
    const keys = this.value(
      arrayOf(
        'bytea',
        gets.all.map(({ key }) => key),
      ),
    );
    this.push({
      select: this.current(COLUMNS, `key = ANY(${keys}::bytea[])`),
      take: (row) => gets.found(row),
    });
  }

  add(rows: LoadedRows, revision: number | undefined): void {
    const { missing } = rows;
    if (missing.isEmpty) return;
    rows.clearMissing();
    const at = this.revision(revision);
    this.#addKeys(rows, missing, at);
    for (const span of missing.spans) this.#addSpan(rows, span, at);
    for (const range of missing.counts.values()) {
      const [from, to] = [Buffer.from(range.key), Buffer.from(openEnd(range.end) ?? END)];
      this.count(from, to, at, (count) => rows.learnCount(range, count));
    }
    if (missing.leases.size > 0) this.#addLeases(rows, [...missing.leases]);
    for (const lease of missing.leaseKeys) this.#addLeaseKeys(rows, lease);
  }

  async run(session: Session): Promise<void> {
    const selects = this.#parts.map(({ select }, i) => `(SELECT ${i}, ${select})`);
    const text = selects.join(' UNION ALL ');
    const statement = prepared(text, this.values);
    await session.read(statement, (row) => this.#parts[row.int4()]?.take(row));
    for (const { end } of this.#parts) end?.();
  }

  protected push(part: Part): void {
    this.#parts.push(part);
  }

  /** Returns the `at` of the other methods: SQL for a revision, or undefined to read only `live`. */
  protected revision(revision: number | undefined): string | undefined {
    return revision === undefined ? undefined : `${this.value(revision)}::int8`;
  }

  /** Splits keys into the lists that are looked up together. */
  protected groups(keys: Buffer[]): Buffer[][] {
    return keys.length === 0 ? [] : [keys];
  }

  protected logAfter(since: number): string {
    return `log WHERE last > ${this.value(since)}::int8 AND first <= last`;
  }

  protected current(columns: string, where: string): string {
    return `${columns} FROM live WHERE ${where}`;
  }

  protected versions(at: string | undefined, columns: string, where: string, order = ''): string {
    return `k.* FROM (${sourceAt(at, columns, where, order)}) AS k`;
  }

  protected span(
    { from, to, reverse, limit, values }: WantedSpan,
    at: string | undefined,
    handlers: Omit<Part, 'select'>,
  ): void {
    const order = `ORDER BY key ${reverse ? 'DESC' : 'ASC'} LIMIT ${limit}`;
    const columns = values ? COLUMNS : WITHOUT_VALUE;
    this.push({ select: this.versions(at, columns, this.#between(from, to), order), ...handlers });
  }

  protected count(
    from: Buffer,
    to: Buffer,
    at: string | undefined,
    take: (count: number) => void,
  ): void {
    const [start, end] = [`${this.value(from)}::bytea`, `${this.value(to)}::bytea`];
    const count = countIn(start, end, at, (first, behind) => {
      const where = `key >= ${first} AND key < ${behind}`;
      return `(SELECT count(*) FROM (${sourceAt(at, '1', where)}) AS c)`;
    });
    this.push({
      select: `${numbers('c.count')} FROM (${count}) AS c`,
      take: (row) => take(Number(numbersOf(row)[0])),
    });
  }

  protected value(value: SqlValue): string {
    return `$${this.values.push(value)}`;
  }

  #between(from: Uint8Array, to: Uint8Array | undefined): string {
    const start = `key >= ${this.value(Buffer.from(from))}::bytea`;
    return to === undefined ? start : `${start} AND key < ${this.value(Buffer.from(to))}::bytea`;
  }

  #addKeys(rows: LoadedRows, missing: MissingRows, at: string | undefined): void {
    const all = [...missing.keys.values()];
    rows.learnAsked(missing.keys);
    for (const withValue of [true, false]) {
      const keys = all.filter(({ value }) => value === withValue).map(({ key }) => key as Buffer);
      const columns = withValue ? COLUMNS : WITHOUT_VALUE;
      for (const group of this.groups(keys)) {
        const where = `key = ANY(${this.value(arrayOf('bytea', group))}::bytea[])`;
        this.push({
          select: this.versions(at, columns, where),
          take: (row) => rows.learnKey(keyOf(row)),
        });
      }
    }
  }

  #addSpan(rows: LoadedRows, span: WantedSpan, at: string | undefined): void {
    const { from, to, reverse, limit, sink } = span;
    let count = 0;
    let last: Buffer | undefined;
    this.span(span, at, {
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

  #addLeases(rows: LoadedRows, ids: bigint[]): void {
    const where = `id = ANY(${this.value(ids)}::int8[])`;
    for (const id of ids) rows.learnNoLease(id);
    this.push({
      select: `${numbers('id', 'ttl')} FROM lease WHERE ${where}`,
      take: (row) => {
        const [id, ttl] = numbersOf(row);
        rows.learn('leases', idKey(id), encodeLease({ id, ttl, remainingTtl: 0 }));
      },
    });
  }

  /** Also loads the keys' rows, because the caller is about to delete them. */
  #addLeaseKeys(rows: LoadedRows, lease: bigint): void {
    const where = `lease = ${this.value(lease)}::int8 AND lease <> 0`;
    const keys: Buffer[] = [];
    this.push({
      select: this.current(WITHOUT_VALUE, where),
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
