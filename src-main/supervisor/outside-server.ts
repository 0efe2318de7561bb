/**
 * Distinguishes a service that a node's wrapper has started from another server on the node's port. Both can lack every sign of the
 * node, but only the service stops with the wrapper.
 */
import { writeFile } from 'node:fs/promises';
import { type Clock, sleep } from '#base/clock.ts';
import { isAlive } from '#base/fs/process-stat.ts';
import type { ChildExit, ChildHandle } from './launcher.ts';
import type { NodePaths } from './layout.ts';
import { accepts } from './server-identity.ts';

const POLL_MS = 100;
/** A wrapper may exit this much earlier than the service that it stops. */
export const PORT_RELEASE_MS = 10_000;

/** Sends SIGTERM to a wrapper and the programs that it runs, which a shell would not do. Returns whether it was sent. */
export function terminateGroup({ pid }: ChildHandle): boolean {
  try {
    return process.kill(-pid, 'SIGTERM');
  } catch {
    return false;
  }
}

/** Returns whether the port closes after the exit of its wrapper. If so, an outside server counts as this node from now on. */
export async function trustIfReleased(
  wrapper: ChildHandle,
  port: number,
  paths: NodePaths,
  clock: Clock,
): Promise<boolean> {
  const { signal } = await new Promise<ChildExit>((resolve) => wrapper.onExit(resolve));
  await sleep(POLL_MS, clock);
  // Without a handler for the signal, and without a program that is still at work, the wrapper stops nothing later.
  const waitMs = signal === null || isAlive(-wrapper.pid) ? PORT_RELEASE_MS : 0;
  const deadlineMs = clock.nowMs() + waitMs;
  while ((await accepts(port)) !== false) {
    if (clock.nowMs() >= deadlineMs) return false;
    await sleep(POLL_MS, clock);
  }
  await writeFile(paths.outsideServerFile, '');
  return true;
}
