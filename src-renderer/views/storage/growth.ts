import type { ClusterSample } from '../../../src-main/contract/storage/view.ts';

/**
 * The quota line is drawn once the size reaches this fraction of it. A line far above the data would flatten the plot.
 */
export const QUOTA_IN_SIGHT_SHARE = 0.25;

export function isQuotaInSight(
  samples: readonly ClusterSample[],
  quotaBytes: number | null,
): boolean {
  if (quotaBytes === null) return false;
  return samples.some((sample) => sample.dbSizeBytes >= quotaBytes * QUOTA_IN_SIGHT_SHARE);
}
