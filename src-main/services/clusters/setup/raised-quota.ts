/** A higher quota does not end the NOSPACE alarm, which is part of the data. These functions disarm it. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError, errorMessage } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { isServed } from '#common/overview/served.ts';
import type { FullAlarm } from '#contract/clusters/setup.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ClusterDefinition } from '#supervisor/definition.ts';
import { quotaOf } from '#supervisor/setup.ts';
import type { Cluster } from '../cluster.ts';

/** A cluster keeps this file until a start has checked the alarm. */
const MARKER = 'quota-raised';
const SERVED_WITHIN_MS = 30_000;

export async function recordRaisedQuota(
  clusterDir: string,
  before: ClusterDefinition,
  after: ClusterDefinition,
): Promise<void> {
  const limit = (definition: ClusterDefinition) => quotaOf(definition) ?? Number.POSITIVE_INFINITY;
  if (limit(after) > limit(before)) await writeFileAtomic(join(clusterDir, MARKER), '');
}

export function isQuotaRaised(clusterDir: string): boolean {
  return existsSync(join(clusterDir, MARKER));
}

/**
 * Returns undefined if the quota was not raised, the cluster is stopped, or it has no alarm.
 * After an unknown result, the next start tries again, unless it would be denied again.
 */
export async function disarmAfterRaise(cluster: Cluster): Promise<FullAlarm | undefined> {
  const { clusterDir, isRunning } = cluster.requireSupervisor();
  if (!isRunning || !isQuotaRaised(clusterDir)) return undefined;
  const { alarm, mayRetry } = await disarm(cluster);
  if (!mayRetry) await cleanUp(join(clusterDir, MARKER));
  return alarm;
}

async function disarm(cluster: Cluster): Promise<{ alarm?: FullAlarm; mayRetry?: boolean }> {
  try {
    await cluster.monitor.until(hasSettled, SERVED_WITHIN_MS);
    const request = { clusterId: cluster.id, type: 'NOSPACE', requiresAll: true } as const;
    const { storage } = await cluster.equipped();
    const { disarmed } = await storage.disarm(request);
    return disarmed?.length ? { alarm: { state: 'disarmed' } } : {};
  } catch (error) {
    const code: unknown = error instanceof CodedError ? error.code : undefined;
    const cause = errorMessage(error);
    if (code === 'NoSpace') return { alarm: { state: 'active', cause } };
    if (code === 'PermissionDenied' || code === 'Unauthenticated')
      return { alarm: { state: 'unknown', cause, needsRoot: true } };
    return { alarm: { state: 'unknown', cause }, mayRetry: true };
  }
}

/** A member that demands a login will not report more later. */
function hasSettled(overview: ClusterOverview): boolean {
  const { nodes } = overview;
  if (overview.isLeaderHidden) return true;
  return (
    isServed(overview) && nodes.every(({ process, reach }) => !process?.pid || reach === 'answers')
  );
}
