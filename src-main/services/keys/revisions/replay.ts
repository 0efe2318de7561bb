/**
 * Replays a span of the history to a watch. A replay is complete once the watch's position has reached its last
 * revision, and any other end is an error unless the caller accepts it. A reading job must pass replay-guard.ts first.
 */
import type { Clock } from '#base/clock.ts';
import type { Text } from '#base/message.ts';
import { historyMessage } from '#messages/history.ts';
import { keysMessage } from '#messages/keys.ts';
import { storageMessage } from '#messages/storage.ts';
import { type Event, Event_EventType, type KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { clusterReplaced, RemoteError } from '#remote/errors.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import { REVISIONS_PER_ROUND } from '#remote/watch/watch-catch-up.ts';
import type { WatchOptions, WatchReport } from '#remote/watch/watch-types.ts';
import { failure } from '../../shared/errors.ts';
import { FIRST_KEY } from '../keys.ts';
import { isGrpcProxy, unsharedRange, type WatchedRange } from './proxy-range.ts';
import { boundCost, loadsAllHistory, readStoreSize } from './replay-cost.ts';
import type { ReplayMeter } from './replay-meter.ts';
import type { ReplayPolicy } from './replay-policy.ts';

/** By default a replay has this much time, and more for each revision. */
const TIMEOUT_MS = 60_000;
const MAX_MS_PER_REVISION = 1;
const TICK_MS = 50;
/** A replay resumes this many times for each member without receiving an event. */
const MAX_CUTS = 6;

/**
 * `quiet`: a proxy stopped sending. `late`: the time is up, or the meter has reached its limit. `compacted`: the history
 * before `revision` is lost.
 */
export type ReplayEnd =
  { kind: 'done' | 'quiet' | 'late' } | { kind: 'compacted'; revision: number };

export interface ReplayPlan {
  range: WatchedRange;
  from: number;
  last: number;
  only?: 'delete' | undefined;
  /** Ends the replay of a range that proves busy. It must see the puts too, so the server does not apply `only`. */
  meter?: ReplayMeter | undefined;
  /**
   * Applies `only` here too. The next put then proves that `last` was reached, whereas a filtered watch must catch up with
   * the current revision first.
   */
  receivesPuts?: boolean | undefined;
  /** The incomplete ends that are returned instead of thrown. */
  accepts?: readonly Exclude<ReplayEnd['kind'], 'done'>[];
  policy: ReplayPolicy | undefined;
  clock: Clock;
  signal?: AbortSignal | undefined;
  /** The time does not run while data is being transferred. */
  timeoutMs?: number;
  timeoutHint?: Text;
  /** Receives each event once, oldest first. Its buffers are views into a whole response. */
  onEvent(row: KeyValue, isDeletion: boolean): void;
  /**
   * Makes the replay a download, which needs an event at or after `last`, outlasts outages, and times out only on
   * silence. It is called after each response, and returns how many milliseconds to pause.
   */
  pace?: (position: number) => number;
}

/** Throws Timeout, Compacted, Unsupported if the server offers no proof, PermissionDenied and connection errors. */
export async function replay(etcd: EtcdConnection, plan: ReplayPlan): Promise<ReplayEnd> {
  const { accepts = [], timeoutHint = historyMessage('busyHint') } = plan;
  const isLong = plan.last - plan.from >= REVISIONS_PER_ROUND;
  const mayBeMerged = isLong && (await isGrpcProxy(etcd, plan.signal));
  const first = new Replay(etcd, mayBeMerged ? unsharedPlan(plan, plan.range) : plan);
  let end = await first.run();
  if (end.kind === 'quiet' && !accepts.includes('quiet')) {
    end = await replayAllKeys(etcd, { ...plan, from: first.position + 1 });
  }
  if (end.kind === 'done' || accepts.includes(end.kind)) return end;
  if (end.kind === 'late') throw failure('Timeout', historyMessage('timeout'), timeoutHint);
  if (end.kind === 'compacted') throw failure('Compacted', historyMessage('replayCompacted'));
  throw failure('Unsupported', historyMessage('unproven'), historyMessage('unprovenHint'));
}

/** Returns a plan that reports the same events, from a watch of `watched` that grpc-proxy cannot merge. */
function unsharedPlan(plan: ReplayPlan, watched: WatchedRange): ReplayPlan {
  const { key, rangeEnd } = plan.range;
  const isInRange = (other: Buffer): boolean => {
    if (rangeEnd === undefined) return other.equals(key);
    return other.compare(key) >= 0 && (rangeEnd.equals(FIRST_KEY) || other.compare(rangeEnd) < 0);
  };
  const onEvent: ReplayPlan['onEvent'] = (row, isDeletion) => {
    if (isInRange(row.key) && (isDeletion || !plan.only)) plan.onEvent(row, isDeletion);
  };
  return { ...plan, range: unsharedRange(watched), onEvent };
}

/** Every revision changes some key, so a replay of all keys ends with an event, even behind a proxy. */
async function replayAllKeys(etcd: EtcdConnection, plan: ReplayPlan): Promise<ReplayEnd> {
  const allKeys = unsharedPlan(plan, { key: FIRST_KEY, rangeEnd: FIRST_KEY });
  try {
    return await new Replay(etcd, { ...allKeys, only: undefined }).run();
  } catch (error) {
    if (error instanceof WatchRejected) return { kind: 'quiet' };
    throw error;
  }
}

class WatchRejected extends RemoteError {
  constructor(reason: string) {
    const isDenied = /permission denied/.test(reason);
    const code = isDenied ? 'PermissionDenied' : 'FailedPrecondition';
    const text = isDenied ? keysMessage('historyDenied') : keysMessage('watchRejected', { reason });
    super({ code, outcome: 'refused', elsewhere: false, endpoint: '' }, text);
  }
}

class Replay {
  readonly #etcd: EtcdConnection;
  readonly #plan: ReplayPlan;
  readonly #timeoutMs: number;
  #watch: WatchSubscription | undefined;
  #resolve: (end: ReplayEnd) => void = () => {};
  #reject: (error: unknown) => void = () => {};
  #elapsedMs = 0;
  /** The failures since the last event: broken streams, and members that did not serve the watch. */
  #failures = { cut: 0, unserved: 0 };
  #cancelTimer = (): void => {};

  constructor(etcd: EtcdConnection, plan: ReplayPlan) {
    this.#etcd = etcd;
    this.#plan = plan;
    this.#timeoutMs = plan.timeoutMs ?? TIMEOUT_MS + (plan.last - plan.from) * MAX_MS_PER_REVISION;
  }

  get position(): number {
    return Math.min(this.#watch?.position ?? 0, this.#plan.last);
  }

  async run(): Promise<ReplayEnd> {
    const { from, last, clock, signal } = this.#plan;
    signal?.throwIfAborted();
    if (from > last) return { kind: 'done' };
    const onAbort = (): void => this.#fail(signal?.reason);
    const onReport = (report: WatchReport): void => {
      try {
        this.#onReport(report);
      } catch (error) {
        this.#fail(error);
      }
    };
    signal?.addEventListener('abort', onAbort);
    try {
      return await new Promise<ReplayEnd>((resolve, reject) => {
        this.#reject = reject;
        this.#resolve = resolve;
        this.#watch = new WatchSubscription(this.#etcd, this.#watchOptions(), onReport, clock);
        this.#scheduleTick();
      });
    } finally {
      signal?.removeEventListener('abort', onAbort);
      this.#cancelTimer();
      this.#watch?.dispose();
    }
  }

  get #filtersHere(): boolean {
    const { only, meter, receivesPuts = false } = this.#plan;
    return only !== undefined && (receivesPuts || meter !== undefined);
  }

  #watchOptions(): WatchOptions {
    const { range, from: startRevision, last, policy, pace } = this.#plan;
    const only = this.#filtersHere ? undefined : this.#plan.only;
    const { key, rangeEnd = Buffer.alloc(0) } = range;
    const check = async (from: number, reported: number): Promise<number> => {
      await this.#failIfExpensive(from, reported);
      return from;
    };
    const resumeGuard = policy?.stopsIfCut ? { check } : undefined;
    const options = { key, rangeEnd, startRevision, only, resumeGuard };
    const catchUp = { revision: last, onQuiet: () => this.#end({ kind: 'quiet' }) };
    const progress = pace ? {} : { catchUp, onProgress: () => this.#endIfComplete() };
    return { ...options, ...progress, prevKv: false, skipsBaseline: true };
  }

  #onReport(report: WatchReport): void {
    if (report.kind === 'events') this.#onEvents(report.events);
    else if (report.kind === 'reconnecting') this.#onOutage(report.error).catch(this.#reject);
    else if (report.kind === 'replaced') this.#fail(clusterReplaced());
    else if (report.kind === 'failed') this.#fail(report.cause ?? new WatchRejected(report.error));
    else if (report.kind === 'compacted') {
      this.#end({ kind: 'compacted', revision: report.compactRevision });
    }
  }

  #onEvents(events: readonly Event[]): void {
    const { last, meter, onEvent, pace, clock } = this.#plan;
    this.#failures = { cut: 0, unserved: 0 };
    if (pace) this.#elapsedMs = 0;
    for (const { kv, type } of events) {
      if (kv === undefined || kv.modRevision > last) continue;
      const isDeletion = type === Event_EventType.DELETE;
      meter?.add(kv);
      if (isDeletion || !this.#filtersHere) onEvent(kv, isDeletion);
    }
    const pauseMs = pace?.(this.position) ?? 0;
    if (pauseMs > 0) {
      this.#watch?.pause();
      this.#cancelTimer();
      this.#cancelTimer = clock.setTimer(pauseMs, () => {
        this.#scheduleTick();
        this.#watch?.resume();
      });
    }
    this.#endIfComplete();
    if (meter?.isBusy) this.#end({ kind: 'late' });
  }

  /** The watch itself would reconnect forever. */
  async #onOutage(error: RemoteError): Promise<void> {
    const { pace, policy, last } = this.#plan;
    const isCut = error.code === 'Unavailable' && error.outcome === 'unknown';
    this.#failures[isCut ? 'cut' : 'unserved'] += 1;
    const { cut, unserved } = this.#failures;
    const members = this.#etcd.endpoints.length;
    if (pace || (isCut ? cut <= MAX_CUTS * members : error.elsewhere && unserved < members)) return;
    this.#watch?.dispose();
    if (cut > 0 && policy?.stopsIfCut) await this.#failIfExpensive(this.position + 1, last);
    this.#fail(error);
  }

  async #failIfExpensive(from: number, reported: number): Promise<void> {
    const { last, signal } = this.#plan;
    const { revision = 0, databaseBytes } = await readStoreSize(
      this.#etcd,
      signal ? { signal } : {},
    );
    // The server loads all revisions up to its current one, even if the plan ends earlier.
    const cost = boundCost(Math.max(revision, reported, last) - from + 1, databaseBytes);
    if (cost === null || !(await loadsAllHistory(this.#etcd))) return;
    const [text, hint] = [storageMessage('replayCut'), storageMessage('checkMemory')];
    // An outage hides the size, so a caller may retry and estimate again. Callers retry only a RemoteError.
    const outage = {
      code: 'Unavailable',
      outcome: 'unknown',
      elsewhere: true,
      endpoint: '',
    } as const;
    if (databaseBytes === null) this.#fail(new RemoteError(outage, text, { hint }));
    else this.#fail(failure('Unavailable', text, hint));
  }

  #scheduleTick(): void {
    const { clock } = this.#plan;
    const startedAtMs = clock.nowMs();
    this.#cancelTimer = clock.setTimer(TICK_MS, () => {
      if (!this.#watch?.isTransferring) this.#elapsedMs += clock.nowMs() - startedAtMs;
      if (this.#elapsedMs > this.#timeoutMs) this.#end({ kind: 'late' });
      else this.#scheduleTick();
    });
  }

  #endIfComplete(): void {
    if (this.position === this.#plan.last) this.#end({ kind: 'done' });
  }

  /** The watch is closed immediately, because after a gap it would start another replay. */
  #end(end: ReplayEnd): void {
    this.#watch?.dispose();
    this.#resolve(end);
  }

  #fail(error: unknown): void {
    this.#watch?.dispose();
    this.#reject(error);
  }
}
