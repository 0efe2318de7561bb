/** Compares the members' keys, users and roles at the end of a full examination. */
import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { MAX_HASHED_BYTES } from '#contract/storage/storage.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { appliesTo } from '#remote/etcd-facts.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { compareHashes } from '../storage/storage-checks.ts';
import { compareAuth } from './compare-auth.ts';
import { isResponding } from './rules/members.ts';
import type { AuthComparison, Observations } from './rules/observations.ts';

/** The comparison gets this time even if the sample has used up the limit, as it does on a busy machine. */
const MIN_COMPARISON_MS = 7_000;
/** Each user and each role costs one log entry per member. */
const MAX_NAMES = 500;
const LIMIT_REASONS = [
  diagnosisMessage('reason.hashTooLarge'),
  diagnosisMessage('reason.hashLate'),
  diagnosisMessage('reason.authTooLarge', { max: MAX_NAMES }),
].map(String);

export interface DiagnosedCluster {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  times: { clock: Clock; wallClockMs: () => number };
}

/** Returns the comparison for an examination's plan. */
export function comparisonOf(
  cluster: DiagnosedCluster,
  isUnlimited: boolean,
  signal: AbortSignal,
): (leftMs: number) => Promise<void> {
  return (leftMs) =>
    compareData(cluster, isUnlimited ? null : Math.max(leftMs, MIN_COMPARISON_MS), signal);
}

/** Returns whether a limit of size or time has kept the last comparison from a result. */
export function wasLimited({ comparisonError, authComparison }: Observations): boolean {
  return LIMIT_REASONS.some((reason) => reason === comparisonError || reason === authComparison);
}

/** `withinMs` is null if the user asked for the comparison, which then has no limit of size or time. */
async function compareData(
  cluster: DiagnosedCluster,
  withinMs: number | null,
  signal: AbortSignal,
): Promise<void> {
  const { monitor, times } = cluster;
  const { nodes, diagnosis } = monitor.overview();
  if (!diagnosis.checks.some(({ id }) => id === 'diverged')) return;
  // Neither side of a split cluster is wrong, so a difference must not be recorded against one.
  if (diagnosis.findings.some(({ id }) => id === 'split-brain'))
    return skipHashes(cluster, 'hashSplit');
  // A stalled member would hold the comparison at an old revision.
  const hasQuorum = nodes.some(({ isWorking }) => isWorking);
  const compared = nodes.filter(
    (node) => isResponding(node) && !node.isLearner && (node.isWorking !== false || !hasQuorum),
  );
  const limit = new AbortController();
  const abort = () => limit.abort();
  const cancel = withinMs === null ? null : times.clock.setTimer(withinMs, abort);
  signal.addEventListener('abort', abort);
  try {
    const isLarge = compared.some(({ dbSizeBytes }) => (dbSizeBytes ?? 0) > MAX_HASHED_BYTES);
    if (compared.length < 2) await skipHashes(cluster, 'hashTooFew');
    else if (withinMs !== null && isLarge) await skipHashes(cluster, 'hashTooLarge');
    else await compareKeys(cluster, compared, limit.signal);
    if (diagnosis.checks.some(({ id }) => id === 'auth-diverged')) {
      const working = compared.filter(({ isWorking }) => isWorking);
      const maxNames = withinMs === null ? Number.POSITIVE_INFINITY : MAX_NAMES;
      monitor.recordAuthComparison(await compareUsers(cluster, working, maxNames, limit.signal));
    }
  } finally {
    cancel?.();
    signal.removeEventListener('abort', abort);
  }
}

function skipHashes(
  { monitor }: DiagnosedCluster,
  reason: 'hashTooFew' | 'hashTooLarge' | 'hashLate' | 'hashSplit',
): Promise<void> {
  return monitor.recordComparison(String(diagnosisMessage(`reason.${reason}`)));
}

async function compareKeys(
  cluster: DiagnosedCluster,
  nodes: NodeView[],
  signal: AbortSignal,
): Promise<void> {
  try {
    const { verdict } = await compareHashes(cluster, { signal }, nodes);
    if (verdict === 'unknown' && signal.aborted) await skipHashes(cluster, 'hashLate');
  } catch (error) {
    if (signal.aborted) await skipHashes(cluster, 'hashLate');
    else await cluster.monitor.recordComparison(errorMessage(error));
  }
}

/** Returns the comparison, or why there is none. */
async function compareUsers(
  { etcd, times }: DiagnosedCluster,
  nodes: NodeView[],
  maxNames: number,
  signal: AbortSignal,
): Promise<AuthComparison | string> {
  if (nodes.length < 2) return String(diagnosisMessage('reason.authTooFew'));
  // These reads go through the log without changing anything, just as a list of alarms does.
  const isUnsafe = nodes.some(
    ({ version }) => version && appliesTo('alarmListCorruptsLog', version),
  );
  if (isUnsafe) return String(diagnosisMessage('reason.authUnsafe'));
  try {
    return { ...(await compareAuth(etcd, nodes, maxNames, signal)), unixMs: times.wallClockMs() };
  } catch (error) {
    return signal.aborted ? String(diagnosisMessage('reason.hashLate')) : errorMessage(error);
  }
}
