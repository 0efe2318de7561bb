import { asCallError, type ClusterAccess } from '#api/client.ts';
import { isExpensive } from '#api/errors.ts';
import { Task } from '#api/task.svelte.ts';
import { WatchCursor } from '#common/watch/watch-cursor.ts';
import { decoderOf } from '#components/values/decoder-client.svelte.ts';
import { EventBatch } from '#contract/watch/batch.ts';
import type { WatchCheckpoint, WatchedRange, WatchItem } from '#contract/watch/watch.ts';
import { EventList } from './events/event-list.svelte.ts';
import type { EventLog, LogEvent } from './events/event-log.ts';
import { type Gap, gapBatch } from './events/gap.ts';
import type { Schedule } from './frame-schedule.ts';
import { type Arrival, Hold, type HoldReason } from './hold.svelte.ts';
import { Lag, ObservedRevisions } from './lag.svelte.ts';
import { RateHistory } from './rate-history.svelte.ts';
import type { SavedWatch, WatchProgress } from './saved-watches.ts';
import { covers, targetEnd, type WatchTarget } from './watch-target.ts';

/** Flushes without waiting for a frame at this many events, because a background tab gets no frames. */
export const MAX_WAITING_EVENTS = 5_000;

/** A watch that takes this long to start lists that time as a gap. */
const LATE_START_MS = 5_000;

/** Receives every new event once, on arrival, even while the list is frozen. */
export type Observe = (session: WatchSession, arrival: Arrival) => void;

export interface SessionOptions extends ClusterAccess {
  id: number;
  target: WatchTarget;
  schedule: Schedule;
  nowMs: () => number;
  log?: EventLog | undefined;
  /** How far the watch had got before a reload. */
  progress?: WatchProgress | undefined;
  /** The store's revisions as observed outside this watch, for lag detection. */
  seen?: ObservedRevisions | undefined;
  observe?: Observe;
  /** Called when `observe` may have missed events up to a revision. */
  observeGap?: (session: WatchSession, revision: number) => void;
}

export type WatchStatus =
  | 'opening'
  | 'live'
  /** The main process lost its connection to the member and resumes automatically. */
  | 'reconnecting'
  /** The connection to the main process is lost. `restart` resumes the watch once it is restored. */
  | 'lost'
  | 'failed'
  | 'stopped';

/**
 * One watch: its stream, its latest events, and the events buffered while the list is frozen. Events are added to the
 * list once per frame, regardless of their rate.
 */
export class WatchSession {
  readonly id: number;
  readonly target: WatchTarget;
  readonly events: EventList;
  readonly hold = new Hold();
  readonly rate: RateHistory;
  readonly lag: Lag;
  readonly scroll = { topPx: 0 };
  /** When the watch should have started. For a saved watch, that can be long before its cluster serves. */
  wantedSinceMs: number;

  status = $state<WatchStatus>('opening');
  /** The member that serves the watch, once it is open. */
  node = $state('');
  /** The failure behind `reconnecting` or `failed`. */
  error = $state('');
  /** Set while the watch has stopped because replaying the history up to now would be expensive. */
  refusal = $state.raw<unknown>(null);
  /** The revision at which the store was found to be replaced, or 0 if it was not or the notice was dismissed. */
  replacedRevision = $state(0);
  /** Whether the watch has resumed without evidence that the store was not replaced, until the notice is dismissed. */
  isUnchecked = $state(false);
  /** Set if a watch of all keys covers only these ranges, because the user may read no others. */
  readableRanges = $state.raw<readonly WatchedRange[] | undefined>();
  /** The revision at which the stream resumes after a reconnect. */
  nextRevision = $state(0);
  /** The sequence number of the selected event. */
  selectedSeq = $state<number | null>(null);

  readonly #options: SessionOptions;
  #cursor: WatchCursor;
  #hasOpened = false;
  /** The events up to this revision were listed before a reload, so none of them counts as missed. */
  #listedTo: number;
  /** The events up to this revision are not observed, because they precede the watch or have been observed before. */
  #observedTo: number;
  /** The stream's position when the hold began. */
  #heldAfter = 0;
  /** Where the list continues after its hold has filled. Meanwhile, the stream runs only for `observe`. */
  #overflow: { cursor: WatchCursor; checkpoint: WatchCheckpoint | undefined } | null = null;
  #task = new Task();
  #cancelFrame: (() => void) | null = null;
  #incoming: Arrival[] = [];
  #waiting = 0;
  #atEnd = true;
  #isHidden = false;
  /** The store's revision when the current stream opened. */
  #pastTo = 0;
  /** Lets the next stream detect that the cluster was restored while this watch had none. */
  #checkpoint: WatchCheckpoint | undefined;

  constructor(options: SessionOptions) {
    this.id = options.id;
    this.target = options.target;
    this.#options = options;
    this.wantedSinceMs = options.nowMs();
    const decoder = decoderOf(options.client, options.clusterId);
    const { dropped, listedTo = 0, observedTo = 0 } = options.progress ?? {};
    this.#listedTo = listedTo;
    this.#observedTo = observedTo;
    this.events = new EventList(options, options.log, dropped, decoder);
    this.lag = new Lag(options.seen ?? new ObservedRevisions());
    this.rate = new RateHistory(options.nowMs());
    this.#cursor = new WatchCursor(options.target.startRevision);
    this.#connect();
  }

  /** The revision of the last event or gap, or the revision at which the watch opened. */
  get lastRevision(): number {
    // Reactive to the status and the list rather than to every batch.
    void this.status;
    void this.events.kept;
    return Math.max(0, (this.#overflow?.cursor ?? this.#cursor).startedRevision);
  }

  get selected(): LogEvent | undefined {
    return this.selectedSeq === null ? undefined : this.events.bySeq(this.selectedSeq);
  }

  /** Whether the stream is running or will reconnect automatically. */
  get isOpen(): boolean {
    return this.status === 'opening' || this.status === 'live' || this.status === 'reconnecting';
  }

  /** Whether the watch has stopped receiving events although the user did not stop it. */
  get isInterrupted(): boolean {
    return this.status !== 'opening' && this.status !== 'live' && this.status !== 'stopped';
  }

  /** Whether the retained or buffered events have a gap. */
  get hasGap(): boolean {
    return this.events.hasGap || this.hold.hasGap;
  }

  /** Returns whether this watch has already passed an event to `observe`. */
  hasObserved(key: Uint8Array, isDelete: boolean, revision: number): boolean {
    const isPassed = this.#observedTo < revision && revision <= this.#cursor.position;
    return isPassed && this.#hasOpened && covers(this.target, key, isDelete);
  }

  /** Selects an event and freezes the list until `closeDetail` or `resume`. */
  select(seq: number): void {
    this.selectedSeq = seq;
    if (this.hold.reason === null) this.#beginHold('reading');
  }

  /** Freezes the list while the user is scrolled away from its end. */
  scrolled(atEnd: boolean): void {
    this.#atEnd = atEnd;
    const { reason } = this.hold;
    if (!atEnd && reason === null) this.#beginHold('reading');
    else if (atEnd && reason === 'reading' && this.selectedSeq === null) this.resume();
  }

  closeDetail(): void {
    this.selectedSeq = null;
    if (this.hold.reason === 'reading' && this.#atEnd) this.resume();
  }

  markVisible(): void {
    this.#isHidden = false;
  }

  /** Called when the list is hidden. It keeps the reader's place until the hold is full. */
  markHidden(): void {
    this.#isHidden = true;
    if (this.hold.isFull) this.#onHoldFull();
  }

  pause(): void {
    if (this.hold.reason === null) this.#beginHold('paused');
    this.hold.reason = 'paused';
  }

  /** Shows the buffered events and resumes live updates. */
  resume(): void {
    this.selectedSeq = null;
    this.#atEnd = true;
    this.events.push(this.hold.end());
    if (this.#overflow === null) return;
    this.#observedTo = Math.max(this.#observedTo, this.#cursor.position);
    this.#cursor = this.#overflow.cursor;
    this.#checkpoint = this.#overflow.checkpoint;
    this.#overflow = null;
    if (this.status !== 'stopped') this.#connect();
  }

  /** Discards the listed and buffered events without stopping the stream. */
  clear(): void {
    this.hold.clear();
    this.events.clear();
    if (this.selectedSeq !== null) this.closeDetail();
  }

  /** Closes the stream and keeps the events. */
  stop(): void {
    this.#task.cancel();
    this.#flush();
    this.status = 'stopped';
    this.tick();
  }

  /** Resumes after `stop` or a failure. Missed events leave a gap row. */
  restart(): void {
    if (!this.isOpen) this.#connect();
  }

  /** Like `restart`, but `observe` does not receive the events that the watch has missed. */
  restartObservingFromNow(): void {
    if (this.isOpen) return;
    this.#hasOpened = false;
    this.#observedTo = 0;
    this.#connect();
  }

  /** Resumes after a refusal. The consent covers only this replay. */
  replayAnyway(): void {
    if (!this.isOpen) this.#connect(true);
  }

  /** Returns the state that reopens this watch and replays about `events` of its latest events. */
  saved(events: number): SavedWatch {
    this.#flush();
    const { nextRevision, position, startedRevision } = this.#cursor;
    const { count, hasGap, isFull } = this.hold;
    const shownTo =
      count > 0 || hasGap || isFull ? this.#heldAfter : Math.max(position, startedRevision);
    const { revision, dropped } = this.events.tail(events) ?? {
      revision: nextRevision === 0 ? 0 : shownTo + 1,
      dropped: this.events.dropped,
    };
    return {
      ...this.target,
      startRevision: revision,
      dropped,
      listedTo: Math.max(this.#listedTo, shownTo),
      observedTo: Math.max(this.#observedTo, this.#hasOpened ? position : 0),
    };
  }

  /** Call it about once a second. */
  tick(): void {
    const nowMs = this.#options.nowMs();
    this.lag.tick(nowMs);
    this.rate.tick(nowMs, this.status === 'live' && !this.lag.isLate);
  }

  dispose(): void {
    this.#task.cancel();
    this.events.dispose();
    this.hold.end();
    this.#cancelFrame?.();
    this.#cancelFrame = null;
  }

  #beginHold(reason: HoldReason): void {
    // Events that arrived before the hold belong in the list, even if they are not drawn yet.
    this.#flush();
    this.#heldAfter = this.#cursor.position;
    this.hold.begin(reason, this.#options.nowMs());
  }

  #connect(mayReplay = false): void {
    this.#cursor.endStream();
    const startRevision = this.#cursor.nextRevision;
    // A watch that was running resumes without a prompt.
    const followsOutage = this.status === 'lost' && this.#hasOpened;
    this.#task.cancel();
    this.status = 'opening';
    this.error = '';
    this.refusal = null;
    const { client, clusterId, target } = this.#options;
    const { key, only } = target;
    const rangeEnd = targetEnd(target);
    const ifExpensive = mayReplay || followsOutage ? undefined : ('refuse' as const);
    const guard = { ifExpensive, skipsBacklog: true, followsOutage };
    const options = {
      only: only ?? undefined,
      packed: true,
      progress: true,
      observesLeases: only !== 'put',
      ...(target.scope !== 'key' && { acceptsReadable: true }),
      ...guard,
    };
    // An item can replace the stream, which discards the rest of its batch.
    const task = new Task();
    this.#task = task;
    task.run(
      client,
      'watch.open',
      { clusterId, key, rangeEnd, startRevision, checkpoint: this.#checkpoint, ...options },
      {
        onItems: (items) => {
          for (const item of items) if (task.isRunning) this.#take(item);
        },
        onEnd: (error) => this.#ended(error),
      },
    );
  }

  /** Matches etcd's own error text, because a cancelled watch carries no status code. */
  get isDenied(): boolean {
    return this.status === 'failed' && this.error.includes('permission denied');
  }

  #ended(error: unknown): void {
    if (this.status === 'failed') return;
    this.status = error !== null && asCallError(error).code === 'Unavailable' ? 'lost' : 'failed';
    if (isExpensive(error)) this.refusal = error;
    this.error = error === null ? '' : asCallError(error).message;
  }

  #take(item: WatchItem): void {
    switch (item.kind) {
      case 'opened':
        this.status = 'live';
        this.node = item.node;
        this.readableRanges = item.ranges;
        if (item.isUnchecked) this.isUnchecked = true;
        this.error = '';
        if (!this.#hasOpened) this.#firstOpened(item.revision);
        if (this.#cursor.nextRevision === 0) this.#startedAt(item.revision);
        this.lag.opened(item.revision);
        this.#pastTo = item.revision;
        return;
      case 'reconnecting':
        this.status = 'reconnecting';
        this.error = item.error;
        this.nextRevision = item.nextRevision;
        return;
      case 'compacted':
        this.#compacted(item.compactRevision, item.mayLackDeletions);
        return;
      case 'skipped':
        this.#skipTo(item.revision + 1, { to: item.revision, isSkipped: true });
        return;
      case 'replaced':
        this.replacedRevision = item.revision;
        this.#checkpoint = undefined;
        this.#cursor = new WatchCursor(item.revision + 1);
        this.#listedTo = 0;
        this.#observedTo = item.revision;
        this.#pastTo = item.revision;
        this.#leaveGap({ from: 0, to: item.revision });
        this.#options.observeGap?.(this, item.revision);
        return;
      case 'failed':
        this.status = 'failed';
        this.error = item.error;
        this.#task.cancel();
        return;
      case 'batch':
        this.#checkpoint = item.checkpoint;
        this.#arrived(new EventBatch(item.bytes), item.isComplete === true);
        return;
      case 'progress':
        this.#checkpoint = item.checkpoint;
        this.#cursor.acceptProgress(item.revision);
        return;
      case 'events':
        // This view requests packed events.
        return;
    }
  }

  /** Saved revisions that the store has not reached belong to another history. */
  #firstOpened(revision: number): void {
    this.#hasOpened = true;
    this.#observedTo = Math.min(this.#observedTo || revision, revision);
    if (this.#listedTo > revision) this.#listedTo = 0;
  }

  /** Starts a watch that has no position, and therefore cannot replay what happened while it waited. */
  #startedAt(revision: number): void {
    this.#cursor.advance(revision + 1);
    this.#heldAfter = revision;
    const idle = { fromMs: this.wantedSinceMs, toMs: this.#options.nowMs() };
    if (idle.toMs - idle.fromMs < LATE_START_MS) return;
    this.#leaveGap({ from: 0, to: revision, idle });
    this.#options.observeGap?.(this, revision);
  }

  /** Records the gap before the revision at which the stream continues. */
  #compacted(compactRevision: number, mayLackDeletions = false): void {
    const to = mayLackDeletions ? compactRevision : compactRevision - 1;
    this.#skipTo(compactRevision, { to });
  }

  /** Moves the cursor across missing revisions, and leaves a gap for those that have never been listed. */
  #skipTo(nextRevision: number, gap: Omit<Gap, 'from'>): void {
    const from = Math.max(this.#cursor.position, this.#listedTo) + 1;
    this.#cursor.discardProgress();
    this.#cursor.advance(nextRevision);
    if (this.#observedTo > 0 && gap.to > this.#observedTo) this.#options.observeGap?.(this, gap.to);
    // Another watch may still receive these revisions, so `hasObserved` must not include them.
    if (this.#observedTo > 0) this.#observedTo = Math.max(this.#observedTo, nextRevision - 1);
    if (from <= gap.to) this.#leaveGap({ ...gap, from });
  }

  #arrived(batch: EventBatch, isComplete: boolean): void {
    if (this.status === 'reconnecting') this.status = 'live';
    const indexes = Array(batch.length).keys();
    const accepted = this.#cursor.acceptEvents(indexes, (i) => batch.modRevision(i), !isComplete);
    const arrival = { batch, from: accepted[0] ?? batch.length, pastTo: this.#pastTo };
    const count = batch.length - arrival.from;
    if (count === 0) return;
    const nowMs = this.#options.nowMs();
    this.rate.add(nowMs, count, this.lag.arrived(nowMs, this.#cursor.startedRevision));
    const unobserved = accepted.find((index) => batch.modRevision(index) > this.#observedTo);
    if (unobserved !== undefined) this.#options.observe?.(this, { batch, from: unobserved });
    this.#keep(arrival);
  }

  #leaveGap(gap: Gap): void {
    this.#keep({ batch: gapBatch(gap, this.#options.nowMs()), from: 0 });
  }

  #keep(arrival: Arrival): void {
    if (this.hold.isFull) return;
    if (this.hold.reason !== null) {
      this.hold.addArrival(arrival);
      this.events.countHeld(arrival);
      if (this.hold.isFull) this.#onHoldFull();
      return;
    }
    this.#incoming.push(arrival);
    this.#waiting += arrival.batch.length - arrival.from;
    if (this.#waiting >= MAX_WAITING_EVENTS) this.#flush();
    this.#cancelFrame ??= this.#options.schedule(() => {
      this.#cancelFrame = null;
      this.#flush();
    });
  }

  /** A list that nobody is reading returns to live. Any other stops here, and later continues from the store's history. */
  #onHoldFull(): void {
    if (this.#isHidden && this.hold.reason === 'reading') this.resume();
    else if (this.#overflow === null) {
      this.#overflow = { cursor: this.#cursor, checkpoint: this.#checkpoint };
      this.#cursor = new WatchCursor(this.#cursor.position + 1);
    }
  }

  #flush(): void {
    if (this.#incoming.length === 0) return;
    const arrivals = this.#incoming;
    this.#incoming = [];
    this.#waiting = 0;
    this.events.push(arrivals);
  }
}
