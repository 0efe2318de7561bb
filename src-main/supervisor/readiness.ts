/**
 * Decides when a starting node counts as running. A request to etcd does not depend on that, because each new connection
 * checks the server again.
 */
import { existsSync, rmSync } from 'node:fs';
import type { Clock } from '#base/clock.ts';
import { controlFiles } from '#base/node-control.ts';
import { identifyServer, type LaunchedEtcd, type Server } from './server-identity.ts';

/** Polling starts fast, because a node is usually ready within a few hundred milliseconds, and then slows down. */
const FIRST_INTERVAL_MS = 20;
const MAX_INTERVAL_MS = 500;
const INTERVAL_GROWTH = 1.1;
/** A server is silent after this long. Every command that finds etcd paused or without a quorum waits for it. */
const SILENCE_MS = 300;

/** Our node reports with a file in its control folder that it listens. */
export type StartingNode = { controlDir: string } | LaunchedEtcd;

/** Removes the report of an earlier process. Call it only while the node's ports are free, because a running node needs it. */
export function removeReport(controlDir: string): void {
  rmSync(controlFiles(controlDir).listening, { force: true });
}

export async function probeNode(node: StartingNode): Promise<Server> {
  if (!('controlDir' in node)) return identifyServer(node, AbortSignal.timeout(SILENCE_MS));
  return existsSync(controlFiles(node.controlDir).listening) ? 'own' : 'none';
}

/** etcd responds to nothing until it has a quorum, so a silent server counts. */
export function countsAsRunning(server: Server): boolean {
  return server === 'own' || server === 'silent';
}

/** Reports the result of each probe, until the node counts as running. Returns a function that cancels the polling. */
export function pollNode(
  node: StartingNode,
  clock: Clock,
  onServer: (server: Server) => void,
): () => void {
  let isCancelled = false;
  let cancelTimer = () => {};
  let intervalMs = FIRST_INTERVAL_MS;
  const poll = async (): Promise<void> => {
    const server = await probeNode(node);
    if (isCancelled) return;
    if (!countsAsRunning(server)) cancelTimer = clock.setTimer(intervalMs, () => void poll());
    intervalMs = Math.min(MAX_INTERVAL_MS, intervalMs * INTERVAL_GROWTH);
    onServer(server);
  };
  void poll();
  return () => {
    isCancelled = true;
    cancelTimer();
  };
}
