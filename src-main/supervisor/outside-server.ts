/**
 * Distinguishes a service that a node's wrapper has started from another server on the node's port. Both can lack every sign of the
 * node, but only the service stops with the wrapper.
 */
import { writeFile } from 'node:fs/promises';
import { type Clock, sleep } from '#base/clock.ts';
import { isGroupRunning } from '#base/fs/process-stat.ts';
import type { ChildExit, ChildHandle } from './launcher.ts';
import type { NodePaths } from './layout.ts';
import { REPORT_DUE_MS, type WaitProgress } from './readiness.ts';
import { accepts } from './server-identity.ts';

const POLL_MS = 100;
/** A restart discards the progress of a slow wrapper, so it comes only when the commands would stop waiting for that. */
export const RESTART_DUE_MS = 60_000;
/** A wrapper may exit this much earlier than the service that it stops. */
export const PORT_RELEASE_MS = 10_000;
/** Another server may stop during one restart by coincidence. */
const REQUIRED_RELEASES = 2;

/** Identifies the outside server of one start. Restart the node whenever `isRestartDue`, with `stop` and then `judge`. */
export class ServiceCheck {
  /** One poll without a response does not show that the server has left. */
  #presentUntilMs = 0;
  #hasOutsideServer = false;
  #memberId = '';
  /** The server's member ID before each restart during which it has stopped. */
  readonly #releases: string[] = [];
  #hasFailed = false;
  #isRestarting = false;

  /** Whether the server may still turn out to be the node's, or the node has yet to be launched again. */
  get isPending(): boolean {
    if (this.#isRestarting) return true;
    return !this.#hasFailed && (this.#hasOutsideServer || this.#releases.length > 0);
  }

  /** Whether the wrapper has been stopped, and its successor has not been polled yet. */
  get isRestarting(): boolean {
    return this.#isRestarting;
  }

  /** Whether the server is not the node's, or that cannot be found out. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  isRestartDue({ outsideMs, waitedMs }: WaitProgress): boolean {
    this.#isRestarting = false;
    if (outsideMs !== null) this.#presentUntilMs = waitedMs + REPORT_DUE_MS;
    this.#hasOutsideServer = waitedMs < this.#presentUntilMs;
    if (this.#hasFailed || outsideMs === null || outsideMs < REPORT_DUE_MS) return false;
    return this.#releases.length > 0 || waitedMs >= RESTART_DUE_MS;
  }

  /** Sends SIGTERM to a wrapper and the programs that it runs, which a shell would not do. Returns whether it was sent. */
  stop({ pid }: ChildHandle, memberId: string): boolean {
    this.#memberId = memberId;
    try {
      this.#isRestarting = process.kill(-pid, 'SIGTERM');
    } catch {
      this.#hasFailed = true;
    }
    return this.#isRestarting;
  }

  /** Abandons the identification, because the node is to stop. */
  cancel(): void {
    this.#hasFailed = true;
    this.#isRestarting = false;
  }

  /** Waits for the ports to close after the wrapper's exit. After enough such restarts, the server counts as the node. */
  async judge(
    wrapper: ChildHandle,
    ports: number[],
    paths: NodePaths,
    clock: Clock,
  ): Promise<void> {
    this.#hasFailed = !(await this.#areReleased(wrapper, ports, clock));
    if (this.#hasFailed) return;
    if (this.#releases.push(this.#memberId) < REQUIRED_RELEASES) return;
    const isConstant = new Set(this.#releases).size === 1;
    await writeFile(paths.outsideServerFile, isConstant ? this.#memberId : '');
  }

  async #areReleased(wrapper: ChildHandle, ports: number[], clock: Clock): Promise<boolean> {
    const { signal } = await new Promise<ChildExit>((resolve) => wrapper.onExit(resolve));
    await sleep(POLL_MS, clock);
    // Without a handler for the signal, and without a program that is still at work, the wrapper stops nothing later.
    const waitMs = signal === null || isGroupRunning(wrapper.pid) ? PORT_RELEASE_MS : 0;
    const deadlineMs = clock.nowMs() + waitMs;
    for (const port of ports) {
      while ((await accepts(port)) !== false) {
        if (this.#hasFailed || clock.nowMs() >= deadlineMs) return false;
        await sleep(POLL_MS, clock);
      }
    }
    return true;
  }
}
