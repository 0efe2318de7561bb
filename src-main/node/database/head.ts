import { assert } from '#base/assert.ts';
import type { RowReader } from './binary.ts';
import { SHARDED_FORMAT } from './schema.ts';
import type { Session } from './session.ts';

/** A copy of the row of `head`, which orders all writes. */
export interface Head {
  /** The commit sequence number, stored in the column `turn`. Every write increments it. */
  sequence: number;
  revision: number;
  /** -1 if nothing has been compacted, as in etcd. */
  compacted: number;
  /** The sequence number of the last change to users, roles or alarms. */
  settings: number;
  /**
   * Identifies the newest row of `log` as "last turn batch"; empty if there is none. A failover can reuse sequence
   * numbers and revisions, but a batch id is random and so belongs to one history.
   */
  lastBatch: string;
  /** Identifies the tables. It changes when a dump is restored or they are sharded, also under open connections. */
  table: number;
}

export const HEAD_MISSING = 'the table head has no row';

/** An expression for `lastBatch`, over a row of `log`. */
export const BATCH_NAME = "concat_ws(' ', log.last, log.turn, log.batch)::bytea";
export const LAST_BATCH: string = `(SELECT ${BATCH_NAME} FROM log ORDER BY last DESC, turn DESC LIMIT 1)`;
export const HEAD_TABLE: string = `(head.tableoid::int4 # (head.format = ${SHARDED_FORMAT})::int4)`;
/** The columns that `decodeHead` reads. */
export const HEAD_COLUMNS: string = `turn, revision, compacted, settings, ${LAST_BATCH}, ${HEAD_TABLE}`;

export function isSameHead(a: Head, b: Head): boolean {
  return a.sequence === b.sequence && a.lastBatch === b.lastBatch && a.table === b.table;
}

export function batchName(last: number, sequence: number, id: string): string {
  return `${last} ${sequence} ${id}`;
}

export function decodeBatchName(row: RowReader): string {
  return row.bytes()?.toString('latin1') ?? '';
}

export function decodeHead(row: RowReader): Head {
  const [sequence, revision, compacted] = [row.number(), row.number(), row.number()];
  const [settings, lastBatch, table] = [row.number(), decodeBatchName(row), row.int4()];
  return { sequence, revision, compacted, settings, lastBatch, table };
}

/** Most reads need only this statement. */
const HEAD = { name: 'head', text: `SELECT ${HEAD_COLUMNS} FROM head` };

export async function readHead(session: Session): Promise<Head> {
  let head: Head | undefined;
  await session.read(HEAD, (row) => {
    head = decodeHead(row);
  });
  assert(head !== undefined, HEAD_MISSING);
  return head;
}
