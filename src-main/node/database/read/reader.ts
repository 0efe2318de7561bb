import type { Clock } from '#base/clock.ts';
import { isNodeError } from '../../errors.ts';
import type { Connections } from '../connections.ts';
import type { Deadlines, Expiring } from '../deadlines.ts';
import { isConflict, isLost } from '../errors.ts';
import type { Head } from '../head.ts';
import type { HeadTracker } from '../head-tracker.ts';
import { NOT_LOADED } from '../load/loaded-rows.ts';
import { LoadedState } from '../load/loading.ts';
import type { Settings } from '../settings.ts';
import type { Shards } from '../sharded/shards.ts';
import { type Get, Gets } from './gets.ts';
import type { KeyCache } from './key-cache.ts';

/** The maximum number of read statements in flight. Reads that arrive meanwhile share the next statement. */
const MAX_IN_FLIGHT = 2;
const MAX_BATCH = 500;
/** With this many keys, the lookups cost the database more than the statement's overhead. */
const MANY_KEYS = 16;
/** The longest time that a statement waits for more callers. */
const GATHER_MS = 1;
/** The decay per statement of the estimated number of concurrent callers. */
const DECAY = 0.98;
/** Callers can join a shared read only for this long, because they also share its deadline. */
const SHARED_MS = 100;
/**
 * The maximum number of concurrent multi-statement reads. Each holds a connection, so this must be below the pool size.
 */
const MAX_LONG = 4;
const RETRY_MS = 50;

/** Gives all statements of a long range the same snapshot. */
const BEGIN = { text: 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY' };

/** Registers the rows that a read is likely to need. */
type Hint = (state: LoadedState) => void;
/** Builds the result. Throws NOT_LOADED if more rows are needed. */
type Responder<T> = (state: LoadedState) => T;

class Read<T = unknown> implements Expiring {
  readonly result: Promise<T>;
  readonly hint: Hint;
  callers = 1;
  isOver = false;
  isServed = false;
  readonly #deadlines: Deadlines;
  readonly #deadline: number;
  #respond: (state: LoadedState) => void = nothing;
  #reject: (error: unknown) => void = nothing;

  constructor(hint: Hint, respond: Responder<T>, deadlines: Deadlines) {
    this.hint = hint;
    this.#deadlines = deadlines;
    this.result = new Promise((resolve, reject) => {
      this.#respond = (state) => resolve(respond(state));
      this.#reject = reject;
    });
    this.#deadline = deadlines.add(this);
  }

  /** Returns false if more rows must be loaded. */
  tryRespond(state: LoadedState): boolean {
    if (this.isOver) return true;
    try {
      this.#respond(state);
      this.#end();
    } catch (error) {
      if (error === NOT_LOADED) return false;
      if (!isNodeError(error) && !(error instanceof Error)) throw error;
      this.fail(error);
    }
    return true;
  }

  fail(error: unknown): void {
    this.#reject(error);
    this.#end();
  }

  #end(): void {
    this.isOver = true;
    this.#deadlines.remove(this.#deadline);
  }
}

interface SharedRead {
  read: Read<Head>;
  gets: Gets;
  sinceMs: number;
}

export interface ReaderDeps {
  connections: Connections;
  shards: Shards | undefined;
  settings: Settings;
  tracker: HeadTracker;
  cache: KeyCache;
  clock: Clock;
  deadlines: Deadlines;
}

/**
 * Batches this node's reads into shared statements. Each read sees every write that was acknowledged before it started.
 */
export class Reader {
  readonly #deps: ReaderDeps;
  #waiting: Read[] = [];
  /** The number of callers of the waiting reads. */
  #callers = 0;
  /** The read that is shared by callers that need only the head or a single key. */
  #shared: SharedRead | undefined;
  #inFlight = 0;
  /** The number of callers of the reads in flight. */
  #servedCallers = 0;
  /** The estimated number of concurrent callers, including those about to send another read. */
  #concurrency = 0;
  #endGathering: (() => void) | undefined;
  #isScheduled = false;
  readonly #long: Read[] = [];
  #longInFlight = 0;

  constructor(deps: ReaderDeps) {
    this.#deps = deps;
  }

  read<T>(hint: Hint, respond: Responder<T>): Promise<T> {
    return this.#add(hint, respond).result;
  }

  /** Reads the current head. */
  head(): Promise<Head> {
    return this.#join().read.result;
  }

  /** Reads one key. `get.version` is valid once `head` has resolved. */
  get(key: Buffer): { get: Get; head: Promise<Head> } {
    const { gets, read } = this.#join();
    return { get: gets.add(key), head: read.result };
  }

  #join(): SharedRead {
    const nowMs = this.#deps.clock.nowMs();
    const open = this.#shared;
    const isFull = open === undefined || open.gets.all.length >= MAX_BATCH;
    if (isFull || open.read.isOver || nowMs > open.sinceMs + SHARED_MS) {
      const gets = new Gets();
      const read = this.#add((state) => state.want(gets), headOf);
      this.#shared = { read, gets, sinceMs: nowMs };
      return this.#shared;
    }
    open.read.callers++;
    this.#callers++;
    this.#scheduleNext();
    return open;
  }

  #add<T>(hint: Hint, respond: Responder<T>): Read<T> {
    const read = new Read(hint, respond, this.#deps.deadlines);
    this.#waiting.push(read);
    this.#callers++;
    this.#scheduleNext();
    return read;
  }

  /**
   * Schedules the next statement. A statement costs as much as many reads, so it waits for half of the callers while
   * the other half is served. The wait is short, because they may not return.
   */
  #scheduleNext(): void {
    if (this.#isScheduled || this.#inFlight >= MAX_IN_FLIGHT || this.#waiting.length === 0) return;
    if (this.#callers >= Math.floor(this.#concurrency / 2)) this.#schedule();
    else this.#endGathering ??= this.#deps.clock.setTimer(GATHER_MS, () => this.#schedule());
  }

  #schedule(): void {
    this.#endGathering?.();
    this.#endGathering = undefined;
    this.#isScheduled = true;
    // Reads that arrive in the same event-loop tick share a statement. With many keys, though, the database is the
    // bottleneck and should not wait while this node responds to other callers.
    const hasMany = (this.#shared?.gets.all.length ?? 0) >= MANY_KEYS;
    (hasMany ? queueMicrotask : setImmediate)(() => this.#send());
  }

  #send(): void {
    this.#isScheduled = false;
    const reads = this.#waiting.splice(0, MAX_BATCH);
    const callers = reads.reduce((sum, read) => sum + read.callers, 0);
    this.#shared = undefined;
    this.#inFlight++;
    this.#callers -= callers;
    this.#servedCallers += callers;
    this.#concurrency = Math.max(this.#servedCallers, this.#concurrency * DECAY);
    void this.#serveAll(reads).finally(() => {
      this.#inFlight--;
      this.#servedCallers -= callers;
      this.#scheduleNext();
    });
    this.#scheduleNext();
  }

  async #serveAll(reads: Read[]): Promise<void> {
    const { connections, shards, cache } = this.#deps;
    await this.#withRetry(reads, async () => {
      const left = reads.filter(({ isOver }) => !isOver);
      const state = new LoadedState(shards);
      for (const { hint } of left) hint(state);
      const useful = cache.isOfUse() ? cache : undefined;
      await this.#observe(() => connections.session((session) => state.load(session, useful)));
      for (const read of left) {
        // A read that needs more statements continues separately, so that it does not delay the others.
        if (!read.tryRespond(state)) this.#long.push(read);
      }
      this.#nextLong();
    });
  }

  #nextLong(): void {
    if (this.#longInFlight >= MAX_LONG) return;
    const read = this.#long.shift();
    if (read === undefined) return;
    this.#longInFlight++;
    void this.#withRetry([read], () => this.#serveAlone(read)).finally(() => {
      this.#longInFlight--;
      this.#nextLong();
    });
    this.#nextLong();
  }

  #serveAlone(read: Read): Promise<void> {
    const { connections, shards } = this.#deps;
    // Shards are read at a revision, which needs no transaction.
    const needsSnapshot = shards === undefined;
    return connections.session(async (session) => {
      const state = new LoadedState(shards);
      read.hint(state);
      await Promise.all([
        needsSnapshot && session.run(BEGIN),
        this.#observe(() => state.load(session)),
      ]);
      read.isServed = true;
      try {
        while (!read.tryRespond(state)) await state.load(session);
        if (needsSnapshot) await session.run({ text: 'COMMIT' });
      } finally {
        read.isServed = false;
      }
    });
  }

  async #observe(load: () => Promise<Head>): Promise<void> {
    const { tracker, settings, connections } = this.#deps;
    const from = tracker.sequence;
    const head = await load();
    tracker.observe(head, from);
    while (!settings.includes(head.settings)) await settings.refresh(connections);
  }

  /** Retries after a lost connection or a conflict while any of the reads is still waiting. */
  async #withRetry(reads: Read[], run: () => Promise<void>): Promise<void> {
    while (reads.some(({ isOver }) => !isOver)) {
      try {
        await run();
        return;
      } catch (error) {
        if (!isLost(error) && !isConflict(error)) {
          for (const read of reads) if (!read.isOver) read.fail(error);
          return;
        }
        await new Promise<void>((resolve) => this.#deps.clock.setTimer(RETRY_MS, resolve));
      }
    }
  }
}

function nothing(): void {}

function headOf({ head }: LoadedState): Head {
  return head;
}
