/** Measures when the machine made no progress, so that a time bound is not missed because of its load. */
import { setTimeout as sleep } from 'node:timers/promises';
import { judgeDuration } from '../oracles/limits.ts';
import type { Verdict } from '../oracles/verdict.ts';

const TICK_MS = 25;
const MIN_STALL_MS = 15;
const POLL_MS = 25;
/** A wait continues this long after its bound, because a process reports a stall only when it is over. */
const GRACE_MS = 3_000;
const MAX_TIMELINE = 12;
const MAX_WAIT_MS = 120_000;

interface Stall {
  fromMs: number;
  toMs: number;
}

/** Collects the stalls of this process, those of the second client, and the app's waits for a CPU. */
export class Stalls {
  readonly #stalls: Stall[] = [];
  readonly #timer: NodeJS.Timeout;
  #tickAtMs = Date.now();

  constructor() {
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
  }

  add(stall: Stall): void {
    if (stall.toMs - stall.fromMs > MIN_STALL_MS) this.#stalls.push(stall);
  }

  /** Returns how much of the time since `startMs` lies in at least one stall. */
  since(startMs: number): number {
    this.#tick();
    const recent = this.#stalls.filter(({ toMs }) => toMs > startMs);
    let [totalMs, endMs] = [0, startMs];
    for (const { fromMs, toMs } of recent.sort((a, b) => a.fromMs - b.fromMs)) {
      totalMs += Math.max(0, toMs - Math.max(fromMs, endMs));
      endMs = Math.max(endMs, toMs);
    }
    return totalMs;
  }

  /** Waits until `findProblem` returns null, and judges how long that took. */
  async within(
    boundMs: number,
    findProblem: () => string | null | Promise<string | null>,
    startMs = Date.now(),
  ): Promise<Verdict> {
    const timeline: string[] = [];
    for (let last: string | null = null; ; await sleep(POLL_MS)) {
      const problem = await findProblem();
      const tookMs = Date.now() - startMs;
      if (problem !== last) timeline.push(`at ${tookMs} ms: ${problem ?? 'done'}`);
      last = problem;
      if (problem !== null && tookMs <= boundMs) continue;
      const stalledMs = this.since(startMs);
      const isOver = tookMs - stalledMs > boundMs + GRACE_MS || tookMs > MAX_WAIT_MS;
      if (problem !== null && !isOver) continue;
      const what = timeline.slice(-MAX_TIMELINE).join(' | ');
      return judgeDuration({ tookMs, stalledMs, boundMs }, what);
    }
  }

  dispose(): void {
    clearInterval(this.#timer);
  }

  #tick(): void {
    const nowMs = Date.now();
    this.add({ fromMs: this.#tickAtMs + TICK_MS, toMs: nowMs });
    this.#tickAtMs = nowMs;
  }
}
