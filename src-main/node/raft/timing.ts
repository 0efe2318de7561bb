import type { RaftConfig } from './types.ts';

/** The shortest tick. Timers are too imprecise below it. */
const MIN_TICK_MS = 5;
/** Ticks per election timeout: enough that two candidates rarely pick the same timeout (thesis 9.3). */
const ELECTION_RESOLUTION = 20;
/** The heartbeat interval of an idle leader, as a fraction of the election timeout. */
const IDLE_SHARE = 5 / 6;

/** Converts milliseconds to Raft ticks. The heartbeat interval is accurate to within one tick. */
export function raftTiming(
  heartbeatMs: number,
  electionMs: number,
): Pick<RaftConfig, 'heartbeatTicks' | 'electionTicks' | 'idleHeartbeatTicks'> & {
  tickMs: number;
} {
  const tickMs = Math.max(MIN_TICK_MS, Math.min(heartbeatMs, electionMs / ELECTION_RESOLUTION));
  const heartbeatTicks = Math.max(1, Math.round(heartbeatMs / tickMs));
  const electionTicks = Math.max(2, Math.round(electionMs / tickMs));
  const idleHeartbeatTicks = Math.max(heartbeatTicks, Math.ceil(electionTicks * IDLE_SHARE));
  return { tickMs, heartbeatTicks, electionTicks, idleHeartbeatTicks };
}
