import type { ChangeKind } from '#contract/history/history.ts';
import type { EventBatch } from '#contract/watch/batch.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';

/** The maximum number of events that one watch retains. */
export const MAX_LOG_EVENTS = 50_000;
/** The maximum number of bytes that one watch retains. */
export const MAX_LOG_BYTES = 32 * 1024 * 1024;
/** The size of the cache of decoded events, which avoids decoding the visible rows on every render. */
const MAX_READ = 512;

export interface LogEvent extends WatchEventView {
  /** The event's position in this watch, from 1. It identifies a row even after older events are evicted. */
  seq: number;
  /** The event was written before the stream opened, so its time is unknown. */
  isPast: boolean;
}

/** Uses the revisions, because a missing previous value may only have been compacted. */
export function kindOf({ type, createRevision, modRevision }: WatchEventView): ChangeKind {
  if (type === 'delete') return 'deleted';
  return createRevision === modRevision ? 'created' : 'changed';
}

export interface Run {
  batch: EventBatch;
  /** The sequence number of the batch's first event, even if that event is not retained. */
  baseSeq: number;
  /** The sequence number of the first event that was taken from the batch. */
  startSeq: number;
  /** Events up to this revision were written before the stream opened. */
  pastTo: number;
}

/**
 * The latest events of a watch, oldest first, bounded by count and by bytes. Events stay in their packed wire format
 * and are decoded only on access.
 */
export class EventLog {
  readonly #capacity: number;
  readonly #maxBytes: number;
  #runs: Run[] = [];
  #bytes = 0;
  #firstSeq = 1;
  #lastSeq = 0;
  readonly #read = new Map<number, LogEvent>();

  constructor(capacity = MAX_LOG_EVENTS, maxBytes = MAX_LOG_BYTES) {
    this.#capacity = capacity;
    this.#maxBytes = maxBytes;
  }

  get length(): number {
    return this.#lastSeq - this.#firstSeq + 1;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The sequence number of the oldest retained event, or `lastSeq + 1` if the log is empty. */
  get firstSeq(): number {
    return this.#firstSeq;
  }

  /** The sequence number of the latest event, or 0 before the first. */
  get lastSeq(): number {
    return this.#lastSeq;
  }

  /** Returns an event by index. Index 0 is the oldest retained event. */
  at(index: number): LogEvent | undefined {
    return index < 0 ? undefined : this.bySeq(this.#firstSeq + index);
  }

  /** Returns the event with this sequence number if it is still retained. The decoded event is cached. */
  bySeq(seq: number): LogEvent | undefined {
    const known = this.#read.get(seq);
    if (known !== undefined && seq >= this.#firstSeq) return known;
    const event = this.read(seq);
    if (event === undefined) return undefined;
    if (this.#read.size >= MAX_READ) this.#read.clear();
    this.#read.set(seq, event);
    return event;
  }

  /** Like `bySeq`, but bypasses the cache. Use it to iterate over all events. */
  read(seq: number): LogEvent | undefined {
    const run = this.runOf(seq);
    if (run === undefined) return undefined;
    const event = run.batch.event(seq - run.baseSeq);
    return { ...event, seq, isPast: event.modRevision <= run.pastTo };
  }

  /** Returns a snapshot that shares the underlying bytes. */
  copy(): EventLog {
    const copy = new EventLog(this.#capacity, this.#maxBytes);
    copy.#runs = [...this.#runs];
    copy.#bytes = this.#bytes;
    copy.#firstSeq = this.#firstSeq;
    copy.#lastSeq = this.#lastSeq;
    return copy;
  }

  /** Returns the batch that contains this event, so that a caller can inspect it without decoding. */
  runOf(seq: number): Readonly<Run> | undefined {
    if (seq < this.#firstSeq || seq > this.#lastSeq) return undefined;
    let low = 0;
    let high = this.#runs.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#runs[middle]?.startSeq ?? 0) <= seq) low = middle;
      else high = middle - 1;
    }
    return this.#runs[low];
  }

  /** Appends the events of a batch, starting at index `from`. */
  push(batch: EventBatch, from = 0, pastTo = 0): void {
    if (from >= batch.length) return;
    const startSeq = this.#lastSeq + 1;
    this.#runs.push({ batch, baseSeq: startSeq - from, startSeq, pastTo });
    this.#bytes += batch.byteLength;
    this.#lastSeq += batch.length - from;
    this.#trim();
  }

  /** Removes all events without resetting the sequence numbers. */
  clear(): void {
    this.#runs = [];
    this.#bytes = 0;
    this.#firstSeq = this.#lastSeq + 1;
    this.#read.clear();
  }

  #trim(): void {
    this.#firstSeq = Math.max(this.#firstSeq, this.#lastSeq - this.#capacity + 1);
    let gone = 0;
    // The latest batch is always retained, even if it exceeds the limit on its own.
    while (gone < this.#runs.length - 1) {
      const next = this.#runs[gone + 1]?.startSeq ?? 0;
      if (next > this.#firstSeq && this.#bytes <= this.#maxBytes) break;
      this.#bytes -= this.#runs[gone]?.batch.byteLength ?? 0;
      this.#firstSeq = Math.max(this.#firstSeq, next);
      gone++;
    }
    if (gone > 0) this.#runs.splice(0, gone);
  }
}
