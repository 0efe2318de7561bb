import type { QuotaWarning } from '../clusters/summary.ts';
import { forecast } from './forecast.ts';
import type { ClusterSample } from './view.ts';

/** The fractions of the quota from which the app shows a warning and a critical level. */
export const WARN_SHARE = 0.8;
export const DANGER_SHARE = 0.95;
/** The forecast rests on a few minutes of samples, so only a near one justifies a warning. */
const NEAR_MS = 3_600_000;
const MINUTE_MS = 60_000;

/** Returns null if the database has enough space, or the cluster does not report its quota. */
export function quotaWarning(
  sizeBytes: number,
  quotaBytes: number | null,
  samples: readonly ClusterSample[],
): QuotaWarning | null {
  if (quotaBytes === null || quotaBytes <= 0) return null;
  const trend = forecast(samples, quotaBytes);
  const isNear = trend.kind === 'hits' && trend.inMs <= NEAR_MS;
  if (!isNear && sizeBytes < quotaBytes * WARN_SHARE) return null;
  return {
    percent: Math.floor((100 * sizeBytes) / quotaBytes),
    quotaBytes,
    fullInMinutes: isNear ? Math.max(1, Math.round(trend.inMs / MINUTE_MS)) : null,
  };
}
