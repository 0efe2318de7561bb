/** Oracles for durations, attempts and resources: the invariants Recovery, Restraint and No leftovers. */
import { doubt, fail, type Verdict, YES } from './verdict.ts';

export const RECOVERY_MS = 5_000;
/** A view may call itself live for this long without a sign of life: one keepalive interval and its timeout. */
export const STALE_MS = 15_000;
/** A rejected login, or a request that is too large, is sent at most this many times. */
export const MAX_REJECTIONS = 3;

/** Logins and dials are counted for this long. "Waits minutes" allows no login in the second minute. */
export const RESTRAINT_MS = 120_000;
/** The app may dial more often while it finds out that a cluster is unreachable. */
const BACKING_OFF_MS = 30_000;
/** "About once a minute", for the remaining minute and a half. */
const MAX_UNUSED_DIALS = 3;

/** A rule may have this many unknown results, plus a share of its checks. With more, the run has not tested it. */
const FREE_UNKNOWNS = 3;
const MAX_UNKNOWN_SHARE = 0.1;

/** A period in which the app's event loop did not run its timers. */
export interface Blockage {
  fromMs: number;
  toMs: number;
  /** How long its thread ran meanwhile. */
  cpuMs: number;
  /** How long its thread waited for a CPU. Only this part is due to the machine's load. */
  queuedMs: number;
}

export interface Duration {
  tookMs: number;
  /** The part of `tookMs` in which the checker or the cluster made no progress, or the app got no CPU. */
  stalledMs: number;
  boundMs: number;
}

export interface Resources {
  /** The delay of each pending timer. */
  timersMs: number[];
  sockets: number;
}

/** A bound that was missed by no more than the stalls is neither kept nor broken. */
export function judgeDuration({ tookMs, stalledMs, boundMs }: Duration, what: string): Verdict {
  if (tookMs <= boundMs) return YES;
  const detail = `${tookMs} ms (bound ${boundMs}, stalled ${stalledMs}) ${what}`;
  return tookMs - stalledMs <= boundMs ? doubt(detail) : fail(detail);
}

/** The machine's stalls may excuse a blocked event loop, but never the time in which the app was computing. */
export function judgeBlockage({ fromMs, toMs, cpuMs }: Blockage, stalledMs: number): Verdict {
  const tookMs = toMs - fromMs;
  const excusedMs = Math.max(0, Math.min(stalledMs, tookMs - cpuMs));
  const what = `with a blocked event loop, and ${cpuMs} ms of CPU time`;
  return judgeDuration({ tookMs, stalledMs: excusedMs, boundMs: RECOVERY_MS }, what);
}

export function judgeUnknowns(unknown: number, checks: number): Verdict {
  const max = FREE_UNKNOWNS + Math.floor(MAX_UNKNOWN_SHARE * checks);
  if (unknown <= max) return YES;
  return fail(`${unknown} of ${checks} results are unknown, and at most ${max} may be`);
}

export function judgeAttempts(count: number, max: number, what: string): Verdict {
  return count <= max ? YES : fail(`${what}: ${count} attempts, and at most ${max} are allowed`);
}

/** Without any attempt, the rejection has not reached the app, and nothing has been shown. */
export function judgeLogins(count: number, name: string): Verdict {
  const what = `a rejected ${name} login, in two minutes`;
  return count === 0 ? doubt(`${what}: no attempt`) : judgeAttempts(count, MAX_REJECTIONS, what);
}

/** `dialsMs` holds the time of each dial since the cluster became unreachable. */
export function judgeDials(dialsMs: readonly number[]): Verdict {
  const late = dialsMs.filter((ms) => ms >= BACKING_OFF_MS && ms <= RESTRAINT_MS);
  return judgeAttempts(late.length, MAX_UNUSED_DIALS, 'dialling an unused cluster, in 90 s');
}

/** Describes the timers and sockets that exceed a baseline, or returns null if there are none. */
export function findLeftovers(baseline: Resources, now: Resources): string | null {
  if (now.sockets > baseline.sockets) return `${now.sockets} sockets, not ${baseline.sockets}`;
  if (now.timersMs.length <= baseline.timersMs.length) return null;
  return `timers of [${now.timersMs}] ms, not [${baseline.timersMs}]`;
}
