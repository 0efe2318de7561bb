import type { PlotPoint } from '#components/plots/plot.ts';
import type { ObservedSpan } from '#contract/leases/lease-state.ts';

/** The plot has a point for each second, or about this many if that is fewer. */
const MAX_POINTS = 120;

/** Returns the observed time left in seconds, for a plot. `atMs` is the time to which the spans are relative. */
export function timeLeftPoints(
  spans: readonly ObservedSpan[],
  atMs: number,
  grantedTtl: number,
): PlotPoint[] {
  const lengthMs = (spans.at(-1)?.toMs ?? 0) - (spans[0]?.fromMs ?? 0);
  const stepMs = Math.max(1_000, lengthMs / MAX_POINTS);
  return spans.flatMap(({ fromMs, toMs, expiresAtMs, isJoined }, index) => {
    const pointAt = (ms: number): PlotPoint => ({
      x: atMs + ms,
      y: Math.min(grantedTtl, Math.max(0, (expiresAtMs - ms) / 1_000)),
    });
    const points: PlotPoint[] = index === 0 || isJoined ? [] : [{ x: atMs + fromMs, y: null }];
    // A renewal restores the full TTL, although the estimate of its time may be off by a second.
    if (isJoined) points.push({ x: atMs + fromMs, y: grantedTtl });
    for (let ms = fromMs + (isJoined ? stepMs : 0); ms < toMs; ms += stepMs)
      points.push(pointAt(ms));
    return [...points, pointAt(toMs)];
  });
}
