/**
 * Replays a span of revisions through watches. etcd serves a watch that is catching up 1,000 revisions per round, and
 * reads all newer history in every round. A long span is therefore divided among several watches, which share rounds.
 */
import type { Clock } from '#base/clock.ts';
import { storageMessage } from '#messages/storage.ts';
import type { Event } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { clusterReplaced } from '#remote/errors.ts';
import { WatchSubscription } from '#remote/watch.ts';
import type { WatchReport } from '#remote/watch-types.ts';
import { estimateReplay } from '../keys/history/replay-guard.ts';
import { failure } from '../shared/errors.ts';

const MIN_REVISIONS_PER_WATCH = 4_000;
const MAX_WATCHES = 16;
export const STALL_TIMEOUT_MS = 60_000;

export interface Replay {
  key: Buffer;
  rangeEnd: Buffer;
  first: number;
  /** The range must have an event at this revision, because that event ends the replay. */
  last: number;
  /** Resumes even an expensive replay after a lost connection. */
  alwaysResumes: boolean;
  clock: Clock;
  signal: AbortSignal;
  /** Receives each event once, in no particular order. Returns how many milliseconds to pause. */
  onEvents(events: readonly Event[], revisionsDone: number): number;
}

/** The revisions of one watch. Those before `next` have been delivered. */
interface Segment {
  next: number;
  last: number;
}

/** Resolves when all events have been delivered. Throws Compacted if a compaction overtakes the replay. */
export async function replayHistory(etcd: EtcdConnection, replay: Replay): Promise<void> {
  const { key, rangeEnd, clock, signal } = replay;
  signal.throwIfAborted();
  if (replay.last < replay.first) return;
  let resolve: () => void;
  let reject: (error: unknown) => void;
  const promise = new Promise<void>((...settlers) => {
    [resolve, reject] = settlers;
  });
  const watches = new Map<Segment, WatchSubscription>();
  let revisionsDone = 0;
  let cancelTimer = () => {};

  const awaitEvents = () => {
    for (const watch of watches.values()) watch.resume();
    cancelTimer = clock.setTimer(STALL_TIMEOUT_MS, () => {
      // The watches share the link, so on a thin one even the first response can take longer than this.
      if ([...watches.values()].some((watch) => watch.isTransferring)) awaitEvents();
      else reject(stalled());
    });
  };
  const onEvents = (segment: Segment, events: readonly Event[], isFragment: boolean) => {
    const newest = events.at(-1)?.kv?.modRevision ?? 0;
    // A fragment may end in the middle of a revision.
    const next = Math.min(segment.last + 1, isFragment ? newest : newest + 1);
    revisionsDone += next - segment.next;
    segment.next = next;
    const own = events.filter(({ kv }) => (kv?.modRevision ?? 0) <= segment.last);
    const pauseMs = replay.onEvents(own, revisionsDone);
    if (next > segment.last) {
      watches.get(segment)?.dispose();
      watches.delete(segment);
    }
    cancelTimer();
    if (watches.size === 0) return resolve();
    if (pauseMs <= 0) return awaitEvents();
    for (const watch of watches.values()) watch.pause();
    cancelTimer = clock.setTimer(pauseMs, awaitEvents);
  };
  const onReport = (segment: Segment, report: WatchReport) => {
    try {
      if (report.kind === 'events') onEvents(segment, report.events, report.isFragment);
      else throwIfBroken(report);
    } catch (error) {
      reject(error);
    }
  };
  const onAbort = () => reject(signal.reason);
  // An expensive replay may itself have killed the member, so resuming it could kill the others too.
  const check = async (from: number, _: number, reads: AbortSignal): Promise<number> => {
    if ((await estimateReplay(etcd, { key, from }, { signal: reads })) === null) return from;
    const error = failure(
      'Unavailable',
      storageMessage('replayCut'),
      storageMessage('checkMemory'),
    );
    reject(error);
    throw error;
  };

  signal.addEventListener('abort', onAbort);
  try {
    for (const segment of segmentsOf(replay)) {
      const options = {
        key,
        rangeEnd,
        startRevision: segment.next,
        prevKv: false,
        skipsBaseline: true,
        ...(!replay.alwaysResumes && { resumeGuard: { check } }),
      };
      const listener = (report: WatchReport) => onReport(segment, report);
      watches.set(segment, new WatchSubscription(etcd, options, listener, clock));
    }
    awaitEvents();
    await promise;
  } finally {
    signal.removeEventListener('abort', onAbort);
    cancelTimer();
    for (const watch of watches.values()) watch.dispose();
  }
}

function segmentsOf({ first, last }: Replay): Segment[] {
  const size = Math.max(MIN_REVISIONS_PER_WATCH, Math.ceil((last - first + 1) / MAX_WATCHES));
  const segments: Segment[] = [];
  for (let next = first; next <= last; next += size) {
    segments.push({ next, last: Math.min(last, next + size - 1) });
  }
  return segments;
}

function throwIfBroken(report: WatchReport): void {
  if (report.kind === 'replaced') throw clusterReplaced();
  if (report.kind === 'compacted') throw compacted();
  if (report.kind === 'failed')
    throw failure('Unavailable', storageMessage('replayFailed', { reason: report.error }));
}

export function compacted(): Error {
  return failure('Compacted', storageMessage('scanCompacted', { n: 1 }));
}

export function stalled(): Error {
  const text = storageMessage('scanStalled', { seconds: STALL_TIMEOUT_MS / 1_000 });
  return failure('Timeout', text, storageMessage('scanSnapshot'));
}
