/**
 * Infers the renewals of a lease from readings of its time left. `observe` adds a reading, and `leaseState` judges the
 * result. Both are pure.
 *
 * A reading bounds the expiry time to one second plus the round trip, and further readings narrow these bounds. A
 * reading beyond them proves that the TTL has restarted, and the new expiry time minus the TTL is when. So rare readings
 * date a renewal as exactly as frequent ones, although they may miss earlier renewals.
 */
import type { LeaseHistory, LeaseState, ObservedSpan } from '#contract/leases/lease-state.ts';

export interface Reading {
  sentAtMs: number;
  receivedAtMs: number;
  /** Whole seconds; negative if the lease is overdue. */
  ttl: number;
  grantedTtl: number;
  /** Changes with everything except a client that can restart the TTL, such as an election. */
  epoch: string;
}

interface Interval {
  ms: number;
  /** False if it may hide other renewals, or if its start was not seen. */
  isExact: boolean;
}

export interface Observations {
  firstAtMs: number;
  last: Reading;
  /** The bounds of the expiry time. */
  earliestMs: number;
  latestMs: number;
  /** What started the current TTL. A restart is not the client's work, and may hide a renewal. */
  origin: 'unknown' | 'renewal' | 'restart';
  renewedAtMs: number | null;
  /** The client had stopped renewing before the restart. */
  wasStopped: boolean;
  /** The longest time without a renewal that a reading has shown, and after which the client renewed again. */
  longestPauseMs: number;
  /** The latest times between renewals, oldest first. */
  intervals: readonly Interval[];
  spans: readonly ObservedSpan[];
}

const SECOND_MS = 1_000;
/** How far a reading must be beyond the bounds to contradict them. */
const TOLERANCE_MS = 100;
/** The clocks of the server and the app may differ in speed by this share. */
const DRIFT = 0.000_5;
/** Rounding can hide a renewal from the readings for this long. */
const DETECTION_MS = 1_500;
/** Added to every limit, for the timers of a client and its link. */
const SLACK_MS = 1_000;
/** A client that renews very often may pause for this long, or for a third of the TTL if that is less. */
const SHORT_PAUSE_MS = 15_000;
/** A lease that was never seen renewing may not be meant to, so it is not late while it has more time left than this. */
const UNRENEWED_WARNING_MS = 300_000;
/** A lease with a long TTL counts as observed after this time. */
const OBSERVED_AFTER_MS = 60_000;
/** A reading counts as current for this long, and the plot has a gap between readings that are further apart. */
const CURRENT_MS = 8_000;
const MAX_INTERVALS = 8;
/** With this many intervals, the longest is ignored as an outlier. */
const ENOUGH_INTERVALS = 4;
const MAX_SPANS = 40;
/** The history covers this many TTLs, and at least MIN_HISTORY_MS. */
const HISTORY_TTLS = 3;
const MIN_HISTORY_MS = 30_000;

/** Returns whether a renewal may have been missed since the last one, if the lease was not read for `gapMs`. */
export function mayHideRenewal({ origin, wasStopped }: Observations, gapMs: number): boolean {
  return gapMs > CURRENT_MS || (origin === 'restart' && !wasStopped);
}

/** Returns the observations with one more reading. */
export function observe(before: Observations | undefined, reading: Reading): Observations {
  // Another TTL means that the ID has been granted again.
  if (before === undefined || before.last.grantedTtl !== reading.grantedTtl) return first(reading);
  // The server may have handled overlapping requests in either order.
  if (reading.sentAtMs < before.last.receivedAtMs) return before;
  const { earliestMs, latestMs } = boundsOf(reading);
  const driftMs = DRIFT * (reading.receivedAtMs - before.last.receivedAtMs);
  const narrowed = {
    earliestMs: Math.max(earliestMs, before.earliestMs - driftMs),
    latestMs: Math.min(latestMs, before.latestMs + driftMs),
  };
  if (narrowed.earliestMs <= narrowed.latestMs + TOLERANCE_MS) {
    return unchanged({ ...before, ...narrowed }, reading);
  }
  const isRenewal =
    earliestMs > before.latestMs &&
    reading.epoch === before.last.epoch &&
    // A renewal grants exactly the TTL, at some time since the previous reading.
    reading.ttl <= reading.grantedTtl &&
    latestMs - ttlMsOf(reading) >= before.last.sentAtMs - DETECTION_MS;
  return isRenewal ? renewed(before, reading) : restarted(before, reading);
}

/** Returns the state that the observations prove at `nowMs`. */
export function leaseState(seen: Observations | undefined, nowMs: number): LeaseState {
  if (seen === undefined) return 'unobserved';
  const { last, renewedAtMs } = seen;
  if (last.ttl < 0) return 'overdue';
  const silenceMs = silenceOf(last);
  if (renewedAtMs === null) {
    const observedMs = last.receivedAtMs - seen.firstAtMs;
    const isLate = Math.max(silenceMs, observedMs) > ttlMsOf(last) / 2 + SLACK_MS;
    const isObserved = observedMs >= OBSERVED_AFTER_MS || (isLate && observedMs > 0);
    return isObserved ? 'neverRenewed' : 'unobserved';
  }
  const { lateMs, stoppedMs } = limitsOf(seen);
  const isCurrent = nowMs - last.receivedAtMs <= CURRENT_MS;
  if (isCurrent && (seen.wasStopped || silenceMs > stoppedMs)) return 'stopped';
  const sinceMs = isCurrent && seen.origin === 'renewal' ? silenceMs : nowMs - renewedAtMs;
  return sinceMs <= lateMs ? 'renewing' : 'unobserved';
}

/** Returns whether the last reading shows that the lease should have been renewed by then. */
export function isRenewalLate(seen: Observations): boolean {
  return silenceOf(seen.last) > allowedSilenceMs(seen);
}

/** Returns from when a reading can show that the next renewal is late. */
export function lateAtMs(seen: Observations): number {
  const leftMs = allowedSilenceMs(seen) - Math.max(0, silenceOf(seen.last));
  return seen.last.receivedAtMs + leftMs + SECOND_MS;
}

export function historyOf(seen: Observations, nowMs: number): LeaseHistory {
  const intervals = exactIntervals(seen);
  const startMs = nowMs - historyMsOf(seen.last);
  return {
    spans: seen.spans
      .filter(({ toMs }) => toMs >= startMs)
      .map(({ fromMs, toMs, expiresAtMs, isJoined }) => ({
        fromMs: Math.max(fromMs, startMs) - nowMs,
        toMs: toMs - nowMs,
        expiresAtMs: expiresAtMs - nowMs,
        isJoined,
      })),
    observedMs: nowMs - seen.firstAtMs,
    renewedAgoMs: seen.renewedAtMs === null ? null : nowMs - seen.renewedAtMs,
    intervalMs: intervals[Math.floor(intervals.length / 2)] ?? null,
  };
}

/** Returns for how long before a reading the lease had certainly not been renewed. */
function silenceOf({ grantedTtl, ttl }: Reading): number {
  return (grantedTtl - ttl - 1) * SECOND_MS;
}

function allowedSilenceMs(seen: Observations): number {
  const { lateMs } = limitsOf(seen);
  if (seen.renewedAtMs !== null) return lateMs;
  return Math.max(lateMs, ttlMsOf(seen.last) - UNRENEWED_WARNING_MS);
}

/** Returns after how long without a renewal the lease no longer counts as renewing, and counts as stopped. */
function limitsOf(seen: Observations): { lateMs: number; stoppedMs: number } {
  const ttlMs = ttlMsOf(seen.last);
  const withGrace = (ms: number) => ms + Math.max(0, Math.min(ms, ttlMs - ms)) / 2;
  const exact = exactIntervals(seen);
  const longestMs = exact.at(exact.length >= ENOUGH_INTERVALS ? -2 : -1);
  if (longestMs !== undefined) {
    const limitMs = Math.max(withGrace(longestMs), Math.min(ttlMs / 3, SHORT_PAUSE_MS)) + SLACK_MS;
    return { lateMs: limitMs, stoppedMs: limitMs };
  }
  // An inexact interval may span several renewals. If it delayed the next reading, the next one would be longer still.
  const lateMs = Math.max(ttlMs / 2, withGrace(seen.longestPauseMs)) + SLACK_MS;
  // The client may be one that renews just before the expiry.
  if (seen.intervals.length === 0) return { lateMs, stoppedMs: 0.9 * ttlMs + SLACK_MS };
  const shortestMs = Math.min(...seen.intervals.map(({ ms }) => ms));
  const stoppedMs = Math.max(withGrace(shortestMs), (2 * ttlMs) / 3) + SLACK_MS;
  return { lateMs: Math.min(lateMs, stoppedMs), stoppedMs };
}

/** Returns the exact intervals, shortest first. */
function exactIntervals({ intervals }: Observations): number[] {
  return intervals.flatMap(({ ms, isExact }) => (isExact ? [ms] : [])).sort((a, b) => a - b);
}

function first(reading: Reading): Observations {
  return {
    firstAtMs: reading.receivedAtMs,
    last: reading,
    ...boundsOf(reading),
    origin: 'unknown',
    renewedAtMs: null,
    wasStopped: false,
    longestPauseMs: 0,
    intervals: [],
    spans: [spanAt(reading)],
  };
}

function unchanged(before: Observations, reading: Reading): Observations {
  const span = before.spans.at(-1);
  if (span === undefined || !follows(before.last, reading)) {
    return { ...before, last: reading, spans: withSpan(before.spans, spanAt(reading), reading) };
  }
  const longer = { ...span, toMs: reading.receivedAtMs, expiresAtMs: middleOf(before) };
  return { ...before, last: reading, spans: before.spans.with(-1, longer) };
}

function renewed(before: Observations, reading: Reading): Observations {
  const bounds = boundsOf(reading);
  const ttlMs = ttlMsOf(reading);
  const previousMs = before.last.receivedAtMs;
  const atMs = Math.min(reading.receivedAtMs, Math.max(previousMs, middleOf(bounds) - ttlMs));
  const ms = middleOf(bounds) - middleOf(before);
  // Another renewal could hide between the previous reading and this renewal.
  const isExact =
    before.origin === 'renewal' && atMs - previousMs <= Math.max(2 * SECOND_MS, ms / 3);
  // The first TTL may have begun with the grant, which many clients follow with a renewal immediately.
  const isInterval = before.origin === 'renewal' || (before.origin === 'unknown' && ms > ttlMs / 4);
  const added = isInterval && ms <= ttlMs + SECOND_MS ? [{ ms, isExact }] : [];
  const span = before.spans.at(-1);
  const isJoined = span !== undefined && follows(before.last, reading);
  const spans = isJoined ? before.spans.with(-1, { ...span, toMs: atMs }) : before.spans;
  return {
    ...before,
    last: reading,
    ...bounds,
    origin: 'renewal',
    renewedAtMs: atMs,
    wasStopped: false,
    longestPauseMs: Math.max(before.longestPauseMs, silenceOf(before.last)),
    intervals: [...before.intervals, ...added].slice(-MAX_INTERVALS),
    spans: withSpan(spans, { ...spanAt(reading), fromMs: atMs, isJoined }, reading),
  };
}

function restarted(before: Observations, reading: Reading): Observations {
  return {
    ...before,
    last: reading,
    ...boundsOf(reading),
    origin: 'restart',
    wasStopped: leaseState(before, before.last.receivedAtMs) === 'stopped',
    spans: withSpan(before.spans, spanAt(reading), reading),
  };
}

/** Servers round the time left towards zero. One that rounds up shifts all its readings alike, which does no harm. */
function boundsOf({ sentAtMs, receivedAtMs, ttl }: Reading): Bounds {
  return {
    earliestMs: sentAtMs + (ttl > 0 ? ttl : ttl - 1) * SECOND_MS,
    latestMs: receivedAtMs + (ttl < 0 ? ttl : ttl + 1) * SECOND_MS,
  };
}

type Bounds = Pick<Observations, 'earliestMs' | 'latestMs'>;

function middleOf({ earliestMs, latestMs }: Bounds): number {
  return (earliestMs + latestMs) / 2;
}

function ttlMsOf({ grantedTtl }: Reading): number {
  return grantedTtl * SECOND_MS;
}

function historyMsOf(reading: Reading): number {
  return Math.max(MIN_HISTORY_MS, HISTORY_TTLS * ttlMsOf(reading));
}

function follows(previous: Reading, reading: Reading): boolean {
  return reading.receivedAtMs - previous.receivedAtMs <= CURRENT_MS;
}

function spanAt(reading: Reading): ObservedSpan {
  const atMs = reading.receivedAtMs;
  return { fromMs: atMs, toMs: atMs, expiresAtMs: middleOf(boundsOf(reading)), isJoined: false };
}

function withSpan(
  spans: readonly ObservedSpan[],
  span: ObservedSpan,
  reading: Reading,
): ObservedSpan[] {
  const startMs = span.toMs - historyMsOf(reading);
  return [...spans.filter(({ toMs }) => toMs >= startMs), span].slice(-MAX_SPANS);
}
