import type { EventBatch } from '#contract/watch/batch.ts';
import { isGapAt } from './events/gap.ts';

/** The buffer is full when it reaches either limit. */
export const MAX_HELD_EVENTS = 10_000;
export const MAX_HELD_BYTES = 16 * 1024 * 1024;

/** A batch of events, in which the new ones start at index `from`. */
export interface Arrival {
  batch: EventBatch;
  from: number;
  /** The store's revision when the stream opened. The write times of events up to this revision are unknown. */
  pastTo?: number;
}

/** The reason why the list is frozen: the user paused it, or is reading an event or older rows. */
export type HoldReason = 'paused' | 'reading';

/** Buffers incoming events while the list is frozen. */
export class Hold {
  /** Null while the list is live. */
  reason = $state<HoldReason | null>(null);
  /** The number of buffered events. */
  count = $state(0);
  isFull = $state(false);
  /** Whether revisions were missed during the hold. */
  hasGap = $state(false);
  /** The start of the hold, in Unix milliseconds. */
  sinceMs = $state(0);
  #arrivals: Arrival[] = [];
  #bytes = 0;

  begin(reason: HoldReason, nowMs: number): void {
    this.reason = reason;
    this.sinceMs = nowMs;
  }

  addArrival(arrival: Arrival): void {
    const { batch, from } = arrival;
    this.#arrivals.push(arrival);
    this.#bytes += batch.byteLength;
    if (isGapAt(batch, from)) this.hasGap = true;
    else this.count += batch.length - from;
    this.isFull = this.count >= MAX_HELD_EVENTS || this.#bytes >= MAX_HELD_BYTES;
  }

  /** Discards the buffered events and keeps buffering. A full hold stays full, because later events have been left out. */
  clear(): void {
    this.#arrivals = [];
    this.#bytes = 0;
    this.count = 0;
    this.hasGap = false;
  }

  /** Ends the hold and returns the buffered events. */
  end(): readonly Arrival[] {
    const arrivals = this.#arrivals;
    this.clear();
    this.reason = null;
    this.isFull = false;
    return arrivals;
  }
}
