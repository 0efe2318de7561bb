import { nameOf } from '#base/bytes.ts';
import { numbersOf, versionValue } from '../../storage/schema/current.ts';
import {
  encodePut,
  previousMain,
  previousSub,
  revisionKey,
  revisionMain,
  revisionUserKey,
} from '../../storage/schema/revisions.ts';
import { arrayOf } from '../binary.ts';
import { BATCH_NAME, decodeBatchName } from '../head.ts';
import type { Session, Statement } from '../session.ts';
import { keyOf, VERSION_COLUMNS } from '../version-rows.ts';
import { decodeEvents, type LogEvent } from './log-events.ts';

/** The number of log rows per page. A row holds at most a megabyte, or one large transaction. */
export const PAGE_ROWS = 16;

/** As in etcd, revision 1 has no changes, but a watch may start there. */
const FIRST_CHANGE = 2;

/** The events of consecutive, complete revisions. */
export interface LogPage {
  /** The page contains every revision from `first` to `last`. */
  first: number;
  last: number;
  /** The sequence number of the commit that wrote `last`. */
  sequence: number;
  /** Identifies the row of `last`, as in `Head`. */
  lastBatch: string;
  events: LogEvent[];
  /** `Head.settings` at the time of the read. */
  settings: number;
}

/** Returns the changes from a revision on, or undefined if the log has none. */
export async function readPage(session: Session, from: number): Promise<LogPage | undefined> {
  const statement = {
    name: 'log',
    text:
      `SELECT first, last, events, (SELECT settings FROM head), turn, ${BATCH_NAME} FROM log ` +
      `WHERE last >= $1 AND first <= last ORDER BY last, turn LIMIT ${PAGE_ROWS}`,
    values: [from],
  };
  return joinRows(await readLogRows(session, statement), from);
}

/** Runs a statement with the columns of `readPage`, and returns each row as a page. */
export async function readLogRows(session: Session, statement: Statement): Promise<LogPage[]> {
  const rows: LogPage[] = [];
  await session.read(statement, (row) => {
    const [first, last] = [row.number(), row.number()];
    const events = decodeEvents(Buffer.from(row.bytes() ?? []));
    const [settings, sequence] = [row.number(), row.number()];
    rows.push({ first, last, events, settings, sequence, lastBatch: decodeBatchName(row) });
  });
  return rows;
}

export function joinRows(rows: readonly LogPage[], from: number): LogPage | undefined {
  const [start] = rows;
  const end = rows.at(-1);
  if (start === undefined || end === undefined) return undefined;
  const { first, settings } = start;
  return {
    first: first === FIRST_CHANGE ? from : Math.max(first, from),
    last: end.last,
    sequence: end.sequence,
    lastBatch: end.lastBatch,
    events: rows
      .flatMap(({ events }) => events)
      .filter(({ eventKey }) => revisionMain(eventKey) >= from),
    settings,
  };
}

/** Replaced versions, as rows of `revisions`, by revision key. */
export type ReplacedVersions = Map<string, LogEvent>;

/** Reads the versions that these events replaced, except those that are compacted. */
export async function readReplaced(
  session: Session,
  events: readonly LogEvent[],
  isSharded: boolean,
): Promise<ReplacedVersions> {
  const replacing = events.filter(({ row }) => previousMain(row) > 0);
  const found: ReplacedVersions = new Map();
  if (replacing.length === 0) return found;
  const statement = {
    ...(isSharded ? {} : { name: 'replaced' }),
    text:
      `SELECT r.i, ${VERSION_COLUMNS.map((column) => `p.${column}`).join(', ')} ` +
      'FROM unnest($1::int4[], $2::bytea[], $3::int8[]) AS r(i, key, modified) ' +
      'JOIN past AS p ON p.key = r.key AND p.modified = r.modified' +
      // This lets the coordinator skip shards.
      (isSharded ? ' WHERE p.key = ANY($2) AND p.modified = ANY($3)' : ''),
    values: [
      arrayOf('int4', [...replacing.keys()]),
      arrayOf(
        'bytea',
        replacing.map(({ row }) => revisionUserKey(row)),
      ),
      arrayOf(
        'int8',
        replacing.map(({ row }) => previousMain(row)),
      ),
    ],
  };
  await session.read(statement, (reader) => {
    const { row } = replacing[reader.int4()] as LogEvent;
    const { key, version } = keyOf(reader);
    const eventKey = revisionKey(previousMain(row), previousSub(row));
    const replaced = encodePut(key, versionValue(version), numbersOf(version), 0, 0);
    found.set(nameOf(eventKey), { eventKey, row: replaced });
  });
  return found;
}
