import type { Clock } from '#base/clock.ts';
import { isAlive, processStat } from '#base/fs/process-stat.ts';
import { folderLock } from '../folder-lock.ts';
import type { ChildExit, ChildHandle } from '../launcher.ts';
import type { Identity } from './orphans.ts';
import { processInfo, signalIfAlive } from './process-info.ts';

/** An adopted process must be polled, because only its parent is notified when it exits. */
export const ADOPTED_POLL_MS = 200;
/**
 * On Linux, checking a process's start time is cheap. Other systems must run a program for it, so they check only the
 * pid, and the start time once in this many polls.
 */
const FULL_CHECK_EVERY = 150;

/** A process that an earlier supervisor started. Its exit code is unavailable. */
export class AdoptedChild implements ChildHandle {
  readonly pid: number;
  readonly #identity: Identity;
  readonly #clock: Clock;
  readonly #platform: NodeJS.Platform;
  readonly #listeners: ((exit: ChildExit) => void)[] = [];
  #exit: ChildExit | null = null;
  #cancelPoll: () => void = () => {};
  #released = false;
  #polls = 0;

  constructor(
    pid: number,
    identity: Identity,
    clock: Clock,
    platform: NodeJS.Platform = process.platform,
  ) {
    this.pid = pid;
    this.#identity = identity;
    this.#clock = clock;
    this.#platform = platform;
    this.#schedule();
  }

  onExit(listener: (exit: ChildExit) => void): void {
    if (this.#exit === null) this.#listeners.push(listener);
    else listener(this.#exit);
  }

  terminate(): void {
    this.#signal('SIGTERM');
  }

  kill(): void {
    this.#signal('SIGKILL');
  }

  /** Stops polling. The process keeps running. */
  release(): void {
    this.#released = true;
    this.#cancelPoll();
  }

  #schedule(): void {
    if (this.#released) return;
    this.#cancelPoll = this.#clock.setTimer(ADOPTED_POLL_MS, () => void this.#poll());
  }

  async #poll(): Promise<void> {
    if (await this.#isRunning()) {
      this.#schedule();
      return;
    }
    if (this.#released) return;
    this.#exit = { code: null, signal: null };
    for (const listener of this.#listeners.splice(0)) listener(this.#exit);
  }

  async #isRunning(): Promise<boolean> {
    const isCheap = this.#platform === 'linux' || 'lockedDir' in this.#identity;
    const isFull = isCheap || ++this.#polls % FULL_CHECK_EVERY === 0;
    return isFull ? this.#isSame() : isAlive(this.pid);
  }

  async #isSame(): Promise<boolean> {
    const identity = this.#identity;
    if ('lockedDir' in identity) {
      const lock = folderLock(identity.lockedDir);
      // The lock file may have been deleted under a running node, and the lock on the state folder
      // is released before the process exits.
      return lock === null
        ? isAlive(this.pid) && processStat(this.pid)?.isZombie !== true
        : lock.pid === this.pid && lock.isHeld !== false;
    }
    const info = await processInfo(this.pid, this.#platform);
    // If the start time cannot be read, the process is assumed to be the same.
    return info !== null && (info.startTime ?? identity.startTime) === identity.startTime;
  }

  #signal(signal: NodeJS.Signals): void {
    if (this.#exit !== null) return;
    if (this.#platform === 'linux') {
      signalIfAlive(this.pid, signal);
      return;
    }
    // The pid may have been reused since the last full check. If signalling is not permitted, the process keeps running
    // and its supervisor reports that.
    void this.#isSame()
      .then((isSame) => (isSame ? signalIfAlive(this.pid, signal) : undefined))
      .catch(() => {});
  }
}
