/** Aligns the metrics of the members in time, so that they can be added up. */
import { nearestIndex } from '#components/plots/readings.ts';
import type { MemberSeries, MetricsPoint } from '#contract/diagnosis/diagnosis.ts';

/** Less than the minimum distance between two points of one member. */
const ROUND_MS = 2_500;
/** Half of the longest interval between scrapes. A member without a point this near did not report. */
const NEAR_MS = 8_000;

/** The measurements of all members that reported at about one time. */
export interface Round {
  atMs: number;
  points: MetricsPoint[];
}

export function roundsOf(series: readonly MemberSeries[]): Round[] {
  const members = series.map(({ points }) => ({ points, times: points.map(({ atMs }) => atMs) }));
  const rounds: Round[] = [];
  for (const atMs of members.flatMap(({ times }) => times).sort((a, b) => a - b)) {
    if (atMs - (rounds.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) <= ROUND_MS) continue;
    const nearest = members.flatMap(({ points, times }) => points[nearestIndex(times, atMs)] ?? []);
    rounds.push({
      atMs,
      points: nearest.filter((point) => Math.abs(point.atMs - atMs) <= NEAR_MS),
    });
  }
  return rounds;
}
