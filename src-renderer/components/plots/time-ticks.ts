/** Chooses the round times that label a plot's time axis. */
import { formatClock, formatDateTime } from '#lib/format.ts';

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((n) => n * SECOND_MS),
  ...[1, 2, 5, 10, 15, 30].map((n) => n * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((n) => n * HOUR_MS),
];

/** The minimum distance between two labels. "1 min 30 s ago" is longer than "14:07:30". */
const SPACING_PX = { clock: 72, ago: 104 } as const;
/** The share of that distance which the shorter label "now" needs. */
const NOW_SPACING = 0.75;

export interface TimeAxis {
  fromX: number;
  toX: number;
  widthPx: number;
  /** The time that is labelled "now", or null if the data is not live. */
  nowX: number | null;
  /** `clock` chooses round times of day, and `ago` round distances from now. */
  labels: keyof typeof SPACING_PX;
}

/** Returns the times to label besides "now", which are all in the past, and the distance between them. */
export function timeTicks(axis: TimeAxis): { times: number[]; stepMs: number } {
  const { fromX, toX, widthPx, nowX, labels } = axis;
  if (!(toX > fromX && widthPx > 0)) return { times: [], stepMs: SECOND_MS };
  const spacingMs = ((toX - fromX) / widthPx) * SPACING_PX[labels];
  const stepMs =
    STEPS_MS.find((step) => step >= spacingMs) ?? Math.ceil(spacingMs / DAY_MS) * DAY_MS;
  const localMidnight = new Date(toX).getTimezoneOffset() * MINUTE_MS;
  const origin = labels === 'ago' ? (nowX ?? toX) : localMidnight;
  const lastX = nowX === null ? toX : nowX - spacingMs * NOW_SPACING;
  const times: number[] = [];
  for (let x = origin + Math.ceil((fromX - origin) / stepMs) * stepMs; x <= lastX; x += stepMs) {
    times.push(x);
  }
  // A narrow plot may have no round time that is far enough from "now".
  return times.length > 0 ? { times, stepMs } : { times: [fromX], stepMs: SECOND_MS };
}

/** Formats a tick as precisely as the step requires: "14:07:30", "14:05" or "11-22". */
export function clockLabel(atMs: number, stepMs: number): string {
  if (stepMs >= DAY_MS) return formatDateTime(atMs).slice(5, 10);
  return stepMs >= MINUTE_MS ? formatClock(atMs).slice(0, 5) : formatClock(atMs);
}
