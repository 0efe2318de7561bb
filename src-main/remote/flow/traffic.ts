/** Timeouts that count only the time in which the link makes no progress towards a response. */
import { setImmediate as afterInput } from 'node:timers/promises';
import type { Metadata } from '@grpc/grpc-js';
import type { Clock } from '#base/clock.ts';

/** Identifies the call that a new stream belongs to. The connection removes it from the request. */
export const CALL_ID_KEY = 'raftdeck-call';
/** How often a deadline polls the connections, whose sockets report progress only as a counter. */
const POLL_MS = 250;
/** The interval while a deadline has passed, and waits only for the data that is already queued. */
const OVERDUE_POLL_MS = 50;
/** A transfer has stopped if it makes no progress for this long. */
export const TRANSFER_GAP_MS = 1_000;

/** The state of one connection. All times are on the clock of its Traffic. */
export interface Flow {
  /** When a large request or response last made progress. */
  readonly transferAtMs: number;
  /** The same for the large responses of unary calls only. Unlike a watch, they come to an end. */
  readonly responseAtMs: number;
  /** When the newest request or ping that has had a response was sent. Nothing older is still queued on the link. */
  readonly clearedAtMs: number;
  /** For how long nothing has arrived on a connection that takes no more calls, as after GOAWAY. It is 0 for any other. */
  readonly drainingSilenceMs: number;
  /** Updates the fields from the socket. */
  poll(): void;
}

/** The progress of one unary call, as its connection reports it. */
export interface CallProgress {
  readonly id: string;
  readonly requestBytes: number;
  /** Null until the request has been given to a connection. */
  flow: Flow | null;
  /** When a part of the request or the response last crossed the link. */
  progressAtMs: number;
  /** Whether so much of the response has arrived that it counts as a transfer. */
  isDownload: boolean;
}

/** All connections to one cluster. They are assumed to share a bottleneck, as they do behind a VPN or in an SSH session. */
export class Traffic {
  readonly clock: Clock;
  readonly flows = new Set<Flow>();
  readonly #calls = new Map<string, CallProgress>();
  #nextCallId = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Follows the call that is about to be sent with `metadata`, until `forget` is called. */
  track(metadata: Metadata, requestBytes: number): CallProgress {
    const id = String(this.#nextCallId++);
    const progress = {
      id,
      requestBytes,
      flow: null,
      progressAtMs: Number.NEGATIVE_INFINITY,
      isDownload: false,
    };
    metadata.set(CALL_ID_KEY, id);
    this.#calls.set(id, progress);
    return progress;
  }

  forget({ id }: CallProgress): void {
    this.#calls.delete(id);
  }

  progressOf(callId: string): CallProgress | undefined {
    return this.#calls.get(callId);
  }

  /**
   * Calls `onLate` unless the returned function is called within `timeoutMs`. The time starts again whenever
   * `progressAtMs` advances, and while a transfer advances that was queued before the request. When the time is up, a
   * response may still be queued behind a transfer, so the deadline waits for that queue. Both waits end once
   * something that was sent later has had a response, so a busy link does not hide a hung member.
   */
  setDeadline(
    timeoutMs: number,
    onLate: () => void,
    progressAtMs = (): number => Number.NEGATIVE_INFINITY,
  ): () => void {
    const startedAtMs = this.clock.nowMs();
    let sinceMs = startedAtMs;
    let isCancelled = false;
    const leftMs = (): number => {
      for (const flow of this.flows) {
        flow.poll();
        if (flow.clearedAtMs <= startedAtMs) sinceMs = Math.max(sinceMs, flow.transferAtMs);
      }
      sinceMs = Math.max(sinceMs, progressAtMs());
      const [dueAtMs, nowMs] = [sinceMs + timeoutMs, this.clock.nowMs()];
      if (dueAtMs > nowMs) return dueAtMs - nowMs;
      const mayHoldResponse = ({ clearedAtMs, transferAtMs }: Flow): boolean =>
        clearedAtMs < dueAtMs && nowMs - transferAtMs < Math.min(timeoutMs, TRANSFER_GAP_MS);
      return [...this.flows].some(mayHoldResponse) ? OVERDUE_POLL_MS : 0;
    };
    const wait = (ms: number) => this.clock.setTimer(Math.min(ms, POLL_MS), () => void check());
    const check = async (): Promise<void> => {
      if (leftMs() <= 0) {
        // After an event-loop stall the response may be waiting in a socket, or in a tunnel in front of it.
        await afterInput();
        await afterInput();
      }
      if (isCancelled) return;
      const ms = leftMs();
      if (ms > 0) cancelTimer = wait(ms);
      else onLate();
    };
    let cancelTimer = wait(timeoutMs);
    return () => {
      isCancelled = true;
      cancelTimer();
    };
  }
}
