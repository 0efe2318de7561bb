import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { compareHashes } from '../storage/storage-checks.ts';
import { seriesOf } from './series.ts';

/** A larger database is hashed only on request, because that reads all of it. */
const MAX_HASHED_BYTES = 100 * 1024 ** 2;

interface DiagnosedCluster {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  times: { clock: Clock };
}

export function diagnosisHandlers(
  cluster: ClusterLookup<DiagnosedCluster>,
): FeatureHandlers<`diagnosis.${string}`> {
  return {
    calls: {
      'diagnosis.run': ({ clusterId, hash, ...plan }, { signal }) => {
        const diagnosed = cluster({ clusterId });
        const compare = (leftMs: number) => compareData(diagnosed, hash ? null : leftMs, signal);
        return diagnosed.monitor.examine({ ...plan, signal, ...(hash !== false && { compare }) });
      },
      'diagnosis.series': (input) => seriesOf(cluster(input).monitor.observations()),
    },
    streams: {},
  };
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
  // A stalled member would hold the comparison at an old revision.
  const hasQuorum = nodes.some(({ isWorking }) => isWorking);
  const hashed = nodes.filter(
    ({ reach, isWorking, isLearner }) =>
      (reach === 'answers' || reach === 'refuses') &&
      !isLearner &&
      (isWorking !== false || !hasQuorum),
  );
  const skip = (reason: 'hashTooFew' | 'hashTooLarge' | 'hashLate') =>
    monitor.recordComparison(String(diagnosisMessage(`reason.${reason}`)));
  if (hashed.length < 2) return skip('hashTooFew');
  const isLarge = hashed.some(({ dbSizeBytes }) => (dbSizeBytes ?? 0) > MAX_HASHED_BYTES);
  if (withinMs !== null && isLarge) return skip('hashTooLarge');
  const limit = new AbortController();
  const abort = () => limit.abort();
  const cancel = withinMs === null ? null : times.clock.setTimer(Math.max(0, withinMs), abort);
  signal.addEventListener('abort', abort);
  try {
    const { verdict } = await compareHashes(cluster, limit, hashed);
    if (verdict === 'unknown' && limit.signal.aborted) await skip('hashLate');
  } catch (error) {
    await (limit.signal.aborted ? skip('hashLate') : monitor.recordComparison(errorMessage(error)));
  } finally {
    cancel?.();
    signal.removeEventListener('abort', abort);
  }
}
