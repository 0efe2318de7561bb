/** Finds the values of a plot's lines at one time, for the pointer and the keyboard. */
import type { Domain, PlotPoint, PlotSeries } from './plot.ts';

/** Page Up and Page Down cross a plot in this many steps. */
const PAGES = 10;

/** Returns the median distance between the points of a line, or 0 if it has fewer than two. */
export function medianStep(points: readonly Pick<PlotPoint, 'x'>[]): number {
  const steps = points.slice(1).map(({ x }, i) => x - (points[i]?.x ?? x));
  return steps.sort((a, b) => a - b)[Math.floor(steps.length / 2)] ?? 0;
}

/** Returns how far apart the points of different lines can be and still belong to one measurement. */
export function toleranceOf(series: readonly PlotSeries[]): number {
  return series.length < 2 ? 0 : Math.max(...series.map(({ points }) => medianStep(points))) / 2;
}

/** Returns the times that can be read, in ascending order. They include the gaps. */
export function stopsOf(
  series: readonly PlotSeries[],
  domain: Domain,
  tolerance: number,
): number[] {
  const times = series
    .flatMap(({ points }) => points.map(({ x }) => x))
    .filter((x) => x >= domain.fromX && x <= domain.toX)
    .sort((a, b) => a - b);
  const stops: number[] = [];
  for (const x of times) {
    if (x - (stops.at(-1) ?? Number.NEGATIVE_INFINITY) > tolerance) stops.push(x);
  }
  return stops;
}

/** Returns the index of the time that is nearest to `x`, the last of several, or -1 if there are no times. */
export function nearestIndex(times: readonly number[], x: number): number {
  const distances = times.map((time) => Math.abs(time - x));
  return distances.lastIndexOf(distances.reduce((a, b) => Math.min(a, b), Number.MAX_VALUE));
}

/** Returns the point that a line has at a stop, or undefined if it was not measured then. */
export function pointAt(
  points: readonly PlotPoint[],
  x: number,
  tolerance: number,
): PlotPoint | undefined {
  const times = points.map((point) => point.x);
  const point = points[nearestIndex(times, x)];
  return point !== undefined && Math.abs(point.x - x) <= tolerance ? point : undefined;
}

/** Returns the stop that a key moves to, or null for a key that does not move. */
export function indexAfterKey(key: string, index: number, count: number): number | null {
  const page = Math.ceil(count / PAGES);
  const moves: Readonly<Record<string, number>> = {
    ArrowLeft: -1,
    ArrowDown: -1,
    ArrowRight: 1,
    ArrowUp: 1,
    PageDown: -page,
    PageUp: page,
    Home: -count,
    End: count,
  };
  const move = moves[key];
  return move === undefined ? null : Math.max(0, Math.min(count - 1, index + move));
}
