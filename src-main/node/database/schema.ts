import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { CodedError } from '#base/errors.ts';
import { databaseMessage } from '#messages/database.ts';
import { splitBlocks } from './blocks.ts';
import { bytesOf, idOf } from './columns.ts';
import { isConflict, RefusedConnection } from './errors.ts';
import type { Session } from './session.ts';
import { refuseWorker } from './sharded/workers.ts';

/** Incremented when older nodes can no longer use the tables. Format 2 added `block`. */
const FORMAT = 2;
/** Format 2 after sharded/convert.ts. */
export const SHARDED_FORMAT = 3;

/**
 * - `head` has one row, which every writer locks first. `turn` is the commit sequence number, `settings` is the
 * sequence
 *   number of the last change to users, roles or alarms, and `secret` signs auth tokens.
 * - `past` holds replaced versions, each with the revision that replaced it.
 * - `log` has one row per commit, with its events encoded as in storage/schema/revisions.ts. From revision
 *   `head.counted` on, `moved` lists the created and deleted keys and `moved_at` their revisions (negative for deletions).
 * - blocks.ts describes `block`.
 */
const TABLES = [
  `head (one int PRIMARY KEY, turn int8 NOT NULL, revision int8 NOT NULL, compacted int8 NOT NULL,
    settings int8 NOT NULL, cluster int8 NOT NULL, secret bytea NOT NULL, format int4 NOT NULL,
    counted int8 NOT NULL DEFAULT 0)`,
  `live (key bytea NOT NULL, created int8 NOT NULL, modified int8 NOT NULL, version int8 NOT NULL,
    lease int8 NOT NULL, sub int4 NOT NULL, value bytea NOT NULL, PRIMARY KEY (key %))`,
  `past (key bytea NOT NULL, modified int8 NOT NULL, until int8 NOT NULL, created int8 NOT NULL,
    version int8 NOT NULL, lease int8 NOT NULL, sub int4 NOT NULL, value bytea NOT NULL,
    PRIMARY KEY (key %, modified))`,
  `log (last int8 NOT NULL, turn int8 NOT NULL, first int8 NOT NULL, batch uuid NOT NULL, events bytea NOT NULL,
    moved bytea[] NOT NULL, moved_at int8[] NOT NULL, PRIMARY KEY (last %, turn))`,
  `block (start bytea NOT NULL, keys int8 NOT NULL, PRIMARY KEY (start %))`,
  `lease (id int8 PRIMARY KEY, ttl int8 NOT NULL, expires timestamptz NOT NULL, ending boolean NOT NULL)`,
  `setting (kind text NOT NULL, key bytea NOT NULL, value bytea NOT NULL, PRIMARY KEY (kind, key))`,
  `node (id int8 PRIMARY KEY, name text NOT NULL, client_urls text NOT NULL, seen timestamptz NOT NULL)`,
  `sweep (one int PRIMARY KEY, node int8 NOT NULL, at timestamptz NOT NULL, since timestamptz NOT NULL,
    cleaned int8 NOT NULL)`,
];

export const TABLE_NAMES: readonly string[] = TABLES.map((table) =>
  table.slice(0, table.indexOf(' ')),
);

const FIRST_ROWS = [
  `INSERT INTO head VALUES (1, 0, 1, -1, 0, $1, $2, ${FORMAT}) ON CONFLICT DO NOTHING`,
  `INSERT INTO sweep VALUES (1, 0, now(), now(), 0) ON CONFLICT DO NOTHING`,
  "INSERT INTO block VALUES ('', 0) ON CONFLICT DO NOTHING",
];

/**
 * The migration from format 1. The last change makes older nodes read-only, because they would not maintain the counts.
 */
const NEW_COLUMNS = [
  'head ADD COLUMN IF NOT EXISTS counted int8 NOT NULL DEFAULT 0',
  "log ADD COLUMN IF NOT EXISTS moved bytea[] NOT NULL DEFAULT '{}'",
  "log ADD COLUMN IF NOT EXISTS moved_at int8[] NOT NULL DEFAULT '{}'",
  'log ALTER COLUMN moved DROP DEFAULT',
];

/** The SQLSTATEs that PostgreSQL can return when two starting nodes create the same table concurrently. */
const MADE_MEANWHILE = new Set(['23505', '42P07', '42710']);
const MAX_TRIES = 50;
/** Longer than the default deadlock_timeout, after which autovacuum gives up its lock. */
const DDL_LOCK_MS = 1_200;

export interface ClusterIdentity {
  clusterId: bigint;
  /** Signs auth tokens. */
  secret: Buffer;
}

/**
 * Rejects another application's tables with names such as `log` or `node`. `head` is created first, so tables without a
 * valid `head` are foreign.
 */
async function refuseForeignTables(session: Session): Promise<void> {
  const rows = await session.run({
    text:
      "SELECT table_name, max(CASE column_name WHEN 'turn' THEN 1 ELSE 0 END) " +
      'FROM information_schema.columns ' +
      'WHERE table_schema = current_schema() AND table_name = ANY($1) GROUP BY table_name',
    values: [TABLE_NAMES],
  });
  if (rows.some(([name, turns]) => name === 'head' && turns === '1')) return;
  await refuseWorker(session);
  if (rows.length === 0) return;
  const names = rows.map(([name]) => name).join(', ');
  throw new CodedError('DatabaseInUse', databaseMessage('foreignTables', { names }), {
    hint: databaseMessage('foreignTablesHint'),
  });
}

/** Lists the schemas in which this user has the tables of a cluster. */
const OUR_SCHEMAS =
  'SELECT nspname FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace ' +
  "JOIN pg_attribute ON attrelid = c.oid WHERE relname = 'head' AND attname = 'turn' " +
  "AND has_table_privilege(session_user, c.oid, 'SELECT') ORDER BY nspname";

/**
 * Returns the schema that has the tables, or that should get them. A changed search_path must not lead to new, empty tables,
 * because authentication would be off in them.
 */
export async function findSchema(session: Session): Promise<string> {
  const names = async (text: string) => (await session.run({ text })).map(([name]) => name ?? '');
  const path = await names('SELECT pg_catalog.unnest(pg_catalog.current_schemas(false))');
  await useSchema(session, 'pg_catalog');
  const ours = await names(OUR_SCHEMAS);
  const schema = path.find((name) =>
    ours.length > 0 ? ours.includes(name) : name !== 'pg_catalog',
  );
  if (schema !== undefined) return schema;
  throw new CodedError(
    'DatabaseUnusable',
    databaseMessage('schemaNotInPath', { name: ours[0] ?? 'public' }),
    { hint: databaseMessage('schemaNotInPathHint') },
  );
}

export async function useSchema(session: Session, schema: string): Promise<void> {
  await session.run({ text: `SET search_path = ${pg.escapeIdentifier(schema)}` });
}

/** A restore adds a table's primary key after its rows. Until then keys would be missing, and authentication would seem to be off. */
export async function requireCompleteTables(session: Session): Promise<void> {
  const complete = await session.run({
    text:
      "SELECT 1 WHERE to_regclass('setting') IS NOT NULL AND NOT EXISTS (" +
      'SELECT FROM unnest($1::text[]) AS name JOIN pg_class AS c ON c.oid = to_regclass(name) ' +
      "WHERE relkind = 'r' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary))",
    values: [TABLE_NAMES],
  });
  if (complete.length === 0)
    throw new RefusedConnection(
      databaseMessage('tablesIncomplete'),
      databaseMessage('finishRestore'),
    );
}

/** A first start that was interrupted leaves some tables, but `head` has no row then. */
async function refuseIncompleteTables(session: Session): Promise<void> {
  const [[hasHead, hasSetting] = []] = await session.run({
    text: "SELECT to_regclass('head') IS NOT NULL, to_regclass('setting') IS NOT NULL",
  });
  const rows = hasHead === 't' ? await session.run({ text: 'SELECT 1 FROM head' }) : [];
  if (hasSetting === 't' || rows.length > 0) await requireCompleteTables(session);
}

/** Creates or migrates the tables, and returns the cluster's identity. */
export async function openSchema(session: Session): Promise<ClusterIdentity> {
  await refuseForeignTables(session);
  await refuseIncompleteTables(session);
  await createMissing(session);
  const [head = '', ...others] = FIRST_ROWS;
  await session.run({ text: head, values: [randomBytes(8).readBigInt64BE(), randomBytes(32)] });
  for (const text of others) await session.run({ text });
  await bringUpToDate(session);
  const [[cluster, secret, format] = []] = await session.run({
    text: 'SELECT cluster, secret, format FROM head',
  });
  if (![FORMAT, SHARDED_FORMAT].includes(Number(format))) {
    throw new CodedError(
      'DatabaseFormat',
      databaseMessage('unsupportedFormat', { format: String(format), supported: SHARDED_FORMAT }),
      { hint: databaseMessage('unsupportedFormatHint') },
    );
  }
  return { clusterId: BigInt.asUintN(64, idOf(cluster)), secret: bytesOf(secret) };
}

/** Sends no DDL for what exists: even with IF NOT EXISTS it needs ownership, and a lock behind which writers queue. */
async function createMissing(session: Session): Promise<void> {
  const [[version = ''] = []] = await session.run({ text: 'SELECT version()' });
  // YugabyteDB hashes the first key column by default, which would make range reads visit every tablet.
  const order = /yugabyte|-YB-/i.test(version ?? '') ? 'ASC' : '';
  const rows = await session.run({
    text: 'SELECT name FROM unnest($1::text[]) AS name WHERE to_regclass(name) IS NULL',
    values: [[...TABLE_NAMES, 'live_lease']],
  });
  const missing = new Set(rows.map(([name]) => name));
  for (const [i, table] of TABLES.entries()) {
    if (missing.has(TABLE_NAMES[i]))
      await make(session, `CREATE TABLE IF NOT EXISTS ${table.replace('%', order)}`);
  }
  if (missing.has('live_lease'))
    await make(session, 'CREATE INDEX IF NOT EXISTS live_lease ON live (lease) WHERE lease <> 0');
}

async function bringUpToDate(session: Session): Promise<void> {
  const [[found] = []] = await session.run({ text: 'SELECT format FROM head' });
  if (found !== '1') return;
  for (const change of NEW_COLUMNS) await make(session, `ALTER TABLE ${change}`);
  await session.run({ text: 'BEGIN' });
  const [[format] = []] = await session.run({ text: 'SELECT format FROM head FOR UPDATE' });
  // Another node may have migrated the tables meanwhile.
  if (format === '1') {
    await session.run({
      text: "UPDATE block SET keys = (SELECT count(*) FROM live) WHERE start = ''",
    });
    await splitBlocks(session);
    await session.run({ text: `UPDATE head SET counted = revision, format = ${FORMAT}` });
  }
  await session.run({ text: 'COMMIT' });
}

/** Runs DDL. It waits only briefly for its lock each time, because other nodes' statements queue behind it. */
async function make(session: Session, text: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      // Statements in one message form one transaction.
      await session.run({ text: `SET LOCAL lock_timeout = ${DDL_LOCK_MS}; ${text}` });
      return;
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? String(error.code) : '';
      if (tries === MAX_TRIES || !(MADE_MEANWHILE.has(code) || isConflict(error))) throw error;
    }
  }
}
