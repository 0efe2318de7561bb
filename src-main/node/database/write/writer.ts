import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { Caller } from '../../api/backend.ts';
import type { ApplyResponses, InternalRequestBody, RequestKind } from '../../apply/types.ts';
import { nodeError } from '../../errors.ts';
import type { CommitStats } from '../../metrics/database-stats.ts';
import type { KvOperations } from '../../mvcc/types.ts';
import { WRITE_SILENCE_MS } from '../connections.ts';
import { isConflict, isLost, refusalOf } from '../errors.ts';
import { type Head, isSameHead, readHead } from '../head.ts';
import { hintRequest } from '../load/hints.ts';
import { LoadedState } from '../load/loading.ts';
import type { ReaderDeps } from '../read/reader.ts';
import type { Session } from '../session.ts';
import { type Applied, applyAll, changesSettings, type RequestResult } from './applying.ts';
import { commitOutcome } from './commit-outcome.ts';
import { headAfter, type PreparedBatch, readyAfter, readyOf } from './next-batch.ts';
import { type Next, type Queued, WriteQueue } from './write-queue.ts';

/** The maximum number of keys that a batch may load, and so the most that one request can delete. */
const MAX_KEYS = 100_000;
/** The delay before retrying an unavailable database. */
const RETRY_MS = 50;

export interface Done {
  response: ApplyResponses[RequestKind];
  revision: number;
}

/** A request that is waiting for its result. */
interface Waiting extends Queued {
  readonly caller: Caller | undefined;
  /** True once the request has succeeded, failed or timed out. */
  isOver: boolean;
  complete(result: RequestResult): void;
  fail(error: unknown): void;
}

export interface WriterDeps extends ReaderDeps {
  stats: CommitStats;
  logger: Logger;
  /** Called after each committed batch. */
  onWritten(): void;
}

/** The last batch that this node committed. */
interface Written {
  id: string;
  head: Head;
  /** True if no other node had written since the previous batch. */
  isSoleWriter: boolean;
  /** `Connections.opened` at the time. A newer connection may lead to a server that lacks this batch. */
  connection: number;
}

/**
 * Writes this node's requests in batches; the next batch accumulates while one is in flight. A batch holds the lock on
 * `head` from before it reads its keys until it commits. A node that is the only writer skips the lock and reads its
 * own writes from the cache.
 */
export class Writer {
  readonly #deps: WriterDeps;
  readonly operations: KvOperations = { put: 0, delete: 0, range: 0, txn: 0 };
  readonly #queue: WriteQueue<Waiting>;
  #isRunning = false;
  #failed = 0;
  #last: Written | undefined;

  constructor(deps: WriterDeps) {
    this.#deps = deps;
    const { clock, cache, settings } = deps;
    this.#queue = new WriteQueue(clock, (before, batch) =>
      readyAfter(before, batch, cache, settings),
    );
  }

  get proposals(): { pending: number; failed: number } {
    return { pending: this.#queue.length, failed: this.#failed };
  }

  write(
    request: InternalRequestBody,
    principal: Principal | undefined,
    caller?: Caller,
  ): Promise<Done> {
    return new Promise((resolve, reject) => {
      const waiting: Waiting = {
        request,
        principal,
        caller,
        bytes: request.$case === 'put' ? request.value.value.length : 0,
        isOver: false,
        complete: (result) => {
          if ('refusal' in result) waiting.fail(result.refusal);
          else if (end()) resolve(result);
        },
        fail: (error) => {
          if (end()) reject(error);
        },
      };
      const end = () => {
        if (waiting.isOver) return false;
        waiting.isOver = true;
        this.#deps.deadlines.remove(deadline);
        return true;
      };
      const deadline = this.#deps.deadlines.add(waiting);
      this.#queue.push(waiting);
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    // Requests that arrive in the same event-loop tick share a batch.
    await new Promise((resolve) => setImmediate(resolve));
    while (this.#queue.length > 0) {
      const { batch, next } = await this.#queue.take();
      const isDone = await this.#finish(batch, next).then(
        () => true,
        (error: unknown) => this.#refuse(batch, error),
      );
      // One request may have caused the failure, so each is retried on its own.
      if (!isDone) {
        for (const one of batch) {
          await this.#finish([one]).catch((error: unknown) => this.#refuse([one], error));
        }
      }
    }
    this.#isRunning = false;
  }

  /** Fails a batch of one request. Returns false for a larger batch, where the failing request is unknown. */
  #refuse(batch: Waiting[], error: unknown): boolean {
    const [first, ...others] = batch;
    if (others.length > 0) return false;
    this.#failed++;
    first?.fail(refusalOf(error));
    return true;
  }

  /**
   * Writes a batch, and retries while the database is unavailable. Rejects only if the batch is known not to be written: once
   * it was sent, any error can hide a commit, so every error leads to the outcome check.
   */
  async #finish(batch: Waiting[], next?: Next): Promise<void> {
    let sent: PreparedBatch | undefined;
    /** An error that a retry would only repeat. */
    let failure: unknown;
    for (;;) {
      try {
        if (sent !== undefined && (await this.#settle(batch, sent))) return;
        sent = undefined;
        if (failure !== undefined) break;
        const left = batch.filter(({ isOver, caller }) => !isOver && caller?.aborted !== true);
        if (left.length === 0) return;
        await this.#writeAll(left, next, (write) => {
          sent = write;
          batch = left;
        });
        return;
      } catch (error) {
        if (isConflict(error)) this.#deps.stats.lostRaces++;
        else if (!isLost(error) && failure === undefined) {
          failure = error;
          continue;
        }
        if (batch.every(({ isOver }) => isOver)) {
          this.#deps.logger.warn('a write has timed out', { reason: errorMessage(error) });
          return;
        }
        await new Promise<void>((resolve) => this.#deps.clock.setTimer(RETRY_MS, resolve));
      }
    }
    throw failure;
  }

  /** Resolves an ambiguous commit. Returns false if the batch was not written and can be sent again. */
  async #settle(batch: Waiting[], sent: PreparedBatch): Promise<boolean> {
    const outcome = await commitOutcome(sent, this.#deps.connections);
    if (outcome === 'written') {
      this.#deps.tracker.wrote(headAfter(sent));
      await this.#respond(batch, sent.applied);
    }
    if (outcome === 'unknown') for (const one of batch) one.fail(nodeError('Timeout'));
    return outcome !== 'lost';
  }

  /** Calls `onSend` just before the statement is sent. From then on, the batch may have committed. */
  async #writeAll(
    batch: Waiting[],
    next: Next | undefined,
    onSend: (sent: PreparedBatch) => void,
  ): Promise<void> {
    const applied = await this.#deps.connections.session(
      async (session) =>
        (await this.#writeOptimistically(session, batch, next, onSend)) ??
        (await this.#writeLocked(session, batch, onSend)),
      WRITE_SILENCE_MS,
    );
    await this.#respond(batch, applied);
  }

  /**
   * Writes optimistically, without the lock: the statement does nothing if another node has written meanwhile. Returns
   * undefined in that case, or if other nodes are known to be writing.
   */
  async #writeOptimistically(
    session: Session,
    batch: Waiting[],
    next: Next | undefined,
    onSend: (sent: PreparedBatch) => void,
  ): Promise<Applied | undefined> {
    const { connections, shards, tracker, stats } = this.#deps;
    // Only a single statement can depend on the sequence number.
    if (shards !== undefined) return undefined;
    const last = this.#last;
    if (last?.isSoleWriter !== true || last.connection !== connections.opened) return undefined;
    const { sequence } = last.head;
    if (tracker.sequence !== sequence || batch.some(changesSettings)) return undefined;
    const startedMs = performance.now();
    // Requests may have timed out or been cancelled since the batch was prepared.
    const isReady = next?.after === last.id && next.batch.length === batch.length;
    const ready = isReady ? next : await this.#prepare(session, batch, last.head);
    if (ready === undefined) return undefined;
    const { state, applied } = ready;
    const [statement] = ready.statements;
    if (statement === undefined) {
      // The batch writes nothing, but its reads must still be validated.
      return isSameHead(await state.load(session), last.head) ? applied : undefined;
    }
    this.#last = undefined;
    onSend(ready);
    const written = await this.#queue.during(ready, session.run(statement));
    if (written.length === 0) {
      stats.lostRaces++;
      return undefined;
    }
    this.#note(ready, { startedMs, waitedMs: 0, isSoleWriter: true });
    return applied;
  }

  /** Returns undefined if another write has committed since `head`, or if the batch loads too many keys. */
  async #prepare(
    session: Session,
    batch: Waiting[],
    head: Head,
  ): Promise<PreparedBatch | undefined> {
    const state = new LoadedState();
    for (const { request } of batch) hintRequest(state, request);
    state.recall(this.#deps.cache, head);
    for (;;) {
      if (state.hasMissing) await state.load(session);
      if (!isSameHead(state.head, head) || state.present.rowCount > MAX_KEYS) return undefined;
      const applied = applyAll(state, this.#deps.settings, batch);
      if (applied !== undefined) return readyOf(batch, state, applied);
    }
  }

  async #writeLocked(
    session: Session,
    batch: Waiting[],
    onSend: (sent: PreparedBatch) => void,
  ): Promise<Applied> {
    const { tracker, shards, cache } = this.#deps;
    const state = new LoadedState(shards, true);
    for (const { request } of batch) hintRequest(state, request);
    const from = tracker.sequence;
    const startedMs = performance.now();
    let begunMs = 0;
    let waitedMs = 0;
    const [, , head] = await Promise.all([
      session.run({ text: 'BEGIN' }).then(() => {
        begunMs = performance.now();
      }),
      session.run({ text: 'SELECT turn FROM head FOR UPDATE' }).then(() => {
        waitedMs = performance.now() - begunMs;
      }),
      shards === undefined ? state.load(session) : readHead(session),
    ]);
    tracker.observe(head, from);
    if (shards !== undefined) {
      // Even a batch that reads no key must wait, because readers take a commit as proof that its predecessor is complete.
      await shards.waitFor(session, head);
      state.recall(cache, head);
      await state.load(session);
    }
    const applied = await this.#apply(session, state, batch);
    const ready = readyOf(batch, state, applied);
    if (ready.statements.length === 0) {
      await session.run({ text: 'COMMIT' });
      return applied;
    }
    onSend(ready);
    const statements = [...ready.statements, { text: 'COMMIT' }];
    const [written = []] = await Promise.all(statements.map((one) => session.run(one)));
    if (written.length === 0) throw new Error('the table head changed while it was locked');
    const isSoleWriter = this.#last?.head.sequence === head.sequence;
    this.#note(ready, { startedMs, waitedMs, isSoleWriter });
    return applied;
  }

  /** Records a committed batch in the metrics, the observed head and the cache. */
  #note(
    ready: PreparedBatch,
    {
      startedMs,
      waitedMs,
      isSoleWriter,
    }: { startedMs: number; waitedMs: number; isSoleWriter: boolean },
  ): void {
    const { connections, tracker, cache, stats } = this.#deps;
    const { head, present } = ready.state;
    stats.commits.observe(performance.now() - startedMs);
    stats.lockWaits.observe(waitedMs);
    stats.changes += present.events.length;
    const now = headAfter(ready);
    tracker.wrote(now);
    if (isSoleWriter) cache.wrote(head.revision + 1, now.revision, present.events);
    // Only a write under the lock checks that the settings in memory are current.
    const needsLock = !isSoleWriter || ready.batch.some(changesSettings);
    this.#last = {
      id: ready.id,
      head: now,
      isSoleWriter: !needsLock,
      connection: connections.opened,
    };
  }

  async #apply(session: Session, state: LoadedState, batch: Waiting[]): Promise<Applied> {
    const { settings } = this.#deps;
    while (!settings.includes(state.head.settings)) await settings.refresh(session);
    const isChange = batch.some(changesSettings);
    const tables = isChange ? settings.copyTo(state.present) : settings;
    for (;;) {
      const applied = applyAll(state, tables, batch);
      if (applied !== undefined) return applied;
      if (state.present.rowCount > MAX_KEYS) throw nodeError('RequestTooLarge');
      await state.load(session);
    }
  }

  async #respond(batch: Waiting[], { results, operations }: Applied): Promise<void> {
    if (batch.some(changesSettings)) await this.#deps.settings.refresh(this.#deps.connections);
    for (const kind of ['put', 'delete', 'range', 'txn'] as const) {
      this.operations[kind] += operations[kind];
    }
    const respondToAll = () => results.forEach((result, i) => void batch[i]?.complete(result));
    // Sends the next batch first, so that the database writes it while these responses are encoded.
    if (this.#queue.length > 0) setImmediate(respondToAll);
    else respondToAll();
    // Requests that read a revision created by this batch go into the next one.
    this.#queue.putBack(batch.slice(results.length));
    this.#deps.onWritten();
  }
}
