import type { QuotaWarning } from '#contract/clusters/summary.ts';
import type { Forecast } from '#contract/storage/view.ts';
import { nearMs } from './forecast.ts';
import { MINUTE_MS } from './growth.ts';

/** The fractions of the quota from which the app shows a warning and a critical level. */
export const WARN_SHARE = 0.8;
export const DANGER_SHARE = 0.95;

export type QuotaLevel = 'normal' | 'warn' | 'danger';

/** How much of its quota the fullest member uses. */
export interface QuotaUse {
  /** Rounded down, so that 80% is never shown in grey, nor 100% while writes succeed. */
  percent: number;
  level: QuotaLevel;
}

/** Returns the level of a size, given as a fraction of its limit. */
export function levelOf(share: number): QuotaLevel {
  if (share >= DANGER_SHARE) return 'danger';
  return share >= WARN_SHARE ? 'warn' : 'normal';
}

/** Accepts the nodes of an overview or the members of a storage view. Returns null if none reports a size and a quota. */
export function quotaUse(
  members: readonly { dbSizeBytes: number | null; quotaBytes: number | null }[],
): QuotaUse | null {
  const percents = members.flatMap(({ dbSizeBytes, quotaBytes }) =>
    dbSizeBytes === null || quotaBytes === null || quotaBytes <= 0
      ? []
      : Math.floor((100 * dbSizeBytes) / quotaBytes),
  );
  if (percents.length === 0) return null;
  const percent = Math.max(...percents);
  return { percent, level: levelOf(percent / 100) };
}

/** Returns null if the database has enough space, or the cluster does not report its quota. */
export function quotaWarning(
  sizeBytes: number,
  quotaBytes: number | null,
  forecast: Forecast,
): QuotaWarning | null {
  if (quotaBytes === null || quotaBytes <= 0) return null;
  const inMs = nearMs(forecast);
  if (inMs === null && sizeBytes < quotaBytes * WARN_SHARE) return null;
  return {
    percent: Math.floor((100 * sizeBytes) / quotaBytes),
    quotaBytes,
    fullInMinutes: inMs === null ? null : Math.max(1, Math.round(inMs / MINUTE_MS)),
  };
}
