/** Sizes the HTTP/2 receive windows of a connection. */

const KIB = 1024;
const MIB = 1024 * KIB;

/** Most values arrive in one round trip, and a link of 20 Mbit/s carries this much in 0.4 s. */
export const INITIAL_WINDOW_BYTES = MIB;
/** HTTP/2's default. */
export const MIN_WINDOW_BYTES = 64 * KIB;
/** The limit of etcd's own client. */
export const MAX_WINDOW_BYTES = 16 * MIB;
/** Covers the delays of the event loop and the server, which dominate on a short link. */
const SLACK_MS = 50;
/** Node returns credit only after half of a window, so the other half has to fill the link. */
const GAIN = 2;
/** A probe that waited behind this much data was delayed by the connection itself, whatever its window. */
const OWN_QUEUE_BYTES = 256 * KIB;

/**
 * Makes the connection's window follow the bandwidth-delay product. A smaller window would limit the throughput, and a
 * larger one would queue data in front of every other response.
 */
export class ReceiveWindow {
  #sizeBytes = INITIAL_WINDOW_BYTES;
  /** The shortest round trip plus SLACK_MS, or null before the first response. */
  #periodMs: number | null = null;
  #periodStartMs = Number.NEGATIVE_INFINITY;
  #periodBytes = 0;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  onRoundTrip(durationMs: number): void {
    this.#periodMs = Math.min(this.#periodMs ?? Number.POSITIVE_INFINITY, durationMs + SLACK_MS);
  }

  /** Grows the window as soon as the data of one round trip comes close to filling it. */
  onData(bytes: number, nowMs: number): void {
    if (this.#periodMs === null) return;
    if (nowMs - this.#periodStartMs > this.#periodMs) {
      this.#periodStartMs = nowMs;
      this.#periodBytes = 0;
    }
    this.#periodBytes += bytes;
    this.#resize(Math.max(this.#sizeBytes, GAIN * this.#periodBytes));
  }

  /** Shrinks the window if a ping was delayed by the `bytes` that arrived while it was in flight. */
  onProbe(bytes: number, durationMs: number): void {
    this.onRoundTrip(durationMs);
    const allowedMs = GAIN * (this.#periodMs ?? durationMs);
    const isOwnQueue = bytes >= Math.min(this.#sizeBytes / 4, OWN_QUEUE_BYTES);
    if (durationMs <= allowedMs || !isOwnQueue) return;
    this.#resize(Math.min(this.#sizeBytes, (bytes / durationMs) * allowedMs));
  }

  #resize(bytes: number): void {
    this.#sizeBytes = Math.round(Math.max(MIN_WINDOW_BYTES, Math.min(MAX_WINDOW_BYTES, bytes)));
  }
}

/**
 * Returns the window of each stream. A paused watch buffers its whole window, so the watches of a connection share
 * MAX_WINDOW_BYTES. Powers of two keep the setting from changing with every watch.
 */
export function streamWindowBytes(watches: number): number {
  const shares = 2 ** Math.ceil(Math.log2(Math.max(1, watches)));
  return Math.max(MIN_WINDOW_BYTES, MAX_WINDOW_BYTES / shares);
}
