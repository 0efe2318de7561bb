import type { FilterDecoder } from '#common/changes/change-filter.ts';
import type { KeyChange } from '#contract/history/history.ts';
import type { Hidden } from '#lib/hidden.ts';
import type { Schedule } from '../frame-schedule.ts';
import type { Arrival } from '../hold.svelte.ts';
import { EventFilter, type ShownType } from './event-filter.ts';
import { EventLog, kindOf, type LogEvent } from './event-log.ts';
import { gapOf, isGapAt } from './gap.ts';

/** The time budget of a search per frame. */
const SEARCH_SLICE_MS = 8;

/** The frames in which a long search continues, and the clock that limits its time in each. */
export interface SearchTiming {
  schedule: Schedule;
  nowMs: () => number;
}

/** A reactive, filtered view of a watch's event log. */
export class EventList {
  shownType = $state<ShownType>('all');
  searchText = $state('');
  hidden = $state.raw<readonly Hidden[]>([]);
  /** True until the search has scanned all events. */
  isSearching = $state(false);
  /** The events that are held back while the list is frozen, under the same filter. */
  #held = $state.raw<EventList | null>(null);
  /** Incremented on every change of the fields below, which are not reactive themselves. */
  #version = $state(0);

  readonly #log: EventLog;
  readonly #timing: SearchTiming;
  readonly #decoder: FilterDecoder | undefined;
  /** The filter that is waiting for the main process, if any. */
  #decoding: EventFilter | null = null;
  #filter = new EventFilter('all', '');
  /** The number of events that were discarded before this log was created. */
  #droppedBefore: number;
  #cleared = 0;
  #arrived = 0;
  /** The last sequence number that `#arrived` covers. */
  #countedTo = 0;
  /** The sequence numbers of the gaps since the last `clear`. Gaps are rows but do not count as events. */
  #gaps: number[] = [];
  #cancelSearch: (() => void) | null = null;

  constructor(
    timing: SearchTiming,
    log = new EventLog(),
    droppedBefore = 0,
    decoder?: FilterDecoder,
  ) {
    this.#decoder = decoder;
    this.#timing = timing;
    this.#log = log;
    this.#droppedBefore = droppedBefore;
  }

  /** The number of rows: the retained events that match the filter, plus all gaps. */
  get length(): number {
    void this.#version;
    return this.#filter.isOff ? this.#log.length : this.#filter.length;
  }

  /** The number of events that match the filter. */
  get matching(): number {
    return this.length - this.#gapsKept;
  }

  /** The number of held events that will be listed. */
  get heldMatching(): number {
    return Math.max(0, this.#held?.matching ?? 0);
  }

  /** The number of events so far that matched the filter when they arrived. */
  get arrived(): number {
    void this.#version;
    return this.#arrived;
  }

  /** The number of events that the filter hides although it could not search their complete values. */
  get unsearched(): number {
    void this.#version;
    return this.#filter.unsearched;
  }

  /** The number of retained events, regardless of the filter. */
  get kept(): number {
    void this.#version;
    return this.#log.length - this.#gapsKept;
  }

  get #gapsKept(): number {
    return this.#gaps.filter((seq) => seq >= this.#log.firstSeq).length;
  }

  get hasGap(): boolean {
    void this.#version;
    return this.#gapsKept > 0;
  }

  /** The number of older events that were evicted to stay within the limits. */
  get dropped(): number {
    void this.#version;
    const gaps = this.#gaps.length - this.#gapsKept;
    return this.#droppedBefore + Math.max(0, this.#log.firstSeq - 1 - this.#cleared - gaps);
  }

  get isFiltered(): boolean {
    return this.shownType !== 'all' || this.searchText !== '' || this.hidden.length > 0;
  }

  /** Returns the event of a row. Row 0 is the oldest. */
  at(index: number): LogEvent | undefined {
    void this.#version;
    if (this.#filter.isOff) return this.#log.at(index);
    return this.#log.bySeq(this.#filter.seqAt(index));
  }

  bySeq(seq: number): LogEvent | undefined {
    void this.#version;
    return this.#log.bySeq(seq);
  }

  /** Returns the row of an event, or -1 if it was evicted or does not match. */
  indexOfSeq(seq: number): number {
    void this.#version;
    if (!this.#filter.isOff) return this.#filter.indexOf(seq);
    return seq > this.#log.lastSeq ? -1 : Math.max(-1, seq - this.#log.firstSeq);
  }

  /**
   * Returns the start revision that replays the latest `count` events, ignoring the filter, and the number of events
   * that would not be replayed. The replay never starts within a revision. Returns null if the log is empty.
   */
  tail(count: number): { revision: number; dropped: number } | null {
    let index = Math.max(0, this.#log.length - count);
    const oldest = this.#log.at(index);
    if (oldest === undefined) return null;
    while (index > 0 && this.#log.at(index - 1)?.modRevision === oldest.modRevision) index--;
    const gaps = this.#gaps.filter((seq) => seq >= this.#log.firstSeq && seq < oldest.seq).length;
    return {
      revision: gapOf(oldest) === null ? oldest.modRevision : oldest.modRevision + 1,
      dropped: this.dropped + index - gaps,
    };
  }

  /** Iterates over a snapshot of the current rows, which later events do not affect. */
  async *rows(): AsyncGenerator<LogEvent> {
    const log = this.#log.copy();
    const filter = new EventFilter(this.shownType, this.searchText, this.#decoder, this.hidden);
    while (!filter.scanNewEvents(log, () => true)) await filter.decodeNext(log);
    for (let index = 0; index < filter.length; index++) {
      const event = log.read(filter.seqAt(index));
      if (event !== undefined) yield event;
    }
  }

  /** Filters by event type and by words in the key or value. */
  narrow(shownType: ShownType, searchText: string): void {
    this.shownType = shownType;
    this.searchText = searchText;
    this.#filter = new EventFilter(shownType, searchText, this.#decoder, this.hidden);
    this.#search();
    this.#narrowHeld();
  }

  setHidden(hidden: readonly Hidden[]): void {
    if (JSON.stringify(hidden) === JSON.stringify(this.hidden)) return;
    this.hidden = hidden;
    this.narrow(this.shownType, this.searchText);
  }

  /** Iterates over the changes of the rows, newest first. */
  *sample(): Generator<KeyChange> {
    for (let index = this.length - 1; index >= 0; index--) {
      const event = this.at(index);
      if (event === undefined || gapOf(event) !== null) continue;
      yield { key: event.key, kind: kindOf(event), revision: event.modRevision };
    }
  }

  /** Counts events that are held back, until the next `push` or `clear`. */
  countHeld(arrival: Arrival): void {
    if (this.#held === null) {
      this.#held = new EventList(this.#timing, undefined, 0, this.#decoder);
      this.#narrowHeld();
    }
    this.#held.push([arrival]);
  }

  push(arrivals: readonly Arrival[]): void {
    this.#dropHeld();
    for (const { batch, from, pastTo } of arrivals) {
      this.#log.push(batch, from, pastTo);
      if (isGapAt(batch, from)) this.#gaps.push(this.#log.lastSeq);
    }
    this.#search();
  }

  clear(): void {
    this.#dropHeld();
    this.#log.clear();
    this.#cleared = this.#log.lastSeq;
    this.#droppedBefore = 0;
    this.#gaps = [];
    this.#search();
  }

  dispose(): void {
    this.#dropHeld();
    this.#cancelSearch?.();
    this.#cancelSearch = null;
    this.#decoding = null;
  }

  #narrowHeld(): void {
    if (this.#held === null) return;
    this.#held.hidden = this.hidden;
    this.#held.narrow(this.shownType, this.searchText);
  }

  #dropHeld(): void {
    this.#held?.dispose();
    this.#held = null;
  }

  #countArrived(): void {
    const from = this.#countedTo + 1;
    this.#countedTo = this.#log.lastSeq;
    const rows = this.#filter.isOff ? this.#countedTo - from + 1 : this.#filter.countFrom(from);
    this.#arrived += rows - this.#gaps.filter((seq) => seq >= from).length;
  }

  /** Scans new events. A long search continues in the next frame. */
  #search(): void {
    this.#cancelSearch?.();
    this.#cancelSearch = null;
    const { schedule, nowMs } = this.#timing;
    const untilMs = nowMs() + SEARCH_SLICE_MS;
    this.isSearching =
      !this.#filter.isOff && !this.#filter.scanNewEvents(this.#log, () => nowMs() < untilMs);
    if (!this.isSearching) this.#countArrived();
    this.#version++;
    if (this.#filter.isWaiting) void this.#decodeNext(this.#filter);
    else if (this.isSearching) this.#cancelSearch = schedule(() => this.#search());
  }

  async #decodeNext(filter: EventFilter): Promise<void> {
    if (this.#decoding === filter) return;
    this.#decoding = filter;
    await filter.decodeNext(this.#log);
    if (this.#decoding !== filter) return;
    this.#decoding = null;
    this.#search();
  }
}
