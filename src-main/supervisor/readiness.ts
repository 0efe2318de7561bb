import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import type { Clock } from '#base/clock.ts';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import { LOOPBACK } from './layout.ts';

/** Polling starts fast, because a node is usually ready within a few hundred milliseconds, and then slows down. */
const FIRST_INTERVAL_MS = 20;
const MAX_INTERVAL_MS = 500;
const INTERVAL_GROWTH = 1.1;
const CONNECT_TIMEOUT_MS = 1_000;
/** A node may be unable to create its report, as on a full disk, so its port is probed after this long. */
const REPORT_DUE_MS = 10_000;

/**
 * Calls back once when a node has created `reportFile` or, if it creates none, when `port` accepts connections. Returns a
 * function that cancels the wait.
 */
export function whenListening(
  port: number,
  clock: Clock,
  callback: () => void,
  reportFile: string | null = null,
): () => void {
  let cancelled = false;
  let cancelTimer = () => {};
  let intervalMs = FIRST_INTERVAL_MS;
  const dueAtMs = clock.nowMs() + REPORT_DUE_MS;
  const isListening = async (): Promise<boolean> =>
    reportFile !== null && clock.nowMs() < dueAtMs ? existsSync(reportFile) : accepts(port);
  const attempt = async () => {
    const listening = await isListening();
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
