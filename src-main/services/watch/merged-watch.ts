/**
 * Combines the watches of several ranges into one, in revision order. A revision is passed on once every watch has
 * reached it, which a quiet watch shows by its response to a progress request.
 */
import type { Clock } from '#base/clock.ts';
import type { WatchEventView, WatchItem } from '#contract/watch/watch.ts';
import { usersMessage } from '#messages/users.ts';
import type { OpenWatch } from './watch.ts';

/** While events wait, the watches that are behind are asked for progress at this interval. */
export const CATCH_UP_MS = 50;
/** etcd's gRPC proxy never reports progress, so events must not wait for the first report forever. */
export const FIRST_PROGRESS_MS = 15_000;
/** A watch that is ahead of the others is paused once its waiting events have this size. */
export const MAX_WAITING_BYTES = 8 * 1024 * 1024;
/** The approximate size of an event without its key and values. */
const EVENT_BYTES = 200;

/** Opens the watch of one range, which must send `events` and `progress` items. */
export type OpenPart = (onItem: (item: WatchItem) => void) => OpenWatch;

interface Part {
  watch: OpenWatch | null;
  isOpen: boolean;
  /** The revision at which the watch last opened. */
  openedRevision: number;
  /** All of its events up to this revision have arrived. */
  position: number;
  hasProgressed: boolean;
  waiting: WatchEventView[];
  waitingBytes: number;
}

export class MergedWatch implements OpenWatch {
  readonly #parts: Part[];
  readonly #send: (item: WatchItem) => void;
  readonly #clock: Clock;
  /** Everything up to this revision was sent or reported as a gap. Null until a watch from now on has opened. */
  #position: number | null;
  #isUnchecked = false;
  #isPaused = false;
  #isDisposed = false;
  /** How long events have waited for a watch that has never reported progress. */
  #stalledMs = 0;
  #cancelTimer: (() => void) | null = null;

  /** The watch ends with `failed` or `replaced`, after which it is disposed of. */
  constructor(
    parts: readonly OpenPart[],
    startRevision: number,
    send: (item: WatchItem) => void,
    clock: Clock,
  ) {
    this.#send = send;
    this.#clock = clock;
    this.#position = startRevision === 0 ? null : startRevision - 1;
    this.#parts = parts.map(() => ({
      watch: null,
      isOpen: false,
      openedRevision: 0,
      position: this.#position ?? 0,
      hasProgressed: false,
      waiting: [],
      waitingBytes: 0,
    }));
    for (const [i, part] of this.#parts.entries()) {
      part.watch = parts[i]?.((item) => this.#take(part, item)) ?? null;
    }
    if (this.#isDisposed) this.dispose();
  }

  /** The revision at which another watch would continue this one; 0 for the current revision. */
  get nextRevision(): number {
    return this.#position === null ? 0 : this.#position + 1;
  }

  requestProgress(): void {
    for (const { watch } of this.#parts) watch?.requestProgress();
  }

  pause(): void {
    this.#isPaused = true;
    this.#applyPause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#applyPause();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#cancelTimer?.();
    for (const { watch } of this.#parts) watch?.dispose();
  }

  #take(part: Part, item: WatchItem): void {
    if (this.#isDisposed) return;
    if (item.kind === 'failed' || item.kind === 'replaced') this.#end(item);
    else if (item.kind === 'opened') this.#opened(part, item);
    else if (item.kind === 'events') this.#queue(part, item);
    else if (item.kind === 'progress') {
      part.hasProgressed = true;
      part.position = Math.max(part.position, item.revision);
    } else if (item.kind === 'reconnecting') {
      part.isOpen = false;
      this.#send({ ...item, nextRevision: this.nextRevision });
    } else if (item.kind === 'compacted') this.#skip(part, item.compactRevision - 1, item);
    else if (item.kind === 'skipped')
      this.#skip(part, item.revision, { ...item, checkpoint: undefined });
    this.#release();
  }

  #end(item: WatchItem): void {
    this.dispose();
    this.#send(item);
  }

  #opened(part: Part, item: Extract<WatchItem, { kind: 'opened' }>): void {
    part.isOpen = true;
    part.openedRevision = item.revision;
    this.#isUnchecked ||= item.isUnchecked === true;
    if (!this.#parts.every(({ isOpen }) => isOpen)) return;
    const revision = Math.max(...this.#parts.map(({ openedRevision }) => openedRevision));
    // The ranges open at different revisions, and only the events after the last of them are complete.
    this.#position ??= revision;
    this.#send({ ...item, revision, ...(this.#isUnchecked && { isUnchecked: true }) });
    this.#isUnchecked = false;
  }

  #queue(part: Part, { events, isFragment }: Extract<WatchItem, { kind: 'events' }>): void {
    for (const event of events) {
      part.waiting.push(event);
      part.waitingBytes += sizeOf(event);
    }
    const last = events.at(-1)?.modRevision ?? 0;
    part.position = Math.max(part.position, isFragment ? last - 1 : last);
  }

  /** A gap in one range is a gap of the entire watch, and is reported once. */
  #skip(part: Part, upTo: number, gap: WatchItem): void {
    part.position = Math.max(part.position, upTo);
    const mayLackMore = gap.kind === 'compacted' && gap.mayLackDeletions === true;
    if (this.#position === null || upTo < this.#position + (mayLackMore ? 0 : 1)) return;
    this.#position = upTo;
    this.#send(gap);
  }

  #release(): void {
    const from = this.#position;
    if (from === null || this.#isDisposed) return;
    const reached = Math.min(...this.#parts.map(({ position }) => position));
    if (reached > from) {
      this.#position = reached;
      const events = this.#parts
        .flatMap((part) => takeUpTo(part, reached))
        .filter(({ modRevision }) => modRevision > from)
        .sort((a, b) => a.modRevision - b.modRevision);
      if (events.length > 0) this.#send({ kind: 'events', events });
      else this.#send({ kind: 'progress', revision: reached });
    }
    this.#applyPause();
    if (this.#cancelTimer === null) this.#catchUp();
  }

  #catchUp(): void {
    this.#cancelTimer = null;
    const wanted = Math.max(...this.#parts.map(({ waiting }) => waiting.at(-1)?.modRevision ?? 0));
    const behind = this.#parts.filter(({ position }) => position < wanted);
    if (this.#isDisposed || behind.length === 0) return;
    const isStalled =
      !this.#isPaused && this.#parts.every(({ isOpen, hasProgressed }) => isOpen && !hasProgressed);
    this.#stalledMs = isStalled ? this.#stalledMs + CATCH_UP_MS : 0;
    if (this.#stalledMs > FIRST_PROGRESS_MS) {
      this.#end({ kind: 'failed', error: usersMessage('cannotOrder').text });
      return;
    }
    for (const { watch } of behind) watch?.requestProgress();
    this.#cancelTimer = this.#clock.setTimer(CATCH_UP_MS, () => this.#catchUp());
  }

  /** The watch that is furthest behind keeps running, because only it can release the others' events. */
  #applyPause(): void {
    const reached = Math.min(...this.#parts.map(({ position }) => position));
    for (const { watch, position, waitingBytes } of this.#parts) {
      const isFull = position > reached && waitingBytes >= MAX_WAITING_BYTES;
      if (this.#isPaused || isFull) watch?.pause?.();
      else watch?.resume?.();
    }
  }
}

function takeUpTo(part: Part, revision: number): WatchEventView[] {
  const count = part.waiting.findLastIndex(({ modRevision }) => modRevision <= revision) + 1;
  const taken = part.waiting.splice(0, count);
  for (const event of taken) part.waitingBytes -= sizeOf(event);
  return taken;
}

function sizeOf({ key, value, prevValue }: WatchEventView): number {
  return EVENT_BYTES + key.length + (value?.length ?? 0) + (prevValue?.length ?? 0);
}
