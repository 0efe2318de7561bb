import type { Clock } from '#base/clock.ts';
import { type BatchRequest, changesSettings } from './applying.ts';
import type { PreparedBatch } from './next-batch.ts';

/** The limits of one batch. */
const MAX_BATCH = 1_000;
const MAX_BATCH_BYTES = 1024 * 1024;
/** How long a batch waits for the clients of the previous batch, which often write again immediately. */
const GATHER_MS = 1;
/** The smallest batch that is worth preparing while the previous one is being written. */
const MIN_AHEAD = 8;

export interface Queued extends BatchRequest {
  readonly bytes: number;
}

/** A batch that was prepared while the batch with the id `after` was being written. */
export type Next = PreparedBatch & { after: string };

type Prepare = (before: PreparedBatch, batch: readonly BatchRequest[]) => PreparedBatch | undefined;

/** Queues writes and groups them into batches. */
export class WriteQueue<One extends Queued> {
  readonly #clock: Clock;
  readonly #prepare: Prepare;
  readonly #waiting: One[] = [];
  /** The queue length at which a batch is sent without waiting: half the size of the previous batch. */
  #enough = 0;
  #onEnough: (() => void) | undefined;
  #inFlight: { ready: PreparedBatch; hasNext: boolean } | undefined;
  /** The prepared batch for the front of the queue. */
  #next: Next | undefined;

  constructor(clock: Clock, prepare: Prepare) {
    this.#clock = clock;
    this.#prepare = prepare;
  }

  get length(): number {
    return this.#waiting.length;
  }

  push(one: One): void {
    if (this.#waiting.push(one) >= this.#enough) this.#onEnough?.();
    this.#prepareSoon();
  }

  /** Returns requests to the front of the queue. */
  putBack(early: readonly One[]): void {
    if (early.length === 0) return;
    this.#waiting.unshift(...early);
    this.#next = undefined;
  }

  /** Removes the next batch from the queue, which must not be empty. `next` is its prepared form, if there is one. */
  async take(): Promise<{ batch: One[]; next: Next | undefined }> {
    if (this.#next === undefined && this.length < this.#enough) await this.#gather();
    const next = this.#next;
    this.#next = undefined;
    const batch = this.#waiting.splice(0, next?.batch.length ?? this.#batchSize());
    this.#enough = batch.length / 2;
    return { batch, next };
  }

  /** Marks a batch as in flight, so that the next one can be prepared meanwhile. */
  during<T>(ready: PreparedBatch, writing: Promise<T>): Promise<T> {
    this.#inFlight = { ready, hasNext: false };
    this.#prepareSoon();
    return writing.finally(() => {
      this.#inFlight = undefined;
    });
  }

  /** Prepares the next batch at the end of the event-loop tick, once the queue is as long as the batch in flight. */
  #prepareSoon(): void {
    const before = this.#inFlight;
    if (before === undefined || before.hasNext) return;
    if (this.length < Math.max(MIN_AHEAD, before.ready.batch.length)) return;
    before.hasNext = true;
    setImmediate(() => {
      const batch = this.#waiting.slice(0, this.#batchSize());
      if (this.#inFlight !== before || batch.some(changesSettings)) return;
      const ready = this.#prepare(before.ready, batch);
      this.#next = ready && { ...ready, after: before.ready.id };
    });
  }

  /** Waits briefly for more requests, because two small batches cost the database more than one large batch. */
  async #gather(): Promise<void> {
    await new Promise<void>((resolve) => {
      const cancel = this.#clock.setTimer(GATHER_MS, resolve);
      this.#onEnough = () => {
        cancel();
        resolve();
      };
    });
    this.#onEnough = undefined;
  }

  /** A change to users, roles or alarms gets its own batch, so that all requests in a batch see the same settings. */
  #batchSize(): number {
    let bytes = 0;
    for (const [count, one] of this.#waiting.entries()) {
      bytes += one.bytes;
      const isFull = count === MAX_BATCH || bytes > MAX_BATCH_BYTES || changesSettings(one);
      if (isFull) return Math.max(1, count);
    }
    return this.length;
  }
}
