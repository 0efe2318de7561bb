/**
 * Decides when a node listens. A node reports that with a file, because an accepted connection may come from another
 * server that took the port meanwhile. A missing report delays the start, but never rejects it.
 */
import { readFileSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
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
/** The port is probed after this long, because a container may keep etcd's data elsewhere. */
export const FIRST_PROBE_MS = 1_000;
/** A server that cannot be identified counts after this long, because our node's disk may be full. */
export const REPORT_DUE_MS = 10_000;
/** A server that seems to belong to another cluster delays the start for this long. Commands wait for a minute. */
export const OTHER_SERVER_DELAY_MS = 45_000;

export interface StartingNode {
  name: string;
  port: number;
  peerPort: number;
  /** The cluster's --initial-cluster-token. */
  token: string;
  /** The cluster's own CA, if the node uses TLS. */
  caFile: string | null;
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
  if (waitedMs < FIRST_PROBE_MS || !(await accepts(node.port))) return false;
  return (await isOwnServer(node)) ?? waitedMs >= REPORT_DUE_MS;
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
 * Returns whether the server on the port is the node, or null if that is unknown. etcd lists its arguments in /debug/vars.
 * Our node omits them, and locks its state instead. If a wrapper has dropped the token, or has put the settings in
 * variables or a file, the node's peer port must list a member with its name. With TLS, the certificate identifies the node.
 */
async function isOwnServer(node: StartingNode): Promise<boolean | null> {
  const { name, port, peerPort, token, caFile, stateDir } = node;
  try {
    if (folderLock(stateDir)?.isHeld) return null;
    if (caFile !== null) return (await accepts(port, readFileSync(caFile))) || null;
    const variables = await readPage(port, '/debug/vars');
    if (variables.includes(token)) return true;
    if (!variables.includes('"cmdline"') || variables.includes('-initial-cluster-token'))
      return false;
    const members = await readPage(peerPort, '/members').catch(() => '');
    return members.includes(`"name":${JSON.stringify(name)}`);
  } catch {
    return null;
  }
}

async function readPage(port: number, path: string): Promise<string> {
  const response = await fetch(`http://${LOOPBACK}:${port}${path}`, {
    redirect: 'manual',
    signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS),
  });
  const page = await response.text();
  if (!response.ok) throw new Error(`${path} responded with status ${response.status}`);
  return page;
}

/** Returns whether the loopback port accepts a connection, and with `ca`, whether it has a certificate from that CA. */
function accepts(port: number, ca?: Buffer): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { host: LOOPBACK, port, timeout: CONNECT_TIMEOUT_MS };
    const socket = ca
      ? connectTls({ ...options, ca })
      : connect({ ...options, ...sharedSourcePort(LOOPBACK) });
    const finish = (result: boolean) => {
      socket.destroy();
      resolve(result);
    };
    socket.once(ca ? 'secureConnect' : 'connect', () => finish(!isSelfConnected(socket)));
    socket.once('timeout', () => finish(false));
    socket.once('error', () => finish(false));
  });
}
