import type { Clock } from '../../base/clock.ts';
import { isNodeError } from '../errors.ts';
import type { Connections, Session } from './connections.ts';
import type { Deadlines, Expiring } from './deadlines.ts';
import { isConflict, isLost } from './errors.ts';
import { type Get, Gets } from './gets.ts';
import type { Head } from './head.ts';
import type { KnownKeys } from './known-keys.ts';
import { NOT_LOADED } from './loaded-rows.ts';
import { LoadedState } from './loading.ts';
import type { Seen } from './seen.ts';
import type { Settings } from './settings.ts';

/** Statements of reads under way at a time. Callers who come meanwhile share the next one. */
const MAX_UNDER_WAY = 2;
const MAX_BATCH = 500;
/** Looking them up costs the database more than the statement itself. */
const MANY_KEYS = 16;
/** How long a statement waits for more callers at most. */
const GATHER_MS = 1;
/** How slowly it is forgotten that there were more callers, with each statement. */
const MEMORY = 0.98;
/** Callers share a question for so long at most, since they share its deadline, too. */
const SHARED_MS = 100;
/** Reads that take several statements, each on a connection of its own. Fewer than there are connections. */
const MAX_LONG = 4;
const RETRY_MS = 50;

/** One snapshot for all statements, so that a long range is of one moment. */
const BEGIN = { text: 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY' };

/** Says what it is likely to need. */
type Hint = (state: LoadedState) => void;
/** Throws NOT_LOADED if that was not enough. */
type Answer<T> = (state: LoadedState) => T;

class Read<T = unknown> implements Expiring {
  readonly result: Promise<T>;
  readonly hint: Hint;
  callers = 1;
  isOver = false;
  isServed = false;
  readonly #deadlines: Deadlines;
  readonly #deadline: number;
  #answer: (state: LoadedState) => void = nothing;
  #reject: (error: unknown) => void = nothing;

  constructor(hint: Hint, answer: Answer<T>, deadlines: Deadlines) {
    this.hint = hint;
    this.#deadlines = deadlines;
    this.result = new Promise((resolve, reject) => {
      this.#answer = (state) => resolve(answer(state));
      this.#reject = reject;
    });
    this.#deadline = deadlines.add(this);
  }

  /** False if more has to be loaded. */
  tryAnswer(state: LoadedState): boolean {
    if (this.isOver) return true;
    try {
      this.#answer(state);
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

interface Question {
  read: Read<Head>;
  gets: Gets;
  sinceMs: number;
}

export interface ReaderDeps {
  connections: Connections;
  settings: Settings;
  seen: Seen;
  known: KnownKeys;
  clock: Clock;
  deadlines: Deadlines;
}

/** Reads for the clients of this node. Each sees every write that was answered before it was asked for. */
export class Reader {
  readonly #deps: ReaderDeps;
  #waiting: Read[] = [];
  /** Of the reads that wait. */
  #callers = 0;
  /** What those share who only ask how far the database is, or for one key. */
  #question: Question | undefined;
  #underWay = 0;
  /** Of the reads under way. */
  #servedCallers = 0;
  /** How many there are at a time, those who are about to come back included. */
  #crowd = 0;
  #endGathering: (() => void) | undefined;
  #isAsked = false;
  readonly #long: Read[] = [];
  #longUnderWay = 0;

  constructor(deps: ReaderDeps) {
    this.#deps = deps;
  }

  read<T>(hint: Hint, answer: Answer<T>): Promise<T> {
    return this.#add(hint, answer).result;
  }

  /** How far the database has come. */
  head(): Promise<Head> {
    return this.#join().read.result;
  }

  /** `get` has the key as it is at `head`, once that has come. */
  get(key: Buffer): { get: Get; head: Promise<Head> } {
    const { gets, read } = this.#join();
    return { get: gets.add(key), head: read.result };
  }

  #join(): Question {
    const nowMs = this.#deps.clock.nowMs();
    const open = this.#question;
    const isFull = open === undefined || open.gets.all.length >= MAX_BATCH;
    if (isFull || open.read.isOver || nowMs > open.sinceMs + SHARED_MS) {
      const gets = new Gets();
      const read = this.#add((state) => state.want(gets), headOf);
      this.#question = { read, gets, sinceMs: nowMs };
      return this.#question;
    }
    open.read.callers++;
    this.#callers++;
    this.#askForNext();
    return open;
  }

  #add<T>(hint: Hint, answer: Answer<T>): Read<T> {
    const read = new Read(hint, answer, this.#deps.deadlines);
    this.#waiting.push(read);
    this.#callers++;
    this.#askForNext();
    return read;
  }

  /**
   * A statement costs as much as many reads. So it waits for half of the callers, while the other half is answered; but not
   * for long, since they may not come back.
   */
  #askForNext(): void {
    if (this.#isAsked || this.#underWay >= MAX_UNDER_WAY || this.#waiting.length === 0) return;
    if (this.#callers >= Math.floor(this.#crowd / 2)) this.#ask();
    else this.#endGathering ??= this.#deps.clock.setTimer(GATHER_MS, () => this.#ask());
  }

  #ask(): void {
    this.#endGathering?.();
    this.#endGathering = undefined;
    this.#isAsked = true;
    // What arrives in the same turn of the event loop belongs together. But with many keys to look up the database is the
    // slower part, and should not wait until this node has answered others.
    const hasMany = (this.#question?.gets.all.length ?? 0) >= MANY_KEYS;
    (hasMany ? queueMicrotask : setImmediate)(() => this.#send());
  }

  #send(): void {
    this.#isAsked = false;
    const reads = this.#waiting.splice(0, MAX_BATCH);
    const callers = reads.reduce((sum, read) => sum + read.callers, 0);
    this.#question = undefined;
    this.#underWay++;
    this.#callers -= callers;
    this.#servedCallers += callers;
    this.#crowd = Math.max(this.#servedCallers, this.#crowd * MEMORY);
    void this.#answerAll(reads).finally(() => {
      this.#underWay--;
      this.#servedCallers -= callers;
      this.#askForNext();
    });
    this.#askForNext();
  }

  async #answerAll(reads: Read[]): Promise<void> {
    const { connections, known } = this.#deps;
    await this.#untilThere(reads, async () => {
      const left = reads.filter(({ isOver }) => !isOver);
      const state = new LoadedState();
      for (const { hint } of left) hint(state);
      await this.#load(state, connections, known.isOfUse() ? known : undefined);
      for (const read of left) {
        // The others need not wait for one that takes more.
        if (!read.tryAnswer(state)) this.#long.push(read);
      }
      this.#nextLong();
    });
  }

  #nextLong(): void {
    if (this.#longUnderWay >= MAX_LONG) return;
    const read = this.#long.shift();
    if (read === undefined) return;
    this.#longUnderWay++;
    void this.#untilThere([read], () => this.#answerAlone(read)).finally(() => {
      this.#longUnderWay--;
      this.#nextLong();
    });
    this.#nextLong();
  }

  #answerAlone(read: Read): Promise<void> {
    return this.#deps.connections.session(async (session) => {
      const state = new LoadedState();
      read.hint(state);
      await Promise.all([session.run(BEGIN), this.#load(state, session)]);
      read.isServed = true;
      try {
        while (!read.tryAnswer(state)) await state.load(session);
        await session.run({ text: 'COMMIT' });
      } finally {
        read.isServed = false;
      }
    });
  }

  async #load(state: LoadedState, session: Session, known?: KnownKeys): Promise<void> {
    const { seen, settings, connections } = this.#deps;
    const from = seen.turn;
    const head = await state.load(session, known);
    seen.saw(head, from);
    while (!settings.areOf(head.settings)) await settings.refresh(connections);
  }

  /** Again after a lost connection or a conflict, as long as somebody waits. */
  async #untilThere(reads: Read[], run: () => Promise<void>): Promise<void> {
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
