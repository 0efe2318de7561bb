import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import type { Clock } from '#base/clock.ts';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import { LOOPBACK } from './layout.ts';
import { holdsPort, type NodeOnPort } from './ports/port-owner.ts';

/** Polling starts fast, because a node is usually ready within a few hundred milliseconds, and then slows down. */
const FIRST_INTERVAL_MS = 20;
const MAX_INTERVAL_MS = 500;
const INTERVAL_GROWTH = 1.1;
const CONNECT_TIMEOUT_MS = 1_000;
/** A node may be unable to create its report, as on a full disk, so its port is probed after this long. */
const REPORT_DUE_MS = 10_000;

export interface StartingNode extends NodeOnPort {
  /** The file that our node creates once it listens. etcd and the nodes of earlier releases create none. */
  reportFile: string | null;
}

/** Calls back once when the node listens. Returns a function that cancels the wait. */
export function whenListening(node: StartingNode, clock: Clock, callback: () => void): () => void {
  let cancelled = false;
  let cancelTimer = () => {};
  let intervalMs = FIRST_INTERVAL_MS;
  const dueAtMs = clock.nowMs() + (node.reportFile === null ? 0 : REPORT_DUE_MS);
  const attempt = async () => {
    const listening = clock.nowMs() < dueAtMs ? hasReported(node) : await isListening(node);
    if (cancelled) return;
    if (listening) {
      callback();
      return;
    }
    cancelTimer = clock.setTimer(intervalMs, () => void attempt());
    intervalMs = Math.min(MAX_INTERVAL_MS, intervalMs * INTERVAL_GROWTH);
  };
  void attempt();
  return () => {
    cancelled = true;
    cancelTimer();
  };
}

/**
 * Another process may probe or take the port while a slow node starts, so the socket must be the node's. Only where the
 * system cannot show that does an accepted connection decide.
 */
export async function isListening(node: StartingNode): Promise<boolean> {
  if (hasReported(node)) return true;
  return (await accepts(node.port)) && (await holdsPort(node)) !== false;
}

function hasReported({ reportFile }: StartingNode): boolean {
  return reportFile !== null && existsSync(reportFile);
}

/** Returns whether the loopback port accepts a connection. */
function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({
      host: LOOPBACK,
      port,
      timeout: CONNECT_TIMEOUT_MS,
      ...sharedSourcePort(LOOPBACK),
    });
    const finish = (result: boolean) => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', () => finish(!isSelfConnected(socket)));
    socket.once('timeout', () => finish(false));
    socket.once('error', () => finish(false));
  });
}
