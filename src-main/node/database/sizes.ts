import type { Clock } from '#base/clock.ts';
import type { TableSize, WorkerSize } from '../metrics/database-stats.ts';
import { numberOf } from './columns.ts';
import type { Connections } from './connections.ts';
import { TABLE_NAMES } from './schema.ts';
import type { SqlRow, Statement } from './session.ts';

const REFRESH_MS = 3_000;
/** Citus opens a new connection for each query of a worker. */
const WORKER_REFRESH_MS = 10_000;
/** A worker that takes longer counts as unreachable. */
const TIMEOUT_MS = 3_000;

/**
 * SQL for the bytes, rows and dead rows of `c`, a row of pg_class. It uses two row estimates: `reltuples` dates from the
 * last vacuum, and `n_live_tup` is lost in a server crash. After a crash, the row count of a table that was never vacuumed is
 * unknown.
 */
const SIZES = `pg_total_relation_size(c.oid) AS bytes,
  CASE WHEN greatest(reltuples, n_live_tup, n_dead_tup) > 0 OR pg_relation_size(c.oid) = 0
    THEN greatest(reltuples::int8, n_live_tup, 0) END AS rows, n_dead_tup AS dead
  FROM pg_class AS c, pg_stat_get_live_tuples(c.oid) AS n_live_tup, pg_stat_get_dead_tuples(c.oid) AS n_dead_tup`;

const OUR_TABLES = `(${[...TABLE_NAMES, 'event_log'].map((name) => `to_regclass('${name}')`).join(', ')})`;

const TABLES: Statement = {
  name: 'tables',
  text:
    `SELECT to_regclass('pg_catalog.pg_dist_node') IS NOT NULL, relname, ${SIZES} ` +
    `WHERE c.oid IN ${OUR_TABLES} ORDER BY relname`,
};

/** Lists the workers with their shards, including a new worker that has none yet. */
const WORKERS = `SELECT nodename, nodeport, count(shardid), coalesce(array_agg(shard) FILTER (WHERE shard IS NOT NULL), '{}')
  FROM pg_dist_node LEFT JOIN (
    SELECT groupid, shardid, format('%I.%I', current_schema(), logicalrelid::text || '_' || shardid) AS shard
    FROM pg_dist_placement JOIN pg_dist_shard USING (shardid) WHERE logicalrelid IN ${OUR_TABLES}) AS s USING (groupid)
  WHERE noderole = 'primary' AND (groupid <> 0 OR shardid IS NOT NULL) GROUP BY 1, 2 ORDER BY 1, 2`;

/** Runs on a worker, and must return one value. A shard's name is that of its table with a number. */
const SHARDS = `SELECT coalesce(json_agg(ARRAY[name, bytes::text, rows::text, dead::text]), '[]') FROM (
  SELECT regexp_replace(relname, '_[0-9]+$', '') AS name, ${SIZES}
  WHERE c.oid = ANY (ARRAY(SELECT to_regclass(shard)::oid FROM unnest(%L::text[]) AS shard))) AS s`;

/** Unlike Citus's own size functions, this reports a failure for one worker only. */
const ON_WORKER =
  'SELECT success, result FROM master_run_on_worker(ARRAY[$1], ARRAY[$2::int], ARRAY[format($3, $4::text)], false)';

interface Worker extends Pick<WorkerSize, 'address' | 'isUp' | 'shards'> {
  /** One for each shard, as of the worker's last response. Undefined if it has never responded. */
  parts: readonly TableSize[] | undefined;
}

/** The sizes of the tables and of Citus's workers. They are only statistics, so a failure leaves the last values in place. */
export class Sizes {
  readonly #connections: Connections;
  readonly #clock: Clock;
  #local: readonly TableSize[] = [];
  #workers: readonly Worker[] = [];
  /** Exact, and only read for sharded tables, whose estimates depend on every worker. */
  #keys: number | undefined;
  #isCitus = false;
  #workersDueMs = 0;
  #cancel: () => void = () => {};
  #isStopped = false;

  constructor(connections: Connections, clock: Clock) {
    this.#connections = connections;
    this.#clock = clock;
  }

  /** Each includes its shards. */
  get tables(): TableSize[] {
    const parts = [...this.#local, ...this.#workers.flatMap(({ parts = [] }) => parts)];
    return this.#local.map(({ name }) => {
      const total = sumOf(parts.filter((part) => part.name === name));
      return { ...total, name, rows: name === 'live' ? (this.#keys ?? total.rows) : total.rows };
    });
  }

  get workers(): WorkerSize[] {
    return this.#workers.map(({ parts, ...worker }) => ({
      ...worker,
      keys: parts === undefined ? null : sumOf(parts.filter(({ name }) => name === 'live')).rows,
      bytes: parts === undefined ? null : sumOf(parts).bytes,
    }));
  }

  /** Never rejects, and does not wait for workers. */
  async start(): Promise<void> {
    await this.#readLocal().catch(() => {});
    void this.#continue();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  async #continue(): Promise<void> {
    if (this.#isCitus && this.#clock.nowMs() >= this.#workersDueMs) {
      await this.#readWorkers().catch(() => {});
      this.#workersDueMs = this.#clock.nowMs() + WORKER_REFRESH_MS;
    }
    if (!this.#isStopped) this.#cancel = this.#clock.setTimer(REFRESH_MS, () => void this.start());
  }

  async #readLocal(): Promise<void> {
    const rows = await this.#run(TABLES);
    this.#isCitus = rows[0]?.[0] === 't';
    this.#local = rows.map((row) => sizeOf(row.slice(1)));
    if (!this.#local.some(({ name }) => name === 'event_log')) return;
    const [[keys] = []] = await this.#run({ text: 'SELECT sum(keys) FROM block' });
    this.#keys = numberOf(keys);
  }

  async #readWorkers(): Promise<void> {
    const workers: Worker[] = [];
    for (const [host = '', port = '', count, shards = ''] of await this.#run({ text: WORKERS })) {
      const address = `${host?.includes(':') ? `[${host}]` : host}:${port}`;
      const statement = { text: ON_WORKER, values: [host, port, SHARDS, shards] };
      const [[success, result] = []] = await this.#run(statement).catch(() => []);
      const isUp = success === 't';
      const parts = isUp
        ? (JSON.parse(result ?? '') as SqlRow[]).map(sizeOf)
        : this.#workers.find((known) => known.address === address)?.parts;
      workers.push({ address, isUp, shards: numberOf(count), parts });
    }
    this.#workers = workers;
  }

  /** The server cancels the statement if a lock or a worker holds it up. */
  #run(statement: Statement): Promise<SqlRow[]> {
    return this.#connections.session(async (session) => {
      const [, , rows] = await Promise.all([
        session.run({ text: 'BEGIN' }),
        session.run({ text: `SET LOCAL statement_timeout = ${TIMEOUT_MS}` }),
        session.run(statement),
        session.run({ text: 'COMMIT' }),
      ]);
      return rows;
    });
  }
}

function sizeOf([name, bytes, rows, deadRows]: SqlRow): TableSize {
  return {
    name: name ?? '',
    bytes: numberOf(bytes),
    rows: rows == null ? null : numberOf(rows),
    deadRows: numberOf(deadRows),
  };
}

function sumOf(parts: readonly TableSize[]): Omit<TableSize, 'name'> {
  const sum = (of: 'bytes' | 'rows' | 'deadRows') =>
    parts.reduce((all, part) => all + (part[of] ?? 0), 0);
  const isKnown = parts.every(({ rows }) => rows !== null);
  return { bytes: sum('bytes'), rows: isKnown ? sum('rows') : null, deadRows: sum('deadRows') };
}
