/**
 * Decides when a node listens. An accepted connection is not enough, because another server may have taken the port since the
 * launch. Missing evidence keeps the node starting. Only its exit, or the check of the ports before a launch, fails the start.
 */
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '#base/clock.ts';
import { controlFiles } from '#base/node-control.ts';
import { listLocks } from '#base/processes/proc-net.ts';
import type { NodePaths } from './layout.ts';
import { DATABASE_FILE } from './ports/holds-port.ts';
import { listeningSockets } from './ports/port-owner.ts';
import {
  identifyServer,
  memberIdOnPort,
  type NodeIdentity,
  type Server,
} from './server-identity.ts';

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

export interface WaitProgress {
  waitedMs: number;
  /** How long the port has had an outside server, which may be a service that the node's wrapper has started. */
  outsideMs: number | null;
}

export interface ReadinessListener {
  onListening(): void;
  /** Called after each poll that does not end the wait. */
  onProgress(progress: WaitProgress): void;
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
 * Removes the evidence of an earlier process. Returns false if its report remains, as when root runs etcd. Call it only while
 * the node's ports are free, because a running etcd needs its file.
 */
export function expectReport(paths: NodePaths, hasControl: boolean): boolean {
  const reportFiles = reportFilesOf(paths, hasControl);
  for (const file of [...reportFiles, paths.identifiedFile]) setFile(file, null);
  setFile(paths.databaseTimeFile, databaseTimeOf(paths));
  return hasReported(reportFiles) === false;
}

/** Polls until the node listens. Returns a function that cancels the wait. */
export function whenListening(
  node: StartingNode,
  clock: Clock,
  listener: ReadinessListener,
): () => void {
  const wait = new AbortController();
  let cancelTimer = () => {};
  let intervalMs = FIRST_INTERVAL_MS;
  const startMs = clock.nowMs();
  let last: { server: Server; sinceMs: number } = { server: 'none', sinceMs: startMs };
  const attempt = async () => {
    const server = await checkServer(node, clock.nowMs() - startMs, wait.signal);
    if (wait.signal.aborted) return;
    if (server !== last.server) last = { server, sinceMs: clock.nowMs() };
    const unchangedMs = clock.nowMs() - last.sinceMs;
    if (server === 'own' || (server === 'unknown' && unchangedMs >= REPORT_DUE_MS)) {
      listener.onListening();
      return;
    }
    cancelTimer = clock.setTimer(intervalMs, () => void attempt());
    intervalMs = Math.min(MAX_INTERVAL_MS, intervalMs * INTERVAL_GROWTH);
    const outsideMs = server === 'outside' && !node.hasControl ? unchangedMs : null;
    listener.onProgress({ waitedMs: clock.nowMs() - startMs, outsideMs });
  };
  void attempt();
  return () => {
    wait.abort();
    cancelTimer();
  };
}

/** Returns whether a node that an earlier supervisor launched `ageMs` ago listens. */
export async function isListening(node: StartingNode, ageMs: number): Promise<boolean> {
  const server = await checkServer(node, ageMs);
  return server === 'own' || server === 'unknown';
}

/** Writes nothing once `signal` is aborted, because the folder of a stopped node may be in the middle of its deletion. */
async function checkServer(
  node: StartingNode,
  waitedMs: number,
  signal?: AbortSignal,
): Promise<Server> {
  const { paths, hasControl, canReport } = node;
  const reported = canReport ? hasReported(reportFilesOf(paths, hasControl)) : null;
  if (reported && hasControl) return 'own';
  if (await isIdentified(node)) return 'own';
  // Our node is probed only if it may be unable to create its report.
  if (hasControl && waitedMs < REPORT_DUE_MS) return 'none';
  const lacksReport = reported === false && !hasControl && isReportExpected(paths);
  const server = await identifyServer(node, lacksReport || (await hasLostEtcd(node)));
  const isOwn = server === 'own' || (server === 'outside' && (await isKnownService(node)));
  if (!isOwn) return server;
  const record = hasControl ? null : await identifiedRecord(node);
  if (signal?.aborted) return 'none';
  // The wrapper may have been changed since it started a service.
  if (server === 'own') setFile(paths.outsideServerFile, null);
  setFile(paths.identifiedFile, record);
  return 'own';
}

/** The record's first line is the listener. A second line notes that etcd's lock is not listed, as in a virtual machine. */
async function identifiedRecord(node: StartingNode): Promise<string | null> {
  const listener = await listenerOf(node);
  const note = (await isUnlocked(node.paths)) ? '\nunlocked' : '';
  return listener === null ? null : listener + note;
}

function identifiedLines({ identifiedFile }: NodePaths): string[] {
  return contentOf(identifiedFile)?.split('\n') ?? [];
}

async function isIdentified(node: StartingNode): Promise<boolean> {
  const [listener] = identifiedLines(node.paths);
  return listener !== undefined && listener === (await listenerOf(node));
}

/** Returns whether the etcd that reported has exited, and its wrapper has started no other. Its report then proves nothing. */
async function hasLostEtcd({ paths, pid }: StartingNode): Promise<boolean> {
  const [listener = '', note] = identifiedLines(paths);
  return listener.startsWith(`${pid} `) && note === undefined && (await isUnlocked(paths));
}

async function isUnlocked({ dataDir }: NodePaths): Promise<boolean> {
  const locks = await listLocks(join(dataDir, DATABASE_FILE));
  return locks?.every(({ isOnFile }) => !isOnFile) ?? false;
}

/**
 * Returns the node's pid and the sockets that listen on its port, or null if the system lists none. The pid alone is not
 * enough, because a wrapper may outlive its etcd, and another server may then take the port.
 */
async function listenerOf({ pid, port }: StartingNode): Promise<string | null> {
  const sockets = [...(await listeningSockets(port))].sort();
  return sockets.length === 0 ? null : [pid, ...sockets].join(' ');
}

async function isKnownService(node: StartingNode): Promise<boolean> {
  const id = contentOf(node.paths.outsideServerFile);
  return id !== null && (id === '' || id === (await memberIdOnPort(node)));
}

/**
 * A wrapper script may keep etcd's data elsewhere. Windows runs no such script, and elsewhere an earlier start shows it.
 * If only the write-ahead log is elsewhere, etcd's first write to its database replaces the report.
 */
function isReportExpected(paths: NodePaths): boolean {
  if (process.platform === 'win32' || existsSync(join(paths.dataDir, 'member', 'wal'))) return true;
  const atLaunch = contentOf(paths.databaseTimeFile);
  return atLaunch !== null && atLaunch === databaseTimeOf(paths);
}

function databaseTimeOf({ dataDir }: NodePaths): string | null {
  try {
    return String(statSync(join(dataDir, DATABASE_FILE)).mtimeMs);
  } catch {
    return null;
  }
}

/** Returns null if the folder is unreadable. */
function hasReported(reportFiles: string[]): boolean | null {
  try {
    return reportFiles.some((file) => statSync(file, { throwIfNoEntry: false }) !== undefined);
  } catch {
    return null;
  }
}

function contentOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}

/** Null removes the file. */
function setFile(file: string, content: string | null): void {
  try {
    if (content === null) rmSync(file, { force: true });
    else writeFileSync(file, content);
  } catch {
    // Neither a full disk nor a folder of another user prevents a start.
  }
}
