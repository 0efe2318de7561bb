/**
 * Decides when a node listens. An accepted connection is not enough, because another server may have taken the port since the
 * launch. Missing evidence keeps the node starting. Only its exit, or the check of the ports before a launch, fails the start.
 */
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '#base/clock.ts';
import { controlFiles } from '#base/node-control.ts';
import type { NodePaths } from './layout.ts';
import { accepts, identifyServer, type NodeIdentity, type Server } from './server-identity.ts';

/** Polling starts fast, because a node is usually ready within a few hundred milliseconds, and then slows down. */
const FIRST_INTERVAL_MS = 20;
const MAX_INTERVAL_MS = 500;
const INTERVAL_GROWTH = 1.1;
/** Our node has this long to report, and a server on a node's port has this long to show a sign of the node. */
export const REPORT_DUE_MS = 10_000;

export interface StartingNode extends NodeIdentity {
  paths: NodePaths;
  /** Whether this is our node with its control channel, and not etcd. */
  hasControl: boolean;
  /** False if the report of an earlier process could not be removed. */
  canReport: boolean;
}

export interface ReadinessListener {
  onListening(): void;
  /** The port's server is another one, or a service that the node's wrapper has started. The wait continues. */
  onOutsideServer(): void;
}

/**
 * Returns the files of which a node creates one once it listens. etcd 3.4 to 3.7 bind their ports before they open their data
 * folder, and then prepare the next segment of the write-ahead log, even without a quorum. Its name
 * alternates with each full segment.
 */
function reportFilesOf(paths: NodePaths, hasControl: boolean): string[] {
  if (hasControl) return [controlFiles(paths.controlDir).listening];
  return ['0.tmp', '1.tmp'].map((name) => join(paths.dataDir, 'member', 'wal', name));
}

/**
 * Marks a node as starting, so that the server on its port is identified. Removes the report of a killed process, and returns
 * false if that fails, as when root runs etcd. Call it only while the node's ports are free, because a running etcd needs its file.
 */
export function expectReport(paths: NodePaths, hasControl: boolean): boolean {
  const reportFiles = reportFilesOf(paths, hasControl);
  for (const file of reportFiles) setFile(file, false);
  setFile(paths.startingFile, true);
  return hasReported(reportFiles) === false;
}

/** Polls until the node listens. Returns a function that cancels the wait. */
export function whenListening(
  node: StartingNode,
  clock: Clock,
  listener: ReadinessListener,
): () => void {
  let cancelled = false;
  let cancelTimer = () => {};
  let intervalMs = FIRST_INTERVAL_MS;
  const startMs = clock.nowMs();
  let last: { server: Server; sinceMs: number } = { server: 'none', sinceMs: startMs };
  const attempt = async () => {
    const server = await checkServer(node, clock.nowMs() - startMs);
    if (cancelled) return;
    if (server !== last.server) last = { server, sinceMs: clock.nowMs() };
    const isDue = clock.nowMs() - last.sinceMs >= REPORT_DUE_MS;
    if (server === 'own' || (server === 'unknown' && isDue)) {
      setFile(node.paths.startingFile, false);
      listener.onListening();
      return;
    }
    cancelTimer = clock.setTimer(intervalMs, () => void attempt());
    intervalMs = Math.min(MAX_INTERVAL_MS, intervalMs * INTERVAL_GROWTH);
    if (server === 'outside' && isDue) listener.onOutsideServer();
  };
  void attempt();
  return () => {
    cancelled = true;
    cancelTimer();
  };
}

/** Returns whether a node that an earlier supervisor launched `ageMs` ago listens. */
export async function isListening(node: StartingNode, ageMs: number): Promise<boolean> {
  const server = await checkServer(node, ageMs);
  if (server === 'own') setFile(node.paths.startingFile, false);
  return server === 'own' || server === 'unknown';
}

async function checkServer(node: StartingNode, waitedMs: number): Promise<Server> {
  const { paths, hasControl, canReport, port } = node;
  const reported = canReport && hasReported(reportFilesOf(paths, hasControl)) === true;
  if (reported && hasControl) return 'own';
  if (!existsSync(paths.startingFile)) return reported || (await accepts(port)) ? 'own' : 'none';
  // Our node is probed only if it may be unable to create its report.
  if (hasControl && waitedMs < REPORT_DUE_MS) return 'none';
  const server = await identifyServer(node, reported || !canReport || !isReportExpected(paths));
  // A node that can be identified needs no trust. It got that because another server left during its restart.
  if (server === 'own') setFile(paths.outsideServerFile, false);
  return server === 'outside' && existsSync(paths.outsideServerFile) ? 'own' : server;
}

/** A wrapper script may keep etcd's data elsewhere. Windows runs no such script, and elsewhere an earlier start shows it. */
function isReportExpected({ dataDir }: NodePaths): boolean {
  return process.platform === 'win32' || existsSync(join(dataDir, 'member', 'wal'));
}

/** Returns null if the folder is unreadable. */
function hasReported(reportFiles: string[]): boolean | null {
  try {
    return reportFiles.some((file) => statSync(file, { throwIfNoEntry: false }) !== undefined);
  } catch {
    return null;
  }
}

function setFile(file: string, exists: boolean): void {
  try {
    if (exists) writeFileSync(file, '');
    else rmSync(file, { force: true });
  } catch {
    // Neither a full disk nor a folder of another user prevents a start.
  }
}
