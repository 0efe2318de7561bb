/**
 * Requests progress notifications on a watch stream, so that a watch without events still advances.
 *
 * Old versions respond immediately, even if events are still pending (see progressOvertakesEvents). Their response is
 * therefore confirmed in three steps, and any event in between discards it:
 *
 * 1. Wait until the server has started a sync round, which serves the watches that are catching up.
 * 2. Create and cancel a second watch. That needs the lock which the round holds, so its events are now queued.
 * 3. Request progress again. The server sends the queued events during this round trip.
 */
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import {
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
} from '#proto/etcd/rpc.ts';

/** etcd starts a sync round every 100 ms. */
export const SYNC_ROUND_MS = 250;
/** The watch ID in the response to a progress request. */
const EVERY_WATCH = -1;
export const BARRIER_ID = 1_000;
const PROGRESS: WatchRequest = { requestUnion: { $case: 'progressRequest', value: {} } };

export interface ProgressStream {
  /** A key that the user may watch. */
  key: Buffer;
  send(request: WatchRequest): void;
  /** Returns whether the watch has not passed this revision yet. */
  isAhead(revision: number): boolean;
  /** All events up to this revision have been received. */
  onProgress(revision: number): void;
}

/** Belongs to one stream. */
export class ProgressRequests implements Disposable {
  readonly #stream: ProgressStream;
  readonly #clock: Clock;
  #mayOvertake = true;
  /** The revision that is being confirmed. An event discards it. */
  #candidate: number | null = null;
  #step: 'idle' | 'waiting' | 'confirming' = 'idle';
  #cancelTimer = (): void => {};

  constructor(stream: ProgressStream, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
  }

  /** There may be no response: a proxy ignores the request, and so does a new etcd while the watch catches up. */
  request(mayOvertake: boolean): void {
    if (this.#step !== 'idle') return;
    this.#mayOvertake = mayOvertake;
    this.#stream.send(PROGRESS);
  }

  /** Receives every response of the stream. Returns whether it belongs to a progress request. */
  take({ watchId, created, canceled, events, header }: WatchResponse): boolean {
    if (events.length > 0) {
      this.#candidate = null;
      return false;
    }
    if (watchId === BARRIER_ID) {
      // A rejected watch has not waited for the lock.
      if (canceled && created) this.#step = 'idle';
      else if (canceled) this.#confirm();
      return true;
    }
    if (watchId !== EVERY_WATCH || created || canceled) return false;
    this.#onResponse(header?.revision ?? 0);
    return true;
  }

  dispose(): void {
    this.#cancelTimer();
  }

  #onResponse(revision: number): void {
    if (!this.#mayOvertake) this.#stream.onProgress(revision);
    else if (this.#step === 'idle' && this.#stream.isAhead(revision)) {
      this.#step = 'waiting';
      this.#candidate = revision;
      this.#cancelTimer = this.#clock.setTimer(SYNC_ROUND_MS, () => this.#sendBarrier());
    } else if (this.#step === 'confirming') {
      this.#step = 'idle';
      if (this.#candidate !== null) this.#stream.onProgress(this.#candidate);
    }
  }

  #sendBarrier(): void {
    const { NOPUT, NODELETE } = WatchCreateRequest_FilterType;
    const { key } = this.#stream;
    const watchId = BigInt(BARRIER_ID);
    const value = WatchCreateRequest.create({
      key,
      watchId,
      filters: [NOPUT, NODELETE],
    });
    this.#stream.send({ requestUnion: { $case: 'createRequest', value } });
    this.#stream.send({ requestUnion: { $case: 'cancelRequest', value: { watchId } } });
  }

  #confirm(): void {
    this.#step = 'confirming';
    this.#stream.send(PROGRESS);
  }
}
