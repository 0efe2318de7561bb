import type { DatabaseMetrics } from '../metrics/database-stats.ts';
import type { Client } from './connect/client.ts';
import { isTooManyConnections } from './errors.ts';

/** The pool measures time in ticks, so that taking a connection needs no timer. */
const TICK_MS = 1_000;
const IDLE_TICKS = 10;
const WAIT_TICKS = 5;
/** How long the pool stays smaller after the server has run out of connections. */
const SHRUNK_TICKS = 5;

interface Waiter {
  tick: number;
  resolve(client: Client): void;
  reject(error: unknown): void;
}

/**
 * Opens connections on demand, and closes all but one when they are idle. The driver's pool cannot try several hosts for one
 * connection, nor make do with fewer connections than its maximum.
 */
export class Pool {
  /** Called when the server has no connection left for this pool, which has none. */
  onStarved: () => void = () => {};
  readonly #max: number;
  readonly #open: () => Promise<Client>;
  readonly #onError: (error: Error) => void;
  readonly #timer = setInterval(() => this.#onTick(), TICK_MS).unref();
  /** The most recently used is last. */
  #idle: { client: Client; tick: number }[] = [];
  readonly #waiters: Waiter[] = [];
  #busy = 0;
  #opening = 0;
  #tick = 0;
  /** From 1 to `max`, and 0 once the pool is closed. */
  #limit: number;
  #shrunkUntil = 0;
  #closed: Promise<void> | undefined;
  #onEmpty: () => void = () => {};

  /** `onError` is called when an idle connection breaks. */
  constructor(max: number, open: () => Promise<Client>, onError: (error: Error) => void) {
    this.#max = max;
    this.#limit = max;
    this.#open = open;
    this.#onError = onError;
  }

  get load(): DatabaseMetrics['connections'] {
    const waiting = Math.max(0, this.#waiters.length - this.#opening);
    return { busy: this.#busy + this.#opening, idle: this.#idle.length, waiting };
  }

  get #size(): number {
    return this.#busy + this.#opening + this.#idle.length;
  }

  /** The caller must `release` the client. */
  take(): Client | Promise<Client> {
    if (this.#closed !== undefined) return Promise.reject(closedError());
    const idle = this.#idle.pop();
    if (idle !== undefined) {
      this.#busy++;
      return idle.client;
    }
    return new Promise((resolve, reject) => {
      this.#waiters.push({ tick: this.#tick, resolve, reject });
      this.#adjust();
    });
  }

  release(client: Client, isReusable: boolean): void {
    this.#busy--;
    if (!isReusable || client.isBroken || this.#size >= this.#limit) {
      void client.end();
      this.#adjust();
      return;
    }
    const waiter = this.#waiters.shift();
    if (waiter === undefined) this.#idle.push({ client, tick: this.#tick });
    else {
      this.#busy++;
      waiter.resolve(client);
    }
  }

  /** Gives a connection back to the server, unless it is the last, and opens no more for a while. */
  shrink(): void {
    this.#limit = Math.min(this.#limit, Math.max(1, this.#size - 1));
    this.#shrunkUntil = this.#tick + SHRUNK_TICKS;
    this.#adjust();
  }

  /** Resolves when all clients have been released. */
  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      clearInterval(this.#timer);
      this.#onEmpty = resolve;
      this.#limit = 0;
      for (const waiter of this.#waiters.splice(0)) waiter.reject(closedError());
      this.#adjust();
    });
    return this.#closed;
  }

  #adjust(): void {
    while (this.#size > this.#limit && this.#idle.length > 0) void this.#idle.shift()?.client.end();
    while (this.#size < this.#limit && this.#opening < this.#waiters.length) void this.#add();
    if (this.#busy === 0) this.#onEmpty();
  }

  async #add(): Promise<void> {
    this.#opening++;
    try {
      const client = await this.#open().finally(() => this.#opening--);
      client.on('error', (error) => this.#dropIfIdle(client, error));
      this.#busy++;
      this.release(client, true);
    } catch (error) {
      if (isTooManyConnections(error) && this.#size > 0) this.shrink();
      else {
        if (isTooManyConnections(error)) this.onStarved();
        this.#waiters.shift()?.reject(error);
        this.#adjust();
      }
    }
  }

  #dropIfIdle(client: Client, error: Error): void {
    if (!this.#idle.some((idle) => idle.client === client)) return;
    this.#idle = this.#idle.filter((idle) => idle.client !== client);
    void client.end();
    this.#onError(error);
  }

  #onTick(): void {
    const now = ++this.#tick;
    if (now >= this.#shrunkUntil) this.#limit = this.#max;
    while (this.#size > 1 && now - (this.#idle[0]?.tick ?? now) > IDLE_TICKS)
      void this.#idle.shift()?.client.end();
    // The first waiters get the outcome of the connections that are being opened.
    while (now - (this.#waiters[this.#opening]?.tick ?? now) > WAIT_TICKS) {
      const [waiter] = this.#waiters.splice(this.#opening, 1);
      waiter?.reject(new Error('timed out waiting for a database connection'));
    }
    this.#adjust();
  }
}

/** `isLost` must not match this error, or callers would retry until their timeout. */
function closedError(): Error {
  return new Error('the node has stopped');
}
