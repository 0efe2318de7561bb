/** Compares the forecasts for a curve with its future. */
import type { Forecast } from '#contract/storage/view.ts';
import { forecast } from '../forecast.ts';
import { SizeHistory } from '../size-history.ts';
import type { Curve } from './curves.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const CHECK_EVERY_MS = 20_000;
/** A long curve is checked less often. */
const MAX_CHECKS = 40;
/** After this much undisturbed polling, there must be a forecast. */
const MUST_KNOW_MS = 44_000;

export interface Check {
  atMs: number;
  shownMs: number;
  trueMs: number;
  error:
    | 'enough space'
    | 'stable on a guess'
    | 'false alarm'
    | 'too late'
    | 'too soon'
    | 'no forecast'
    | null;
}

export function checksOf(curve: Curve): Check[] {
  const { readings, quotaBytes, knownFromMs, fullAtMs, unreportedMs = [0, 0] } = curve;
  const endMs = Math.min(fullAtMs, readings.at(-1)?.atMs ?? 0);
  const everyMs = Math.max(CHECK_EVERY_MS, (endMs - knownFromMs) / MAX_CHECKS);
  const history = new SizeHistory();
  const checks: Check[] = [];
  let nextMs = knownFromMs;
  for (const [index, reading] of readings.entries()) {
    const { atMs } = reading;
    const isSampled = history.add(reading);
    const isUnreported = atMs >= unreportedMs[0] && atMs < unreportedMs[1];
    if (!isSampled || atMs < nextMs || atMs >= fullAtMs || isUnreported) continue;
    nextMs = atMs + everyMs;
    const seen = readings.slice(0, index + 1);
    const result = forecast(history.samples, quotaBytes);
    if (result.kind === 'tooEarly' && isDisturbed(seen)) continue;
    // The screen shows anything shorter as "under 1 minute".
    const shownMs = result.kind === 'hits' ? Math.max(MINUTE_MS, result.inMs) : Infinity;
    const trueMs = Math.max(MINUTE_MS, fullAtMs - atMs);
    const mustWarn = atMs < curve.plainUntilMs && atLastMinutesRate(seen, quotaBytes) <= HOUR_MS;
    const error = verdictError(result, seen) ?? timeError(shownMs, trueMs, mustWarn);
    checks.push({ atMs, shownMs, trueMs, error });
  }
  return checks;
}

function verdictError(result: Forecast, seen: Curve['readings']): Check['error'] {
  if (result.kind === 'tooEarly') return 'no forecast';
  if (result.kind !== 'compacted') return null;
  const revisions = new Set(seen.map(({ compactRevision }) => compactRevision ?? null));
  const moves = revisions.size - 1;
  const isGuess = result.hasRepeated ? moves < 2 : moves < 1 && !revisions.has(null);
  return isGuess ? 'stable on a guess' : null;
}

function timeError(shownMs: number, trueMs: number, mustWarn: boolean): Check['error'] {
  if (mustWarn && shownMs > HOUR_MS) return 'enough space';
  if (Math.min(shownMs, trueMs) > HOUR_MS) return null;
  if (trueMs === Infinity) return 'false alarm';
  if (shownMs > 2 * trueMs) return 'too late';
  return shownMs < trueMs / 2 ? 'too soon' : null;
}

/** Returns whether a sleep or a drop has left too little time to measure the growth. */
function isDisturbed(seen: Curve['readings']): boolean {
  const nowMs = seen.at(-1)?.atMs ?? 0;
  return seen.some(({ atMs, inUseBytes }, index) => {
    const before = seen[index - 1];
    if (before === undefined || atMs < nowMs - MUST_KNOW_MS) return false;
    return atMs - before.atMs > 10_000 || inUseBytes < 0.998 * before.inUseBytes;
  });
}

/** Returns the time until full, which is infinite if the last minute was not sampled throughout. */
function atLastMinutesRate(seen: Curve['readings'], quotaBytes: number): number {
  const last = seen.at(-1);
  const start = seen.findLastIndex(({ atMs }) => atMs <= (last?.atMs ?? 0) - MINUTE_MS);
  const first = seen[start];
  const isStale = seen.slice(start).some(({ atMs, requestedAtMs }) => atMs - requestedAtMs > 1_000);
  if (!last || !first || isStale) return Infinity;
  const rate = Math.max(0, last.inUseBytes - first.inUseBytes) / (last.atMs - first.atMs);
  return (quotaBytes - last.inUseBytes) / rate;
}
