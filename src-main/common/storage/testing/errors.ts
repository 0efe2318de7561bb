/** Compares the forecasts for a curve with its future. */
import { forecast } from '../forecast.ts';
import type { Curve } from './curves.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const CHECK_EVERY_MS = 20_000;

export interface Check {
  atMs: number;
  shownMs: number;
  trueMs: number;
  error: 'enough space' | 'false alarm' | 'too late' | 'too soon' | 'no forecast' | null;
}

export function checksOf(curve: Curve): Check[] {
  const checks: Check[] = [];
  let nextMs = curve.knownFromMs;
  for (const [index, { atMs }] of curve.samples.entries()) {
    if (atMs < nextMs || atMs >= curve.fullAtMs) continue;
    nextMs = atMs + CHECK_EVERY_MS;
    const seen = curve.samples.slice(0, index + 1);
    const result = forecast(seen, curve.quotaBytes);
    const lastMinuteMs = atLastMinutesRate(seen, curve.quotaBytes);
    if (result.kind === 'tooEarly' && (lastMinuteMs === null || isMostlyHidden(seen))) continue;
    // The screen shows anything shorter as "under 1 minute".
    const shownMs = result.kind === 'hits' ? Math.max(MINUTE_MS, result.inMs) : Infinity;
    const trueMs = Math.max(MINUTE_MS, curve.fullAtMs - atMs);
    const mustWarn = atMs < curve.firstCompactionMs && (lastMinuteMs ?? Infinity) <= HOUR_MS;
    const error = result.kind === 'tooEarly' ? 'no forecast' : errorOf(shownMs, trueMs, mustWarn);
    checks.push({ atMs, shownMs, trueMs, error });
  }
  return checks;
}

function errorOf(shownMs: number, trueMs: number, mustWarn: boolean): Check['error'] {
  if (mustWarn && shownMs > HOUR_MS) return 'enough space';
  if (Math.min(shownMs, trueMs) > HOUR_MS) return null;
  if (trueMs === Infinity) return 'false alarm';
  if (shownMs > 2 * trueMs) return 'too late';
  return shownMs < trueMs / 2 ? 'too soon' : null;
}

/** Returns whether a gap or a running compaction hides the growth in most of the last minute. */
function isMostlyHidden(seen: Curve['samples']): boolean {
  const nowMs = seen.at(-1)?.atMs ?? 0;
  const minute = seen.filter(({ atMs }) => atMs >= nowMs - MINUTE_MS);
  const visibleMs = minute.reduce((sum, sample, index) => {
    const before = minute[index - 1] ?? sample;
    const stepMs = sample.atMs - before.atMs;
    return stepMs < 10_000 && sample.inUseBytes >= before.inUseBytes ? sum + stepMs : sum;
  }, 0);
  return visibleMs < MINUTE_MS / 3;
}

/** Returns the time until full, or null if there is no sample from a minute ago. */
function atLastMinutesRate(seen: Curve['samples'], quotaBytes: number): number | null {
  const last = seen.at(-1);
  const first = last && seen.findLast(({ atMs }) => atMs <= last.atMs - MINUTE_MS);
  if (!last || !first || last.atMs - first.atMs > 1.1 * MINUTE_MS) return null;
  const rate = Math.max(0, last.inUseBytes - first.inUseBytes) / (last.atMs - first.atMs);
  return (quotaBytes - last.inUseBytes) / rate;
}
