/** Decides when a compaction or a job is due again, because etcd reports no schedule for either. */
import type { Growth } from './growth.ts';
import { REPORT_LAG_MS } from './size-history.ts';

/** An event may be late by this fraction of its period, in addition to the time that it takes to notice it. */
const LATE_SHARE = 0.1;
/** The time of an event is known to within one poll. */
const TIMING_MS = 6_000;

export function withLateness(periodMs: number): number {
  return (1 + LATE_SHARE) * periodMs + REPORT_LAG_MS;
}

/** Returns the time until the next event, or null if it is overdue. With `gapsHide`, one that was due in a gap counts as seen. */
export function nextInMs(
  growth: Growth,
  lastMs: number,
  periodMs: number,
  gapsHide: boolean,
): number | null {
  let dueMs = lastMs + periodMs;
  while (gapsHide && (growth.isInGap(dueMs) || growth.isInGap(dueMs - TIMING_MS)))
    dueMs += periodMs;
  if (growth.nowMs > dueMs - periodMs + withLateness(periodMs)) return null;
  return Math.max(0, dueMs - growth.nowMs);
}

export function intervalsMs(events: readonly { fromMs: number }[]): number[] {
  return events.slice(1).map(({ fromMs }, i) => fromMs - (events[i]?.fromMs ?? 0));
}

/** Returns the value that this fraction of the values does not exceed. */
export function quantile(values: readonly number[], share: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.floor(share * (values.length - 1))];
}
