import type { Clock } from '../../base/clock.ts';
import { type Asked, changesSettings } from './applying.ts';
import type { Ready } from './next-batch.ts';

/** What one statement writes at most. */
const MAX_BATCH = 1_000;
const MAX_BATCH_BYTES = 1024 * 1024;
/** How long a batch waits for those who were answered with the last one and often write again at once. */
const GATHER_MS = 1;
/** Fewer requests are not worth making ready while the batch before them is written. */
const MIN_AHEAD = 8;

export interface Queued extends Asked {
  readonly bytes: number;
}

/** Made ready while the batch with the id `after` was written. */
export type Next = Ready & { after: string };

type Prepare = (before: Ready, batch: readonly Asked[]) => Ready | undefined;

/** Writes that wait, and which of them make the next batch. */
export class WriteQueue<One extends Queued> {
  readonly #clock: Clock;
  readonly #prepare: Prepare;
  readonly #waiting: One[] = [];
  /** As many as make a batch worth its way: half of the last one. */
  #enough = 0;
  #onEnough: (() => void) | undefined;
  #underWay: { ready: Ready; hasNext: boolean } | undefined;
  /** Of the first that wait. */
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

  /** They come first again. */
  putBack(early: readonly One[]): void {
    if (early.length === 0) return;
    this.#waiting.unshift(...early);
    this.#next = undefined;
  }

  /** Somebody must wait. `next` is of just this batch. */
  async take(): Promise<{ batch: One[]; next: Next | undefined }> {
    if (this.#next === undefined && this.length < this.#enough) await this.#gather();
    const next = this.#next;
    this.#next = undefined;
    const batch = this.#waiting.splice(0, next?.batch.length ?? this.#batchSize());
    this.#enough = batch.length / 2;
    return { batch, next };
  }

  /** While one batch is being written the next one may be made ready. */
  during<T>(ready: Ready, writing: Promise<T>): Promise<T> {
    this.#underWay = { ready, hasNext: false };
    this.#prepareSoon();
    return writing.finally(() => {
      this.#underWay = undefined;
    });
  }

  /** Once as many wait as are being written, and with those that arrive in the same turn of the event loop. */
  #prepareSoon(): void {
    const before = this.#underWay;
    if (before === undefined || before.hasNext) return;
    if (this.length < Math.max(MIN_AHEAD, before.ready.batch.length)) return;
    before.hasNext = true;
    setImmediate(() => {
      const batch = this.#waiting.slice(0, this.#batchSize());
      if (this.#underWay !== before || batch.some(changesSettings)) return;
      const ready = this.#prepare(before.ready, batch);
      this.#next = ready && { ...ready, after: before.ready.id };
    });
  }

  /** Two small batches cost the database more than one. */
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

  /** A change of users or alarms is a batch of its own: the others go by what was before it, or by what is after. */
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
