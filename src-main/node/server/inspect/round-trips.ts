import { type Message, MessageType } from '#proto/raftdeck/raft.ts';
import { type LatencyHistogram, networkHistogram } from '../../metrics/latency-histogram.ts';

const MICROSECONDS = 1_000;

/**
 * Measures heartbeat round-trip times. It tracks one heartbeat per member at a time, because responses do not identify
 * their heartbeat, and one may have been lost.
 */
export class RoundTrips {
  readonly #nowMs: () => number;
  readonly #limitMs: number;
  readonly #sentAtMs = new Map<bigint, number>();
  readonly #roundTripUs = new Map<bigint, number>();
  readonly #histograms = new Map<bigint, LatencyHistogram>();

  /** A response later than `limitMs` is assumed to belong to another heartbeat. */
  constructor(nowMs: () => number, limitMs: number) {
    this.#nowMs = nowMs;
    this.#limitMs = limitMs;
  }

  sent(messages: readonly Message[]): void {
    for (const { type, to, silent } of messages) {
      if (type !== MessageType.HEARTBEAT || silent) continue;
      const nowMs = this.#nowMs();
      const sentAtMs = this.#sentAtMs.get(to);
      if (sentAtMs === undefined || nowMs - sentAtMs > this.#limitMs) {
        this.#sentAtMs.set(to, nowMs);
      }
    }
  }

  received(from: bigint, messages: readonly Message[]): void {
    if (!messages.some(({ type }) => type === MessageType.HEARTBEAT_RESPONSE)) return;
    const sentAtMs = this.#sentAtMs.get(from);
    if (sentAtMs === undefined) return;
    this.#sentAtMs.delete(from);
    const tookMs = this.#nowMs() - sentAtMs;
    if (tookMs > this.#limitMs) return;
    this.#roundTripUs.set(from, Math.round(tookMs * MICROSECONDS));
    this.observe(from, tookMs);
  }

  observe(member: bigint, ms: number): void {
    this.#histogramOf(member).observe(ms);
  }

  get histograms(): ReadonlyMap<bigint, LatencyHistogram> {
    return this.#histograms;
  }

  #histogramOf(member: bigint): LatencyHistogram {
    return this.#histograms.getOrInsertComputed(member, networkHistogram);
  }

  /** Returns the latest measurement, or 0 if there is none. */
  roundTripUs(member: bigint): number {
    return this.#roundTripUs.get(member) ?? 0;
  }

  /** Drops the measurements after a change of leader, because this member then measures other links. */
  forget(): void {
    this.#sentAtMs.clear();
    this.#roundTripUs.clear();
    this.#histograms.clear();
  }
}
