import type { Clock } from '#base/clock.ts';
import type { LastPausedMs } from '#base/lease-pause.ts';
import type { Logger } from '#base/logger.ts';
import type { Secrets } from '../auth/types.ts';
import type { StreamCounters } from '../metrics/stream-counters.ts';

/** How often a stream that requires a leader checks for one. */
export const DEFAULT_LEADER_CHECK_INTERVAL_MS = 500;

/** The services' dependencies other than the node. */
export interface ApiDeps {
  logger: Logger;
  clock: Clock;
  secrets: Secrets;
  /** The interval between progress notifications to an idle watcher. */
  watchProgressIntervalMs: number;
  /** Undefined if no metrics are served. */
  counters?: StreamCounters;
  leaderCheckIntervalMs?: number;
  /** Simple tokens do not expire while lease expiry is paused, because renewing a lease needs a valid token. */
  lastPausedMs?: LastPausedMs;
  /** Aborted when the server starts to stop, which ends the calls that wait for other clients. */
  stopping?: AbortSignal;
}
