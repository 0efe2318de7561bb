import type { Clock } from '#base/clock.ts';
import type { Schedule } from '../../mvcc/schedule.ts';
import type { RaftNode } from '../../raft/index.ts';

/** A timer that is more than this many ticks late shows that the machine is overloaded. */
const LATE_TICKS = 2;

export interface TickerOptions {
  clock: Clock;
  /** Runs a task after pending I/O has been read. */
  schedule: Schedule;
  tickMs: number;
  /** A timer that is later than this shows that the process was paused, perhaps together with the leader. */
  pauseMs: number;
  raft: Pick<RaftNode, 'tick' | 'ticksAhead' | 'isLeader' | 'timerLate'>;
  /** Whether the driver needs every tick, for example to expire requests. */
  needsEveryTick(): boolean;
  /** Receives the ticks that may have an effect. The others go directly to Raft. */
  tick(count: number): void;
  /** Reports the delay of a tick that makes a leader send heartbeats. */
  onHeartbeatDue?(lateMs: number): void;
}

/**
 * Drives Raft's logical clock. A timer for every tick would wake an idle node twenty times per election timeout, so only
 * the next tick that can have an effect gets a timer. Earlier ticks are delivered in bulk, with that timer or with the
 * next message.
 *
 * An event-loop stall of this process must not look like a silent peer. Therefore pending messages are read before a
 * tick takes effect, and time that passed before a message is never counted after it.
 */
export class Ticker {
  readonly #o: TickerOptions;
  /** The time up to which ticks have been delivered or dropped. */
  #tickedAtMs: number;
  #timer: { atMs: number; cancel(): void } | undefined;

  constructor(options: TickerOptions) {
    this.#o = options;
    this.#tickedAtMs = options.clock.nowMs();
  }

  /** Delivers the elapsed ticks that have no effect. Call it before any use of Raft that depends on time. */
  catchUp(): void {
    const { clock, tickMs, raft } = this.#o;
    const passed = Math.floor((clock.nowMs() - this.#tickedAtMs) / tickMs);
    if (passed < 1) return;
    // A tick with an effect waits for the timer, because an incoming message may make it unnecessary.
    const count = this.#wasPaused() ? 0 : Math.min(passed, raft.ticksAhead - 1);
    // Only that tick stays due. Any further ones would be counted as silence after the next heartbeat.
    this.#tickedAtMs += Math.max(count, passed - 1) * tickMs;
    if (count > 0) raft.tick(count);
  }

  /** Sets the timer. Call it after anything that may change what the next ticks do. */
  plan(): void {
    const { clock, schedule, tickMs, raft, needsEveryTick } = this.#o;
    this.catchUp();
    const atMs = this.#tickedAtMs + (needsEveryTick() ? 1 : raft.ticksAhead) * tickMs;
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    // Node runs timers before it reads sockets, so the tick waits until the sockets have been read.
    const cancel = clock.setTimer(Math.max(0, atMs - clock.nowMs()), () =>
      schedule(() => {
        if (this.#timer === timer) this.#onTimer();
      }),
    );
    const timer = { atMs, cancel };
    this.#timer = timer;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #lateMs(): number {
    return this.#timer === undefined ? 0 : this.#o.clock.nowMs() - this.#timer.atMs;
  }

  /** A follower does not count a pause at all. A leader does, so that it sends heartbeats immediately. */
  #wasPaused(): boolean {
    return !this.#o.raft.isLeader && this.#lateMs() > this.#o.pauseMs;
  }

  #onTimer(): void {
    const { clock, tickMs, raft, needsEveryTick, tick } = this.#o;
    const nowMs = clock.nowMs();
    // Timers can fire slightly early.
    const elapsed = Math.max(1, Math.round((nowMs - this.#tickedAtMs) / tickMs));
    const wasPaused = this.#wasPaused();
    const lateMs = this.#lateMs();
    if (lateMs > LATE_TICKS * tickMs) raft.timerLate();
    this.#timer = undefined;
    const ahead = raft.ticksAhead;
    if (raft.isLeader && elapsed >= ahead) this.#o.onHeartbeatDue?.(lateMs);
    // Otherwise a message has postponed the effect since the timer was set.
    if (elapsed >= ahead || wasPaused || needsEveryTick()) {
      this.#tickedAtMs = nowMs;
      tick(wasPaused ? 1 : Math.min(elapsed, ahead));
    }
    this.plan();
  }
}
