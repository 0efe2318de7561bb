/** Computes the value axis and the paths of a plot. */

export interface PlotPoint {
  /** Unix milliseconds. The points of a line are in ascending order. */
  x: number;
  /** Null leaves a gap in the line. */
  y: number | null;
  /** Qualifies the value when it is read, e.g. "2 of 3 members". */
  note?: string | undefined;
}

export interface PlotSeries {
  /** Shown beside the value if the plot has several lines. */
  name: string;
  points: readonly PlotPoint[];
  /** A muted line is thinner, so that many of them can serve as a background. */
  isMuted?: boolean;
  /** A CSS colour, in place of the slate of the first line and the grey of the others. */
  color?: string;
}

/** The ranges that a plot shows. The y axis always starts at zero. */
export interface Domain {
  fromX: number;
  toX: number;
  maxY: number;
}

/** Where a line is expected to lead. */
export interface Forecast {
  x: number;
  y: number;
  tone?: 'warn' | 'plain' | undefined;
}

const MIN_STEP = 0.1;
/** The time axis grows by at most this share for a forecast, so that the measurements keep most of the width. */
const MAX_FORECAST_SHARE = 1 / 3;

/** Returns about three round values from zero to at least `max`. The last is the top of the plot. */
export function ticks(max: number, base: 1000 | 1024 = 1000): number[] {
  if (!(max > 0)) return [0, 1];
  const unit = base === 1024 ? 1024 ** Math.floor(Math.log(max) / Math.log(1024)) : 1;
  const scaled = max / unit;
  const rough = Math.max(MIN_STEP, scaled / 2);
  const magnitude = 10 ** Math.floor(Math.log10(rough));
  // Labels have at most one decimal, so they would round a step of 0.25.
  const steps = magnitude < 1 ? [1, 2, 5, 10] : [1, 2, 2.5, 5, 10];
  const nice = steps.find((step) => step * magnitude >= rough) ?? 10;
  const step = nice * magnitude * unit;
  const list: number[] = [];
  for (let value = 0; value < max + step; value += step) {
    list.push(value);
    if (value >= max) break;
  }
  return list;
}

/**
 * Returns the top of the value axis and the values to label. The axis ends exactly at `ceiling` if no value is higher.
 * Whole values get only whole labels, and a line of zeros gets only a zero.
 */
export function valueAxis(
  values: readonly number[],
  ceiling: number,
  base: 1000 | 1024,
): { maxY: number; steps: number[] } {
  const highest = values.reduce((a, b) => Math.max(a, b), 0);
  if (highest === 0 && ceiling <= 0) return { maxY: 1, steps: [0] };
  const steps = ceiling >= highest ? [0, ceiling / 2, ceiling] : ticks(highest, base);
  const maxY = steps.at(-1) ?? 1;
  const isWhole = values.every(Number.isInteger);
  return {
    maxY,
    steps: steps.filter((step) => !isWhole || Number.isInteger(step) || step === maxY),
  };
}

/** Returns the part of a forecast that fits the plot, from the last measured point, or null if there is none. */
export function forecastLine(
  points: readonly PlotPoint[],
  forecast: Forecast,
  { fromX, toX }: Omit<Domain, 'maxY'>,
): { from: Forecast; to: Forecast } | null {
  const last = points.findLast(({ y }) => y !== null);
  if (last?.y == null || forecast.x <= last.x) return null;
  const x = Math.min(forecast.x, toX + (toX - fromX) * MAX_FORECAST_SHARE);
  const y = last.y + ((forecast.y - last.y) * (x - last.x)) / (forecast.x - last.x);
  return { from: { x: last.x, y: last.y }, to: { x, y } };
}

/** Returns the position of a time on the axis, from 0 to 1. */
export function shareOf(x: number, { fromX, toX }: Omit<Domain, 'maxY'>): number {
  return toX > fromX ? (x - fromX) / (toX - fromX) : 1;
}

/** Returns the points that have no neighbour, separated by gaps. They need a thicker stroke to be visible. */
export function lonePoints(points: readonly PlotPoint[]): PlotPoint[] {
  const isGap = (i: number) => (points[i]?.y ?? null) === null;
  return points.flatMap((point, i) =>
    !isGap(i) && isGap(i - 1) && isGap(i + 1) ? [point, { x: point.x, y: null }] : [],
  );
}

/** Returns SVG path data for a box of `width` by `height`, with y = 0 at the bottom. An isolated point becomes a dot. */
export function linePath(
  points: readonly PlotPoint[],
  domain: Domain,
  width: number,
  height: number,
): string {
  return runsOf(points, domain, width, height)
    .map((run) => `M${run.map(pairOf).join('L')}${run.length === 1 ? 'h0' : ''}`)
    .join('');
}

/** Returns SVG path data for the area under a line. The area has the same gaps as the line. */
export function areaPath(
  points: readonly PlotPoint[],
  domain: Domain,
  width: number,
  height: number,
): string {
  return runsOf(points, domain, width, height)
    .filter((run) => run.length > 1)
    .map((run) => `M${run.map(pairOf).join('L')}V${height}H${run[0]?.left.toFixed(1)}z`)
    .join('');
}

interface Pixel {
  left: number;
  top: number;
}

function pairOf({ left, top }: Pixel): string {
  return `${left.toFixed(1)} ${top.toFixed(1)}`;
}

/** Splits a line at its gaps, and converts the points to pixels. */
function runsOf(
  points: readonly PlotPoint[],
  domain: Domain,
  width: number,
  height: number,
): Pixel[][] {
  const runs: Pixel[][] = [[]];
  for (const { x, y } of points) {
    if (y === null) {
      runs.push([]);
      continue;
    }
    const top = height - (y / (domain.maxY || 1)) * height;
    runs.at(-1)?.push({ left: shareOf(x, domain) * width, top });
  }
  return runs.filter((run) => run.length > 0);
}
