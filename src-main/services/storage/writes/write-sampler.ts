/** Finds what is growing from a short watch, without reading the stored keys. README.md explains the limits. */
import { type Clock, sleep } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { untilAborted } from '#base/until-aborted.ts';
import { contains, type Span } from '#common/users/spans.ts';
import type { PastTarget, SampleGap, WriteSample } from '#contract/storage/writes.ts';
import { storageMessage } from '#messages/storage.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { FIRST_KEY, revisionNow } from '../../keys/keys.ts';
import { readStoreSize } from '../../keys/revisions/replay-cost.ts';
import { failure } from '../../shared/errors.ts';
import type { ClusterAccess } from '../../users/access.ts';
import { BoundedWatch } from './bounded-watch.ts';
import { rankLastWrites } from './last-writes.ts';
import { findRecentBurst, type StorePoint } from './recent-burst.ts';
import { covers } from './write-tally.ts';

/** The time between two results of a sample. */
const STEP_MS = 2_500;
/** A step that takes this much longer spans a sleep. */
const OVERDUE_MS = 10_000;
/** A restricted user's other ranges are not watched. */
const MAX_WATCHES = 32;
/** A sample names its targets in later ones and in the plan for this long. */
const REMEMBERED_MS = 300_000;
/** Deletions still take a little space during a NOSPACE alarm. */
const MAX_ALARM_GROWTH_BYTES = 256 * 1024;
const ALL_KEYS: Span = { start: FIRST_KEY, end: null };

export interface SamplerSources {
  etcd: EtcdConnection;
  clock: Clock;
  wallClockMs(): number;
  /** Keeps `isFull` up to date. A command has no view that monitors the cluster. */
  followAlarms(): Disposable;
  /** Returns whether the cluster has a NOSPACE alarm. */
  isFull(): boolean;
  /** Returns the recent sizes, oldest first. */
  points(): StorePoint[];
  access: ClusterAccess;
}

/** The part of the history that a sample describes. */
interface Period {
  start: StorePoint;
  end: StorePoint;
  /** The first revision that the watch was to receive. */
  fromRevision: number;
  /** The watch has fallen behind the writers. */
  isBehind: boolean;
  isRestricted: boolean;
}

export class WriteSampler {
  readonly #sources: SamplerSources;
  #last: { sample: WriteSample; user: string | null } | null = null;

  constructor(sources: SamplerSources) {
    this.#sources = sources;
  }

  /** Returns the last result, unless it is old or another user has logged in, who may have fewer permissions. */
  recent(): WriteSample | null {
    const last = this.#last;
    if (last === null || last.user !== this.#sources.access.name) return null;
    return this.#sources.wallClockMs() - last.sample.atMs <= REMEMBERED_MS ? last.sample : null;
  }

  forget(): void {
    this.#last = null;
  }

  /** Yields the result so far after every step. The last one has `isDone`. */
  async *sample(
    durationMs: number,
    signal: AbortSignal,
    replaysBurst = true,
  ): AsyncGenerator<WriteSample> {
    const { etcd, clock, wallClockMs } = this.#sources;
    const user = this.#sources.access.name;
    const previous = this.recent();
    const spans = await this.#readableSpans();
    const isRestricted = !contains(spans, ALL_KEYS);
    const readPoint = () => this.#readPoint(spans[0] ?? ALL_KEYS, signal);
    let end = await readPoint();
    const unsampled = this.#sources.points().filter(({ atMs }) => atMs > (previous?.atMs ?? 0));
    const burst = replaysBurst ? findRecentBurst([...unsampled, end]) : null;
    signal.throwIfAborted();
    const watch = new BoundedWatch(etcd, spans, burst?.fromRevision ?? 0, clock);
    // The timer closes the watch even if the caller stops reading.
    const cancelTimer = clock.setTimer(durationMs + OVERDUE_MS, () => watch.interrupt());
    const alarms = this.#sources.followAlarms();
    try {
      const revision = await untilAborted(watch.opened, signal);
      const openedAtMs = wallClockMs();
      const start = burst?.before ?? { ...end, revision, atMs: openedAtMs };
      const fromRevision = burst?.fromRevision ?? revision + 1;
      let sample: WriteSample | undefined;
      let lastWrites: Promise<void> | undefined;
      const past: Pick<WriteSample, 'beforeAlarm'> = {};
      while (!sample?.isDone) {
        if (this.#sources.isFull()) {
          lastWrites ??= this.#rankLastWrites(previous, spans, signal).then((targets) => {
            past.beforeAlarm = targets;
          });
        }
        const leftMs = openedAtMs + durationMs - wallClockMs();
        await untilAborted(sleep(Math.min(STEP_MS, leftMs), clock), signal);
        const earlier = end;
        end = await readPoint().catch(() => earlier);
        signal.throwIfAborted();
        if (end === earlier || end.atMs - earlier.atMs > STEP_MS + OVERDUE_MS) watch.interrupt();
        // A restricted watch does not advance with the other keys' revisions.
        const isBehind =
          !isRestricted && Math.max(watch.revision, start.revision) < earlier.revision;
        if (watch.isCompacted && burst !== null) {
          // The burst can no longer be replayed, but its writer may still be active.
          return yield* this.sample(durationMs, signal, false);
        }
        if (watch.state === 'interrupted') {
          // The writes since the last result belong to a period of unknown length.
          if (sample === undefined) throw failure('Unavailable', storageMessage('sampleCut'));
          sample = { ...sample, gaps: [...sample.gaps, 'interrupted'], isDone: true };
        } else {
          const measured = measure(watch, { start, end, fromRevision, isBehind, isRestricted });
          const isDone = leftMs <= STEP_MS;
          if (isDone) await lastWrites;
          sample = { ...measured, ...past, earlier: findEarlier(previous, measured), isDone };
          this.#last = { sample, user };
        }
        yield sample;
      }
    } finally {
      cancelTimer();
      alarms.dispose();
      watch.dispose();
    }
  }

  /** No put is accepted during the alarm, so the previous result holds unless the database has grown since. */
  async #rankLastWrites(
    previous: WriteSample | null,
    spans: readonly Span[],
    signal: AbortSignal,
  ): Promise<PastTarget[] | null> {
    const { etcd, clock, points } = this.#sources;
    const sizes = points()
      .filter(({ atMs }) => atMs >= (previous?.atMs ?? 0))
      .map(({ inUseBytes }) => inUseBytes ?? 0);
    const hasGrown = (sizes.at(-1) ?? 0) - Math.min(...sizes) > MAX_ALARM_GROWTH_BYTES;
    if (previous?.beforeAlarm && !hasGrown) return previous.beforeAlarm;
    return rankLastWrites(etcd, spans, clock, signal).catch(() => null);
  }

  async #readableSpans(): Promise<Span[]> {
    const principal = await this.#sources.access.current();
    // Without a known role, etcd either serves all keys or denies the watch.
    const spans = principal.kind === 'unknown' ? [ALL_KEYS] : principal.keys.readSpans;
    if (spans.length > 0) return spans.slice(0, MAX_WATCHES);
    throw failure(
      'PermissionDenied',
      storageMessage('sampleDenied'),
      storageMessage('sampleLogin'),
    );
  }

  async #readPoint({ start }: Span, signal: AbortSignal): Promise<StorePoint> {
    const { etcd, wallClockMs } = this.#sources;
    const status = await readStoreSize(etcd, { signal });
    const revision = status.revision || (await revisionNow(etcd, Buffer.from(start), { signal }));
    return { atMs: wallClockMs(), revision, inUseBytes: status.databaseBytes };
  }
}

type Measured = Omit<WriteSample, 'earlier' | 'isDone'>;

function measure({ tally, state, revision }: BoundedWatch, period: Period): Measured {
  const { start, end, fromRevision } = period;
  const isEstimated = state === 'full' || period.isBehind || fromRevision > start.revision + 1;
  const received = Math.max(1, revision - fromRevision + 1);
  const byRevisions = isEstimated ? Math.max(1, (end.revision - start.revision) / received) : 1;
  // The revisions after a burst are smaller than its own, so the growth of the database limits the estimate.
  const grownBytes = (end.inUseBytes ?? 0) - (start.inUseBytes ?? Number.POSITIVE_INFINITY);
  const scale =
    grownBytes > 0 ? Math.min(byRevisions, Math.max(1, grownBytes / tally.bytes)) : byRevisions;
  const periodMs = Math.max(1, end.atMs - start.atMs);
  const perSecond = (1_000 * scale) / periodMs;
  const gaps: SampleGap[] = [];
  if (isEstimated) gaps.push('estimated');
  if (period.isRestricted) gaps.push('restricted');
  return {
    atMs: end.atMs,
    periodMs,
    writes: tally.writes,
    bytes: tally.bytes,
    bytesPerSecond: tally.bytes * perSecond,
    writesPerSecond: tally.writes * perSecond,
    targets: tally.targets(perSecond),
    gaps,
  };
}

/** Keeps a writer named between its bursts. */
function findEarlier(previous: WriteSample | null, now: Measured): WriteSample['earlier'] {
  const [top] = previous?.targets ?? [];
  const candidates = [previous?.earlier, previous && top && { ...top, atMs: previous.atMs }];
  const found = candidates.find(
    (one) =>
      one &&
      now.atMs - one.atMs <= REMEMBERED_MS &&
      one.bytesPerSecond > now.bytesPerSecond &&
      !now.targets.some((target) => target.kind !== 'rest' && covers(target, one.key)),
  );
  return found ?? null;
}
