import type { Duplex } from 'node:stream';
import pg from 'pg';
import type { Clock } from '../../base/clock.ts';
import { nodeError } from '../errors.ts';
import type { DatabaseMetrics } from '../metrics/database-figures.ts';
import { type RowReader, readMessages } from './binary.ts';
import { REQUEST_TIMEOUT_MS } from './deadlines.ts';
import { isConflict, isFollowUp, isLost } from './errors.ts';
import { configureSession } from './session-settings.ts';

type Scalar = Buffer | string | number | bigint | boolean | null;
export type SqlValue = Scalar | readonly Scalar[];
/** Columns as the database writes them; see the functions in columns.ts. */
export type SqlRow = readonly (string | null)[];

export interface Statement {
  text: string;
  values?: readonly SqlValue[];
  /** For one that comes again and again; see `prepared`. */
  name?: string;
}

/** Where statements go, one after the other. Both reject with what the driver says: `isLost` and `isConflict` tell what it means. */
export interface Session {
  run(statement: Statement): Promise<SqlRow[]>;
  /** The same for many rows: `take` gets each as it comes, and only for the moment. */
  read(statement: Statement, take: (row: RowReader) => void): Promise<void>;
}

const names = new Map<string, string>();
const MAX_NAMES = 200;

/** Statements that are put together have one of a few shapes. Each connection has a common one planned only once. */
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
/** A connection that is silent for longer is given up: long enough for a count of many million keys, and for a batch. */
const SILENCE_MS = 60_000;
export const WRITE_SILENCE_MS = 10_000;

/** Everything as text: rows are read by column, and most of what the driver would make of them is not needed. */
const AS_TEXT = { getTypeParser: () => (text: string) => text };

/** `sslmode` means what it does in psql: as the driver takes it, "require" refuses most databases that are rented. */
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

/** Hands out rows as they come. The driver's own query names their columns and keeps them, for several times the work. */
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
    // The driver would copy an object of options, which takes longer than all else here.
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

/** The connections of one node to its database. */
export class Connections implements Session {
  readonly #pool: pg.Pool;
  /** How many there have been. */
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
      // Those in steady use need no timer to close them.
      min: Math.ceil(max / 2),
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      onConnect: async (client) => {
        const session = sessionOn(client, WRITE_SILENCE_MS);
        await configureSession(session);
        await admit?.(session);
      },
      keepAlive: true,
      // Statements that do not need each other's answers share a round trip.
      pipeline: true,
    });
    this.#pool.on('error', onError);
    // Whoever waits for an answer hears of a broken connection, too. Without a listener it would end the process.
    this.#pool.on('connect', (client) => {
      this.opened++;
      client.on('error', () => {});
    });
  }

  /** Not again after a conflict, since some rows may have been taken. */
  read(statement: Statement, take: (row: RowReader) => void): Promise<void> {
    return this.session((session) => session.read(statement, take));
  }

  /** One statement by itself. What another transaction was in the way of has done nothing, and is run again. */
  async run(statement: Statement): Promise<SqlRow[]> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.session((session) => session.run(statement));
      } catch (error) {
        if (tries === MAX_TRIES || !isConflict(error)) throw error;
      }
    }
  }

  /** For a client that waits. */
  ask(statement: Statement, clock: Clock): Promise<SqlRow[]> {
    return untilDone(() => this.run(statement), clock);
  }

  /** One connection for several statements. It is closed if `work` fails, and with it an open transaction. */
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

/** Again after a lost connection or a conflict, until the time of a client is up. Not for what must be done only once. */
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
