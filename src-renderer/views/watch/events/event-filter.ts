import {
  ChangeFilter,
  type FilterDecoder,
  type FilteredChange,
} from '#common/changes/change-filter.ts';
import { type Hidden, toHiddenKeys } from '#lib/hidden.ts';
import { parseSearchWords } from '#lib/text/search-words.ts';
import type { EventLog, Run } from './event-log.ts';
import { isGapAt } from './gap.ts';
import { LabelSearch } from './label-search.ts';

export type ShownType = 'all' | 'put' | 'delete';

/** The number of events whose decoded values are searched in one call. */
const DECODED_PER_CALL = 250;
/** The values of a call are searched in the window first, in one task, which this size keeps short. */
const DECODED_BYTES_PER_CALL = 512 * 1024;

/**
 * Applies the event type and a ChangeFilter to a log. It is incremental: each event is scanned once. The main process
 * searches the values that need decoding, for many events at a time.
 */
export class EventFilter {
  readonly #type: ShownType;
  readonly #changes: ChangeFilter;
  readonly #labels: LabelSearch;
  /** The sequence numbers of the matches, ascending. Those before `#head` were evicted from the log. */
  #seqs: number[] = [];
  #head = 0;
  /** The events that do not match, but whose values could not be searched completely, ascending. */
  #unsearched: number[] = [];
  /** The last sequence number that was scanned. */
  #scannedTo = 0;
  /** The results for decoded values, by sequence number, until the scan reaches them. */
  #decoded = new Map<number, boolean | null>();
  /** Whether the scan has stopped at a value that needs `decodeNext`. */
  isWaiting = false;

  constructor(
    type: ShownType,
    text: string,
    decoder?: FilterDecoder,
    hidden: readonly Hidden[] = [],
  ) {
    this.#type = type;
    const words = parseSearchWords(text);
    this.#labels = new LabelSearch(words);
    const labelsWith = (word: string) => this.#labels.ofSummaries(word);
    this.#changes = new ChangeFilter(
      { words, decodesKeys: true, labelsWith, ...toHiddenKeys(hidden) },
      decoder,
    );
  }

  /** Whether the filter matches every event. */
  get isOff(): boolean {
    return this.#type === 'all' && this.#changes.isOff;
  }

  get length(): number {
    return this.#seqs.length - this.#head;
  }

  /** The number of retained events that may match although they are not listed. */
  get unsearched(): number {
    return this.#unsearched.length;
  }

  /** Returns the sequence number of a row, or 0 if the row does not exist. */
  seqAt(index: number): number {
    return index < 0 ? 0 : (this.#seqs[this.#head + index] ?? 0);
  }

  /** Returns the row of an event, or -1 if the event does not match. */
  indexOf(seq: number): number {
    const index = this.length - this.countFrom(seq);
    return this.#seqs[this.#head + index] === seq ? index : -1;
  }

  /** Returns the number of matches from a sequence number on. */
  countFrom(seq: number): number {
    let low = this.#head;
    let high = this.#seqs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#seqs[middle] ?? 0) < seq) low = middle + 1;
      else high = middle;
    }
    return this.#seqs.length - low;
  }

  /** Drops evicted events and scans new ones while the time budget lasts. Returns whether the scan is complete. */
  scanNewEvents(log: EventLog, hasTimeLeft: () => boolean): boolean {
    this.#drop(log.firstSeq);
    this.isWaiting = false;
    for (let seq = Math.max(this.#scannedTo + 1, log.firstSeq); seq <= log.lastSeq; seq++) {
      const run = log.runOf(seq);
      if (run === undefined) break;
      const decoded = this.#decoded.get(seq);
      if (decoded === null) this.#unsearched.push(seq);
      const isShown = decoded === undefined ? this.#shows(run, seq) : decoded === true;
      this.isWaiting = isShown === null;
      if (this.isWaiting) break;
      if (isShown) this.#seqs.push(seq);
      this.#scannedTo = seq;
      if (!hasTimeLeft()) break;
    }
    return this.#scannedTo >= log.lastSeq || log.length === 0;
  }

  /** Searches the decoded values of the next events, so that `scanNewEvents` can continue. */
  async decodeNext(log: EventLog): Promise<void> {
    const from = Math.max(this.#scannedTo + 1, log.firstSeq);
    const pending = new Map<number, FilteredChange>();
    const last = Math.min(log.lastSeq, from + DECODED_PER_CALL - 1);
    for (let seq = from, bytes = 0; seq <= last && bytes < DECODED_BYTES_PER_CALL; seq++) {
      const run = log.runOf(seq);
      if (run === undefined) continue;
      const change = this.#changeAt(run, seq);
      bytes += (change.before?.length ?? 0) + (change.after?.length ?? 0);
      if (this.#shows(run, seq) === null) pending.set(seq, change);
    }
    const results = await this.#changes.testDecoded([...pending.values()]);
    this.#decoded = new Map([...pending.keys()].map((seq, i) => [seq, results[i] ?? null]));
  }

  /** Returns null if the value must be decoded first. A gap always matches, because the missing events might have. */
  #shows(run: Run, seq: number): boolean | null {
    const { batch } = run;
    const index = seq - run.baseSeq;
    if (isGapAt(batch, index)) return true;
    if (this.#type !== 'all' && (this.#type === 'delete') !== batch.isDelete(index)) return false;
    return this.#changes.testStored(this.#changeAt(run, seq));
  }

  #changeAt({ batch, baseSeq, pastTo }: Run, seq: number): FilteredChange {
    const index = seq - baseSeq;
    return {
      key: batch.key(index),
      before: batch.previous(index),
      after: batch.value(index),
      revision: batch.modRevision(index),
      foundWords: this.#labels.isOff ? [] : this.#labels.findWords(batch.event(index), pastTo),
    };
  }

  #drop(firstSeq: number): void {
    if ((this.#unsearched[0] ?? firstSeq) < firstSeq) {
      this.#unsearched = this.#unsearched.filter((seq) => seq >= firstSeq);
    }
    while (this.#head < this.#seqs.length && (this.#seqs[this.#head] ?? 0) < firstSeq) this.#head++;
    if (this.#head < 1_024 || this.#head * 2 < this.#seqs.length) return;
    this.#seqs = this.#seqs.slice(this.#head);
    this.#head = 0;
  }
}
