/** Compares our node on PostgreSQL with kine on the same server and with a node that uses its own storage. */
import { totalmem } from 'node:os';
import { until } from '#base/testing/wait.ts';
import { Connections } from '#node/database/connections.ts';
import type { SqlRow, Statement } from '#node/database/session.ts';
import { createDatabaseOn, ENGINE_URL, type TestDatabase } from '../support/database-engines.ts';
import { ensureKine } from '../support/kine.mjs';
import { TestPostgres } from '../support/postgres.ts';
import { FOLDER_KEYS } from './client/messages.ts';
import { type Engine, ourEngine } from './cluster.ts';
import { familyCpuSeconds } from './processes.ts';
import { markdownTable } from './report/table.ts';
import { type Plan, runGroup } from './run.ts';
import { ON_A_DATABASE, WITH_MANY_KEYS } from './workloads.ts';

/** The share that the PostgreSQL manual recommends for a dedicated server. */
const SHARE_OF_MEMORY = 0.25;
/** The same limit for both servers. By default kine has none and opens a connection for almost every request. */
const KINE_CONNECTIONS = 50;
const FILL_MS = 3_600_000;

export interface DatabaseTarget {
  /** If empty, the benchmark uses TEST_DATABASE_URL, or starts its own server. */
  url: string;
  /** Compares a store with this many keys against a small store, and skips kine. */
  keys: number | undefined;
  /** Another built checkout, whose node runs on the same database server. */
  before: string | undefined;
}

/** Runs the database workloads and prints the results. */
export async function runDatabase(
  plan: Omit<Plan, 'engines' | 'users'>,
  { url: given, keys, before }: DatabaseTarget,
): Promise<void> {
  const url = given || (ENGINE_URL ?? '');
  const postgres = url === '' ? await startPostgres() : undefined;
  const databases = new Databases(postgres?.url('postgres') ?? url, postgres?.pid);
  if (postgres === undefined) plan.say('CPU times are those of the nodes, without the database');
  try {
    const group = keys === undefined ? ON_A_DATABASE : WITH_MANY_KEYS;
    const engines =
      keys === undefined
        ? [
            ...(await databases.sharded()),
            await databases.ours('on PostgreSQL'),
            ...(await databases.kine()),
            ourEngine(),
            ...(before === undefined ? [] : [await databases.ours('before', undefined, before)]),
          ]
        : [await databases.ours('many keys', keys), await databases.ours('few keys')];
    await runGroup({ ...plan, engines, users: false }, group);
    const names = engines.map(({ name }) => name);
    plan.say(`\n${markdownTable(plan.results, names)}`);
  } finally {
    if (postgres === undefined) await databases.drop();
    else await postgres.dispose();
  }
}

async function startPostgres(): Promise<TestPostgres> {
  const megabytes = Math.floor((totalmem() * SHARE_OF_MEMORY) / 1024 ** 2);
  const settings = [`shared_buffers=${megabytes}MB`, 'max_wal_size=8GB'];
  const postgres = await TestPostgres.start(settings);
  postgres.endWithThisProcess();
  return postgres;
}

/** Creates one database per benchmarked server, all on one PostgreSQL server. */
class Databases {
  readonly #url: string;
  readonly #pid: number | undefined;
  readonly #names: string[] = [];
  #sharded: TestDatabase | undefined;

  /** Without `pid`, the database's CPU time is unknown. */
  constructor(url: string, pid: number | undefined) {
    this.#url = url;
    this.#pid = pid;
  }

  async ours(name: string, keys?: number, checkout?: string): Promise<Engine> {
    return this.#nodeOn(await this.#create(), name, keys, checkout);
  }

  /** Returns an empty list unless the server is a Citus coordinator. The other databases stay on that one server. */
  async sharded(): Promise<Engine[]> {
    const citus = await run(this.#url, {
      text: "SELECT 1 FROM pg_extension WHERE extname = 'citus'",
    });
    if (citus.length === 0) return [];
    this.#sharded = createDatabaseOn(this.#url);
    return [this.#nodeOn(this.#sharded.url, 'on Citus')];
  }

  #nodeOn(url: string, name: string, keys?: number, checkout?: string): Engine {
    const engine = ourEngine(name, checkout);
    return {
      ...engine,
      ...this.#shared(url, FILL_OURS),
      ...(keys === undefined ? {} : { keys }),
      env: { ...engine.env, ETCD_DATABASE_URL: url },
      flags: (address) => [
        ...['--name', 'n0', '--listen-client-urls', `http://${address}`],
        ...['--advertise-client-urls', `http://${address}`],
      ],
    };
  }

  /** Returns an empty list if kine cannot be built. */
  async kine(): Promise<Engine[]> {
    const command = ensureKine();
    if (command === undefined) {
      console.warn('there is no Go to build kine: figures without a ratio');
      return [];
    }
    const url = await this.#create();
    const engine = {
      name: 'kine',
      command,
      args: [
        ...['--endpoint', url, '--metrics-bind-address', '0'],
        ...['--datastore-max-open-connections', String(KINE_CONNECTIONS)],
        ...['--datastore-max-idle-connections', String(KINE_CONNECTIONS)],
      ],
      flags: (address: string) => ['--listen-address', address],
      dropsPuts: true,
    };
    return [{ ...engine, ...this.#shared(url, FILL_KINE) }];
  }

  async drop(): Promise<void> {
    this.#sharded?.drop();
    for (const name of this.#names) {
      // The connections of a killed node linger briefly.
      const drop = () => run(this.#url, { text: `DROP DATABASE ${name}` }).then(() => true);
      await until(`${name} can be dropped`, () => drop().catch(() => undefined));
    }
  }

  async #create(): Promise<string> {
    const name = `raftdeck_bench_${process.pid}_${this.#names.length}`;
    await run(this.#url, { text: `CREATE DATABASE ${name}` });
    this.#names.push(name);
    const url = new URL(this.#url);
    url.pathname = name;
    return url.href;
  }

  #shared(url: string, texts: readonly string[]): Pick<Engine, 'fill' | 'cpuElsewhere'> {
    const pid = this.#pid;
    return {
      fill: async (keys) => {
        for (const text of texts) await run(url, { text: text.replaceAll('$keys', String(keys)) });
      },
      ...(pid === undefined ? {} : { cpuElsewhere: () => familyCpuSeconds(pid) }),
    };
  }
}

async function run(url: string, statement: Statement): Promise<SqlRow[]> {
  const connections = new Connections(url, 'bench', 1, () => {});
  try {
    return await connections.session((session) => session.run(statement), FILL_MS);
  } finally {
    await connections.close();
  }
}

/** Generates the same keys and values as client/messages.ts. */
const NAME =
  `'k/' || lpad((i / ${FOLDER_KEYS})::text, 9, '0') || '/' || ` +
  `lpad((i % ${FOLDER_KEYS})::text, 4, '0')`;
const KEYS = `(SELECT i, ${NAME} AS name FROM generate_series(0, $keys - 1) AS i) AS k`;

const FILL_OURS = [
  'INSERT INTO live (key, created, modified, version, lease, sub, value) ' +
    "SELECT convert_to(name, 'UTF8'), i + 2, i + 2, 1, 0, 0, convert_to(repeat(name, 16), 'UTF8') " +
    `FROM ${KEYS}`,
  `INSERT INTO block SELECT convert_to(name, 'UTF8'), least(1000, $keys - i) FROM ${KEYS} WHERE i % 1000 = 0`,
  'UPDATE head SET turn = turn + 1, revision = $keys + 1',
  'VACUUM ANALYZE',
];

const FILL_KINE = [
  'INSERT INTO kine (name, created, deleted, create_revision, prev_revision, lease, value) ' +
    `SELECT name, 1, 0, 0, 0, 0, convert_to(repeat(name, 16), 'UTF8') FROM ${KEYS}`,
  'VACUUM ANALYZE',
];
