/** Computes the ticks and line paths of a plot. */

export interface PlotPoint {
  x: number;
  /** Null leaves a gap in the line. */
  y: number | null;
}

const MIN_STEP = 0.1;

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

/** Returns the points that have no neighbour, separated by gaps. They need a thicker stroke to be visible. */
export function lonePoints(points: readonly PlotPoint[]): PlotPoint[] {
  const isGap = (i: number) => (points[i]?.y ?? null) === null;
  return points.flatMap((point, i) =>
    !isGap(i) && isGap(i - 1) && isGap(i + 1) ? [point, { x: point.x, y: null }] : [],
  );
}

/** Returns SVG path data for a box of `width` by `height`, with y = 0 at the bottom. */
export function linePath(
  points: readonly PlotPoint[],
  domain: { fromX: number; toX: number; maxY: number },
  width: number,
  height: number,
): string {
  const spanX = domain.toX - domain.fromX || 1;
  let path = '';
  let isDrawing = false;
  for (const [i, { x, y }] of points.entries()) {
    if (y === null) {
      isDrawing = false;
      continue;
    }
    const px = ((x - domain.fromX) / spanX) * width;
    const py = height - (y / (domain.maxY || 1)) * height;
    path += `${isDrawing ? 'L' : 'M'}${px.toFixed(1)} ${py.toFixed(1)}`;
    // An isolated point is drawn as a dot.
    if (!isDrawing && (points[i + 1]?.y ?? null) === null) path += 'h0';
    isDrawing = true;
  }
  return path;
}
