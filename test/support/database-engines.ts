/* The engines that database tests run on: PostgreSQL, shards over postgres_fdw, or the one in TEST_DATABASE_URL. */
import { randomBytes } from 'node:crypto';
import { Connections } from '#node/database/connections.ts';
import { openSchema } from '#node/database/schema.ts';
import { psql, sharedPostgres } from './postgres.ts';

/** A server on which the user may create databases. On Citus, the database that it names must know the workers. */
export const ENGINE_URL: string | undefined = process.env.TEST_DATABASE_URL || undefined;

const FOREIGN_SHARDS = 2;

/** An unused database for one cluster. */
export class TestDatabase {
  readonly url: string;
  /** True if nodes will shard their tables in it. */
  readonly isSharded: boolean;
  /** Frees the database on a server that outlives the tests. */
  readonly drop: () => void;

  constructor(url: string, isSharded: boolean, drop: () => void = () => {}) {
    this.url = url;
    this.isSharded = isSharded;
    this.drop = drop;
  }

  /** Runs a statement and returns its rows, with columns separated by "|". */
  sql(text: string): string[] {
    return psql(this.url, text);
  }
}

export interface DatabaseEngine {
  name: string;
  create(): Promise<TestDatabase>;
}

const POSTGRES: DatabaseEngine = {
  name: 'PostgreSQL',
  create: async () => new TestDatabase((await sharedPostgres()).database(), false),
};

const FOREIGN: DatabaseEngine = {
  name: 'shards over postgres_fdw',
  create: async () => {
    const { url } = await POSTGRES.create();
    await spreadOverForeignTables(url);
    return new TestDatabase(url, true);
  },
};

const GIVEN: DatabaseEngine | undefined =
  ENGINE_URL === undefined
    ? undefined
    : { name: 'TEST_DATABASE_URL', create: async () => createDatabaseOn(ENGINE_URL) };

/** For tests that run on one engine only. */
export const DEFAULT_ENGINE: DatabaseEngine = GIVEN ?? POSTGRES;
export const DATABASE_ENGINES: readonly DatabaseEngine[] = GIVEN ? [GIVEN] : [POSTGRES, FOREIGN];

/** Creates or migrates the tables, without sharding them. */
export async function createTables(url: string): Promise<void> {
  const connections = new Connections(url, 'test', 1, () => {});
  await connections.session(openSchema).finally(() => connections.close());
}

/**
 * Moves keys and events to foreign tables. Each foreign server has its own connection, snapshot and commit, like a worker of a
 * sharded engine, although all lead back to schemas of the same database.
 */
export async function spreadOverForeignTables(url: string): Promise<void> {
  await createTables(url);
  const { port, pathname, username } = new URL(url);
  const shards = Array.from({ length: FOREIGN_SHARDS }, (_, i) => `shard${i}`);
  const servers = shards.flatMap((shard) => [
    `CREATE SCHEMA ${shard}`,
    `CREATE SERVER ${shard} FOREIGN DATA WRAPPER postgres_fdw ` +
      `OPTIONS (host '127.0.0.1', port '${port}', dbname '${pathname.slice(1)}', batch_size '100')`,
    `CREATE USER MAPPING FOR PUBLIC SERVER ${shard} OPTIONS (user '${username}')`,
  ]);
  const spread = (table: string, column: string) => [
    `ALTER TABLE ${table} RENAME TO whole`,
    `CREATE TABLE ${table} (LIKE whole) PARTITION BY HASH (${column})`,
    ...shards.flatMap((shard, i) => [
      `CREATE TABLE ${shard}.${table} (LIKE whole INCLUDING ALL)`,
      `CREATE FOREIGN TABLE ${table}_${i} PARTITION OF ${table} FOR VALUES WITH (MODULUS ${FOREIGN_SHARDS}, REMAINDER ${i}) ` +
        `SERVER ${shard} OPTIONS (schema_name '${shard}', table_name '${table}')`,
    ]),
  ];
  const tables = { live: 'key', past: 'key', event_log: 'last' };
  psql(
    url,
    [
      'CREATE EXTENSION postgres_fdw',
      'CREATE TABLE event_log (LIKE log INCLUDING ALL)',
      ...servers,
    ].join(';'),
  );
  // The foreign servers see a table only after its commit.
  psql(
    url,
    ...Object.entries(tables).flatMap(([table, column]) => [
      spread(table, column).join(';'),
      `INSERT INTO ${table} TABLE whole; DROP TABLE whole`,
    ]),
  );
}

/** Creates a database on the server of this URL. On Citus, it is also created on every worker. */
export function createDatabaseOn(serverUrl: string): TestDatabase {
  const name = `raftdeck_test_${randomBytes(6).toString('hex')}`;
  const isCitus = psql(serverUrl, "SELECT 1 FROM pg_extension WHERE extname = 'citus'").length > 0;
  const nodes = isCitus
    ? psql(
        serverUrl,
        "SELECT nodename, nodeport, groupid FROM pg_dist_node WHERE noderole = 'primary' ORDER BY groupid",
      ).map((row) => row.split('|'))
    : [];
  const workers = nodes.filter(([, , group]) => group !== '0');
  const servers = [
    serverUrl,
    ...workers.map(
      ([hostname, port]) => Object.assign(new URL(serverUrl), { hostname, port }).href,
    ),
  ];
  const on = (server: string) => Object.assign(new URL(server), { pathname: name }).href;
  for (const server of servers) {
    psql(server, `CREATE DATABASE ${name}`);
    if (isCitus) psql(on(server), 'CREATE EXTENSION citus');
  }
  for (const [host, port, group] of nodes) {
    const add = group === '0' ? 'citus_set_coordinator_host' : 'citus_add_node';
    psql(on(serverUrl), `SELECT ${add}('${host}', ${port})`);
  }
  const drop = () => {
    for (const server of servers) psql(server, `DROP DATABASE ${name} WITH (FORCE)`);
  };
  return new TestDatabase(on(serverUrl), isCitus, drop);
}
