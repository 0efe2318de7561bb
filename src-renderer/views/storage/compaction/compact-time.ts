import type { RevisionAt } from '#contract/storage/storage.ts';

const UNIT_MS: Readonly<Record<string, number>> = {
  s: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/**
 * Parses a past time. "90" and "90 min" mean minutes ago, "30s", "2h" and "1d" are relative too, and "13:05" or
 * "13:05:30" is the most recent such time of day. Returns NaN for any other input.
 */
export function parseTime(text: string, nowMs: number): number {
  const ago = /^(\d{1,6})\s*(s|m|min|h|d)?$/.exec(text.trim());
  if (ago !== null) return nowMs - Number(ago[1]) * (UNIT_MS[ago[2] ?? 'm'] as number);
  const clock = /^(\d{1,2}):(\d{2})(?::(\d{2}))?$/.exec(text.trim());
  if (clock === null) return Number.NaN;
  const [hours, minutes, seconds] = [Number(clock[1]), Number(clock[2]), Number(clock[3] ?? 0)];
  if (hours > 23 || minutes > 59 || seconds > 59) return Number.NaN;
  const at = new Date(nowMs);
  at.setHours(hours, minutes, seconds, 0);
  if (at.getTime() > nowMs) at.setDate(at.getDate() - 1);
  return at.getTime();
}

/**
 * Returns the last revision recorded by this time, or null if the record starts later. The actual revision at that time
 * was no lower, so compacting to the result keeps at least the requested history.
 */
export function revisionAt(timeline: readonly RevisionAt[], atMs: number): RevisionAt | null {
  return timeline.findLast((entry) => entry.atMs <= atMs) ?? null;
}
