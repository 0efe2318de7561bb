/* PostgreSQL settings that the node depends on. A server, database, role, URL or PGOPTIONS can change any of their defaults. */

import { randomUUID } from 'node:crypto';
import { databaseMessage } from '#messages/database.ts';
import { isCancelled, Misconfigured, RefusedConnection } from './errors.ts';
import type { Session } from './session.ts';

/** The server ends the transaction of a frozen node after this time, so that other nodes can write again. */
export const FROZEN_MS = 2_000;
const MAX_TRIES = 5;

/** These are sent as statements, because poolers reject startup options. The timeouts come first to protect the rest. */
const REQUIRED = [
  'statement_timeout = 0',
  'lock_timeout = 0',
  `idle_in_transaction_session_timeout = ${FROZEN_MS}`,
  // A writer must see the commit whose lock it has waited for.
  "default_transaction_isolation = 'read committed'",
  // A policy then causes an error instead of hiding rows.
  'row_security = off',
  'bytea_output = hex',
  "client_encoding = 'UTF8'",
  'standard_conforming_strings = on',
  'extra_float_digits = 1',
  'exit_on_error = off',
];

/** Only newer servers have these. Setting an unknown one would put an error into the server's log. */
const NEWER_TIMEOUTS = ['transaction_timeout', 'idle_session_timeout'];

const STATEMENTS = [
  ...REQUIRED.map((setting) => `SET ${setting}`),
  ...NEWER_TIMEOUTS.map(
    (name) =>
      `SELECT pg_catalog.set_config('${name}', '0', false) ` +
      `WHERE pg_catalog.current_setting('${name}', true) IS NOT NULL`,
  ),
];

/** The search path is not pinned yet, so names are qualified. Only `remote_apply` is stronger than `on`. */
const CHECK =
  "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.current_setting('transaction_read_only'), " +
  "pg_catalog.current_setting('synchronous_commit')";

/** Prepares a new connection. Throws RefusedConnection for a server that does not accept writes: its reads may be stale. */
export async function configureSession(session: Session): Promise<void> {
  await applySettings(session);
  await requireOwnSession(session);
  const [[isStandby, readOnly, commit] = []] = await session.run({ text: CHECK });
  // Read-only mode is not overridden, because it is also used to fence a former primary.
  if (isStandby !== 'f')
    throw new RefusedConnection(databaseMessage('standby'), databaseMessage('usePrimary'));
  if (readOnly !== 'off')
    throw new RefusedConnection(
      databaseMessage('readOnly'),
      databaseMessage('usePrimaryOrAllowWrites'),
    );
  await session.run({
    text: `SET synchronous_commit = ${commit === 'remote_apply' ? commit : 'on'}`,
  });
}

/**
 * Marks the session, to detect a pooler that shares sessions among its clients, where neither settings nor prepared statements
 * last. Such a pooler shows the mark of another connection, or loses this one's.
 */
async function requireOwnSession(session: Session): Promise<void> {
  const mark = randomUUID();
  const read = async () => {
    const text = "SELECT pg_catalog.current_setting('raftdeck.session', true)";
    return (await session.run({ text }))[0]?.[0];
  };
  if (!(await read())) {
    await session.run({ text: `SET raftdeck.session = '${mark}'` });
    if ((await read()) === mark) return;
  }
  throw new Misconfigured(databaseMessage('sharedSession'), databaseMessage('useSessionMode'));
}

async function applySettings(session: Session): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await Promise.all([
        ...STATEMENTS.map((text) => session.run({ text })),
        // It is several times faster than the default, but not every server has it.
        session.run({ text: 'SET default_toast_compression = lz4' }).catch(() => {}),
        // Otherwise a backend that waits for a lock outlives its connection, and retries use up all connections. Not every
        // server has this either.
        session.run({ text: "SET client_connection_check_interval = '2s'" }).catch(() => {}),
      ]);
      return;
    } catch (error) {
      // A very short statement_timeout can cancel the statement that turns it off.
      if (tries === MAX_TRIES || !isCancelled(error)) throw error;
    }
  }
}

/** A condition in SQL, and a warning that follows the name of the server. */
export type Risk = readonly [condition: string, warning: string];

/** Logical replication, with which Citus moves shards, is connected to a database and is not a standby. */
const STANDBYS =
  'SELECT FROM pg_stat_replication JOIN pg_stat_activity USING (pid) WHERE datid IS NULL';

/** A session cannot change these, and some hosted services make up for them. */
export const RISKS: readonly Risk[] = [
  [
    "current_setting('fsync') = 'off'",
    'runs with fsync = off, so a power failure can lose acknowledged writes; turn fsync on',
  ],
  [
    "current_setting('full_page_writes') = 'off'",
    'runs with full_page_writes = off, so a power failure can corrupt it; turn full_page_writes on',
  ],
  [
    "current_setting('zero_damaged_pages') = 'on' OR current_setting('ignore_checksum_failure') = 'on'",
    'ignores damaged pages, so keys and users can vanish without an error; turn zero_damaged_pages and ignore_checksum_failure off',
  ],
  [
    // Only users with pg_read_all_stats see sync_state. A slot also reveals a standby that is disconnected.
    `EXISTS (${STANDBYS} AND sync_state IN ('async', 'potential')) OR ` +
      `current_setting('synchronous_standby_names') = '' AND (EXISTS (${STANDBYS}) OR ` +
      "EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical'))",
    'has an asynchronous standby, so a failover to it can lose acknowledged writes; list it in synchronous_standby_names',
  ],
];

/** Returns a warning for each server setting that puts acknowledged writes at risk. A check that the engine lacks is skipped. */
export async function durabilityWarnings(session: Session): Promise<string[]> {
  const warnings = RISKS.map(async ([condition, warning]) => {
    const rows = await session.run({ text: `SELECT 1 WHERE ${condition}` }).catch(() => []);
    return rows.map(() => `the database ${warning}`);
  });
  return (await Promise.all(warnings)).flat();
}
