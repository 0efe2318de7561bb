import type { EventBatch } from '../../../src-main/contract/watch/batch.ts';
import { ByteSearch } from './byte-search.ts';
import type { EventLog } from './event-log.ts';
import { isGapAt } from './gap.ts';

export type ShownType = 'all' | 'put' | 'delete';

/** The number of events to scan between two checks of the time budget. */
const STRIDE = 64;

/** Filters a log by event type and by text in the key or value. It is incremental: each event is scanned once. */
export class EventFilter {
  readonly #type: ShownType;
  readonly #search: ByteSearch;
  /** The sequence numbers of the matches, ascending. Those before `#head` were evicted from the log. */
  #seqs: number[] = [];
  #head = 0;
  /** The last sequence number that was scanned. */
  #scannedTo = 0;

  constructor(type: ShownType, text: string) {
    this.#type = type;
    this.#search = new ByteSearch(text);
  }

  /** Whether the filter matches every event. */
  get isOff(): boolean {
    return this.#type === 'all' && this.#search.isEmpty;
  }

  get length(): number {
    return this.#seqs.length - this.#head;
  }

  /** Returns the sequence number of a row, or 0 if the row does not exist. */
  seqAt(index: number): number {
    return index < 0 ? 0 : (this.#seqs[this.#head + index] ?? 0);
  }

  /** Returns the row of an event, or -1 if the event does not match. */
  indexOf(seq: number): number {
    let low = this.#head;
    let high = this.#seqs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#seqs[middle] ?? 0) < seq) low = middle + 1;
      else high = middle;
    }
    return this.#seqs[low] === seq ? low - this.#head : -1;
  }

  /** Drops evicted events and scans new ones while the time budget lasts. Returns whether the scan is complete. */
  follow(log: EventLog, hasTimeLeft: () => boolean): boolean {
    this.#drop(log.firstSeq);
    let seq = Math.max(this.#scannedTo + 1, log.firstSeq);
    while (seq <= log.lastSeq) {
      const run = log.runOf(seq);
      if (run === undefined) break;
      const end = Math.min(log.lastSeq, run.baseSeq + run.batch.length - 1, seq + STRIDE);
      for (; seq <= end; seq++) {
        const index = seq - run.baseSeq;
        if (this.shows(run.batch, index)) this.#seqs.push(seq);
      }
      this.#scannedTo = seq - 1;
      if (!hasTimeLeft()) break;
    }
    return this.#scannedTo >= log.lastSeq || log.length === 0;
  }

  /** Returns whether an event matches. A gap always does, because the missing events might have matched. */
  shows(batch: EventBatch, index: number): boolean {
    if (isGapAt(batch, index)) return true;
    if (this.#type !== 'all' && (this.#type === 'delete') !== batch.isDelete(index)) return false;
    if (this.#search.isEmpty || this.#search.isIn(batch.key(index))) return true;
    const value = batch.value(index);
    return value !== null && this.#search.isIn(value);
  }

  #drop(firstSeq: number): void {
    while (this.#head < this.#seqs.length && (this.#seqs[this.#head] ?? 0) < firstSeq) this.#head++;
    if (this.#head < 1_024 || this.#head * 2 < this.#seqs.length) return;
    this.#seqs = this.#seqs.slice(this.#head);
    this.#head = 0;
  }
}
