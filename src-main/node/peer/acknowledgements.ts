/*
 * Detects a connection that stays open but delivers no frames: a firewall has forgotten it, or a relay has dropped bytes and
 * the receiver waits for the rest of a frame or TLS record. The receiver acknowledges progress with one byte.
 * An idle connection causes no traffic and has no timer.
 */
import type { Duplex } from 'node:stream';
import type { Clock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';

/** The minimum time between acknowledgements. */
export const ACK_INTERVAL_MS = 2_000;
/** Allows for clocks that run at different rates. */
const DRIFT_MS = 200;
/** This much of an incomplete frame counts as progress, so that a large frame can cross a slow link. */
export const PROGRESS_BYTES = 32 * 1024;
const ACK = Buffer.alloc(1);

/** Acknowledges the frames of an incoming connection. */
export class Acknowledger {
  readonly #socket: Duplex;
  readonly #clock: Clock;
  #acknowledgedAtMs = 0;
  #unacknowledgedBytes = 0;

  constructor(socket: Duplex, clock: Clock) {
    this.#socket = socket;
    this.#clock = clock;
    // The first acknowledgement starts the interval on both sides.
    this.#acknowledge();
  }

  received(bytes: number, completedFrames: number): void {
    this.#unacknowledgedBytes += bytes;
    if (completedFrames === 0 && this.#unacknowledgedBytes < PROGRESS_BYTES) return;
    if (this.#clock.nowMs() - this.#acknowledgedAtMs >= ACK_INTERVAL_MS) this.#acknowledge();
  }

  #acknowledge(): void {
    this.#acknowledgedAtMs = this.#clock.nowMs();
    this.#unacknowledgedBytes = 0;
    this.#socket.write(ACK);
  }
}

/** Reads an outgoing connection, and destroys it with an error if an acknowledgement is overdue. */
export class StallDetector {
  readonly #socket: Duplex;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  /** A frame that is sent after this time must be acknowledged. */
  #dueAtMs = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(socket: Duplex, clock: Clock, timeoutMs: number) {
    this.#socket = socket;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    socket.on('data', () => this.#acknowledged()).once('close', () => this.#cancelTimer?.());
    socket.resume();
  }

  sent(): void {
    if (this.#cancelTimer !== undefined || this.#clock.nowMs() < this.#dueAtMs) return;
    const dueAtMs = this.#dueAtMs;
    const check = (): void => {
      if (this.#dueAtMs !== dueAtMs) return;
      const reason = `the peer acknowledged nothing for ${this.#timeoutMs} ms`;
      this.#socket.destroy(new CodedError('PeerProtocol', reason));
    };
    // Sockets are read before the check, in case this process itself was stalled.
    this.#cancelTimer = this.#clock.setTimer(this.#timeoutMs, () => setImmediate(check));
  }

  #acknowledged(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#dueAtMs = this.#clock.nowMs() + ACK_INTERVAL_MS + DRIFT_MS;
  }
}
