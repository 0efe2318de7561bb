/** Decides how far requests overlap. On a nearby cluster, overlapping saves no time and only adds load. */
import { crosses } from '#base/threshold.ts';

/** From this round trip on, waiting for a response takes longer than serving it. */
const DISTANT_MS = 10;
/** Small requests overlap enough to reach this rate, and no further. */
const REQUESTS_PER_MS = 5;
/** A task may send eight requests at a time. Node 26 closes a connection that has more than 5,000 unsent frames. */
const MAX_CONCURRENCY = 500;

export interface Distance {
  /** Absent or null if it is unknown, which counts as nearby. */
  readonly roundTripMs?: number | null;
}

export function isDistant({ roundTripMs }: Distance): boolean {
  return crosses('reads: distant cluster', (roundTripMs ?? 0) >= DISTANT_MS);
}

/** Returns how many small requests may be in flight. `nearby` is the number for a nearby cluster. */
export function concurrencyFor(link: Distance, nearby: number): number {
  if (!isDistant(link)) return nearby;
  const wanted = Math.ceil(REQUESTS_PER_MS * (link.roundTripMs ?? 0));
  return Math.max(nearby, Math.min(wanted, MAX_CONCURRENCY));
}
