import type { ClusterSample } from '#contract/storage/view.ts';

/**
 * The quota line is drawn once the size reaches this fraction of it. A line far above the data would flatten the plot.
 */
export const QUOTA_VISIBLE_SHARE = 0.25;

export function isQuotaVisible(
  samples: readonly ClusterSample[],
  quotaBytes: number | null,
): boolean {
  if (quotaBytes === null) return false;
  return samples.some((sample) => sample.dbSizeBytes >= quotaBytes * QUOTA_VISIBLE_SHARE);
}
