/*
 * Converts the tables of schema.ts to the sharded format:
 * - `live` and `past` are distributed by key, and colocated.
 * - `event_log` has the former rows of `log`, distributed by revision. It gets no row for a commit without events.
 * - `log` stays on the coordinator and only names the newest commits. Without its other columns, the batches of a node
 *   that expects unsharded tables fail.
 * - `head.written_keys` and `head.written_rows` describe the newest commit; see shards.ts.
 */
import { CodedError } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { shardingMessage } from '#messages/sharding.ts';
import { RETAINED_COMMITS } from '../history-cleaner.ts';
import { SHARDED_FORMAT } from '../schema.ts';
import type { Session, Statement } from '../session.ts';

/** A running node reports every three seconds. */
const SILENT_SECONDS = 10;

const NOT_SHARDED =
  'the database has Citus, but all keys are stored on its coordinator; stop all nodes and start one with --shard-database';

/** Citus otherwise opens further connections to a worker for a slow statement, and closes them after it. */
export const ONE_CONNECTION_PER_WORKER: Statement = {
  text:
    "SELECT set_config(name, '1', false) FROM (VALUES ('citus.max_adaptive_executor_pool_size')) AS s(name) " +
    'WHERE current_setting(name, true) IS NOT NULL',
};

const STATE =
  "SELECT turn = 0, EXISTS (SELECT FROM pg_extension WHERE extname = 'citus'), " +
  "EXISTS (SELECT FROM pg_inherits JOIN pg_class AS c ON c.oid = inhrelid WHERE inhparent = 'live'::regclass AND relkind = 'f') " +
  'FROM head';

const DISTRIBUTION = {
  live: "'key', colocate_with => 'none'",
  past: "'key', colocate_with => 'live'",
  event_log: "'last', colocate_with => 'none'",
};

export async function isSharded(session: Session): Promise<boolean> {
  const [[format] = []] = await session.run({ text: 'SELECT format FROM head' });
  return Number(format) === SHARDED_FORMAT;
}

/**
 * Shards the tables on request, or if they are on Citus and still unused. Tables that were distributed by hand are converted
 * too, because reads would otherwise see parts of commits. Returns true if the tables are sharded.
 */
export async function shardIfDue(
  session: Session,
  isRequested: boolean,
  logger: Logger,
): Promise<boolean> {
  if (await isSharded(session)) return true;
  const [[isUnused, isCitus, isForeign] = []] = (await session.run({ text: STATE })).map((row) =>
    row.map((value) => value === 't'),
  );
  if (!isCitus && !isForeign) {
    if (!isRequested) return false;
    throw new CodedError('DatabaseUnusable', shardingMessage('noCitus'), {
      hint: shardingMessage('noCitusHint'),
    });
  }
  const isRequired = isRequested || isForeign || (await isDistributed(session, 'live'));
  if (!isRequired && (!isUnused || (await runningNodes(session)).length > 0)) {
    // Another node may have converted the tables meanwhile.
    if (await isSharded(session)) return true;
    logger.warn(NOT_SHARDED);
    return false;
  }
  await session.run({ text: 'BEGIN' });
  await session.run({ text: 'LOCK TABLE head' });
  if (!(await isSharded(session))) {
    await refuseRunningNodes(session);
    logger.info('sharding the tables');
    await convert(session, isCitus === true);
  }
  await session.run({ text: 'COMMIT' });
  return true;
}

async function runningNodes(session: Session): Promise<string[]> {
  const rows = await session.run({
    text: `SELECT name FROM node WHERE seen > now() - interval '${SILENT_SECONDS} seconds' ORDER BY name`,
  });
  return rows.map(([name]) => name ?? '');
}

async function refuseRunningNodes(session: Session): Promise<void> {
  const names = (await runningNodes(session)).join(', ');
  if (names === '') return;
  throw new CodedError('DatabaseInUse', shardingMessage('nodesRunning', { names }), {
    hint: shardingMessage('nodesRunningHint', { seconds: SILENT_SECONDS }),
  });
}

async function isDistributed(session: Session, table: string): Promise<boolean> {
  const text =
    "SELECT 1 FROM pg_dist_partition WHERE logicalrelid = $1::regclass AND partmethod = 'h'";
  return (await session.run({ text, values: [table] })).length > 0;
}

async function convert(session: Session, isCitus: boolean): Promise<void> {
  const run = (text: string) => session.run({ text });
  await run('CREATE TABLE IF NOT EXISTS event_log (LIKE log INCLUDING ALL)');
  // Every read looks for versions that were replaced after its revision.
  await run('CREATE INDEX IF NOT EXISTS past_until ON past (until)');
  for (const [table, how] of isCitus ? Object.entries(DISTRIBUTION) : []) {
    if (!(await isDistributed(session, table)))
      await run(`SELECT create_distributed_table('${table}', ${how})`);
  }
  await run('INSERT INTO event_log SELECT * FROM log WHERE first <= last');
  await run(
    'CREATE TABLE newest_commits AS SELECT last, turn, first, batch FROM log ' +
      `ORDER BY last DESC, turn DESC LIMIT ${RETAINED_COMMITS}`,
  );
  await run('TRUNCATE log');
  await run('ALTER TABLE log DROP COLUMN events, DROP COLUMN moved, DROP COLUMN moved_at');
  await run('INSERT INTO log TABLE newest_commits');
  await run('DROP TABLE newest_commits');
  await run(
    'ALTER TABLE head ADD COLUMN written_keys bytea[], ADD COLUMN written_rows int8 NOT NULL DEFAULT 0',
  );
  await run(`UPDATE head SET format = ${SHARDED_FORMAT}`);
  for (const table of isCitus ? ['live', 'past'] : []) {
    await run(`SELECT truncate_local_data_after_distributing_table('${table}')`);
  }
}
