/**
 * Decides when a node listens. A node reports that with a file, because an accepted connection may come from another
 * server that took the port meanwhile. A missing report delays the start, but never rejects it.
 */
import { rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Clock } from '#base/clock.ts';
import { controlFiles } from '#base/node-control.ts';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import { folderLock } from './folder-lock.ts';
import { LOOPBACK, type NodePaths } from './layout.ts';

/** Polling starts fast, because a node is usually ready within a few hundred milliseconds, and then slows down. */
const FIRST_INTERVAL_MS = 20;
const MAX_INTERVAL_MS = 500;
const INTERVAL_GROWTH = 1.1;
const CONNECT_TIMEOUT_MS = 1_000;
/** The port is probed after this long, because the disk may be full, or a container may keep etcd's data elsewhere. */
export const REPORT_DUE_MS = 10_000;
/** A server that seems to belong to another cluster delays the start for this long. Commands wait for a minute. */
export const OTHER_SERVER_DELAY_MS = 45_000;
const SETTING_FLAG = /-(initial-cluster-token|listen-client-urls)\b/;

export interface StartingNode {
  port: number;
  peerPort: number;
  /** The cluster's --initial-cluster-token. */
  token: string;
  stateDir: string;
  /** Any of these files is a report. null if an accepted connection decides. */
  reportFiles: string[] | null;
}

/**
 * Returns the files of which a node creates one once it listens. etcd 3.4 to 3.7 bind their ports before they open their data
 * folder, and then prepare the next segment of the write-ahead log, even without a quorum. Its name
 * alternates with each full segment.
 */
export function reportFilesOf(paths: NodePaths, hasControl: boolean): string[] {
  if (hasControl) return [controlFiles(paths.controlDir).listening];
  return ['0.tmp', '1.tmp'].map((name) => join(paths.dataDir, 'member', 'wal', name));
}

/**
 * Removes the report of a killed process, and returns false if that fails, as when root runs etcd. Call it only while the
 * node's ports are free, because a running etcd needs its file.
 */
export function clearReport(reportFiles: string[]): boolean {
  try {
    for (const file of reportFiles) rmSync(file, { force: true });
    return hasReported(reportFiles) === false;
  } catch {
    return false;
  }
}

/** Calls back once when the node listens. Returns a function that cancels the wait. */
export function whenListening(node: StartingNode, clock: Clock, callback: () => void): () => void {
  let cancelled = false;
  let cancelTimer = () => {};
  let intervalMs = FIRST_INTERVAL_MS;
  const startMs = clock.nowMs();
  const attempt = async () => {
    const listening = await isListening(node, clock.nowMs() - startMs);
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

/** Returns whether a node counts as listening once its report has been awaited for `waitedMs`. */
export async function isListening(node: StartingNode, waitedMs: number): Promise<boolean> {
  const reported = node.reportFiles === null ? null : hasReported(node.reportFiles);
  if (reported === true) return true;
  if (reported === null || waitedMs >= OTHER_SERVER_DELAY_MS) return accepts(node.port);
  if (waitedMs < REPORT_DUE_MS) return false;
  return (await accepts(node.port)) && !(await seemsOtherServer(node));
}

/** Returns null if the folder is unreadable. */
function hasReported(reportFiles: string[]): boolean | null {
  try {
    return reportFiles.some((file) => statSync(file, { throwIfNoEntry: false }) !== undefined);
  } catch {
    return null;
  }
}

/**
 * Returns whether the server on the port responds like etcd, but does not show the token. etcd lists its arguments in
 * /debug/vars. Our node omits them, and locks its state instead. If etcd has its settings in variables or a file,
 * the node's peer port decides.
 */
async function seemsOtherServer(node: StartingNode): Promise<boolean> {
  const { port, peerPort, token, stateDir } = node;
  try {
    if (folderLock(stateDir)?.isHeld) return false;
    const response = await fetch(`http://${LOOPBACK}:${port}/debug/vars`, {
      redirect: 'manual',
      signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS),
    });
    const page = await response.text();
    if (!response.ok || page.includes(token)) return false;
    const hidesSettings = page.includes('"cmdline"') && !SETTING_FLAG.test(page);
    return !(hidesSettings && (await accepts(peerPort)));
  } catch {
    return false;
  }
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
