import type { Duplex } from 'node:stream';
import pg from 'pg';
import type { Clock } from '../../base/clock.ts';
import { nodeError } from '../errors.ts';
import type { DatabaseMetrics } from '../metrics/database-stats.ts';
import { type RowReader, readMessages } from './binary.ts';
import { REQUEST_TIMEOUT_MS } from './deadlines.ts';
import { isConflict, isFollowUp, isLost } from './errors.ts';
import type { Session, SqlRow, SqlValue, Statement } from './session.ts';
import { configureSession } from './session-settings.ts';

const names = new Map<string, string>();
const MAX_NAMES = 200;

/**
 * Names a generated statement, so that each connection plans it only once. Generated statements have few distinct
 * shapes.
 */
export function prepared(text: string, values: readonly SqlValue[]): Statement {
  let name = names.get(text);
  if (name === undefined && names.size < MAX_NAMES) {
    name = `raftdeck${names.size}`;
    names.set(text, name);
  }
  return name === undefined ? { text, values } : { text, values, name };
}

const MAX_TRIES = 20;
const RETRY_MS = 50;
const CONNECT_TIMEOUT_MS = 5_000;
/**
 * A connection that is silent for this long is closed. The first limit allows counting many millions of keys; the
 * second allows one batch.
 */
const SILENCE_MS = 60_000;
export const WRITE_SILENCE_MS = 10_000;

/** Disables the driver's type parsers, because most of their output would be unused. */
const AS_TEXT = { getTypeParser: () => (text: string) => text };

/** Gives `sslmode` its libpq meaning. With the driver's meaning, "require" rejects most hosted databases. */
function likeLibpq(text: string): string {
  const url = new URL(text);
  if (url.searchParams.has('sslmode')) url.searchParams.set('uselibpqcompat', 'true');
  return url.href;
}

class Client extends pg.Client {
  /** The server's latest error that was not merely the result of an earlier one. */
  rootCause: unknown;

  constructor(config?: string | pg.ClientConfig) {
    super(config);
    const connection = this.connection as pg.Connection & { attachListeners(stream: Duplex): void };
    connection.attachListeners = (stream) =>
      readMessages(stream, (message) => {
        if (message.name === 'error' && !isFollowUp(message)) this.rootCause = message;
        connection.emit(message.name === 'error' ? 'errorMessage' : message.name, message);
      });
  }
}

/**
 * Delivers rows as they arrive. The driver's own query builds and keeps an object per row, which costs several times as
 * much.
 */
class RowQuery extends pg.Query {
  readonly name: string | undefined;
  readonly binary = true;
  readonly queryMode = 'extended';
  readonly query_timeout: number;
  readonly #take: (row: RowReader) => void;

  constructor(
    { text, name, values = [] }: Statement,
    silenceMs: number,
    take: (row: RowReader) => void,
    done: (error: unknown) => void,
  ) {
    // Positional arguments, because the driver would copy an options object, which costs more than the rest of this
    // call.
    super(text, values as SqlValue[], done);
    this.name = name;
    this.query_timeout = silenceMs;
    this.#take = take;
  }

  handleRowDescription(): void {}

  /** A row has one field; see `readMessages`. */
  handleDataRow({ fields: [row] }: { fields: [RowReader] }): void {
    this.#take(row);
  }
}

function readRows(
  client: pg.ClientBase,
  statement: Statement,
  silenceMs: number,
  take: (row: RowReader) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let failure: unknown;
    const takeNext = (row: RowReader) => {
      if (failure !== undefined) return;
      try {
        take(row);
      } catch (error) {
        failure = error;
      }
    };
    const query = new RowQuery(statement, silenceMs, takeNext, (error) => {
      const reason = error ?? failure;
      if (reason === undefined) resolve();
      else reject(reason);
    });
    client.query(query);
  });
}

/** A node's pool of database connections. */
export class Connections implements Session {
  readonly #pool: pg.Pool;
  /** The number of connections opened so far. */
  opened = 0;

  /** `onError` is called when an idle connection breaks. A new connection is used only after `admit` has resolved. */
  constructor(
    url: string,
    name: string,
    max: number,
    onError: (error: Error) => void,
    admit?: (session: Session) => Promise<void>,
  ) {
    this.#pool = new pg.Pool({
      Client,
      connectionString: likeLibpq(url),
      application_name: `raftdeck ${name}`,
      max,
      // Connections below the minimum need no idle timer.
      min: Math.ceil(max / 2),
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      onConnect: async (client) => {
        const session = sessionOn(client, WRITE_SILENCE_MS);
        await configureSession(session);
        await admit?.(session);
      },
      keepAlive: true,
      // Independent statements share a round trip.
      pipeline: true,
    });
    this.#pool.on('error', onError);
    // An unhandled error event would crash the process. A pending query receives the error as well.
    this.#pool.on('connect', (client) => {
      this.opened++;
      client.on('error', () => {});
    });
  }

  /** Does not retry after a conflict, because some rows may have been delivered. */
  read(statement: Statement, take: (row: RowReader) => void): Promise<void> {
    return this.session((session) => session.read(statement, take));
  }

  /** Runs one statement in its own transaction. A conflict has no effect on the data, so the statement is retried. */
  async run(statement: Statement): Promise<SqlRow[]> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.session((session) => session.run(statement));
      } catch (error) {
        if (tries === MAX_TRIES || !isConflict(error)) throw error;
      }
    }
  }

  /** Runs a statement for a client request, and retries until the request timeout. */
  runWithRetry(statement: Statement, clock: Clock): Promise<SqlRow[]> {
    return untilDone(() => this.run(statement), clock);
  }

  /**
   * Runs several statements on one connection. If `work` fails, the connection is closed, which rolls back an open
   * transaction.
   */
  async session<T>(
    work: (session: Session) => Promise<T>,
    silenceMs: number = SILENCE_MS,
  ): Promise<T> {
    const client = await this.#pool.connect();
    try {
      const result = await work(sessionOn(client, silenceMs));
      client.release();
      return result;
    } catch (error) {
      client.release(true);
      // Promise.all over pipelined statements does not always reject with the error of the first that failed.
      throw isFollowUp(error) && client instanceof Client ? client.rootCause : error;
    }
  }

  get load(): DatabaseMetrics['connections'] {
    const { totalCount, idleCount, waitingCount } = this.#pool;
    return { busy: totalCount - idleCount, idle: idleCount, waiting: waitingCount };
  }

  close(): Promise<void> {
    return this.#pool.end();
  }
}

/** Retries after a lost connection or a conflict, until the request timeout. `work` must be idempotent. */
export async function untilDone<T>(work: () => Promise<T>, clock: Clock): Promise<T> {
  const end = clock.nowMs() + REQUEST_TIMEOUT_MS;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!isLost(error) && !isConflict(error)) throw error;
      if (clock.nowMs() > end) throw nodeError('Timeout');
      await new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
    }
  }
}

function sessionOn(client: pg.ClientBase, silenceMs: number): Session {
  const options = { query_timeout: silenceMs, types: AS_TEXT };
  return {
    run: (statement) => runOn(client, statement, options),
    read: (statement, take) => readRows(client, statement, silenceMs, take),
  };
}

async function runOn(
  client: pg.ClientBase,
  statement: Statement,
  options: object,
): Promise<SqlRow[]> {
  const query: object = { ...statement, ...options, rowMode: 'array' };
  const { rows } = await client.query(query as pg.QueryArrayConfig);
  return rows;
}
