import type { Clock } from '#base/clock.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';

/** Two poll intervals, less a margin for jitter. */
const IDLE_INTERVAL_MS = 1_800;
/** The times of this many recent events may still be corrected. */
const RECENT_EVENTS = 3;

/**
 * Wraps a listener so that it gets every real change immediately, but only every second overview of an idle, healthy
 * cluster, in which only timestamps and latencies differ.
 */
export function throttleWhenIdle(
  listener: (overview: ClusterOverview) => void,
  clock: Clock,
): (overview: ClusterOverview) => void {
  let last = '';
  let sentAtMs = Number.NEGATIVE_INFINITY;
  return (overview) => {
    const json = JSON.stringify({
      ...overview,
      atMs: 0,
      nodes: overview.nodes.map((node) => ({ ...node, latencyMs: 0 })),
      events: [overview.events.length, ...overview.events.slice(0, RECENT_EVENTS)],
    });
    const nowMs = clock.nowMs();
    const isIdle = json === last && overview.cluster.health === 'healthy';
    if (isIdle && nowMs - sentAtMs < IDLE_INTERVAL_MS) return;
    last = json;
    sentAtMs = nowMs;
    listener(overview);
  };
}
