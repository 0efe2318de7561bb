import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';

/** Calls `read` repeatedly while there are listeners, so that any number of views share one poll. */
export class Poller implements Disposable {
  readonly #read: () => Promise<void>;
  readonly #intervalMs: () => number;
  readonly #clock: Clock;
  readonly #rounds = new Emitter<unknown>();
  #cancelTimer: (() => void) | null = null;
  #running = false;
  #again = false;
  #disposed = false;

  /** An error thrown by `read` is passed to the listeners. `intervalMs` is the pause after each round. */
  constructor(options: {
    read: () => Promise<void>;
    intervalMs: number | (() => number);
    clock: Clock;
  }) {
    const { read, intervalMs } = options;
    this.#read = read;
    this.#intervalMs = typeof intervalMs === 'number' ? () => intervalMs : intervalMs;
    this.#clock = options.clock;
  }

  get hasListeners(): boolean {
    return this.#rounds.hasListeners;
  }

  /** Calls `onRound` after each round with its error, or null. The first round starts immediately. */
  follow(onRound: (error: unknown) => void): Disposable {
    // The error of a round that started before this subscription may be stale, and another round follows immediately.
    let isEarlier = this.#running;
    const subscription = this.#rounds.on((error) => {
      const isStale = isEarlier && error !== null;
      isEarlier = false;
      if (!isStale) onRound(error);
    });
    this.runSoon();
    return {
      dispose: () => {
        subscription.dispose();
        if (!this.hasListeners) this.#stop();
      },
    };
  }

  /** Starts a round now, or as soon as the current one finishes. */
  runSoon(): void {
    if (!this.hasListeners || this.#disposed) return;
    if (this.#running) this.#again = true;
    else void this.#round();
  }

  dispose(): void {
    this.#disposed = true;
    this.#stop();
  }

  async #round(): Promise<void> {
    this.#stop();
    this.#running = true;
    let failed: unknown = null;
    try {
      await this.#read();
    } catch (error) {
      failed = error;
    }
    this.#running = false;
    if (this.#disposed) return;
    this.#rounds.emit(failed);
    if (!this.hasListeners) return;
    if (this.#again) {
      this.#again = false;
      void this.#round();
      return;
    }
    this.#cancelTimer = this.#clock.setTimer(this.#intervalMs(), () => void this.#round());
  }

  #stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }
}
