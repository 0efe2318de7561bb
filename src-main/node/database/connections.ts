import { createHash } from 'node:crypto';
import pg from 'pg';
import type { Clock } from '#base/clock.ts';
import { nodeError } from '../errors.ts';
import type { DatabaseMetrics } from '../metrics/database-stats.ts';
import type { RowReader } from './binary.ts';
import { Hosts } from './connect/hosts.ts';
import { resolveSettings } from './connect/settings.ts';
import { REQUEST_TIMEOUT_MS } from './deadlines.ts';
import { isConflict, isFollowUp, isLost } from './errors.ts';
import { Pool } from './pool.ts';
import type { Session, SqlRow, SqlValue, Statement } from './session.ts';
import { configureSession } from './session-settings.ts';

const names = new Map<string, string>();
const MAX_NAMES = 200;

/**
 * Names a generated statement, so that each connection plans it only once. Generated statements have few distinct
 * shapes. The name is a hash of the text, so that it never means different statements in two nodes.
 */
export function prepared(text: string, values: readonly SqlValue[]): Statement {
  let name = names.get(text);
  if (name === undefined && names.size < MAX_NAMES) {
    name = `raftdeck_${createHash('sha256').update(text).digest('base64url').slice(0, 16)}`;
    names.set(text, name);
  }
  return name === undefined ? { text, values } : { text, values, name };
}

const MAX_TRIES = 20;
const RETRY_MS = 50;
/**
 * A connection that is silent for this long is closed. The first limit allows counting many millions of keys; the
 * second allows one batch.
 */
const SILENCE_MS = 60_000;
export const WRITE_SILENCE_MS = 10_000;

/** Disables the driver's type parsers, because most of their output would be unused. */
const AS_TEXT = { getTypeParser: () => (text: string) => text };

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
  readonly #pool: Pool;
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
    const hosts = new Hosts(resolveSettings(url, `raftdeck ${name}`));
    const open = async () => {
      const connected = await hosts.connect(async (client) => {
        const session = sessionOn(client, WRITE_SILENCE_MS);
        await configureSession(session);
        await admit?.(session);
      });
      this.opened++;
      return connected;
    };
    this.#pool = new Pool(max, open, onError);
  }

  /** Connects now and stays connected. If the server has no connection left for this pool, `other` gives one up. */
  async reserve(other: Connections): Promise<void> {
    this.#pool.onStarved = () => other.#pool.shrink();
    await this.session(async () => {});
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
    const client = await this.#pool.take();
    try {
      const result = await work(sessionOn(client, silenceMs));
      this.#pool.release(client, true);
      return result;
    } catch (error) {
      this.#pool.release(client, false);
      // Promise.all over pipelined statements does not always reject with the error of the first that failed.
      throw isFollowUp(error) ? client.rootCause : error;
    }
  }

  get load(): DatabaseMetrics['connections'] {
    return this.#pool.load;
  }

  close(): Promise<void> {
    return this.#pool.close();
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
