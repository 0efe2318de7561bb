/**
 * Requests progress on a watch stream every second. That keeps the position of a quiet watch current, and keeps a proxy
 * from closing the stream as idle.
 *
 * Old versions respond immediately, even if events are still pending (see progressOvertakesEvents). Their response is
 * therefore confirmed in three steps, and any event in between discards it:
 *
 * 1. Wait until the server has started a sync round, which serves the watches that are catching up.
 * 2. Create a second watch, the probe. That needs the lock which the round holds, so its events are now queued.
 * 3. Cancel the probe, and request progress again. The server sends the queued events during this round trip.
 *
 * Some servers do not respond: grpc-proxy never does, and a new etcd does not before the watch's start revision exists. A
 * silent stream therefore gets a probe too, to which every server responds.
 */

import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { crosses } from '#base/threshold.ts';
import type { WatchRequest, WatchResponse } from '#proto/etcd/rpc.ts';
import { createRequest, ONLY, PROGRESS } from './watch-stream.ts';

/** After a compaction and a reconnect, a position that is older than the compaction is reported as a gap. */
export const PROGRESS_INTERVAL_MS = 1_000;
/** A stream gets a probe after this many intervals without a response. */
export const SILENT_INTERVALS = 3;
/** etcd starts a sync round every 100 ms. */
export const SYNC_ROUND_MS = 250;
/** If an interval takes this long, the process was suspended. */
export const SUSPENDED_MS = 4_000;
/** The watch ID in the response to a progress request. */
const EVERY_WATCH = -1;

export interface ProgressStream {
  /** A key that the user may watch. */
  key: Buffer;
  /** The ID of the stream's own watch. */
  watchId: number;
  send(request: WatchRequest): void;
  /** A paused stream reads no responses, so it gets no requests. */
  isPaused(): boolean;
  /** Resolves with whether the server's progress can overtake events. It is called once, and never rejects. */
  mayOvertake(): Promise<boolean>;
  /** Returns whether the watch has not passed this revision yet. */
  isAhead(revision: number): boolean;
  /** All events up to this revision have been received. */
  onProgress(revision: number): void;
  /** The process was suspended, and the stream may have stayed open meanwhile. The callback may close it. */
  onSuspended(): void;
  /** The server rejected a probe, so that progress cannot be confirmed on this stream. */
  onRejected(reason: string): void;
  /** Starts the timeout for a response, and returns a function that cancels it. Returns null if none applies yet. */
  expectResponse(): (() => void) | null;
}

/** Belongs to one stream. */
export class ProgressRequests implements Disposable {
  readonly #stream: ProgressStream;
  readonly #clock: Clock;
  #versionCheck: Promise<boolean> | null = null;
  #mayOvertake = true;
  /** The revision that is being confirmed. An event discards it. */
  #candidate: number | null = null;
  #step: 'idle' | 'waiting' | 'probing' | 'confirming' = 'idle';
  #silentIntervals = 0;
  /** Wall-clock time, because the monotonic clock stops while the machine sleeps. */
  #intervalAtMs = Date.now();
  #isDisposed = false;
  #cancelInterval: () => void;
  #cancelWait = (): void => {};
  #cancelTimeout: (() => void) | null = null;

  constructor(stream: ProgressStream, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
    this.#cancelInterval = clock.setTimer(PROGRESS_INTERVAL_MS, () => this.#onInterval());
  }

  /** Requests progress before the next interval. There may be no response. */
  async request(): Promise<void> {
    if (this.#stream.isPaused()) return;
    this.#versionCheck ??= this.#stream.mayOvertake();
    this.#mayOvertake = await this.#versionCheck;
    const isDue = this.#step === 'idle' || this.#step === 'confirming';
    if (isDue && !this.#isDisposed) this.#stream.send(PROGRESS);
  }

  /** Receives every response after the watch has opened. Returns whether the watch must ignore it. */
  take(response: WatchResponse): boolean {
    const { watchId, created, canceled, events, header } = response;
    this.#detectSuspension();
    if (this.#isDisposed) return true;
    this.#resetSilence();
    if (created) this.#onProbeCreated(response);
    else if (watchId === this.#stream.watchId) {
      if (events.length > 0) this.#candidate = null;
      return false;
    } else if (watchId === EVERY_WATCH) {
      if (canceled) return false;
      this.#onResponse(header?.revision ?? 0);
    }
    return true;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#cancelInterval();
    this.#cancelWait();
    this.#resetSilence();
  }

  #detectSuspension(): void {
    if (crosses('watch: suspended process', Date.now() - this.#intervalAtMs >= SUSPENDED_MS))
      this.#stream.onSuspended();
  }

  #onInterval(): void {
    this.#detectSuspension();
    if (this.#isDisposed) return;
    this.#intervalAtMs = Date.now();
    this.#cancelInterval = this.#clock.setTimer(PROGRESS_INTERVAL_MS, () => this.#onInterval());
    if (this.#stream.isPaused()) {
      this.#resetSilence();
      return;
    }
    this.#silentIntervals += 1;
    if (this.#silentIntervals >= SILENT_INTERVALS) {
      this.#cancelTimeout ??= this.#stream.expectResponse();
      if (this.#step !== 'probing') this.#sendProbe();
    }
    void this.request();
  }

  #resetSilence(): void {
    this.#silentIntervals = 0;
    this.#cancelTimeout?.();
    this.#cancelTimeout = null;
  }

  #onResponse(revision: number): void {
    if (!this.#mayOvertake) this.#stream.onProgress(revision);
    else if (this.#step === 'idle' && this.#stream.isAhead(revision)) {
      this.#step = 'waiting';
      this.#candidate = revision;
      this.#cancelWait = this.#clock.setTimer(SYNC_ROUND_MS, () => this.#sendProbe());
    } else if (this.#step === 'confirming') {
      const candidate = this.#candidate;
      this.#step = 'idle';
      this.#candidate = null;
      if (candidate !== null) this.#stream.onProgress(candidate);
    }
  }

  /** The server chooses the probe's ID, because kine and grpc-proxy do not accept one. */
  #sendProbe(): void {
    this.#step = 'probing';
    this.#stream.send(createRequest({ key: this.#stream.key, filters: ONLY.none }));
  }

  #onProbeCreated({ watchId, canceled, cancelReason }: WatchResponse): void {
    if (!canceled) {
      const value = { watchId: BigInt(watchId) };
      // Older versions of kine do not confirm this, so nothing waits for it.
      this.#stream.send({ requestUnion: { $case: 'cancelRequest', value } });
      this.#step = this.#candidate === null ? 'idle' : 'confirming';
      if (this.#step === 'confirming') this.#stream.send(PROGRESS);
      return;
    }
    // A rejected probe has not waited for the lock.
    const wasConfirming = this.#candidate !== null;
    this.#step = 'idle';
    this.#candidate = null;
    if (wasConfirming) this.#stream.onRejected(cancelReason);
  }
}
