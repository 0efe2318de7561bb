import { nameOf } from '#base/bytes.ts';
import {
  currentCreate,
  currentLease,
  currentMod,
  currentSub,
  currentVersion,
  versionValue,
} from '../../storage/schema/current.ts';
import { idKey } from '../../storage/schema/numbers.ts';
import {
  isDelete,
  previousMain,
  revisionMain,
  revisionUserKey,
  versionOf,
} from '../../storage/schema/revisions.ts';
import { decodeLease } from '../../storage/schema/small-tables.ts';
import { arrayOf, type Element } from '../binary.ts';
import { prepared } from '../connections.ts';
import { HEAD_TABLE, type Head } from '../head.ts';
import type { LoadedRows } from '../load/loaded-rows.ts';
import { encodeEvents, isMove, type LogEvent, withoutInnerVersions } from '../log/log-events.ts';
import type { SqlValue, Statement } from '../session.ts';
import { SETTINGS } from '../settings.ts';
import { VERSION_COLUMNS } from '../version-rows.ts';
import type { Applied } from './applying.ts';

/** A version of a key: a row of `live`, or of `past` if `until` is set. */
interface Version {
  key: Buffer;
  bytes: Buffer;
  until: number;
}

/** The net effect of a batch on each key. */
interface KeyChanges {
  /** Keys that exist in the database, with the revision that replaced them. */
  replaced: { key: Buffer; until: number }[];
  /** Versions that were both created and replaced within the batch. */
  passed: Version[];
  deleted: Buffer[];
  made: Version[];
  changed: Version[];
}

interface Latest extends Version {
  isInDatabase: boolean;
  isDeleted: boolean;
  main: number;
}

export function changesOf(events: readonly LogEvent[]): KeyChanges {
  const latest = new Map<string, Latest>();
  const replaced: KeyChanges['replaced'] = [];
  const passed: Version[] = [];
  for (const { eventKey, row } of events) {
    const key = revisionUserKey(row);
    const name = nameOf(key);
    const main = revisionMain(eventKey);
    const before = latest.get(name);
    const isInDatabase = before?.isInDatabase ?? previousMain(row) > 0;
    if (before === undefined) {
      if (isInDatabase) replaced.push({ key, until: main });
    } else if (!before.isDeleted && before.main < main) passed.push({ ...before, until: main });
    const isDeleted = isDelete(row);
    const bytes = isDeleted ? row : versionOf(row);
    latest.set(name, { key, bytes, until: 0, isInDatabase, isDeleted, main });
  }
  const all = [...latest.values()];
  const left = all.filter(({ isDeleted }) => !isDeleted);
  return {
    replaced,
    passed,
    deleted: all.filter((one) => one.isDeleted && one.isInDatabase).map(({ key }) => key),
    made: left.filter(({ isInDatabase }) => !isInDatabase),
    changed: left.filter(({ isInDatabase }) => isInDatabase),
  };
}

const VERSION_TYPES = ['bytea', 'bytea', 'int8', 'int8', 'int4', 'int8', 'int8'] as const;

/** Returns the created and deleted keys with their revisions. A deletion has a negative revision. */
export function movesOf(events: readonly LogEvent[]): { keys: Buffer[]; at: number[] } {
  const moves = events.filter(isMove);
  return {
    keys: moves.map(({ row }) => revisionUserKey(row)),
    at: moves.map(({ eventKey, row }) => (isDelete(row) ? -1 : 1) * revisionMain(eventKey)),
  };
}

/** Transposes versions into one array per column. */
function columnsOf(versions: readonly Version[]): Column[] {
  return [
    versions.map(({ key }) => key),
    versions.map(({ bytes }) => versionValue(bytes)),
    versions.map(({ bytes }) => currentCreate(bytes)),
    versions.map(({ bytes }) => currentMod(bytes)),
    versions.map(({ bytes }) => currentSub(bytes)),
    versions.map(({ bytes }) => currentVersion(bytes)),
    versions.map(({ bytes }) => currentLease(bytes)),
  ];
}

type Column = readonly (Buffer | number | bigint)[];

/** Builds one statement whose parts write only if `head` still has the expected commit sequence number. */
export class BatchStatement {
  readonly #parts: string[] = [];
  readonly #values: SqlValue[] = [];

  value(value: SqlValue): string {
    return `$${this.#values.push(value)}`;
  }

  /** Adds a part. It can join `h`, which holds the updated row of `head`, or no row if the check failed. */
  add(sql: string): void {
    this.#parts.push(`p${this.#parts.length} AS (${sql})`);
  }

  /** Returns a FROM expression for rows that are given column by column. */
  rows(columns: readonly Column[], types: readonly Element[]): string {
    const lists = columns.map((column, i) => this.list(column, types[i] as Element));
    return `unnest(${lists.join(', ')})`;
  }

  /** Returns a FROM expression with the columns VERSION_COLUMNS and, if `hasUntil`, `until`. */
  versions(versions: readonly Version[], hasUntil = false): string {
    const columns = columnsOf(versions);
    if (!hasUntil) return this.rows(columns, VERSION_TYPES);
    return this.rows([...columns, versions.map(({ until }) => until)], [...VERSION_TYPES, 'int8']);
  }

  /** Returns a statement without parts. */
  only(text: string): Statement {
    return { text, values: this.#values };
  }

  list(values: Column, type: Element): string {
    return `${this.value(arrayOf(type, values))}::${type}[]`;
  }

  end(head: string, last: string): Statement {
    const text = `${[`WITH h AS (${head})`, ...this.#parts].join(', ')} ${last}`;
    return prepared(text, this.#values);
  }
}

function addKeys(statement: BatchStatement, changes: KeyChanges): void {
  const { replaced, passed, deleted, made, changed } = changes;
  const all = VERSION_COLUMNS.join(', ');
  if (replaced.length > 0) {
    const columns = [replaced.map(({ key }) => key), replaced.map(({ until }) => until)];
    const rows = statement.rows(columns, ['bytea', 'int8']);
    statement.add(
      `INSERT INTO past (until, ${all}) ` +
        `SELECT r.until, ${VERSION_COLUMNS.map((column) => `l.${column}`).join(', ')} FROM h ` +
        `CROSS JOIN ${rows} AS r(key, until) JOIN live AS l ON l.key = r.key`,
    );
  }
  if (passed.length > 0) {
    const rows = statement.versions(passed, true);
    statement.add(`INSERT INTO past (${all}, until) SELECT r.* FROM h, ${rows} AS r`);
  }
  if (deleted.length > 0) {
    const rows = statement.rows([deleted], ['bytea']);
    statement.add(`DELETE FROM live USING h, ${rows} AS r(key) WHERE live.key = r.key`);
  }
  if (made.length > 0) {
    const rows = statement.versions(made);
    statement.add(`INSERT INTO live (${all}) SELECT r.* FROM h, ${rows} AS r`);
  }
  if (changed.length > 0) {
    const rows = statement.versions(changed);
    const set = VERSION_COLUMNS.slice(1).map((column) => `${column} = r.${column}`);
    statement.add(
      `UPDATE live SET ${set.join(', ')} FROM h, ${rows} AS r(${all}) WHERE live.key = r.key`,
    );
  }
}

/** Updates the key counts. A key belongs to the last block that starts at or before it. */
export function addCounts(statement: BatchStatement, moved: string, at: string): void {
  statement.add(
    'UPDATE block SET keys = keys + c.change FROM h, (' +
      'SELECT b.start, sum(CASE WHEN m.at > 0 THEN 1 ELSE -1 END) AS change ' +
      `FROM unnest(${moved}, ${at}) AS m(key, at) CROSS JOIN LATERAL (` +
      'SELECT start FROM block WHERE start <= m.key ORDER BY start DESC LIMIT 1) AS b ' +
      'GROUP BY b.start) AS c WHERE block.start = c.start',
  );
}

function addLeases(statement: BatchStatement, rows: LoadedRows): void {
  const leases = new Map<string, Buffer | null>();
  for (const { table, key, value } of rows.written) {
    if (table === 'leases') leases.set(nameOf(key), value as Buffer | null);
  }
  const granted = [...leases.values()].filter((row) => row !== null).map(decodeLease);
  const ended = [...leases].filter(([, row]) => row === null);
  if (ended.length > 0) {
    const ids = ended.map(([name]) => Buffer.from(name, 'latin1').readBigInt64BE());
    const list = statement.rows([ids], ['int8']);
    statement.add(`DELETE FROM lease USING h, ${list} AS r(id) WHERE lease.id = r.id`);
  }
  if (granted.length > 0) {
    const columns = [granted.map(({ id }) => signed(id)), granted.map(({ ttl }) => ttl)];
    const list = statement.rows(columns, ['int8', 'int8']);
    statement.add(
      "INSERT INTO lease SELECT r.id, r.ttl, now() + r.ttl * interval '1 second', false " +
        `FROM h, ${list} AS r(id, ttl) ON CONFLICT (id) DO UPDATE ` +
        'SET ttl = excluded.ttl, expires = excluded.expires, ending = false',
    );
  }
}

/** PostgreSQL has only signed integers. */
function signed(id: bigint): bigint {
  return idKey(id).readBigInt64BE();
}

/** Returns true if any setting changed. */
function addSettings(statement: BatchStatement, rows: LoadedRows): boolean {
  const latest = new Map(
    rows.written
      .filter(({ table }) => SETTINGS.has(table))
      .map((fact) => [`${fact.table} ${nameOf(fact.key)}`, fact]),
  );
  for (const { table, key, value } of latest.values()) {
    const kind = `${statement.value(table)}::text`;
    const name = `${statement.value(key as Buffer)}::bytea`;
    statement.add(
      value === null
        ? `DELETE FROM setting USING h WHERE kind = ${kind} AND key = ${name}`
        : `INSERT INTO setting SELECT ${kind}, ${name}, ${statement.value(value as Buffer)}::bytea ` +
            'FROM h ON CONFLICT (kind, key) DO UPDATE SET value = excluded.value',
    );
  }
  return latest.size > 0;
}

/** A batch to be written. `head` is the state that it was applied to. */
export interface Batch extends Pick<Applied, 'revision' | 'compacted'> {
  id: string;
  head: Head;
  rows: LoadedRows;
}

export function changesNothing({ head, compacted, rows }: Batch): boolean {
  return rows.events.length === 0 && rows.written.length === 0 && compacted === head.compacted;
}

/** Adds the changes to leases and settings, and returns the UPDATE of `head`, with `more` among its assignments. */
export function updateHead(
  statement: BatchStatement,
  { head, revision, compacted, rows }: Batch,
  ...more: string[]
): string {
  const set = [
    'turn = turn + 1',
    `revision = ${statement.value(revision)}`,
    `compacted = ${statement.value(compacted)}`,
    ...more,
  ];
  // A restored database can reach the same sequence number again, but the revision is advanced then.
  const seen =
    `turn = ${statement.value(head.sequence)} AND revision = ${statement.value(head.revision)} ` +
    `AND ${HEAD_TABLE} = ${statement.value(head.table)}`;
  addLeases(statement, rows);
  if (addSettings(statement, rows)) set.push('settings = turn + 1');
  return `UPDATE head SET ${set.join(', ')} WHERE one = 1 AND ${seen} RETURNING turn`;
}

/**
 * Returns the statement that writes a batch. It takes effect, and returns a row, only if no other write has committed
 * since `head` was read.
 */
export function statementOf(batch: Batch): Statement {
  const { id, head, revision, rows } = batch;
  const statement = new BatchStatement();
  addKeys(statement, changesOf(rows.events));
  const update = updateHead(statement, batch);
  const moves = movesOf(rows.events);
  const moved = statement.list(moves.keys, 'bytea');
  const movedAt = statement.list(moves.at, 'int8');
  if (moves.at.length > 0) addCounts(statement, moved, movedAt);
  const log = [
    `${statement.value(revision)}::int8`,
    'h.turn',
    `${statement.value(head.revision + 1)}::int8`,
    `${statement.value(id)}::uuid`,
    `${statement.value(encodeEvents(withoutInnerVersions(rows.events)))}::bytea`,
    ...[moved, movedAt],
  ];
  return statement.end(
    update,
    `INSERT INTO log (last, turn, first, batch, events, moved, moved_at) SELECT ${log.join(', ')} FROM h RETURNING turn`,
  );
}
