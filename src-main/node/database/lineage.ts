/* Checks that a database still has the history that a node has served, and makes a loss visible to clients. */
import { randomBytes, randomUUID } from 'node:crypto';
import { assert } from '#base/assert.ts';
import { RefusedConnection } from './errors.ts';
import { decodeHead, HEAD_COLUMNS, HEAD_MISSING, type Head } from './head.ts';
import { BUMPED, divergence, REVISION_BUMP } from './head-tracker.ts';
import { RETAINED_COMMITS } from './history-cleaner.ts';
import { type ClusterIdentity, requireCompleteTables, SHARDED_FORMAT } from './schema.ts';
import type { Session } from './session.ts';

/** The identity and history of a node's database. It survives a reset of the node. */
export interface Lineage extends ClusterIdentity {
  head: Head;
  /** The value of `INSTANCE` where the history was last verified. */
  instance: string;
}

export interface Comparison {
  instance: string;
  /** As in `Head`. */
  table: number;
  isSharded: boolean;
  /** Undefined if the database has everything that the node has seen. */
  mismatch: { reason: string; cause: 'lost' | 'unverified' } | undefined;
}

/** Changes with every server restart, failover and restore. Commits cannot be lost while it stays the same. */
const INSTANCE =
  "concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), 'head'::regclass::oid, " +
  '(SELECT oid FROM pg_database WHERE datname = current_database()))::bytea';

const COMPARE =
  `SELECT ${HEAD_COLUMNS}, cluster, secret, format, ${INSTANCE}, ` +
  '(SELECT batch::text FROM log WHERE last = $1 AND turn = $2) FROM head';

/** Throws RefusedConnection if the database belongs to another cluster, which must be neither served nor changed. */
export async function compareHistory(session: Session, known: Lineage): Promise<Comparison> {
  await requireCompleteTables(session);
  const [last = '0', sequence = '0', batch] = known.head.lastBatch.match(/\S+/g) ?? [];
  let comparison: Comparison | undefined;
  await session.read({ text: COMPARE, values: [last, sequence] }, (row) => {
    const head = decodeHead(row);
    if (BigInt.asUintN(64, row.int8()) !== known.clusterId) {
      throw new RefusedConnection(
        'the database now holds a different cluster',
        'restore the original database, or restart the node to serve this one',
      );
    }
    const isBumped = row.bytes()?.equals(known.secret) !== true;
    const isSharded = row.int4() === SHARDED_FORMAT;
    const instance = String(row.bytes());
    const stored = row.bytes()?.toString();
    const mayBeCompacted =
      stored === undefined &&
      (isSharded || head.compacted > Number(last)) &&
      head.sequence - RETAINED_COMMITS > Number(sequence);

    const reason = isBumped ? BUMPED : divergence(known.head, head, known.head.sequence);
    comparison = { instance, table: head.table, isSharded, mismatch: undefined };
    if (reason !== undefined) comparison.mismatch = { reason, cause: 'lost' };
    else if (stored !== batch && !(mayBeCompacted && instance === known.instance)) {
      comparison.mismatch = {
        reason: `the database does not have the commit of revision ${last} that this node has seen`,
        cause: mayBeCompacted ? 'unverified' : 'lost',
      };
    }
  });
  assert(comparison !== undefined, HEAD_MISSING);
  return comparison;
}

/*
 * The row in `log` lets watches start at the new revision. The new secret invalidates tokens, which name users and auth
 * revisions that may have been lost. Lease renewals may have been lost too, so every lease gets its full TTL again.
 */
const bump = (columns: string, values: string) =>
  'WITH h AS (UPDATE head SET turn = turn + 1, secret = $2, ' +
  `revision = greatest(revision, $1::int8) + ${REVISION_BUMP}, ` +
  `compacted = greatest(revision, $1::int8) + ${REVISION_BUMP} ` +
  'WHERE compacted <= $1::int8 + 1 RETURNING turn, revision), ' +
  's AS (UPDATE sweep SET since = now() FROM h) ' +
  `INSERT INTO log (last, turn, first, batch${columns}) ` +
  `SELECT revision, turn, revision, $3::uuid${values} FROM h RETURNING last`;

/** The workers may still have commits that the coordinator has lost, so the keys are counted again. */
const AFTER_SHARDED_BUMP = [
  'UPDATE head SET written_rows = 0',
  "INSERT INTO event_log SELECT log.*, '', '{}', '{}' FROM log ORDER BY last DESC LIMIT 1",
  'DELETE FROM block',
  "INSERT INTO block SELECT '', count(*) FROM live",
];

/**
 * Advances the revision and marks it compacted, like `etcdutl snapshot restore --bump-revision --mark-compacted`, and returns
 * it. Does nothing if a watch that resumes after `seenRevision` already fails, so only the first node to notice a loss does it.
 */
export async function bumpRevision(
  session: Session,
  seenRevision: number,
  isSharded: boolean,
): Promise<number | undefined> {
  const values = [seenRevision, randomBytes(32), randomUUID()];
  const text = isSharded ? bump('', '') : bump(', events, moved, moved_at', ", '', '{}', '{}'");
  await session.run({ text: 'BEGIN' });
  const [row] = await session.run({ text, values });
  if (row !== undefined && isSharded)
    for (const text of AFTER_SHARDED_BUMP) await session.run({ text });
  await session.run({ text: 'COMMIT' });
  return row && Number(row[0]);
}
