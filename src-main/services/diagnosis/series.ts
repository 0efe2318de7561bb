/** Turns the scrapes of the diagnosis into the points of the overview's plots. */
import type { MemberSeries, MetricsPoint } from '#contract/diagnosis/diagnosis.ts';
import type { Durations, Observations, Scrape } from './rules/observations.ts';

/** The scrapes of an examination are closer together, and would make the plots jagged. */
const MIN_STEP_MS = 3_000;

export function seriesOf({ members, nowMs, unixMs }: Observations): MemberSeries[] {
  return members.flatMap(({ name, scrapes }) => {
    const points: MetricsPoint[] = [];
    let previous = scrapes[0];
    if (previous === undefined) return [];
    for (const scrape of scrapes) {
      if (scrape.atMs - previous.atMs < MIN_STEP_MS) continue;
      points.push(pointOf(previous, scrape, Math.round(unixMs - (nowMs - scrape.atMs))));
      previous = scrape;
    }
    return [{ member: name, points }];
  });
}

function pointOf(before: Scrape, after: Scrape, atMs: number): MetricsPoint {
  const rate = (counter: 'requests' | 'errors' | 'sentBytes' | 'receivedBytes') => {
    const [from, to] = [before[counter], after[counter]];
    return from === null || to === null ? null : (1_000 * (to - from)) / (after.atMs - before.atMs);
  };
  const roundTripsMs = Object.entries(after.roundTrips).flatMap(
    ([id, total]) => meanMs(before.roundTrips[id] ?? { count: 0, totalMs: 0 }, total) ?? [],
  );
  return {
    atMs,
    walSyncMs: meanMs(before.walSyncs, after.walSyncs),
    commitMs: meanMs(before.commits, after.commits),
    peerRoundTripMs: roundTripsMs.length === 0 ? null : Math.max(...roundTripsMs),
    requestsPerSecond: rate('requests'),
    errorsPerSecond: rate('errors'),
    sentBytesPerSecond: rate('sentBytes'),
    receivedBytesPerSecond: rate('receivedBytes'),
    watchers: after.watchers,
    dbSizeBytes: after.state?.dbSizeBytes ?? null,
  };
}

function meanMs(before: Durations | null, after: Durations | null): number | null {
  if (before === null || after === null || after.count <= before.count) return null;
  return (after.totalMs - before.totalMs) / (after.count - before.count);
}
